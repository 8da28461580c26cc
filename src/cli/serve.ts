// `drydock serve`, `npm run serve`: the control plane without a browser, for kubectl and other clients.

import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { stopTimeWhileSuspended } from '../base/env/dilation/single-thread.ts';
import { realClock, wallNow } from '../base/env/scaled-clock.ts';
import { messageOf } from '../base/lib/errors.ts';
import { waitForDefaultObjects } from './bridge/docker/default-objects.ts';
import { writePrivateFile } from './bridge/files/private-file.ts';
import { stateDirectory } from './bridge/files/state-directory.ts';
import { type Headless, startHeadless } from './bridge/headless/headless.ts';
import type { ServeOptions } from './bridge/headless/options.ts';
import { waitForEnabledAddons, waitForNodes, waitForServiceAccount } from './bridge/headless/readiness.ts';
import { commandLine } from './bridge/up/command-line.ts';
import type { Call } from './commands.ts';
import { quotePath } from './quote.ts';
import { exitCodeFor, runCommand } from './serve-command.ts';
import { readServeOptions } from './serve-flags.ts';
import { tuneGcForStreams } from './tune-gc.ts';

const print = (line: string) => void process.stdout.write(`${line}\n`);
const printError = (line: string) => void process.stderr.write(`${line}\n`);

/** Runs until a signal arrives or the command ends, and then exits. Rejects if the cluster cannot start or stop. */
export async function serve({ flags, args: command }: Call): Promise<void> {
  const hasCommand = command.length > 0;
  const options = readServeOptions(flags, hasCommand);
  const { docker } = options;
  if (docker?.sockets.length === 0) docker.sockets.push((await import('./bridge/docker/engine/find.ts')).findEngine());
  if (docker && options.dryRun) {
    for (const line of await (await import('./bridge/headless/docker-plan.ts')).dryRun(options, docker)) print(line);
    return;
  }
  stopTimeWhileSuspended();
  // A start that creates nothing on an engine needs no cleanup, so a signal may end it at once.
  const duringStart = docker && interruption(true);
  const startedAt = wallNow();
  const cluster = await startHeadless(options, hasCommand ? printError : print);
  const { interrupt, interrupted } = duringStart ?? interruption(hasCommand);
  let temporaryFile: string | undefined;
  let exitCode = 0;
  try {
    const wait = { cluster, clock: cluster.host.timers, signal: interrupt };
    const manifests = flags.list('manifests');
    const needsPods = hasCommand || manifests.length > 0;
    if (docker?.nodes || needsPods) await waitForNodes(wait, startedAt, options.enabledControllers);
    if (needsPods && options.controllers) await waitForServiceAccount(wait, options.enabledControllers);
    if (docker?.nodes && options.controllers) {
      const warning = await waitForDefaultObjects(cluster, realClock, interrupt);
      if (warning) printError(warning);
    }
    if (Array.isArray(options.addons)) {
      const addons = waitForEnabledAddons(wait, options.addons, ({ addon, message }) => {
        if (message) printError(`${addon.name}: ${message}`);
      });
      // Without a command, the cluster keeps running after a failure, so that the cause can be fixed.
      const reported = hasCommand ? addons : addons.catch((error) => printError(`error: ${messageOf(error)}`));
      await reported;
    }
    if (manifests.length > 0 && !interrupt.aborted) await preload(cluster, manifests);
    if (docker) tuneGcForStreams();
    if (!hasCommand) {
      if (!interrupt.aborted) temporaryFile = printAccess(cluster, options);
      await interrupted;
      if (docker?.nodes) print(farewell(options));
    } else if (interrupt.aborted) exitCode = exitCodeFor(interrupt.reason);
    else exitCode = await runCommand(command, cluster.kubeconfig, options.kubeconfigOut);
  } finally {
    if (temporaryFile) rmSync(temporaryFile, { force: true });
    await cluster.stop();
  }
  process.exit(exitCode);
}

async function preload(cluster: Headless, manifests: string[]): Promise<void> {
  const { openKubectl } = await import('./bridge/headless/kubectl.ts');
  const { applyManifests } = await import('./bridge/headless/manifests.ts');
  await applyManifests(openKubectl(cluster, { fetch: cluster.fetch, clock: cluster.host.timers }), manifests);
}

/**
 * Aborted by the first signal, with its name. Later ones are ignored, because npm forwards the terminal's Ctrl-C a
 * second time.
 */
function interruption(mustCleanUp: boolean): { interrupt: AbortSignal; interrupted: Promise<unknown> } {
  const controller = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT', ...(mustCleanUp ? ['SIGHUP'] : [])])
    process.on(signal, () => controller.abort(signal));
  // The terminal or the pipe may be gone by the time of the cleanup.
  if (mustCleanUp) for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
  return { interrupt: controller.signal, interrupted: once(controller.signal, 'abort') };
}

/** Prints how to reach the cluster. Returns the kubeconfig that it has written, if that is to be removed at the end. */
function printAccess(cluster: Headless, { docker, dataDir, kubeconfigOut }: ServeOptions): string | undefined {
  const needsKubeconfig = docker?.nodes !== undefined && !kubeconfigOut;
  const ownFile = dataDir ? join(dataDir, 'kubeconfig') : join(stateDirectory(), `serve-${cluster.port}.kubeconfig`);
  if (needsKubeconfig) writePrivateFile(ownFile, cluster.kubeconfig);
  const kubeconfig = needsKubeconfig ? ownFile : kubeconfigOut;
  print(`Kubernetes API at ${cluster.url}`);
  if (!kubeconfig) print(`token of kubernetes-admin: ${cluster.adminToken}`);
  else print(`kubectl --kubeconfig=${quotePath(kubeconfig)} get nodes`);
  if (kubeconfig && docker?.nodes)
    print(`or, for kubectl and helm in one shell: export KUBECONFIG=${quotePath(resolve(kubeconfig))}`);
  if (docker) print(`Docker commands are logged to ${docker.log}`);
  return needsKubeconfig && !dataDir ? ownFile : undefined;
}

const farewell = ({ dataDir, docker }: ServeOptions) =>
  dataDir === undefined
    ? 'Removing the cluster from the engine'
    : `Pods keep running. To remove them: ${commandLine('down')} --data-dir=${quotePath(dataDir)} --docker=${quotePath(docker?.sockets[0] ?? '')}`;
