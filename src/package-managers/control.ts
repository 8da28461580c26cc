// Serves the socket on which the images' pip and npm scripts request the real tools and npm's shortcuts.

import { timeSlices } from '../base/env/time-slice.ts';
import { messageOf } from '../base/lib/errors.ts';
import { packageRegistries } from '../base/lib/http/package-registries.ts';
import { packEntries } from '../nodes/image-store/file-tree.ts';
import { respondWith } from './mirror/mirror.ts';
import { unavailableNote } from './mirror/unavailable.ts';
import type { MirrorError } from './mirror/upstream.ts';
import { initScript } from './npm/init.ts';
import { type Installation, installLocked } from './npm/install.ts';
import { installGlobal, installProject, readArguments } from './npm/install-resolved.ts';
import { isCleanInstall, readInvocation } from './npm/invocation.ts';
import { LimitError } from './npm/limits.ts';
import { mirrorUrl, type NpmClient, type NpmRegistry } from './npm/registry.ts';
import { Resolver, UnavailableError } from './npm/resolve.ts';
import { runScript } from './npm/run.ts';
import { Unpacker } from './npm/unpacker.ts';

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
    let offline: MirrorError | undefined;
    const client = {
      note: (text: string) => notes.add(`drydock: ${text}`),
      onOffline(failure: MirrorError) {
        offline = failure;
      },
      signal: signal ? AbortSignal.any([finished.signal, signal]) : finished.signal,
    };
    const report = await new Response(body).text();
    try {
      if (target === '/npm/run') return respondWith(runScript(readInvocation(report)));
      if (target === '/npm/init') return respondWith(initScript(readInvocation(report)));
      const { outcome, entries, summary } = await this.#install(target, report, client);
      const remarks = [...notes].map((text) => `(${text})`);
      const line = outcome === 'lock' ? summary : [summary, ...remarks].join(' ');
      const archive = entries.length === 0 ? '' : await packEntries(entries);
      return respondWith(archive, { outcome, summary: line.replace(notPrintableAscii, ' ') });
    } catch (error) {
      if (!(error instanceof UnavailableError)) {
        const headers: Record<string, string> = {};
        if (mirrorUrl.test(report)) headers.outcome = 'mirror';
        if (error instanceof LimitError) headers.summary = error.message;
        return respondWith(messageOf(error), headers, 422);
      }
      // The version may exist in the listing that could not be downloaded.
      const release = `${error.spec.name}@${error.spec.value}`;
      if (offline && !error.failure) client.note(`${unavailableNote(release)} (${offline.message})`);
      const lines = [...errorLines(error).map((line) => `npm error ${line}`), ...notes];
      return respondWith(`${lines.join('\n')}\n`, { outcome: 'error' }, 404);
    } finally {
      finished.abort();
    }
  }

  async #install(target: string, report: string, client: NpmClient): Promise<Installation> {
    const invocation = readInvocation(report);
    const pause = timeSlices(client.signal);
    const resolver = new Resolver(async (name) => {
      client.signal.throwIfAborted();
      return this.#npm.packument(name, client);
    }, pause);
    const unpacker = new Unpacker({
      download: ({ name, version, integrity }) => this.#npm.tarball(name, version, client, { integrity }),
      listedSize: (locked) => resolver.listedSize(locked),
      pause,
    });
    // The script in older images requests /npm/install, and unpacks any response into the project.
    if (target !== '/npm/resolve' || isCleanInstall(invocation)) return installLocked(invocation, unpacker);
    const install = readArguments(invocation.args).has('global') ? installGlobal : installProject;
    return install(invocation, resolver, unpacker);
  }
}
