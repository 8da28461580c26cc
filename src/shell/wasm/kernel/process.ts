// The kernel's record of a process: its descriptors, working directory, children and exit status.

import { isCryptoOrdered } from '../../../base/env/crypto.ts';
import { type Random, seededRandom } from '../../../base/env/random.ts';
import { basename } from '../../../base/files/path.ts';
import { signalExitBase } from '../../../base/lib/exit-codes.ts';
import type { CommandContext } from '../../command.ts';
import { AT, fail, type Location } from '../protocol.ts';
import { Descriptors } from './descriptors.ts';
import type { Files } from './files.ts';

const maxRandomBytes = 65536;
const pidSeedMultiplier = 65537;

/** Totals for all programs of one shell. */
export interface Usage {
  lastPid: number;
  processes: number;
  memory: number;
}

/** What a command's first process shares with its forks. */
export interface Program {
  name: string;
  run: CommandContext;
  files: Files;
  usage: Usage;
  now(): number;
  /** Replaces the shell's TZ. */
  timeZone: string | undefined;
  processes: Map<number, Process>;
}

export interface ExitStatus {
  code: number;
  signal?: number;
}

export class Process {
  readonly program: Program;
  readonly pid: number;
  readonly descriptors = new Descriptors();
  /** Those that have not been waited for. */
  readonly children = new Set<Process>();
  /** Resolves when its files are closed. */
  readonly exited: Promise<ExitStatus>;
  status: ExitStatus | undefined;
  folder: string;
  umask: number;
  /** A change to the file system in progress, which even a killed process completes. */
  uninterruptible: Promise<unknown> | undefined;
  readonly #ending = new AbortController();
  #resolve!: (status: ExitStatus) => void;
  #memory = 0;
  #seeded: Random | undefined;

  constructor(program: Program, parent?: Process) {
    this.program = program;
    this.pid = ++program.usage.lastPid;
    this.folder = parent?.folder ?? program.run.state.folder;
    this.umask = parent?.umask ?? program.run.state.umask;
    for (const [fd, { file, closeOnExec }] of parent?.descriptors.entries ?? [])
      this.descriptors.add(file, closeOnExec, fd);
    parent?.children.add(this);
    program.processes.set(this.pid, this);
    program.usage.processes++;
    this.exited = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  /** Aborts when the process exits or is killed. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  setMemory(bytes: number): void {
    this.program.usage.memory += bytes - this.#memory;
    this.#memory = bytes;
  }

  pathOf([fd, path]: Location): string {
    if (path === '') fail('ENOENT');
    // gnulib changes a mode through this name, to avoid following a link.
    if (path?.startsWith('/proc/self/fd/'))
      return this.descriptors.entries.get(Number(basename(path)))?.file.path ?? `/dev/fd/${basename(path)}`;
    if (path?.startsWith('/')) return path;
    const base = fd === AT.FDCWD ? this.folder : (this.descriptors.file(fd).path ?? fail('ENOTDIR'));
    return path === undefined ? base : `${base === '/' ? '' : base}/${path}`;
  }

  /** At most 64 KiB. Reproducible in a simulation. */
  readonly random = (size: number): Uint8Array => {
    const bytes = new Uint8Array(Math.min(size, maxRandomBytes));
    // biome-ignore lint/plugin: users generate secrets from these bytes
    if (!isCryptoOrdered()) return crypto.getRandomValues(bytes);
    this.#seeded ??= seededRandom(Math.imul(this.pid, pidSeedMultiplier) ^ this.program.run.io.clock.now());
    return bytes.map(() => this.#seeded!.next() * 256);
  };

  kill(signal: number): Promise<void> {
    return this.exit({ code: signalExitBase + signal, signal });
  }

  async exit(status: ExitStatus): Promise<void> {
    if (this.signal.aborted) return;
    this.#ending.abort();
    const { files, processes, usage } = this.program;
    await this.uninterruptible?.catch(() => {});
    for (const fd of this.descriptors.entries.keys())
      await this.descriptors.close(fd, status.signal !== undefined).catch(files.report);
    this.setMemory(0);
    processes.delete(this.pid);
    usage.processes--;
    this.status = status;
    this.#resolve(status);
  }
}
