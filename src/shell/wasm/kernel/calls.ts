// Serves the system calls of one program's processes.

import { sleep } from '../../../base/env/clock.ts';
import { FileError } from '../../../base/files/file-system.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { err } from '../../command.ts';
import { fail, type Kernel, O, type Reply, SIG, SystemError } from '../protocol.ts';
import { exec } from './exec.ts';
import { pathCalls } from './path-calls.ts';
import { Process, type Program } from './process.ts';
import { openPipe } from './streams.ts';

const maxProcesses = 256;
const maxMemory = 2 ** 30;
const SEEK = { SET: 0, CUR: 1 };
const FD_CLOEXEC = 1;
const POLL = { IN: 1, OUT: 4, NVAL: 0x20 };
const F = { DUPFD: 0, GETFD: 1, SETFD: 2, GETFL: 3, SETFL: 4, DUPFD_CLOEXEC: 1030 };

function descriptorCalls({ descriptors, signal, program: { files, run } }: Process) {
  const seek = (fd: number, offset: number, whence: number) =>
    descriptors.file(fd).seek?.(offset, whence) ?? fail('ESPIPE');
  return {
    seek,
    async read(fd: number, size: number, position?: number): Promise<Uint8Array> {
      const file = descriptors.file(fd);
      if (!file.seek) files.markLogs();
      const previous = position === undefined ? undefined : seek(fd, 0, SEEK.CUR);
      if (position !== undefined) seek(fd, position, SEEK.SET);
      const bytes = await (file.read ?? fail('EBADF'))(size, signal);
      if (previous !== undefined) seek(fd, previous, SEEK.SET);
      // Posting a view to a worker would copy its whole buffer.
      return bytes.slice();
    },
    async write(fd: number, bytes: Uint8Array): Promise<number> {
      await (descriptors.file(fd).write ?? fail('EBADF'))(bytes, signal);
      return bytes.length;
    },
    /** Open descriptors are always ready; the read or write then waits. */
    poll: (requests: { fd: number; events: number }[]) =>
      Promise.all(
        requests.map(async ({ fd, events }) => {
          if (!descriptors.entries.has(fd)) return fd < 0 ? 0 : POLL.NVAL;
          // `tail -f` polls its output for errors. An empty write ends it if the reader has left.
          if (events) await descriptors.file(fd).output?.('');
          return events & (POLL.IN | POLL.OUT);
        }),
      ),
    truncate: (fd: number, size: number) => (descriptors.file(fd).truncate ?? fail('EINVAL'))(size),
    list: (fd: number, size: number) => descriptors.file(fd).list?.(size) ?? fail('ENOTDIR'),
    pipe: (closeOnExec: boolean) => openPipe().map((end) => descriptors.add(end, closeOnExec)),
    async duplicate(fd: number, to: number, closeOnExec: boolean): Promise<number> {
      const file = fd === to ? fail('EINVAL') : descriptors.file(fd);
      const closed = descriptors.entries.has(to) && descriptors.close(to).catch(files.report);
      descriptors.add(file, closeOnExec, to);
      await closed;
      return to;
    },
    fcntl(fd: number, command: number, value: number): number {
      const entry = descriptors.entry(fd);
      if (command === F.DUPFD || command === F.DUPFD_CLOEXEC)
        return descriptors.add(entry.file, command !== F.DUPFD, descriptors.firstFree(value));
      if (command === F.GETFD) return Number(entry.closeOnExec);
      if (command === F.GETFL) return entry.file.flags & (O.ACCMODE | O.APPEND);
      if (command === F.SETFD) entry.closeOnExec = Boolean(value & FD_CLOEXEC);
      else if (command !== F.SETFL) fail('EINVAL');
      return 0;
    },
    terminalSize(fd: number) {
      const { rows, columns } = (descriptors.file(fd).isTerminal && run.io.tty) || fail('ENOTTY');
      return { rows, columns };
    },
  };
}

function processCalls(process: Process) {
  const { program, children, signal } = process;
  const { run, usage, processes } = program;
  return {
    fork: () => (usage.processes < maxProcesses ? new Process(program, process).pid : fail('EAGAIN')),
    exec: (path: string, argv: string[], environment: string[]) => exec(process, path, argv, environment),
    async wait(pid: number | undefined, blocks: boolean) {
      const candidates = [...children].filter((child) => pid === undefined || child.pid === pid);
      if (candidates.length === 0) fail('ECHILD');
      if (blocks) await Promise.race(candidates.map(({ exited }) => exited));
      const child = candidates.find(({ status }) => status);
      if (child) children.delete(child);
      return child?.status && { pid: child.pid, status: child.status };
    },
    exit: (code: number) => process.exit({ code }),
    async kill(pid: number, number: number): Promise<void> {
      const isJob = run.state.machine.jobs.some((job) => job.pid === pid && job.code === undefined);
      const target = processes.get(pid) ?? fail(isJob ? 'EPERM' : 'ESRCH');
      if (number !== 0) await target.kill(number);
    },
    crash(reason: string): Promise<void> {
      err(run, `${program.name}: crashed: ${reason}\n`);
      return process.kill(SIG.SEGV);
    },
    umask(mask: number): number {
      const previous = process.umask;
      process.umask = mask & 0o777;
      return previous;
    },
    random: process.random,
    now: program.now,
    sleep: (milliseconds: number) => sleep(run.io.clock, milliseconds, signal),
  };
}

export type KernelCalls = ReturnType<typeof pathCalls> &
  ReturnType<typeof descriptorCalls> &
  ReturnType<typeof processCalls>;
type Calls = Record<string, (...args: never[]) => unknown>;

export function kernelOf({ name: command, run, processes, usage, files }: Program): Kernel {
  const tables = new WeakMap<Process, [onPaths: Calls, others: Calls]>();

  async function dispatch(process: Process, name: string, args: never[]): Promise<unknown> {
    if (!tables.has(process))
      tables.set(process, [pathCalls(process), { ...descriptorCalls(process), ...processCalls(process) }]);
    const [onPaths, others] = tables.get(process)!;
    if (!onPaths[name]) return others[name]!(...args);
    process.uninterruptible = Promise.resolve(onPaths[name](...args));
    return process.uninterruptible;
  }

  return async ({ pid, name, args, memory }) => {
    const process = processes.get(pid);
    if (!process || process.signal.aborted) return { pid, ended: true };
    const reply: Reply = { pid };
    const before = usage.memory;
    process.setMemory(memory + files.draftBytes);
    try {
      if (usage.memory > Math.max(before, maxMemory)) {
        err(
          run,
          `${command}: killed: the terminal's programs exceed the limit of ${maxMemory / 2 ** 30} GiB of memory\n`,
        );
        await process.kill(SIG.KILL);
      } else reply.value = await dispatch(process, name, args as never[]);
    } catch (error) {
      const isKnown = error instanceof SystemError || error instanceof FileError;
      if (!isKnown && !process.signal.aborted) err(run, `${command}: ${messageOf(error)}\n`);
      reply.error = isKnown ? error.code : 'EIO';
      if (reply.error === 'EPIPE') await process.kill(SIG.PIPE);
    }
    return process.signal.aborted ? { pid, ended: true } : reply;
  };
}
