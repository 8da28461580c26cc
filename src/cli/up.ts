// `drydock up`: a cluster whose control plane runs in a tab, and whose nodes run on the user's Docker engine.

import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { lockEngine } from '../bridge/docker/engine/lock.ts';
import type { Lock } from '../bridge/files/directory-lock.ts';
import { defaultPort } from '../bridge/site/bridged-site.ts';
import { loopback } from '../bridge/site/tab-proxy.ts';
import { commandLine } from '../bridge/up/command-line.ts';
import { downSignal, lockUpFiles } from '../bridge/up/lock.ts';
import { planUp, type UpPlan } from '../bridge/up/plan.ts';
import { UpRun } from '../bridge/up/run.ts';
import type { UpServer } from '../bridge/up/server.ts';
import { contextName, UpFiles } from '../bridge/up/state.ts';
import { abortable } from '../lib/async/abortable.ts';
import { messageOf } from '../lib/errors.ts';
import { pluralize } from '../lib/pluralize.ts';
import { builtSite } from './built-site.ts';
import type { Call } from './commands.ts';
import { bundledImagesOf } from './docker-flags.ts';
import { listenError } from './flags.ts';
import { courseOverlay, showPage } from './page.ts';
import { readUpFlags, type UpFlags } from './up-flags.ts';
import {
  alreadyRunning,
  describeEnding,
  describeObstacle,
  describePlan,
  type Ending,
  exportLine,
  heldWrite,
  withRemedy,
} from './up-messages.ts';

/** How many ports after the default one a new cluster may use. */
const otherPorts = 100;
/** A tab from the last run polls every second. */
const reconnectMs = 1200;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', downSignal] as const;
/** The shell's exit code for a command that Ctrl-C has ended. */
const interrupted = 130;

/** @public Also used by scripts/start.mjs. */
export { readUpFlags };

export const up = ({ flags }: Call): Promise<void> => upFrom(readUpFlags(flags), async () => builtSite());

/**
 * Runs until a signal arrives, and then exits. `defaultSite` is called once the checks have passed.
 * @public Also called by scripts/start.mjs.
 */
export async function upFrom(flags: UpFlags, defaultSite: () => Promise<string>): Promise<void> {
  const files = new UpFiles();
  if (flags.dryRun) {
    console.log(`${describePlan(await planUp(files, flags), files, flags)}\nThis was a dry run: nothing was changed.`);
    return;
  }
  const lock = await lockUpFiles(files);
  if (!lock) throw new Error(alreadyRunning(files));
  let engineLock: Lock | undefined;
  let ending: Ending;
  try {
    const plan = await planUp(files, flags);
    engineLock = await lockEngine(plan.socketPath, plan.nodes[0]?.nodeName ?? '');
    ending = await runUntilStopped(files, plan, flags, defaultSite);
  } catch (error) {
    throw withRemedy(error, files);
  } finally {
    // Another user of the engine could not replace the stale socket of an unreleased lock.
    await engineLock?.release();
    await lock.release();
  }
  console.log(`\n${describeEnding(ending, flags.args)}`);
  process.exit(ending.wasReady ? 0 : interrupted);
}

interface Site {
  directory: string;
  overlay: Awaited<ReturnType<typeof courseOverlay>>;
}

/** Resolves after a signal, which may also arrive while the site is built. */
async function runUntilStopped(
  files: UpFiles,
  plan: UpPlan,
  flags: UpFlags,
  defaultSite: () => Promise<string>,
): Promise<Ending> {
  const stopping = new AbortController();
  const { signal } = stopping;
  // Repeated signals are ignored: npm passes on the Ctrl-C that the terminal has already sent.
  for (const name of stopSignals) process.on(name, () => stopping.abort(name));
  files.writeRunning();
  let site: Site;
  try {
    const directory = flags.directory ?? (await abortable(defaultSite(), signal));
    site = { directory, overlay: await abortable(courseOverlay(directory, flags), signal) };
  } catch (error) {
    if (signal.aborted) return { wasReady: false, isByDown: signal.reason === downSignal };
    throw error;
  }
  return runCluster(files, plan, flags, site, stopping);
}

