// A service of Type=simple: starting succeeds even if the program exits at once, and Restart= then starts it again.

import type { Cancel } from '../../base/env/clock.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { parseDuration } from '../../base/lib/go-duration.ts';
import { execError } from './executables.ts';
import type { MainProcess, ServiceHost } from './node-services.ts';
import { commandLine, parseUnit, type UnitFile } from './unit-file.ts';

/** Resolves with undefined if the program exits with an error, which it has logged. */
type Program = (pid: number, args: string[]) => Promise<MainProcess | undefined>;

export interface UnitState {
  load: 'loaded' | 'not-found' | 'masked' | 'bad-setting';
  sub: 'running' | 'dead' | 'auto-restart' | 'failed';
  result: 'success' | 'exit-code' | 'resources';
  /** Cluster ms of the last change of `sub`. */
  since?: number;
  /** The PID of the current or last main process. */
  pid?: number;
  argv: string[];
  /** Such as "203/EXEC". */
  exitStatus: string;
  restarts: number;
}

const loadErrors = { 'not-found': 'not found', masked: 'is masked', 'bad-setting': 'has a bad unit file setting' };
const minRestartMs = 1000;
const systemdPid = 1;
const syslogPriority = { error: 3, warning: 4, notice: 5 };

/** Converts a systemd time span to Go's syntax: a number without a unit means seconds, and "min" becomes "m". */
const toGoDuration = (span: string) => span.replace(/\d$/, '$&s').replace('min', 'm');

export class Unit {
  readonly name: string;
  readonly state: UnitState = {
    load: 'not-found',
    sub: 'dead',
    result: 'success',
    argv: [],
    exitStatus: '0/SUCCESS',
    restarts: 0,
  };
  /** The unit's files, as of the last daemon-reload. */
  sources: UnitFile[] = [];
  settings = new Map<string, string[]>();
  readonly #host: ServiceHost;
  readonly #program: Program;
  readonly #jobs = new Serial();
  #process: MainProcess | undefined;
  #cancelRestart: Cancel | undefined;

  constructor(host: ServiceHost, name: string, program: Program) {
    this.#host = host;
    this.name = name;
    this.#program = program;
  }

  load(sources: UnitFile[]): void {
    this.sources = sources;
    this.settings = parseUnit(sources, (message) =>
      this.#host.journal.write(this.name, systemdPid, message, syslogPriority.warning),
    );
    const commands = this.settings.get('ExecStart')?.length;
    if (!sources[0]?.text) this.state.load = sources[0] ? 'masked' : 'not-found';
    else if (commands === 1) this.state.load = 'loaded';
    else {
      this.state.load = 'bad-setting';
      const problem = commands
        ? 'more than one ExecStart= setting, which is only allowed for Type=oneshot services'
        : 'no ExecStart=, ExecStop=, or SuccessAction=';
      this.#log(`Service has ${problem}. Refusing.`, syslogPriority.error);
    }
  }

  /** Takes over a process that was started with the default settings. */
  async adopt(process: MainProcess): Promise<void> {
    this.#process = process;
    const argv = await commandLine(this.#host.files, this.settings);
    this.#update({ sub: 'running', pid: process.pid, since: process.startedAt, argv });
  }

  start({ restart = false } = {}): Promise<void> {
    return this.#jobs.run(async () => {
      const { load } = this.state;
      if (load !== 'loaded') throw new Error(`Unit ${this.name}.service ${loadErrors[load]}.`);
      if (restart) await this.#terminate();
      if (this.#process) return;
      this.state.restarts = 0;
      await this.#spawn();
      if (this.state.result === 'resources')
        throw new Error(
          `Job for ${this.name}.service failed because of unavailable resources or another system error.`,
        );
    });
  }

  stop(): Promise<void> {
    return this.#jobs.run(() => this.#terminate());
  }

  resetFailed(): void {
    if (this.state.sub === 'failed') this.#update({ sub: 'dead', result: 'success' });
    this.state.restarts = 0;
  }

  async #spawn(): Promise<void> {
    this.#cancelRestart?.();
    const argv = await commandLine(this.#host.files, this.settings).catch(() => undefined);
    if (!argv) {
      this.#log('Failed to load environment files: No such file or directory', syslogPriority.error);
      return this.#fail('resources');
    }
    const [executable = '', ...args] = argv;
    const pid = this.#host.nextPid();
    this.#announce('Started');
    const error = await execError(this.#host.files, executable, this.name);
    if (error) this.#log(`Failed at step EXEC spawning ${executable}: ${error}`, syslogPriority.error);
    else this.#process = await this.#program(pid, args);
    if (this.#process) return this.#update({ sub: 'running', result: 'success', exitStatus: '0/SUCCESS', pid, argv });
    this.#update({ pid, argv, exitStatus: error ? '203/EXEC' : '1/FAILURE' });
    this.#log(`Main process exited, code=exited, status=${this.state.exitStatus}`, syslogPriority.notice);
    this.#fail('exit-code');
  }

  #fail(result: UnitState['result']): void {
    this.#log(`Failed with result '${result}'.`, syslogPriority.warning);
    const restarts = ['always', 'on-failure'].includes(this.#setting('Restart'));
    this.#update({ sub: restarts ? 'auto-restart' : 'failed', result });
    if (!restarts) return;
    const delay = parseDuration(toGoDuration(this.#setting('RestartSec'))) ?? 0;
    this.#cancelRestart = this.#host.env.clock.after(Math.max(minRestartMs, delay), () => {
      void this.#jobs.run(async () => {
        if (this.state.sub !== 'auto-restart') return;
        if (this.state.load !== 'loaded') return this.#update({ sub: 'failed' });
        this.#log(`Scheduled restart job, restart counter is at ${++this.state.restarts}.`);
        await this.#spawn();
      });
    });
  }

  async #terminate(): Promise<void> {
    this.#cancelRestart?.();
    if (this.#process) {
      this.#announce('Stopping', '...');
      await this.#process.stop();
      this.#process = undefined;
      this.#log('Deactivated successfully.');
    } else if (this.state.sub !== 'auto-restart') return;
    this.#announce('Stopped');
    this.#update({ sub: 'dead' });
  }

  #setting(key: string): string {
    return this.settings.get(key)?.at(-1) ?? '';
  }

  #update(change: Partial<UnitState>): void {
    Object.assign(this.state, { since: this.#host.env.clock.now() }, change);
  }

  #announce(verb: string, end = '.'): void {
    this.#host.journal.write(
      this.name,
      systemdPid,
      `${verb} ${this.name}.service - ${this.#setting('Description')}${end}`,
    );
  }

  #log(message: string, priority?: number): void {
    this.#host.journal.write(this.name, systemdPid, `${this.name}.service: ${message}`, priority);
  }
}
