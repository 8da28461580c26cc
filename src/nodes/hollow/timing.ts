// Containers with simulated timing (api/helpers/simulated-timing.ts), which run neither a command nor a hosted program.
//
// A pod's launch time begins with its sandbox, and covers its init containers and sidecars. Only regular containers
// therefore take time to start up and to shut down.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { parseDuration } from '../../base/lib/go-duration.ts';
import { runTimeAnnotation, timingAnnotations } from '../../kubernetes/api/helpers/simulated-timing.ts';
import {
  type ContainerConfig,
  type ExecResult,
  RuntimeError,
  type StartOptions,
} from '../../kubernetes/cri/runtime.ts';
import { type Container, type ContainerTiming, killedExitCode, notifyProbes } from './container.ts';
import type { Sandbox } from './hosting.ts';

/** Undefined if the pod has none of the annotations. One that is missing or invalid counts as 0. */
export function containerTiming(
  { config: { annotations }, status }: Sandbox,
  kind: StartOptions['kind'] = 'regular',
): ContainerTiming | undefined {
  if (![...Object.values(timingAnnotations), runTimeAnnotation].some((name) => name in annotations)) return undefined;
  const read = (name: string) => Math.max(0, parseDuration(annotations[name] ?? '') ?? 0);
  return {
    kind,
    launchedAt: status.createdAt + read(timingAnnotations.launchMs),
    startupMs: kind === 'regular' ? read(timingAnnotations.startupMs) : 0,
    shutdownMs: kind === 'regular' ? read(timingAnnotations.shutdownMs) : 0,
    ...(kind === 'regular' && runTimeAnnotation in annotations && { runMs: read(runTimeAnnotation) }),
    phase: 'starting',
  };
}

const terminatedExitCode = 143;

/** The error of a command that outlasts the timeout of `execSync`. */
export const timedOut = (seconds: number) =>
  new RuntimeError('DeadlineExceeded', `timeout ${seconds}s exceeded: context deadline exceeded`);

interface TimedRunnerParts {
  clock: Clock;
  end(container: Container, exitCode: number): void;
  onServingChange(container: Container): void;
}

export class TimedRunner {
  readonly #parts: TimedRunnerParts;

  constructor(parts: TimedRunnerParts) {
    this.#parts = parts;
  }

  /** Sets the timer of a running container. After a restore, it continues where the container was. */
  run(container: Container, timing: ContainerTiming): void {
    const { clock, end } = this.#parts;
    container.terminate = () => this.#terminate(container, timing);
    if (timing.kind === 'init') {
      container.timer = clock.after(timing.launchedAt - clock.now(), () => end(container, 0));
      return;
    }
    if (timing.phase !== 'stopping') this.#exitAfterRun(container, timing);
    if (timing.phase === 'stopping') this.#exitAfterShutdown(container, timing);
    if (timing.phase !== 'starting') return;
    const remaining = container.status.startedAt + timing.startupMs - clock.now();
    if (remaining <= 0) this.#setPhase(container, timing, 'serving');
    else container.timer = clock.after(remaining, () => this.#setPhase(container, timing, 'serving'));
  }

  async untilLaunched({ launchedAt }: ContainerTiming, signal: AbortSignal | undefined): Promise<void> {
    const remaining = launchedAt - this.#parts.clock.now();
    if (remaining > 0) await sleep(this.#parts.clock, remaining, signal);
  }

  /** A hook takes as long as its command sleeps, unless the timeout or the container's exit comes first. */
  async runHook(container: Container, command: string[], timeoutSeconds: number): Promise<ExecResult> {
    const sleepMs = sleepTimeOf(command, container.config.envs);
    const limitMs = timeoutSeconds > 0 ? timeoutSeconds * 1000 : Number.MAX_SAFE_INTEGER;
    const exitCode = await new Promise<number>((resolve, reject) => {
      const cancel = this.#parts.clock.after(Math.min(sleepMs, limitMs), () => {
        if (sleepMs > limitMs) reject(timedOut(timeoutSeconds));
        else resolve(0);
      });
      container.onExit.push(cancel, () => resolve(killedExitCode));
    });
    return { stdout: new Uint8Array(), stderr: new Uint8Array(), exitCode };
  }