async function runCluster(
  files: UpFiles,
  plan: UpPlan,
  flags: UpFlags,
  { directory, overlay }: Site,
  stopping: AbortController,
): Promise<Ending> {
  console.log(describePlan(plan, files, flags));
  const settings = { ...plan.settings, bundledImages: { ...bundledImagesOf(directory, flags.offline), overlay } };
  const run = new UpRun(files, { ...plan, settings });
  const { signal } = stopping;
  try {
    const ports = portsFor(plan, flags);
    const page = { directory, overlay, outside: flags.outside, ...ports };
    const onHeldWrite = () => console.log(heldWrite);
    const server = await run.listen(page, onHeldWrite).catch((error) => {
      throw explainListenError(error, ports.port, plan);
    });
    const { endpoint } = server;
    console.log(`\nThe cluster runs in this page. Keep its tab open:\n  ${endpoint.invitation()}`);
    warnAboutPort(server, plan);
    console.log(`\nTo point kubectl and Helm at it, run this in another terminal:\n  ${exportLine(files)}\n`);
    if (flags.updateKubeconfig) updateKubeconfig(run, server);
    if (flags.open) void openUnlessShown(server, plan, signal);

    await run.prepareNodes();
    const warning = await run.waitUntilReady(server, signal, (obstacle) =>
      console.log(describeObstacle(obstacle, endpoint.invitation())),
    );
    if (warning) console.log(warning);
    const count = plan.nodes.length;
    console.log(
      `${pluralize(count, 'node')} ${count === 1 ? 'is' : 'are'} Ready. Leave this command running; Ctrl-C stops it.`,
    );
    if (!signal.aborted) await once(signal, 'abort');
    return { wasReady: true, isByDown: signal.reason === downSignal };
  } catch (error) {
    if (signal.aborted) return { wasReady: false, isByDown: signal.reason === downSignal };
    throw error;
  } finally {
    stopping.abort();
    await run.stop().catch((error) => {
      throw new Error(`${messageOf(error)}\nThe new nodes could not be removed. Later, run: ${commandLine('down')}`);
    });
  }
}

/** Browsers store a cluster's objects per port, so only a cluster without any may move to another by itself. */
function portsFor({ previous }: UpPlan, flags: UpFlags): { port: number; others: number } {
  if (flags.port !== undefined) return { port: flags.port, others: 0 };
  return previous?.sandbox ? { port: previous.port, others: 0 } : { port: defaultPort, others: otherPorts };
}

function explainListenError(error: NodeJS.ErrnoException, port: number, { previous }: UpPlan): Error {
  if (error.syscall !== 'listen') return error;
  if (error.code !== 'EADDRINUSE' || !previous?.sandbox || previous.port !== port)
    return listenError(error, loopback, port);
  return new Error(
    `port ${port} is in use, and the browser stores this cluster's objects under that port. ` +
      'Stop the program that has it, which may be another drydock. With another --port, the cluster starts empty',
  );
}

function warnAboutPort({ port }: UpServer, { previous }: UpPlan): void {
  if (previous?.sandbox && previous.port !== port)
    console.log(
      `Warning: the browser stores this cluster's objects under port ${previous.port}. To get them, run this command without --port.`,
    );
}

/** The cluster is usable without the context, so a failure is only a warning. */
function updateKubeconfig(run: UpRun, server: UpServer): void {
  try {
    console.log(
      `Or use the context in ${run.addToUserKubeconfig(server)}:\n  kubectl config use-context ${contextName}\n`,
    );
  } catch (error) {
    console.log(`Warning: the context could not be added to your kubeconfig: ${messageOf(error)}\n`);
  }
}

/** A second tab would only follow the one that the last run has left open. */
async function openUnlessShown({ endpoint }: UpServer, { previous }: UpPlan, signal: AbortSignal): Promise<void> {
  if (previous?.sandbox) await sleep(reconnectMs);
  if (!endpoint.proxy.isAttached && !signal.aborted) await showPage(endpoint.invitation());
}
