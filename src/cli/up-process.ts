// The process that runs the cluster of `drydock up`: a detached one, or with --foreground the command itself.

import { once } from 'node:events';
import { json } from 'node:stream/consumers';
import { stopTimeWhileSuspended } from '../base/env/dilation/single-thread.ts';
import { wallNow } from '../base/env/scaled-clock.ts';
import { abortable } from '../base/lib/async/abortable.ts';
import { messageOf } from '../base/lib/errors.ts';
import { defaultPort } from './bridge/site/bridged-site.ts';
import { loopback } from './bridge/site/tab-proxy.ts';
import { commandLine } from './bridge/up/command-line.ts';
import { downSignal, lockedExitCode, lockedMessage, lockUpFiles } from './bridge/up/lock.ts';
import { type Launch, UpRun } from './bridge/up/run.ts';
import { UpFiles } from './bridge/up/state.ts';
import { bundledImagesOf } from './docker-flags.ts';
import { listenError } from './flags.ts';
import { courseOverlay } from './page.ts';
import { tuneGcForStreams } from './tune-gc.ts';
import { describeEnding, describeObstacle, type Ending, withRemedy } from './up-messages.ts';

/** How many ports after the preferred one the page may use. */
const otherPorts = 100;
const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', downSignal] as const;
/** The shell's exit code for a command that Ctrl-C has ended. */
const interrupted = 130;

/** The entry point of the detached process, which reads its launch from standard input. */
export async function runDetached(): Promise<never> {
  process.title = 'drydock up';
  return runUntilStopped(new UpFiles(), (await json(process.stdin)) as Launch);
}

/** Prints what goes wrong, and exits. */
export async function runUntilStopped(files: UpFiles, launch: Launch): Promise<never> {
  const stopping = new AbortController();
  // Repeated signals are ignored: npm passes on the Ctrl-C that the terminal has already sent.
  for (const name of stopSignals) process.on(name, () => stopping.abort(name));
  // The terminal may be gone, or the log's disk full.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
  // One component's fault must not end the others.
  process.on('unhandledRejection', (reason) => console.error(new Date(wallNow()).toISOString(), reason));
  try {
    const release = lockUpFiles(files);
    if (!release && !launch.process.isForeground) process.exit(lockedExitCode);
    if (!release) throw new Error(lockedMessage);
    const ending = await runCluster(files, launch, stopping.signal).finally(release);
    console.log(describeEnding(ending));
    process.exit(ending.wasReady ? 0 : interrupted);
  } catch (error) {
    console.error(`drydock: ${messageOf(withRemedy(error, files))}`);
    process.exit(1);
  }
}

async function runCluster(files: UpFiles, launch: Launch, signal: AbortSignal): Promise<Ending> {
  const { directory, site, settings, isNew } = launch;
  stopTimeWhileSuspended();
  const run = new UpRun(files, launch, console.log);
  try {
    const outside = { ...site, env: process.env };
    const overlay = await abortable(courseOverlay(directory, { course: undefined, ...site, outside }), signal);
    await servePage(files, launch, (ports) => run.servePage({ overlay, outside, ...ports }));
    const bundledImages = { ...bundledImagesOf(directory, site.offline), overlay };
    await run.startCluster({ ...settings.docker, command: commandLine('up'), bundledImages }, signal);
    await run.waitUntilReady(signal, (obstacle) => console.log(describeObstacle(obstacle)));
    tuneGcForStreams();
    await once(signal, 'abort');
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await run.stop().catch((error) => {
      const remedy = `Later, run: ${commandLine('down')}`;
      console.error(`drydock: ${messageOf(error)}\nThe cluster could not be cleaned up. ${remedy}`);
    });
  }
  return { wasReady: run.isReady, isNew, isByDown: signal.reason === downSignal };
}

/** Chooses the page's port. Browsers store data per port, so it changes only if it must. */
async function servePage(
  files: UpFiles,
  launch: Launch,
  listen: (ports: { port: number; others: number }) => Promise<number>,
): Promise<void> {
  const previous = files.readCluster();
  const areObjectsInBrowser = !launch.recover && files.awaitedSandbox(previous) !== undefined;
  const preferred = launch.port ?? previous?.port ?? defaultPort;
  const mayMove = launch.port === undefined && !areObjectsInBrowser;
  const port = await listen({ port: preferred, others: mayMove ? otherPorts : 0 }).catch((error) => {
    if (error.syscall !== 'listen') throw error;
    if (error.code !== 'EADDRINUSE' || !areObjectsInBrowser || preferred !== previous?.port)
      throw listenError(error, loopback, preferred);
    throw new Error(
      `port ${preferred} is in use, and the browser stores this cluster's objects under that port. ` +
        'Stop the program that has it, which may be an earlier drydock up',
    );
  });
  if (!previous || previous.port === port) return;
  const what = areObjectsInBrowser ? "this cluster's objects" : "the page's files for this cluster";
  console.log(
    `Warning: the browser stores ${what} under port ${previous.port}. To get them, pass --port=${previous.port}.`,
  );
}
