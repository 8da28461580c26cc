// Open files that are not stored: the shell's streams, pipes and devices.

import { sleep } from '../../../base/env/clock.ts';
import { type CommandContext, keepErrorOutput } from '../../command.ts';
import { type Input, type Output, Pipe } from '../../interpreter/streams.ts';
import { type Attributes, fail, O } from '../protocol.ts';
import { type OpenFile, seekTarget } from './descriptors.ts';

const chunkSize = 65536;
/** A terminal draws slowly and gives no back-pressure, so its writer yields after this many bytes. */
const terminalChunkSize = 1024;
const deviceNames = ['null', 'zero', 'full', 'random', 'urandom'].map((name) => `/dev/${name}`);
let lastInode = deviceNames.length;

function nextInode(): number {
  lastInode++;
  return lastInode;
}

function statAs(type: 'pipe' | 'device', ino = nextInode()): () => Attributes {
  return () => ({ type, ino, size: 0, mode: 0o666, mtime: 0, nlink: 1 });
}

/** Counts down from the largest safe integer, so that it never collides with the inode of a stored file. */
const nextUnstoredFileInode = () => 2 ** 53 - nextInode();

/** The operations of an input that was redirected from a file. */
function seekable(file: NonNullable<Input['file']>): Pick<OpenFile, 'stat' | 'seek'> {
  const { size, stats, position, seek: moveTo } = file;
  const ino = stats?.ino || nextUnstoredFileInode();
  return {
    stat: () => ({ type: 'file', mode: 0o644, mtime: 0, nlink: 1, ...stats, ino, size }),
    seek(offset, whence) {
      moveTo(seekTarget(offset, whence, position(), size));
      return position();
    },
  };
}

export function shellInput(input: Input): OpenFile {
  return {
    flags: 0,
    input,
    isTerminal: input.terminal,
    stat: statAs(input.terminal ? 'device' : 'pipe'),
    ...(input.file && seekable(input.file)),
    async read(size, signal) {
      const chunk = (await input.read(() => !signal.aborted)) ?? new Uint8Array();
      input.unread(chunk.subarray(size));
      return chunk.subarray(0, size);
    },
  };
}

async function writeChunks(output: Output, bytes: Uint8Array, signal: AbortSignal, size = chunkSize): Promise<void> {
  for (let at = 0; at < bytes.length && !signal.aborted; at += size) await output(bytes.subarray(at, at + size));
}

/** Can only be appended to. Its inode and position let cat, grep and tar notice that an input is also their output. */
function redirectedFile(output: Output, stats: Attributes): OpenFile {
  let { size } = stats;
  return {
    flags: O.WRONLY,
    output,
    stat: () => ({ ...stats, size }),
    seek(offset, whence) {
      const position = size;
      if (seekTarget(offset, whence, position, size) !== position) fail('ESPIPE');
      return position;
    },
    truncate(length) {
      if (length !== 0 && length !== size) fail('EINVAL');
    },
    write(bytes, signal) {
      size += bytes.length;
      return writeChunks(output, bytes, signal);
    },
  };
}

export function shellOutput(output: Output, { io }: CommandContext): OpenFile {
  if (output.stats) return redirectedFile(output, output.stats);
  const isTerminal = io.tty !== undefined && (output === io.stdout || output === io.stderr);
  let written = 0;
  const paced: Output = async (chunk) => {
    await output(chunk);
    written += chunk.length;
    if (written < terminalChunkSize) return;
    written = 0;
    await sleep(io.clock, 0);
  };
  return {
    flags: O.WRONLY,
    output,
    isTerminal,
    stat: statAs(isTerminal ? 'device' : 'pipe'),
    write: (bytes, signal) =>
      isTerminal ? writeChunks(paced, bytes, signal, terminalChunkSize) : writeChunks(output, bytes, signal),
  };
}

/** A program's stderr, whose output a bare `why` can quote. */
export function keepingErrors(file: OpenFile, run: CommandContext): OpenFile {
  const { write } = file;
  if (!write) return file;
  return {
    ...file,
    write(bytes, ...rest) {
      keepErrorOutput(run, bytes);
      return write(bytes, ...rest);
    },
  };
}

export function openPipe(): [reader: OpenFile, writer: OpenFile] {
  const pipe = new Pipe(() => fail('EPIPE'));
  return [
    { ...shellInput(pipe.input), close: () => pipe.closeReader() },
    {
      flags: O.WRONLY,
      stat: statAs('pipe'),
      write: (bytes) => pipe.write(bytes),
      close: () => pipe.close(),
    },
  ];
}

export function openDevice(path: string, flags: number, random: (size: number) => Uint8Array): OpenFile | undefined {
  if (!deviceNames.includes(path)) return undefined;
  return {
    flags,
    stat: statAs('device', deviceNames.indexOf(path) + 1),
    read(size) {
      if (path.endsWith('random')) return random(size);
      return new Uint8Array(path === '/dev/null' ? 0 : size);
    },
    write() {
      if (path === '/dev/full') fail('ENOSPC');
    },
    seek: () => 0,
  };
}
