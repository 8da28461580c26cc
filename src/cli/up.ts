// `drydock up`: starts or finds the process that runs a cluster on the user's Docker engine, and returns when that is Ready.

import { once } from 'node:events';
import { createReadStream, existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { realClock } from '../base/env/scaled-clock.ts';
import { attempt } from '../base/lib/errors.ts';
import { DockerClient } from '../nodes/docker/client/client.ts';
import { deniesPrivilegedPorts } from '../nodes/docker/network/privileged-ports.ts';
import { builtSite } from './bridge/site/built-site.ts';
import { userKubeconfig } from './bridge/site/user-kubeconfig.ts';
import { buildOf, findRunning, spawnBackground, stopRunning } from './bridge/up/background.ts';
import { commandLine } from './bridge/up/command-line.ts';
import { lockedExitCode, lockedMessage } from './bridge/up/lock.ts';
import { planUp, type UpPlan } from './bridge/up/plan.ts';
import { isPortInUse } from './bridge/up/ports.ts';
import { waitForNodes } from './bridge/up/readiness.ts';
import type { Launch } from './bridge/up/run.ts';
import { apiOf } from './bridge/up/running-api.ts';
import { resolveSettings } from './bridge/up/settings/settings.ts';
import { type RunningUp, type SiteSettings, UpFiles } from './bridge/up/state.ts';
import type { Call } from './commands.ts';
import { readUpFlags, type UpFlags } from './up-flags.ts';
import {
  describeAccess,
  describeMigration,
  describeMovedPorts,
  describeObstacle,
  describePlan,
  describeReady,
  describeStored,
  waitingForLock,
} from './up-messages.ts';

const pollMs = 25;
const httpPort = 80;
/** How long a running cluster may take to recover, as after a restart of Docker. */
const recoveryMs = 30_000;

/** @public Also used by scripts/start.mjs. */
export { readUpFlags };

export const up = ({ flags, entry }: Call): Promise<void> => upFrom(readUpFlags(flags), entry, async () => builtSite());

/**
 * Resolves when the cluster is Ready, or with --foreground never. `entry` is the module of the `drydock` command.
 * `defaultSite` is called once the checks have passed, if the cluster must be started.
 * @public Also called by scripts/start.mjs.
 */
export async function upFrom(
  flags: UpFlags,
  entry: URL,
  defaultSite: (hasCourse: boolean) => Promise<string>,
): Promise<void> {
  const files = new UpFiles();
  const onWait = () => console.log(waitingForLock);
  const running = flags.dryRun ? undefined : await findRunning(files, onWait);
  const plan = await planUp(files, { ...flags, resolveSettings: (stored) => resolveSettings(stored, flags) });
  const wanted = wantedBy(flags, plan, files, entry);
  if (running && isAsWanted(running, plan, wanted)) return attach(files, plan, wanted, running);
  if (running?.isForeground)
    throw new Error(
      `the cluster runs in the foreground, in process ${running.pid}. To change it, press Ctrl-C there first`,
    );
  // A mistake must not stop the running cluster.
  if (running && flags.port && flags.port !== portOf(running) && (await isPortInUse(flags.port)))
    throw new Error(`port ${flags.port} is in use: choose another with --port`);
  console.log(describePlan(plan, wanted, files));
  if (flags.dryRun) return console.log('This was a dry run: nothing was changed.');

  const { course, directory = await defaultSite(course !== undefined) } = wanted.site;
  const launch: Launch = { ...wanted, directory, entry: entry.href };
  const keepsMounts = isDeepStrictEqual(plan.settings.docker.mounts, plan.previous?.settings?.docker.mounts);
  const pods = keepsMounts ? 'Pods keep running.' : 'The pods of a node whose mounts change restart too.';
  const onSignal = () => console.log(`Restarting the control plane. ${pods}`);
  if (running) (await stopRunning(files, 'SIGTERM', { onWait, onSignal }))();
  const started = flags.foreground ? await startHere(files, launch) : startDetached(files, entry, launch);
  const ready = await followStart(files, started, flags.open);
  console.log(`\n${describeReady(plan)}\n${describeAccess(ready, files, launch)}`);
  await reportMovedPorts(plan);
  if (flags.open && !ready.isShown) await showPage(ready);
}

type Wanted = Omit<Launch, 'directory' | 'entry'>;

/** The stored settings, with the changes on the command line. Throws if a stored folder is gone. */
function wantedBy(flags: UpFlags, plan: UpPlan, files: UpFiles, entry: URL): Wanted {
  const { id, socketPath, isNew, settings, previous } = plan;
  const { port, recover, updateKubeconfig, foreground } = flags;
  const site: SiteSettings = { offline: false, allow: [], mirrors: [], ...previous?.site, ...flags.site };
  for (const name of ['course', 'directory'] as const) {
    const folder = site[name];
    if (folder !== '' && folder !== undefined && !existsSync(folder))
      throw new Error(`the folder ${folder} does not exist. Name another with --${name}, or none with --${name}=`);
    if (!folder) delete site[name];
  }
  const keptKubeconfig = updateKubeconfig === false ? undefined : previous?.userKubeconfig;
  const userFile = updateKubeconfig ? resolve(userKubeconfig(process.env, files.kubeconfig)) : keptKubeconfig;
  const own = { build: buildOf(entry), isForeground: foreground };
  const engine = { socketPath, isEngineNamed: flags.socketPath !== undefined || previous?.isEngineNamed };
  return { id, ...engine, isNew, settings, site, userKubeconfig: userFile, port, recover, process: own };
}

/** While the objects are in a browser, the stored port is theirs, whichever one is served. */
const portOf = ({ link }: RunningUp) => (link === undefined ? undefined : Number(new URL(link).port || httpPort));

/** The running process has stored the settings that it was started with. */
function isAsWanted(running: RunningUp, { previous }: UpPlan, wanted: Wanted): boolean {
  if (running.build !== wanted.process.build || wanted.process.isForeground || !previous) return false;
  if (wanted.recover && running.phase === 'migrating') return false;
  if (wanted.port && wanted.port !== (portOf(running) ?? previous.port)) return false;
  const stored = ['socketPath', 'settings', 'site', 'userKubeconfig'] as const;
  // Through JSON, as the stored values are.
  const asStored: Wanted = JSON.parse(JSON.stringify(wanted));
  return stored.every((key) => isDeepStrictEqual(asStored[key], previous[key]));
}

interface Started {
  pid: number | undefined;
  /** Passes on what the process has printed. Exits or rejects if it has ended. */
  check(): Promise<void>;
  /** Called when the cluster is Ready. */
  detach?(): void;
}

async function startHere(files: UpFiles, launch: Launch): Promise<Started> {
  const { runUntilStopped } = await import('./up-process.ts');
  void runUntilStopped(files, launch);
  return { pid: process.pid, check: async () => {} };
}

function startDetached(files: UpFiles, entry: URL, launch: Launch): Started {
  let { child, offset } = spawnBackground(files, entry, launch);
  let hasEnded = false;
  void once(child, 'exit').finally(() => {
    hasEnded = true;
  });
  const signals = ['SIGINT', 'SIGTERM'] as const;
  const cancel = () => child.kill('SIGTERM');
  for (const signal of signals) process.on(signal, cancel);
  return {
    pid: child.pid,
    async check() {
      const isLast = hasEnded;
      const log = createReadStream(files.log, { start: offset });
      const output = await text(log);
      offset += log.bytesRead;
      if (child.exitCode === lockedExitCode) throw new Error(lockedMessage);
      if (output) (child.exitCode === 1 ? process.stderr : process.stdout).write(output);
      if (!isLast) return;
      if (child.signalCode) throw new Error(`the cluster's process was ended by ${child.signalCode}`);
      process.exit(child.exitCode || 1);
    },
    detach() {
      for (const signal of signals) process.off(signal, cancel);
      child.unref();
    },
  };
}

/** Resolves when the cluster is Ready. `mayOpen`: whether a browser is opened if the start needs one. */
async function followStart(files: UpFiles, started: Started, mayOpen: boolean): Promise<RunningUp> {
  let hasAskedForBrowser = false;
  for (;;) {
    const running = files.readRunning();
    const own = running?.pid === started.pid ? running : undefined;
    await started.check();
    if (own?.phase === 'ready') {
      started.detach?.();
      return own;
    }
    if (own?.phase === 'migrating' && !hasAskedForBrowser) {
      hasAskedForBrowser = true;
      console.log(`\n${describeMigration(own)}\n`);
      if (mayOpen) await showPage(own);
    }
    await sleep(pollMs);
  }
}

/** Describes a cluster that is already running. Rejects if its nodes do not become Ready. */
async function attach(files: UpFiles, plan: UpPlan, wanted: Wanted, { pid }: RunningUp): Promise<void> {
  console.log([`The cluster is already running, in process ${pid}.`, ...describeStored(wanted)].join('\n'));
  const check = async () => {
    if (!attempt(() => process.kill(pid, 0))) throw new Error(`that process has ended. See ${files.log}`);
  };
  const running = await followStart(files, { pid, check }, false);
  console.log(describeAccess(running, files, wanted));
  const docker = new DockerClient(plan.socketPath);
  const wait = { api: apiOf(running.context!), docker, nodeNames: plan.nodeNames, clock: realClock };
  const obstacles = await waitForNodes({ ...wait, signal: new AbortController().signal }, recoveryMs);
  if (obstacles.length === 0) {
    console.log(`\n${describeReady(plan)}`);
    return reportMovedPorts(plan);
  }
  const remedy = `Look for an injected fault or a pause in the page. If the computer is only busy, run ${commandLine('up')} again.
If that does not help, restart with ${commandLine('down')} and ${commandLine('up')}.`;
  throw new Error([...obstacles.map(describeObstacle), remedy].join('\n'));
}

/** Otherwise the first sign would be a refused connection to an Ingress. Other systems are spared the trial's time. */
async function reportMovedPorts({ socketPath, settings, nodeNames: [nodeName = ''] }: UpPlan): Promise<void> {
  const movedPorts = describeMovedPorts(settings.docker.publish);
  if (process.platform !== 'darwin' || !movedPorts) return;
  if (await deniesPrivilegedPorts(new DockerClient(socketPath), nodeName)) console.log(`\n${movedPorts}`);
}

const showPage = async ({ link = '' }: RunningUp) => (await import('./page.ts')).showPage(link);
