// A process's file descriptors.

import type { Input, Output } from '../../interpreter/streams.ts';
import { type Attributes, fail } from '../protocol.ts';

export interface ListedEntry extends Pick<Attributes, 'type' | 'ino'> {
  name: string;
  position: number;
}

/** An open file description, which duplicated and inherited descriptors share. */
export interface OpenFile {
  flags: number;
  path?: string;
  isTerminal?: boolean;
  /** The shell's stream, which an executed command uses directly. */
  input?: Input;
  output?: Output;
  stat(): Attributes | Promise<Attributes>;
  /** Empty at the end. Takes nothing from a stream once `signal` is aborted. */
  read?(size: number, signal: AbortSignal): Uint8Array | Promise<Uint8Array>;
  write?(bytes: Uint8Array, signal: AbortSignal): void | Promise<void>;
  seek?(offset: number, whence: number): number;
  truncate?(size: number): void;
  /** The next entries that fit in `size` bytes. */
  list?(size: number): Promise<ListedEntry[]>;
  close?(wasKilled: boolean): void | Promise<void>;
}

export function seekTarget(offset: number, whence: number, position: number, size: number): number {
  // The origins of SEEK_SET, SEEK_CUR and SEEK_END.
  const origin = [0, position, size][whence] ?? fail('EINVAL');
  const target = offset + origin;
  return target < 0 ? fail('EINVAL') : target;
}

const maxDescriptors = 1024;
const references = new WeakMap<OpenFile, number>();

export class Descriptors {
  readonly entries = new Map<number, { file: OpenFile; closeOnExec: boolean }>();

  entry(fd: number) {
    return this.entries.get(fd) ?? fail('EBADF');
  }

  file(fd: number): OpenFile {
    return this.entry(fd).file;
  }

  firstFree(from = 0): number {
    let fd = from;
    while (this.entries.has(fd)) fd++;
    return fd < maxDescriptors ? fd : fail('EMFILE');
  }

  add(file: OpenFile, closeOnExec: boolean, fd = this.firstFree()): number {
    references.set(file, (references.get(file) ?? 0) + 1);
    this.entries.set(fd, { file, closeOnExec });
    return fd;
  }

  async close(fd: number, wasKilled = false): Promise<void> {
    const file = this.file(fd);
    this.entries.delete(fd);
    references.set(file, references.get(file)! - 1);
    if (references.get(file) === 0) await file.close?.(wasKilled);
  }
}
