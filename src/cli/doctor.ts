// `drydock doctor`: the checks and the self-test of `drydock up`, as a report to paste into a bug.

import type { Flags } from '../base/command/flags.ts';
import { realClock as clock } from '../base/env/scaled-clock.ts';
import { messageOf } from '../base/lib/errors.ts';
import { pluralize } from '../base/lib/pluralize.ts';
import { workerNodes } from '../cluster/config/config.ts';
import { DockerClient } from '../nodes/docker/client/client.ts';
import { deniesPrivilegedPorts } from '../nodes/docker/network/privileged-ports.ts';
import { findEngine } from './bridge/docker/engine/find.ts';
import { checkSupport } from './bridge/docker/engine/support.ts';
import { cleanUpSelfTest } from './bridge/docker/self-test/clean-up.ts';
import type { CheckResult } from './bridge/docker/self-test/results.ts';
import { runSelfTest } from './bridge/docker/self-test/self-test.ts';
import { removeTemporaryCluster, testTemporaryCluster } from './bridge/docker/self-test/temporary-cluster.ts';
import { describeResult } from './bridge/docker/self-test/words.ts';
import { findRunning } from './bridge/up/background.ts';
import { upConfig } from './bridge/up/config.ts';
import { planUp } from './bridge/up/plan.ts';
import { apiOf } from './bridge/up/running-api.ts';
import { type ClusterState, type RunningUp, UpFiles } from './bridge/up/state.ts';
import type { Call } from './commands.ts';
import { bundledImagesOf } from './docker-flags.ts';
import { anonymize, describeComputer, describeEngine, type EngineDetails } from './doctor-report.ts';
import { siteWithImages } from './serve-docker-flags.ts';
import { oneSocket } from './up-flags.ts';
import { describeMovedPorts, describeObstacle, waitingForLock } from './up-messages.ts';

/** The shell's exit code for a command that Ctrl-C has ended. */
const interrupted = 130;

/** Prints to standard output, and keeps the outcomes for the exit code. */
class Report {
  readonly #outcomes = new Set<CheckResult['outcome']>();

  print(...lines: string[]): void {
    console.log(anonymize(lines.join('\n')));
  }

  add(outcome: CheckResult['outcome'], ...lines: string[]): void {
    this.#outcomes.add(outcome);
    this.print(...lines);
  }

  addResults(results: readonly CheckResult[]): void {
    for (const result of results) this.add(result.outcome, describeResult(result));
  }

  addMovedPorts(state: ClusterState | undefined): void {
    const movedPorts = describeMovedPorts(state?.settings?.docker.publish);
    if (movedPorts) this.add('warning', `Ports below 1024: warning. ${movedPorts}`);
  }

  addFailure(title: string, error: unknown): void {
    this.add('failed', `${title}: failed: ${messageOf(error)}`);
  }

  get exitCode(): number {
    if (this.#outcomes.has('failed')) return 1;
    return this.#outcomes.has('unverified') ? 2 : 0;
  }
}

export const doctor = ({ flags }: Call): Promise<never> => doctorFrom(flags);

/**
 * Prints the report, and exits. `buildImages` is called if a temporary cluster needs the bundled images, and there are none.
 * @public Also called by scripts/start.mjs.
 */
export async function doctorFrom(flags: Flags, buildImages?: () => Promise<unknown>): Promise<never> {
  const chosenSocket = oneSocket(flags);
  const files = new UpFiles();
  const report = new Report();
  report.print(...describeComputer());
  const { state, running } = (await findUp(files).catch((error) => report.addFailure('State of up', error))) ?? {};
  // Without a flag, it is the engine that `up` uses, or would use.
  const wantedSocket = chosenSocket ?? (running || state?.isEngineNamed ? state?.socketPath : undefined);
  const up = running && state && state.socketPath === wantedSocket ? { running, state } : undefined;
  const socketPath = await checkEngine(report, wantedSocket).catch((error) =>
    report.addFailure('Docker engine', error),
  );
  if (!socketPath) process.exit(report.exitCode);
  await checkRequirements(report, files, socketPath);
  if (!up && !siteWithImages()) await buildImages?.();

  const stopping = new AbortController();
  const { signal } = stopping;
  // Repeated signals are ignored: npm passes on the Ctrl-C that the terminal has already sent.
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stopping.abort());
  // The clean-up must also happen after `drydock doctor | head`.
  process.stdout.on('error', () => {});
  if (up)
    await removeTemporaryCluster(socketPath, files.dockerLog).catch((error) => report.addFailure('Clean-up', error));
  const test = up ? testRunning(report, up, signal) : testTemporary(report, files, state, socketPath, signal);
  await test.catch((error) => error === signal.reason || report.addFailure('Cluster', error));
  process.exit(signal.aborted ? interrupted : report.exitCode);
}

