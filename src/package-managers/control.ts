// Serves the socket on which the images' pip and npm scripts request the real tools and npm's shortcuts.

import { packEntries } from '../image-store/file-tree.ts';
import { messageOf } from '../lib/errors.ts';
import { packageRegistries } from '../lib/http/package-registries.ts';
import { respondWith } from './mirror/mirror.ts';
import type { Client } from './mirror/upstream.ts';
import { initScript } from './npm/init.ts';
import { type Download, installLocked } from './npm/install.ts';
import { isCleanInstall, readInvocation } from './npm/invocation.ts';
import { mirrorUrl, type NpmRegistry } from './npm/registry.ts';
import { Resolver, UnavailableError } from './npm/resolve.ts';
import { runScript } from './npm/run.ts';
import { type Installation, installGlobal, installUnlocked, readArguments } from './npm/unlocked.ts';

const notPrintableAscii = /[^ -~]/g;

/** What npm prints. */
function errorLines({ spec: { name, value }, failure }: UnavailableError): string[] {
  const request = `GET ${packageRegistries.npm}/${name.replace('/', '%2f')} - ${failure?.message}`;
  if (!failure) {
    return [
      'code ETARGET',
      `notarget No matching version found for ${name}@${value}.`,
      'notarget In most cases you or one of your dependencies are requesting',
      "notarget a package version that doesn't exist.",
    ];
  }
  if (failure.status !== 404) return ['code E504', `504 Gateway Timeout - ${request}`];
  return [
    'code E404',
    `404 Not Found - ${request}`,
    '404',
    `404  '${name}@${value}' is not in this registry.`,
    '404',
    '404 Note that you can also install from a',
    '404 tarball, folder, http url, or git url.',
  ];
}

export class PackageControl {
  readonly #npm: NpmRegistry;
  readonly #installTool: (name: string) => Promise<void>;

  constructor(npm: NpmRegistry, installTool: (name: string) => Promise<void>) {
    this.#npm = npm;
    this.#installTool = installTool;
  }

  /** Status 422 means that the real npm must run. The npm script explains the `outcome` header. */
  async respond(target: string, { body, signal }: RequestInit): Promise<Response> {
    const tool = /^\/tools\/(?<tool>pip|npm)$/.exec(target)?.groups?.tool;
    if (tool) {
      await this.#installTool(tool);
      return respondWith('');
    }

    const finished = new AbortController();
    const notes = new Set<string>();
    const client = {
      note: (text: string) => notes.add(`drydock: ${text}`),
      signal: signal ? AbortSignal.any([finished.signal, signal]) : finished.signal,
    };
    const report = await new Response(body).text();
    try {
      if (target === '/npm/run') return respondWith(runScript(readInvocation(report)));
      if (target === '/npm/init') return respondWith(initScript(readInvocation(report)));
      const { outcome, entries, summary } = await this.#install(target, report, client);
      const remarks = [...notes].map((text) => `(${text})`);
      const line = [summary, ...remarks].join(' ');
      const archive = entries.length === 0 ? '' : await packEntries(entries);
      return respondWith(archive, { outcome, summary: line.replace(notPrintableAscii, ' ') });
    } catch (error) {
      if (!(error instanceof UnavailableError)) {
        return respondWith(messageOf(error), mirrorUrl.test(report) ? { outcome: 'mirror' } : {}, 422);
      }
      const lines = [...errorLines(error).map((line) => `npm error ${line}`), ...notes];
      return respondWith(`${lines.join('\n')}\n`, { outcome: 'error' }, 404);
    } finally {
      finished.abort();
    }
  }

  async #install(target: string, report: string, client: Client): Promise<Installation> {
    const invocation = readInvocation(report);
    const download: Download = ({ name, version, integrity }) =>
      this.#npm.tarball(name, version, client, { integrity });
    // The script in older images requests /npm/install, and unpacks any response into the project.
    if (target === '/npm/resolve' && !isCleanInstall(invocation)) {
      const resolver = new Resolver(async (name) => {
        client.signal.throwIfAborted();
        return this.#npm.packument(name, client);
      });
      if (readArguments(invocation.args).has('global')) return installGlobal(invocation, resolver, download);
      if (!invocation.lockFile) return installUnlocked(invocation, resolver, download);
    }
    return { outcome: 'local', ...(await installLocked(invocation, download)) };
  }
}
