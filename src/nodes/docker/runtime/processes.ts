// Exec and attach. The engine cannot kill an exec process, so the node's agent does, using the PID that the engine
// reports.

import type { Socket } from 'node:net';
import { type Clock, sleep } from '../../../base/env/clock.ts';
import { collect } from '../../../base/lib/encoding/bytes.ts';
import { killedExitCode } from '../../../base/lib/exit-codes.ts';
import { type ExecOptions, type ExecResult, type Process, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerClient } from '../client/client.ts';
import { inputOf, splitOutput } from '../client/streams.ts';
import type { DockerHost } from '../host/host.ts';

interface ExecState {
  Running: boolean;
  ExitCode: number | null;
  Pid: number;
}

const SIGKILL = '9';
const maxStartPollMs = 50;
const maxExitPollMs = 200;

export class DockerProcesses {
  private readonly docker: DockerClient;
  private readonly host: DockerHost;
  private readonly clock: Clock;

  constructor(host: DockerHost, clock: Clock) {
    this.docker = host.docker;
    this.host = host;
    this.clock = clock;
  }

  /** Rejects if the command cannot be started. */
  async exec(containerId: string, { command, tty, stdin }: ExecOptions): Promise<Process> {
    const { Id } = await this.docker.json<{ Id: string }>('POST', `/containers/${containerId}/exec`, {
      body: {
        Cmd: command,
        Tty: tty,
        AttachStdin: stdin,
        AttachStdout: true,
        AttachStderr: !tty,
        ...(tty ? { Env: ['TERM=xterm'] } : {}),
      },
    });
    const socket = await this.docker.takeOver(`/exec/${Id}/start`, { body: { Detach: false, Tty: tty }, timeout: 0 });
    const started = this.waitForStart(Id);
    const output = this.outputOf(socket, tty, async () => (await started).Pid);
    const state = await started;
    if (state.Pid === 0) {
      const message = new TextDecoder().decode(await collect(output.stdout)).trim();
      throw new RuntimeError('Internal', `failed to exec in container: failed to start exec: ${message || 'unknown'}`);
    }
    let wasKilled = false;
    return {
      stdin: inputOf(socket),
      stdout: output.stdout,
      stderr: output.stderr,
      resize: (columns, rows) => void this.resize(`/exec/${Id}`, columns, rows),
      kill: () => {
        wasKilled = true;
        void this.kill(Id)
          .catch(() => {}) // the process dies with its engine anyway
          .finally(output.close);
      },
      exited: output.ended.then(async () => (wasKilled ? killedExitCode : await this.exitCode(Id))),
    };
  }

  /** Runs a command to completion, and kills it on timeout. */
  async run(containerId: string, command: string[], timeoutSeconds: number): Promise<ExecResult> {
    const process = await this.exec(containerId, { command, tty: false, stdin: false });
    let timedOut = false;
    const cancel = this.clock.after(timeoutSeconds * 1000, () => {
      timedOut = true;
      process.kill();
    });
    const [stdout, stderr, exitCode] = await Promise.all([
      collect(process.stdout),
      collect(process.stderr),
      process.exited,
    ]).finally(cancel);
    if (timedOut)
      throw new RuntimeError(
        'DeadlineExceeded',
        `failed to exec in container: timeout ${timeoutSeconds}s exceeded: context deadline exceeded`,
      );
    return { stdout, stderr, exitCode };
  }

  /** `pid` is that of the container's main process. */
  async attach(
    containerId: string,
    { stdin, tty, pid }: { stdin: boolean; tty: boolean; pid: number },
  ): Promise<Process> {
    const query = { stream: true, stdin, stdout: true, stderr: true };
    const socket = await this.docker.takeOver(`/containers/${containerId}/attach`, { query, timeout: 0 });
    const output = this.outputOf(socket, tty, async () => pid);
    return {
      stdin: inputOf(socket),
      stdout: output.stdout,
      stderr: output.stderr,
      resize: (columns, rows) => void this.resize(`/containers/${containerId}`, columns, rows),
      kill: output.close,
      // As in containerd, an attach exits with 0 regardless of the container's exit code.
      exited: output.ended.then(() => 0),
    };
  }

  private outputOf(socket: Socket, tty: boolean, pid: () => Promise<number>) {
    // The engine does not answer queries about an exiting process until it has discarded the output.
    const isGone = async () => {
      const { agent } = await this.host.node();
      const [stat] = await agent.read([`/proc/${await pid()}/stat`]);
      return stat === undefined;
    };
    return splitOutput(socket, { tty, clock: this.clock, hasExited: () => isGone().catch(() => false) });
  }

  private async resize(path: string, columns: number, rows: number): Promise<void> {
    // The process may have exited in the meantime.
    await this.docker.json('POST', `${path}/resize`, { query: { w: columns, h: rows } }).catch(() => {});
  }

  private async kill(id: string): Promise<void> {
    // Its output can outlast the process, whose PID may then be another's.
    const { Running, Pid } = await this.state(id);
    if (!Running) return;
    const { agent } = await this.host.node();
    await agent.batch(['kill', String(Pid), SIGKILL]);
  }

  private state(id: string): Promise<ExecState> {
    return this.docker.json<ExecState>('GET', `/exec/${id}/json`);
  }

  /** The state once the process runs, or has ended, or could not be started. */
  private async waitForStart(id: string): Promise<ExecState> {
    for (let wait = 1; ; wait = Math.min(maxStartPollMs, wait * 2)) {
      const state = await this.state(id);
      if (state.Pid > 0 || state.ExitCode !== null) return state;
      await sleep(this.clock, wait);
    }
  }

  /** The engine closes the connection a moment before it knows the code. */
  private async exitCode(id: string): Promise<number> {
    for (let wait = 1; ; wait = Math.min(maxExitPollMs, wait * 2)) {
      const { Running, ExitCode } = await this.state(id);
      if (!Running && ExitCode !== null) return ExitCode;
      await sleep(this.clock, wait);
    }
  }
}