  #exitAfterRun(container: Container, { runMs }: ContainerTiming): void {
    if (runMs === undefined) return;
    const { clock, end } = this.#parts;
    const remaining = Math.max(0, container.status.startedAt + runMs - clock.now());
    container.onExit.push(clock.after(remaining, () => end(container, 0)));
  }

  #terminate(container: Container, timing: ContainerTiming): void {
    // A second SIGTERM, as after a shortened grace period, does not restart the shutdown.
    if (timing.phase === 'stopping') return;
    container.timer?.();
    this.#setPhase(container, timing, 'stopping');
    this.#exitAfterShutdown(container, timing);
  }

  #exitAfterShutdown(container: Container, { shutdownMs, runMs }: ContainerTiming): void {
    const { clock, end } = this.#parts;
    // A run that is interrupted has not succeeded.
    const exitCode = runMs === undefined ? 0 : terminatedExitCode;
    if (shutdownMs === 0) {
      end(container, exitCode);
      return;
    }
    container.timer = clock.after(shutdownMs, () => end(container, exitCode));
  }

  #setPhase(container: Container, timing: ContainerTiming, phase: ContainerTiming['phase']): void {
    timing.phase = phase;
    notifyProbes(container);
    this.#parts.onServingChange(container);
  }
}

export const isServing = ({ status, timing }: Container): boolean =>
  status.state === 'running' && (timing === undefined || timing.phase === 'serving');

/** Whether the newest attempt of each sidecar and regular container serves. `containers` are one pod's, oldest first. */
export function areAllServing(containers: readonly Container[]): boolean {
  const newest = new Map(containers.map((container) => [container.status.metadata.name, container]));
  const kindOf = ({ startOptions, timing }: Container) => timing?.kind ?? startOptions?.kind ?? 'regular';
  const lasting = [...newest.values()].filter((each) => ['regular', 'sidecar'].includes(kindOf(each)));
  if (lasting.some(({ timing }) => timing?.runMs !== undefined)) return false;
  return lasting.some((each) => kindOf(each) === 'regular') && lasting.every(isServing);
}

/** `sleep` as a command, with its argument and a following `&` that leaves it in the background. */
const sleepCommand = /(?:^|[\s;&|(/])sleep\s+["']?(?<time>[\w.${}():-]+)["']?(?<background> *&(?![&>]|\s*wait\b))?/g;
const variable = /^\$[{(]?(?<name>\w+)(?::?-(?<fallback>[\w.]+))?/;
const sleepTime = /^(?<amount>\d*\.?\d+)(?<unit>[smhd]?)\)?$/;
const unitMs: Record<string, number> = { '': 1000, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/**
 * How long a hook's command sleeps, in ms. The rest of it belongs to the application, and is taken to succeed at once.
 * Each `sleep` counts once, even in a loop.
 */
export function sleepTimeOf(command: readonly string[], envs: ContainerConfig['envs']): number {
  let total = 0;
  for (const { groups } of command.join(' ').matchAll(sleepCommand)) {
    const { time = '', background } = groups ?? {};
    if (!background) total += parseSleepTime(expandVariable(time, envs));
  }
  return total;
}

function expandVariable(word: string, envs: ContainerConfig['envs']): string {
  const { name, fallback = '' } = variable.exec(word)?.groups ?? {};
  if (name === undefined) return word;
  return envs.findLast(({ key }) => key === name)?.value || fallback;
}

function parseSleepTime(text: string): number {
  if (text === 'infinity') return Number.POSITIVE_INFINITY;
  const { amount = '0', unit = '' } = sleepTime.exec(text)?.groups ?? {};
  return Number(amount) * (unitMs[unit] ?? 0);
}
