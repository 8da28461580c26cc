// The local server's secrets, stored in a private file so that browsers and kubeconfigs stay valid across restarts.

import { readFileSync } from 'node:fs';
import { type Authority, openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { secret } from './browser-auth.ts';

export interface SandboxName {
  /** The random ID of the browser that stores the sandbox. */
  browser: string;
  id: string;
  title: string;
}

interface Saved {
  certificate: string;
  key: string;
  token: string;
  /** The port last used for kubectl. */
  port: number;
  browsers: readonly string[];
  sandbox: SandboxName | undefined;
}

function read(file: string): Partial<Saved> {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Partial<Saved>;
  } catch {
    // First start, or a damaged file: browsers must be authorized again.
    return {};
  }
}

export class Keys {
  readonly authority: Authority;
  readonly #file: string;
  readonly #saved: Saved;

  private constructor(file: string, authority: Authority, saved: Saved) {
    this.#file = file;
    this.authority = authority;
    this.#saved = saved;
  }

  /** `now`: ms since the epoch. */
  static async open(file: string, now: number): Promise<Keys> {
    const { certificate, key, token = secret(), port = 0, browsers = [], sandbox } = read(file);
    const authority = await openAuthority(now, certificate && key ? { certificate, key } : undefined);
    return new Keys(file, authority, {
      certificate: authority.certificate,
      key: authority.key,
      token,
      port,
      browsers,
      sandbox,
    });
  }

  /** The kubeconfig's bearer token. */
  get token(): string {
    return this.#saved.token;
  }

  get port(): number {
    return this.#saved.port;
  }

  set port(port: number) {
    this.#saved.port = port;
    this.#save();
  }

  /** Digests of the keys of authorized browsers. */
  get browsers(): readonly string[] {
    return this.#saved.browsers;
  }

  set browsers(browsers: readonly string[]) {
    this.#saved.browsers = browsers;
    this.#save();
  }

  /** The sandbox that the kubectl context is bound to. */
  get sandbox(): SandboxName | undefined {
    return this.#saved.sandbox;
  }

  set sandbox(sandbox: SandboxName) {
    this.#saved.sandbox = sandbox;
    this.#save();
  }

  #save(): void {
    writePrivateFile(this.#file, JSON.stringify(this.#saved));
  }
}
