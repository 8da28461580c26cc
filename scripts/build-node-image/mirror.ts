// Downloads from Debian's archive with apt's chain of trust: a release key signs InRelease, which has the SHA-256 of each index, which has the SHA-256 of each package.
// Mirrors, proxies and the download cache are not trusted.

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EnvHttpProxyAgent, fetch } from 'undici';
import { messageOf } from '../../src/base/lib/errors.ts';
import { indexText } from '../../src/package-managers/apt/deb.ts';
import { indexHash } from '../../src/package-managers/apt/release.ts';
import type { MirrorSettings } from './apt-config.ts';
import { sha256, writeAtomically } from './context.mjs';

export interface MirrorOptions extends MirrorSettings {
  /** Trusted OpenPGP keys, ASCII-armored. */
  keys: string;
  /** Directory for downloaded files. */
  downloads: string;
  /** Milliseconds to wait before each retry. */
  retryDelays: number[];
}

export class Mirror {
  private readonly options: MirrorOptions;
  private readonly dispatcher: EnvHttpProxyAgent;
  /** The one that last worked comes first. */
  private mirrors: string[];

  constructor(options: MirrorOptions) {
    const { httpProxy, httpsProxy, noProxy } = options;
    this.options = options;
    this.mirrors = options.mirrors;
    // most proxies allow CONNECT to port 443 only
    const connection = { proxyTunnel: false, headersTimeout: 120_000, bodyTimeout: 120_000 };
    this.dispatcher = new EnvHttpProxyAgent({ httpProxy, httpsProxy, noProxy, ...connection });
  }

  /** The text of a suite's index, such as "main/binary-i386/Packages.xz". */
  index(suite: string, name: string): Promise<string> {
    return this.fromAnyMirror(`the package index of Debian ${suite}`, async (mirror) => {
      const hash = await indexHash(
        String(await this.get(mirror, `dists/${suite}/InRelease`)),
        this.options.keys,
        suite,
        name,
      );
      return indexText(name, await this.getVerified(mirror, `dists/${suite}/${name}`, hash));
    });
  }

  /** A file whose SHA-256 is known from an index. */
  file(path: string, hash: string): Promise<Buffer> {
    return this.fromAnyMirror(path, (mirror) => this.getVerified(mirror, path, hash));
  }

  /** A file that no index lists, and that is only as trustworthy as the connection. */
  unverified(path: string): Promise<Buffer> {
    return this.fromAnyMirror(path, (mirror) => this.get(mirror, path));
  }

  private async fromAnyMirror<T>(what: string, download: (mirror: string) => Promise<T>): Promise<T> {
    const failures = new Set<string>();
    for (const delay of [0, ...this.options.retryDelays]) {
      await sleep(delay);
      for (const mirror of this.mirrors) {
        try {
          const result = await download(mirror);
          this.mirrors = [...new Set([mirror, ...this.mirrors])];
          return result;
        } catch (error) {
          // fetch puts the reason into `cause`
          const cause = (error as Error).cause as NodeJS.ErrnoException | undefined;
          failures.add(`${new URL(mirror).origin}: ${cause?.message || cause?.code || messageOf(error)}`);
        }
      }
    }
    throw new Error(
      `cannot download ${what} (${[...failures].join('; ')}); check the network, or set HTTPS_PROXY or DRYDOCK_DEBIAN_MIRROR`,
    );
  }

  private async get(mirror: string, path: string): Promise<Buffer> {
    const { origin, pathname, search, username, password } = new URL(`${mirror}/${path.replaceAll('+', '%2b')}`);
    const credentials = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64');
    const headers = { 'accept-encoding': 'identity', ...(username ? { authorization: `Basic ${credentials}` } : {}) };
    const response = await fetch(origin + pathname + search, { headers, dispatcher: this.dispatcher });
    const body = Buffer.from(await response.arrayBuffer());
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return body;
  }

  private async getVerified(mirror: string, path: string, hash: string): Promise<Buffer> {
    const file = join(this.options.downloads, hash);
    const cached = existsSync(file) && readFileSync(file);
    if (cached && sha256(cached) === hash) return cached;
    const bytes = await this.get(mirror, path);
    if (sha256(bytes) !== hash) throw new Error('SHA-256 mismatch');
    mkdirSync(this.options.downloads, { recursive: true });
    writeAtomically(file, bytes);
    return bytes;
  }
}
