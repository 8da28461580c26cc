// In-memory disks. With `delay`, writes take time, and a crash acts like a power cut: each unacknowledged write is
// complete, missing or torn, and none survives after the first incomplete one.
//
// Invariants: acknowledged writes survive a crash; open() fences the disk's previous user.

import { getOrInsert } from '../../lib/maps.ts';
import type { Disk, Log, LogRecord } from '../disk.ts';
import type { Random } from '../random.ts';

export interface MemoryDiskOptions {
  /** Schedules the completion of a write. Default: immediate. */
  delay?: (callback: () => void) => void;
  /** Decides which unacknowledged writes survive a crash. Default: none. */
  random?: Random;
}

export interface MemoryDisks {
  /** Opens a process's disk, as if its previous user had crashed. */
  open(process: string): Disk;
  /** Erases a process's disk. */
  wipe(process: string): void;
  /** An independent copy of all disks. */
  copy(): MemoryDisks;
}

interface LogState {
  records: LogRecord[];
  next: number;
}

interface DiskState {
  logs: Map<string, LogState>;
  blobs: Map<string, Uint8Array>;
  /** Writes in flight, oldest first. */
  pending: { apply: () => void }[];
  opener: object | undefined;
}

export const createMemoryDisks = (options: MemoryDiskOptions = {}): MemoryDisks => fromStates(new Map(), options);

function fromStates(disks: Map<string, DiskState>, options: MemoryDiskOptions): MemoryDisks {
  return {
    open(process) {
      const state = getOrInsert(disks, process, () => ({
        logs: new Map(),
        blobs: new Map(),
        pending: [],
        opener: undefined,
      }));
      crash(state, options.random);
      return new MemoryDisk(state, options, (copy) => {
        let n = 1;
        while (disks.has(`${process}.damaged-${n}`)) n++;
        disks.set(`${process}.damaged-${n}`, copy);
        return `${process}.damaged-${n}`;
      });
    },
    wipe(process) {
      disks.delete(process);
    },
    copy: () => fromStates(new Map([...disks].map(([process, state]) => [process, copyOf(state)])), options),
  };
}

/** Byte arrays are never mutated, so the copy shares them. */
const copyOf = ({ logs, blobs }: DiskState): DiskState => ({
  logs: new Map([...logs].map(([name, { records, next }]) => [name, { records: [...records], next }])),
  blobs: new Map(blobs),
  pending: [],
  opener: undefined,
});

/** Applies a random prefix of the writes in flight. */
function crash(state: DiskState, random: Random | undefined): void {
  const survivors = random ? Math.floor(random.next() * (state.pending.length + 1)) : 0;
  for (const write of state.pending.slice(0, survivors)) write.apply();
  state.pending = [];
}

class MemoryDisk implements Disk {
  private readonly state: DiskState;
  private readonly options: MemoryDiskOptions;
  private readonly token = {};
  private readonly archive: (copy: DiskState) => string;

  constructor(state: DiskState, options: MemoryDiskOptions, archive: (copy: DiskState) => string) {
    this.archive = archive;
    this.state = state;
    this.options = options;
    state.opener = this.token;
  }

  async openLog(name: string): Promise<Log> {
    const log = getOrInsert(this.state.logs, name, () => ({ records: [], next: 1 }));
    return {
      read: async () => [...log.records],
      append: async (data) => {
        const copy = data.slice();
        const index = log.next++;
        await this.write(() => log.records.push({ index, data: copy }));
        return index;
      },
      dropBefore: (first) =>
        this.write(() => {
          log.records = log.records.filter((record) => record.index >= first);
        }),
      dropFrom: (first) =>
        this.write(() => {
          log.records = log.records.filter((record) => record.index < first);
        }),
      close: () => {},
    };
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    return this.state.blobs.get(name)?.slice();
  }

  put(name: string, value: Uint8Array): Promise<void> {
    const copy = value.slice();
    return this.write(() => this.state.blobs.set(name, copy));
  }

  delete(name: string): Promise<void> {
    return this.write(() => this.state.blobs.delete(name));
  }

  async list(): Promise<string[]> {
    return [...this.state.blobs.keys()].sort();
  }

  wipe(): Promise<void> {
    return this.clear();
  }

  async setAside(keep?: string): Promise<string> {
    const location = this.archive(copyOf(this.state));
    await this.clear(keep);
    return location;
  }

  private clear(keep?: string): Promise<void> {
    return this.write(() => {
      for (const name of this.state.blobs.keys()) if (name !== keep) this.state.blobs.delete(name);
      for (const log of this.state.logs.values()) log.records = [];
    });
  }

  /** Resolves when the write is durable; never, if the process crashes before. */
  private write(apply: () => unknown): Promise<void> {
    if (this.state.opener !== this.token) return new Promise(() => {});
    const { delay } = this.options;
    if (!delay) {
      apply();
      return Promise.resolve();
    }
    const { pending } = this.state;
    const write = { apply: () => void apply() };
    pending.push(write);
    return new Promise((resolve) => {
      delay(() => {
        if (this.state.opener !== this.token) return;
        // Writes complete in order.
        const at = this.state.pending.indexOf(write);
        if (at < 0) return resolve();
        for (const done of this.state.pending.splice(0, at + 1)) done.apply();
        resolve();
      });
    });
  }
}
