// Runs one process as a WebAssembly instance. A system call that must wait unwinds the stack into memory (Binaryen's
// Asyncify), and the result rewinds it. Forking copies that memory to a second instance in the same thread.

import { messageOf } from '../../../base/lib/errors.ts';
import { encodeValue } from '../../interpreter/raw-bytes.ts';
import { errno, fail, type Kernel, type Launch, SystemError } from '../protocol.ts';
import { acquireInstance, type Exports, type Image, imageOf } from './instance-pool.ts';
import { Memory } from './memory.ts';
import { type Caller, systemCalls } from './system-calls.ts';

const wordBytes = 4;
const nullPointer = 0;
/** An auxiliary vector with only its terminating entry: the type AT_NULL and an unused value. */
const emptyAuxiliaryVector = [0, 0];
const forkResultInChild = 0;
const unwindBufferBytes = 256 * 1024;
/** Asyncify's buffer begins with two pointers: the start and the end of the space for the saved stack. */
const unwindHeaderBytes = 2 * wordBytes;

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
  #initialStackAddress = 0;
  #unwindBufferAddress = 0;
  #pendingCall: Promise<unknown> | undefined;
  /** The result of the system call that waited. It is set only while the stack rewinds. */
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
    let nextAddress = allocate(strings.reduce((sum, { length }) => sum + length, 0));
    const stringAddresses: number[] = [];
    for (const bytes of strings) {
      stringAddresses.push(nextAddress);
      this.#memory.set(nextAddress, bytes);
      nextAddress += bytes.length;
    }

    const argc = argv.length;
    const argvPointers = [...stringAddresses.slice(0, argc), nullPointer];
    const envpPointers = [...stringAddresses.slice(argc), nullPointer];
    const words = [argc, ...argvPointers, ...envpPointers, ...emptyAuxiliaryVector];
    this.#initialStackAddress = allocate(wordBytes * words.length);
    this.#memory.setInts(this.#initialStackAddress, words);
    this.#unwindBufferAddress = allocate(unwindBufferBytes);
    return this.#run();
  }

  async #run(): Promise<never> {
    for (;;) {
      if (this.#result !== undefined) this.#exports.asyncify_start_rewind(this.#unwindBufferAddress);
      this.#exports.start(this.#initialStackAddress);
      this.#exports.asyncify_stop_unwind();
      this.#result = Number((await this.#pendingCall!.catch(errorResult)) ?? 0);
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
    this.#pendingCall = result;
    const savedStackStart = this.#unwindBufferAddress + unwindHeaderBytes;
    const savedStackEnd = this.#unwindBufferAddress + unwindBufferBytes;
    this.#memory.setInts(this.#unwindBufferAddress, [savedStackStart, savedStackEnd]);
    return this.#exports.asyncify_start_unwind(this.#unwindBufferAddress);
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
      child.#initialStackAddress = this.#initialStackAddress;
      child.#unwindBufferAddress = this.#unwindBufferAddress;
      child.#result = forkResultInChild;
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
