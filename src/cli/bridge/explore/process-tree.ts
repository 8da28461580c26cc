// A command and all the processes that it starts.
//
// Invariant: none of them outlives the command's own process, or this one.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { sleep } from '../../../base/env/clock.ts';
import { realClock } from '../../../base/env/scaled-clock.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { isWindows, spawnCommand } from '../child/spawn-command.ts';

export interface Exit {
  code: number | null;
  signal: NodeJS.Signals | null;
}

/** A daemon that has escaped may hold the pipes open. */
const drainMs = 1000;
/** The state follows the name, which may itself contain parentheses. R is runnable, and D waits for a disk. */
const busyState = /\) [RD] [^)]*$/;

const readProc = (path: string) => attempt(() => readFileSync(path, 'latin1')) ?? '';

/** A process and its descendants, with the folders of their threads. Without Linux's /proc, it knows no threads. */
function treeOf(pid: number): { pid: number; threads: string[] }[] {
  const tasks = `/proc/${pid}/task`;
  const ids = process.platform === 'linux' ? attempt(() => readdirSync(tasks)) : undefined;
  const threads = (ids ?? []).map((id) => `${tasks}/${id}`);
  const children = threads.flatMap((thread) => readProc(`${thread}/children`).match(/\d+/g) ?? []);
  return [{ pid, threads }, ...children.flatMap((child) => treeOf(Number(child)))];
}

/** Kills a process group when this process ends, even by SIGKILL, because that closes the pipe. */
function startWatchdog(group: number): ChildProcess {
  const script = `read line; kill -s KILL -- -${group}`;
  return spawn('/bin/sh', ['-c', script], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] }).on(
    'error',
    () => {},
  );
}

export class ProcessTree {
  /** Resolves after the last line of output. Rejects if the command cannot be started. */
  readonly ended: Promise<Exit>;
  readonly #child: ChildProcess;

  constructor(command: readonly string[], kubeconfigFile: string, onLine: (text: string) => void) {
    // With a process group or a hidden console of its own, it does not get the terminal's Ctrl-C, and so cannot exit
    // before its children have been found.
    const child = spawnCommand(command, kubeconfigFile, {
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: !isWindows,
      windowsHide: true,
      // Python would keep its output in a buffer, which a crash loses.
      env: { PYTHONUNBUFFERED: '1' },
    });
    this.#child = child;
    for (const input of [child.stdout, child.stderr]) if (input) createInterface({ input }).on('line', onLine);
    this.ended = this.#supervise();
  }

  /** Whether any thread is computing, or waits for a core or a disk. Only Linux tells. */
  get isBusy(): boolean {
    const pid = this.#livePid;
    // Its exit is about to be reported.
    if (pid === undefined) return true;
    const threads = treeOf(pid).flatMap(({ threads }) => threads);
    return threads.some((thread) => busyState.test(readProc(`${thread}/stat`)));
  }

  /** As a crash: no process gets to clean up. */
  kill(): void {
    const pid = this.#livePid;
    if (pid === undefined) return;
    if (isWindows) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f'], { windowsHide: true });
    // A descendant may lead a group of its own.
    else for (const each of treeOf(pid)) killGroup(each.pid);
  }

  /** After the exit, the ID may belong to another process. */
  get #livePid(): number | undefined {
    const { pid, exitCode, signalCode } = this.#child;
    return exitCode === null && signalCode === null ? pid : undefined;
  }

  async #supervise(): Promise<Exit> {
    const child = this.#child;
    const group = isWindows ? undefined : child.pid;
    const watchdog = group === undefined ? undefined : startWatchdog(group);
    const closed = new Promise((resolve) => child.once('close', resolve));
    const [code, signal] = await once(child, 'exit');
    if (group !== undefined) killGroup(group);
    watchdog?.kill('SIGKILL');
    const drained = new AbortController();
    await Promise.race([closed, sleep(realClock, drainMs, drained.signal)]);
    drained.abort();
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
    return { code, signal };
  }
}

/** Does nothing if there is no such group. */
function killGroup(leader: number): void {
  attempt(() => process.kill(-leader, 'SIGKILL'));
}
