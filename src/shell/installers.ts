// In a scenario, replaces well-known installers by our equivalents, and says so. See docs/teaching/killercoda.md.
// In a kubeadm cluster that started as bare machines, it also replaces the installers of pod networks.
//
// Invariants: notices bypass a script's redirections; an installer without an equivalent fails.

import { gzipSync } from 'fflate';
import { packTar } from 'modern-tar';
import { type Download, type Installer, placeholderFor, placeholderType } from '../addons/installer.ts';
import {
  canonicalUrl,
  describeInstaller,
  findInstaller,
  hasUrl,
  isKnownRepository,
} from '../addons/installer-registry.ts';
import { PlainError } from '../base/command/errors.ts';
import { toBytes } from '../base/lib/encoding/bytes.ts';
import { isListed, scenarioDomains } from '../base/lib/http/restricted-egress.ts';
import type { Result } from '../base/lib/result.ts';
import type { KubectlIo } from '../tools/kubectl/io.ts';
import { type CommandContext, noticesFile, type ShellIo } from './command.ts';
import { Input } from './interpreter/streams.ts';

/** The notices that a command line has printed. */
const printed = new WeakMap<CommandContext['line'], Set<string>>();

function installerAt(url: string, { io }: CommandContext): Installer | undefined {
  const installer = findInstaller(url);
  if (io.inScenario) return installer;
  return installer?.onBareMachines ? { ...installer, ...installer.onBareMachines } : undefined;
}

async function notify(text: string, { io, line }: CommandContext): Promise<void> {
  const notices = printed.get(line) ?? new Set();
  if (notices.has(text)) return;
  printed.set(line, notices.add(text));
  const notice = `[Drydock] ${text}\n`;
  io.stderr(notice);
  // A full disk must not stop the installation.
  if (io.inScenario) await io.files.appendFile(noticesFile, notice).catch(() => {});
}

const notFound = () => new Response(null, { status: 404, statusText: 'Not Found' });

async function responseOf(download: Download | undefined, now: number): Promise<Response> {
  if (download === undefined) return notFound();
  if (typeof download === 'string') return new Response(download);
  const entries = Object.entries(download).map(([name, text]) => {
    const body = toBytes(text);
    return {
      header: { name, size: body.length, mode: text.startsWith('#!') ? 0o755 : 0o644, mtime: new Date(now) },
      body,
    };
  });
  return new Response(new Uint8Array(gzipSync(await packTar(entries), { mtime: 0 })));
}

/** These kubectl commands have no use for a placeholder. */
const installsNothing = (args: string[]) =>
  args.some((arg) => /^(--dry-run(?!=none).*|delete|describe|diff|get|wait|\w+-last-applied)$/.test(arg));

/** Manifests become a placeholder, and a remote kustomization becomes one that lists it. */
function manifestsAt(url: string): string | undefined {
  if (url.endsWith('/kustomization.yaml')) return 'resources: [placeholder.yaml]\n';
  return /\/kustomization(\.yml)?$/i.test(url) ? undefined : placeholderFor(url);
}

async function download(
  url: string,
  init: RequestInit | undefined,
  args: string[],
  run: CommandContext,
): Promise<Response> {
  const { web, clock } = run.io;
  const real = async () => web?.(url, init) ?? Promise.reject(new Error(`${new URL(url).host} is unreachable`));
  const fallingBack = (substitute: () => Promise<Response | undefined>) =>
    real().catch(async (error) => {
      if (init?.signal?.aborted) throw error;
      const response = await substitute();
      if (!response) throw error;
      return response;
    });
  const repository = /^(.*)\/index\.yaml$/.exec(url)?.[1];
  if (repository && isKnownRepository(repository)) {
    const emptyIndex = async () => {
      await notify(`${repository} is unreachable, so only the charts that Drydock replaces can be installed.`, run);
      return new Response('apiVersion: v1\nentries: {}\n');
    };
    // A script should not wait for the approval of a host that it does not need.
    const needsApproval = run.io.inScenario && !isListed(scenarioDomains, new URL(url));
    return needsApproval ? emptyIndex() : fallingBack(emptyIndex);
  }
  const installer = installerAt(url, run);
  const canonical = canonicalUrl(url);
  if (!installer || !hasUrl(installer, url)) return real();
  if (!installer.download) {
    const placeholder = () => responseOf(manifestsAt(canonical), clock.now());
    return installer.isFallback || installsNothing(args) ? fallingBack(placeholder) : placeholder();
  }
  const content = installer.download(canonical);
  const substitute = async () => {
    if (content === undefined) return undefined;
    await notify(describeInstaller(installer), run);
    return responseOf(content, clock.now());
  };
  if (installer.isFallback) return fallingBack(substitute);
  return (await substitute()) ?? notFound();
}

async function install(installer: Installer, run: CommandContext): Promise<Result<void>> {
  const { name, script, unavailable } = installer;
  await notify(describeInstaller(installer), run);
  if (unavailable) return { ok: false, error: `${name} cannot be installed in this cluster` };
  if (!script) return { ok: true, value: undefined };
  const code = await run.words(['/bin/bash', '-ec', script], { ...run, input: Input.empty() });
  if (code === 0) return { ok: true, value: undefined };
  await notify(`${name}: The replacement failed with exit code ${code}.`, run);
  return { ok: false, error: `${name} could not be installed` };
}

const substituteObjects =
  (args: string[], run: CommandContext): KubectlIo['substituteObjects'] =>
  async (objects, errors) => {
    const installers = new Set<Installer>();
    const others = objects.filter(({ object }) => {
      const isPlaceholder = object.apiVersion === placeholderType.apiVersion && object.kind === placeholderType.kind;
      const installer = isPlaceholder ? installerAt(String(object['url']), run) : undefined;
      if (installer) installers.add(installer);
      return !installer;
    });
    const installs = args.some((arg) => /^(apply|create|replace)$/.test(arg)) && !installsNothing(args);
    const problems: string[] = [];
    for (const installer of installers) {
      if (installs) {
        const result = await install(installer, run);
        if (!result.ok) problems.push(result.error);
        continue;
      }
      const removal =
        installer.addon && installer.script ? `. To remove it, run: addons disable ${installer.addon}` : '';
      problems.push(
        `the manifests of ${installer.name} are replaced in this cluster, and can only be applied${removal}`,
      );
    }
    const failures = problems.map((problem) => `error: ${problem}`);
    // kubectl would report that it was given no objects.
    if (installers.size > 0 && others.length + errors.length === 0)
      throw new PlainError(failures.join('\n'), failures.length > 0 ? 1 : 0);
    errors.push(...failures.map((failure) => new PlainError(failure)));
    return others;
  };

/** The I/O for a command that downloads or installs. */
export const withInstallers = (args: string[], run: CommandContext): ShellIo => ({
  ...run.io,
  web: (url, init) => download(url, init, args, run),
  substituteObjects: substituteObjects(args, run),
  async substituteChart(url) {
    const installer = installerAt(url, run);
    if (!installer?.charts) return undefined;
    const result = await install(installer, run);
    if (!result.ok) throw new Error(result.error);
    if (installer.chartFiles) return installer.chartFiles;
    await notify(
      'The Helm release of a replaced chart has no objects. Its values have no effect, and helm uninstall leaves the replacement.',
      run,
    );
    return { 'templates/NOTES.txt': 'This release has no objects, because Drydock replaces its chart in scenarios.' };
  },
});
