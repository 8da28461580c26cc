// Runs the simulated commands of hollow containers, and applies their effects to logs, volumes and timers.

import type { Env } from '../../../base/env/env.ts';
import { afterInBackground } from '../../../base/env/heartbeat.ts';
import { randomInt } from '../../../base/env/random.ts';
import { type Container, notifyProbes } from '../container.ts';
import type { HollowFiles } from '../files.ts';
import type { HollowImages } from '../images.ts';
import { noticeAbout } from '../process.ts';
import { type UnknownProgramPolicy, unknownProgramMessage, unknownProgramReasons } from '../unknown-programs.ts';
import { ContainerFiles } from './container-files.ts';
import type { CommandContext, Effect } from './context.ts';
import { type Simulation, type SimulationResult, simulate, waitsForInput } from './simulate.ts';

interface CommandRunnerParts {
  env: Env;
  images: HollowImages;
  files: HollowFiles;
  unknownPrograms: UnknownProgramPolicy;
  hostnameOf(container: Container): string;
  end(container: Container, exitCode: number): void;
}

/** `sleeps` is the total time that the command would sleep, in ms. */
type ExecResult = SimulationResult & { stdout: string; stderr: string; sleeps: number };

const maxExecEffects = 1000;
const maxExecSleepMilliseconds = 86_400_000;
/** Also matches tags, as in nginx:alpine. */
const busyBoxImage = /busybox|alpine/;

export class CommandRunner {
  private readonly parts: CommandRunnerParts;

  constructor(parts: CommandRunnerParts) {
    this.parts = parts;
  }

  /** Starts a container's command. Without one, the image's own program is taken to be a server. */
  start(container: Container): void {
    const { command, args, image, stdin } = container.config;
    const configured = [...command, ...args];
    const argv = configured.length > 0 ? configured : this.parts.images.command(image);
    if (!argv) this.unknownProgram(container);
    else if (stdin && waitsForInput(argv)) this.keepRunning(container);
    else this.runScript(container, simulate(argv, this.context(container)));
  }

  private context(container: Container): CommandContext {
    const { env, files, images } = this.parts;
    const { config } = container;
    return {
      envs: Object.fromEntries(config.envs.map(({ key, value }) => [key, value])),
      hostname: this.parts.hostnameOf(container),
      isBusyBox: busyBoxImage.test(config.image),
      files: new ContainerFiles(files, config, images.shortName(config.image)),
      runAsUser: config.securityContext.runAsUser,
      workingDir: config.workingDir,
      random: env.random,
      now: () => env.clock.now(),
    };
  }

  private applyToFiles({ config }: Container, effect: Effect): void {
    // Simulated commands have no write errors.
    if ('file' in effect) this.parts.files.writeMounted(config.mounts, effect).catch(() => {});
    if ('directory' in effect) this.parts.files.makeMountedDirectory(config.mounts, effect.directory);
  }

  /**
   * Runs the interpreter until it exits, stops at an unsupported command, or sleeps. A timer resumes it after a sleep.
   */
  private runScript(container: Container, simulation: Simulation): void {
    const { status, log } = container;
    for (;;) {
      if (status.state !== 'running') return;
      const step = simulation.next();
      if (step.done) {
        if (step.value.ok) this.exitSoon(container, step.value.exitCode);
        else this.unknownProgram(container, step.value.construct);
        return;
      }
      const effect = step.value;
      if ('write' in effect) log.append(this.parts.env.clock.now(), effect.stream, effect.write);
      else if ('file' in effect || 'directory' in effect) this.applyToFiles(container, effect);
      else if ('ignoreTerm' in effect) container.ignoresTerm = true;
      else {
        if (!Number.isFinite(effect.sleepMilliseconds)) return;
        const { clock } = this.parts.env;
        const resume = () => {
          container.timer = undefined;
          this.runScript(container, simulation);
        };
        container.timer = effect.isRepeat
          ? afterInBackground(clock, effect.sleepMilliseconds, resume)
          : clock.after(effect.sleepMilliseconds, resume);
        return;
      }
    }
  }

  /** A server keeps running. A container that should exit follows the node's policy, and an Event says so. */
  private unknownProgram(container: Container, construct?: string): void {
    const { startOptions, log } = container;
    const policy = startOptions?.runsToCompletion ? this.parts.unknownPrograms : undefined;
    if (policy) startOptions?.recordEvent(unknownProgramReasons[policy], unknownProgramMessage(policy, construct));
    if (policy === 'complete') {
      log.append(
        this.parts.env.clock.now(),
        'stderr',
        `${noticeAbout(construct)}; this container's success is simulated\n`,
      );
      this.exitSoon(container, 0);
    } else this.keepRunning(container, construct);
  }

  private keepRunning({ log }: Container, construct?: string): void {
    log.append(this.parts.env.clock.now(), 'stderr', `${noticeAbout(construct)}; this container is simulated\n`);
  }

  /** A process exits shortly after its start call returns, never during it. */
  private exitSoon(container: Container, exitCode: number): void {
    container.timer = this.parts.env.clock.after(1 + randomInt(this.parts.env.random, 20), () => {
      container.timer = undefined;
      if (container.status.state === 'running') this.parts.end(container, exitCode);
    });
  }

  /** Runs a command for exec, adding up its sleeps instead of waiting. */
  exec(container: Container, command: string[]): ExecResult {
    const next = () => {
      // A probe that draws a random number may get another result each time.
      notifyProbes(container);
      return this.parts.env.random.next();
    };
    const simulation = simulate(command, { ...this.context(container), random: { next } });
    const output = { stdout: '', stderr: '', sleeps: 0 };
    for (let effects = 0; effects < maxExecEffects && output.sleeps < maxExecSleepMilliseconds; effects++) {
      const step = simulation.next();
      if (step.done) return { ...output, ...step.value };
      const effect = step.value;
      if ('write' in effect) output[effect.stream] += effect.write;
      else if ('sleepMilliseconds' in effect) output.sleeps += effect.sleepMilliseconds;
      else this.applyToFiles(container, effect);
    }
    return { ...output, ok: false, construct: 'a long-running command in an exec session' };
  }
}