interface Up {
  running: RunningUp;
  state: ClusterState;
}

/** A process that waits for a browser's objects runs no cluster yet. */
async function findUp(files: UpFiles): Promise<{ running: RunningUp | undefined; state: ClusterState | undefined }> {
  const running = await findRunning(files, () => console.error(waitingForLock));
  return { running: running?.phase === 'migrating' ? undefined : running, state: files.readCluster() };
}

/** Resolves with the engine's socket. Rejects if no node can run there. */
async function checkEngine(report: Report, socketPath = findEngine()): Promise<string> {
  const docker = new DockerClient(socketPath);
  const [version, info] = await Promise.all([docker.version(), docker.json<EngineDetails>('GET', '/info')]);
  report.print(`Socket: ${socketPath}`, ...describeEngine(version, info), '');
  checkSupport(socketPath, version, info);
  report.add('passed', 'Docker engine: passed');
  return socketPath;
}

/** What `up` checks before it starts. The temporary cluster has other names and subnets, so it would miss a conflict. */
async function checkRequirements(report: Report, files: UpFiles, socketPath: string): Promise<void> {
  const title = 'Disk, subnets and ports for up';
  try {
    const { warnings } = await planUp(files, { socketPath, resolveSettings: async (stored) => stored });
    report.add('passed', `${title}: passed`, ...warnings.map((warning) => `  ${warning}`));
  } catch (error) {
    report.addFailure(title, error);
  }
}

function bundledImagesIn(site = siteWithImages()) {
  return site === undefined ? undefined : bundledImagesOf(site, true);
}

async function testRunning(report: Report, { running, state }: Up, signal: AbortSignal): Promise<void> {
  if (running.phase !== 'ready' || !running.context || !state.settings)
    return report.add(
      'unverified',
      'Cluster: unverified, because up is still starting it. Try again when it has ended.',
    );
  const nodeNames = workerNodes(upConfig(state.id, state.settings)).map(({ name }) => name);
  report.print(`Cluster: the running one, with ${pluralize(nodeNames.length, 'node')}`);
  const api = apiOf(running.context);
  const docker = new DockerClient(state.socketPath);
  const bundledImages = bundledImagesIn(state.site?.directory);
  try {
    report.addResults(
      await runSelfTest({ api, docker, nodeNames, bundledImages, isNew: false, isRequested: true, clock, signal }),
    );
    if (await deniesPrivilegedPorts(docker, nodeNames[0]!)) report.addMovedPorts(state);
  } finally {
    await cleanUpSelfTest(api, clock);
  }
}

function testTemporary(
  report: Report,
  files: UpFiles,
  state: ClusterState | undefined,
  socketPath: string,
  signal: AbortSignal,
): Promise<void> {
  report.print('Cluster: a temporary one');
  return testTemporaryCluster({
    socketPath,
    bundledImages: bundledImagesIn(),
    log: files.dockerLog,
    signal,
    onFindings({ obstacles, results, arePortsDenied }) {
      for (const obstacle of obstacles) report.addFailure('Nodes', describeObstacle(obstacle));
      report.addResults(results);
      if (arePortsDenied) report.addMovedPorts(state);
    },
  });
}
