// Runs the simulated commands of hollow containers, and applies their effects to logs, volumes and timers.

import { hollowNotice } from '../../../api/helpers/emulated-node.ts';
import type { Env } from '../../../env/env.ts';
import { randomInt } from '../../../env/random.ts';
import type { Container } from '../container.ts';
import { type HollowFiles, resolveMount } from '../files.ts';
import type { HollowImages } from '../images.ts';
import { type UnknownProgramPolicy, unknownProgramEvents } from '../unknown-programs.ts';
import { type Behaviour, simulate, waitsForInput } from './simulate.ts';

interface CommandRunnerParts {
  env: Env;
  images: HollowImages;
  files: HollowFiles;
  unknownPrograms: UnknownProgramPolicy;
  hostnameOf(container: Container): string;
  end(container: Container, exitCode: number): void;
}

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

  private context(container: Container) {
    const decoder = new TextDecoder();
    return {
      envs: Object.fromEntries(container.config.envs.map(({ key, value }) => [key, value])),
      hostname: this.parts.hostnameOf(container),
      now: () => this.parts.env.clock.now(),
      readFile: (path: string) => {
        const content = this.parts.files.readMounted(container.config.mounts, path);
        return content && decoder.decode(content);
      },
      isWritable: (path: string) => {
        const mount = resolveMount(container.config.mounts, path);
        return mount !== undefined && !mount.readonly;
      },
    };
  }

  /**
   * Runs the interpreter until it exits, stops at an unsupported command, or sleeps. A timer resumes it after a sleep.
   */
  private runScript(container: Container, behaviour: Behaviour): void {
    const { status, log } = container;
    for (;;) {
      if (status.state !== 'running') return;
      const step = behaviour.next();
      if (step.done) {
        if (step.value === undefined) this.unknownProgram(container);
        else this.exitSoon(container, step.value);
        return;
      }
      const effect = step.value;
      if ('write' in effect) log.append(this.parts.env.clock.now(), effect.stream, effect.write);
      else if ('file' in effect) this.parts.files.writeMounted(container.config.mounts, effect);
      else if ('ignoreTerm' in effect) container.ignoresTerm = true;
      else {
        if (Number.isFinite(effect.sleepMilliseconds))
          container.timer = this.parts.env.clock.after(effect.sleepMilliseconds, () => {
            container.timer = undefined;
            this.runScript(container, behaviour);
          });
        return;
      }
    }
  }

  /** A server keeps running. A container that should exit follows the node's policy, and an Event says so. */
  private unknownProgram(container: Container): void {
    const { startOptions, log } = container;
    const policy = startOptions?.runsToCompletion ? this.parts.unknownPrograms : undefined;
    if (policy) startOptions?.recordEvent(...unknownProgramEvents[policy]);
    if (policy === 'complete') {
      log.append(this.parts.env.clock.now(), 'stderr', `${hollowNotice}; this container's success is simulated\n`);
      this.exitSoon(container, 0);
    } else this.keepRunning(container);
  }

  private keepRunning({ log }: Container): void {
    log.append(this.parts.env.clock.now(), 'stderr', `${hollowNotice}; this container is simulated\n`);
  }

  /** A process exits shortly after its start call returns, never during it. */
  private exitSoon(container: Container, exitCode: number): void {
    container.timer = this.parts.env.clock.after(1 + randomInt(this.parts.env.random, 20), () => {
      container.timer = undefined;
      if (container.status.state === 'running') this.parts.end(container, exitCode);
    });
  }

  /** Runs a command for exec, adding up its sleeps instead of waiting. */
  runScriptSync(container: Container, command: string[]) {
    const behaviour = simulate(command, this.context(container));
    const result = { stdout: '', stderr: '', sleeps: 0, exitCode: undefined as number | undefined };
    for (let effects = 0; effects < 1000 && result.sleeps < 86_400_000; effects++) {
      const step = behaviour.next();
      if (step.done) {
        result.exitCode = step.value;
        break;
      }
      if ('write' in step.value) result[step.value.stream] += step.value.write;
      else if ('file' in step.value) this.parts.files.writeMounted(container.config.mounts, step.value);
      else if ('sleepMilliseconds' in step.value) result.sleeps += step.value.sleepMilliseconds;
    }
    return result;
  }
}
