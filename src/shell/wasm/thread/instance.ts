// Runs one process as a WebAssembly instance. A system call that must wait unwinds the stack into memory (Binaryen's
// Asyncify), and the result rewinds it. Forking copies that memory to a second instance in the same thread.

import { messageOf } from '../../../lib/errors.ts';
import { encodeValue } from '../../interpreter/raw-bytes.ts';
import { errno, fail, type Kernel, type Launch, SystemError } from '../protocol.ts';
import { acquireInstance, type Exports, type Image, imageOf } from './instance-pool.ts';
import { Memory } from './memory.ts';
import { type Caller, systemCalls } from './system-calls.ts';

const unwindBytes = 256 * 1024;

function errorResult(error: unknown): number {
  if (error instanceof SystemError) return -errno[error.code];
  throw error;
}

class Instance {
  readonly #launch: Launch;
  readonly #kernel: Kernel;
  readonly #exports: Exports;
  readonly #recycle: () => void;
  readonly #memory: Memory;
  readonly #calls: ReturnType<typeof systemCalls>;
  #arguments = 0;
  #unwound = 0;
  #pending: Promise<unknown> | undefined;
  /** Set while the stack rewinds. */
  #result: number | undefined;

  constructor(launch: Launch, kernel: Kernel, image?: Image) {
    this.#launch = launch;
    this.#kernel = kernel;
    ({ exports: this.#exports, recycle: this.#recycle } = acquireInstance(launch, this.#syscall, image));
    this.#memory = new Memory(this.#exports.memory);
    this.#calls = systemCalls(launch, this.#memory, this.#call as Caller, () => this.#fork());
  }

  /** Builds Linux's initial stack: argc, argv, envp and the auxiliary vector. */
  start(): Promise<void> {
    const { allocate } = this.#exports;
    const { argv, environment } = this.#launch;
    const strings = [...argv, ...environment].map((text) => encodeValue(`${text}\0`));
    let next = allocate(strings.reduce((sum, { length }) => sum + length, 0));
    const pointers = strings.map((bytes) => {
      next += this.#memory.set(next, bytes);
      return next - bytes.length;
    });
    const words = [argv.length, ...pointers.toSpliced(argv.length, 0, 0), 0, 0, 0];
    this.#arguments = allocate(4 * words.length);
    this.#memory.setInts(this.#arguments, words);
    this.#unwound = allocate(unwindBytes);
    return this.#run();
  }

  async #run(): Promise<never> {
    for (;;) {
      if (this.#result !== undefined) this.#exports.asyncify_start_rewind(this.#unwound);
      this.#exports.start(this.#arguments);
      this.#exports.asyncify_stop_unwind();
      this.#result = Number((await this.#pending!.catch(errorResult)) ?? 0);
    }
  }

  readonly #syscall = (number: number, ...args: number[]): unknown => {
    const resumed = this.#result;
    if (resumed !== undefined) {
      this.#result = undefined;
      this.#exports.asyncify_stop_rewind();
      return resumed;
    }
    const result = this.#calls[number] ? this.#calls[number](...args) : -errno.ENOSYS;
    if (!(result instanceof Promise)) return result;
    this.#pending = result;
    this.#memory.setInts(this.#unwound, [this.#unwound + 8, this.#unwound + unwindBytes]);
    return this.#exports.asyncify_start_unwind(this.#unwound);
  };

  readonly #call = async (name: string, ...args: unknown[]): Promise<unknown> => {
    const memory = this.#exports.memory.buffer.byteLength;
    const { value, error, ended } = await this.#kernel({ pid: this.#launch.pid, name, args, memory });
    if (!ended) return error ? fail(error) : value;
    this.#recycle();
    return new Promise(() => {}); // never resumes
  };

  async #fork(): Promise<number> {
    const pid = (await this.#call('fork')) as number;
    void reportCrash(pid, this.#kernel, () => {
      const child = new Instance({ ...this.#launch, pid }, this.#kernel, imageOf(this.#exports));
      child.#arguments = this.#arguments;
      child.#unwound = this.#unwound;
      child.#result = 0;
      return child.#run();
    });
    return pid;
  }
}

async function reportCrash(pid: number, kernel: Kernel, run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    await kernel({ pid, name: 'crash', args: [messageOf(error)], memory: 0 });
  }
}

/** Starts a program in this thread. It ends with a call to the kernel. */
export function startInstance(launch: Launch, kernel: Kernel): void {
  void reportCrash(launch.pid, kernel, () => new Instance(launch, kernel).start());
}
