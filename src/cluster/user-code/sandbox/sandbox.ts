// Runs one replica of a student's program in QuickJS. Only JSON crosses the boundary: a function crosses as a number by
// which the other side can call it, and a promise as a number that a later message settles.
//
// Invariant: the program can call only the functions that it was given, and all its work is charged to the budget.

import type { QuickJSContext, QuickJSHandle, QuickJSWASMModule } from 'quickjs-emscripten-core';
import type { Env } from '../../../env/env.ts';
import { messageOf } from '../../../lib/errors.ts';
import { discardEngine, memoryMiB, ProgramError } from './engine.ts';
import { guestSource } from './guest.ts';
import { linesIn, StackReader } from './stack-reader.ts';

type Callable = (...args: unknown[]) => unknown;

interface Thrown {
  name?: string;
  message?: string;
  stack?: string;
}

/** A call (`fn`, `args`), its result (`value`, `error` or `promise`), or the result of a promise (`settles`). */
interface Message {
  fn?: number;
  args?: { value?: unknown }[];
  value?: unknown;
  error?: Thrown;
  promise?: number;
  settles?: number;
}

export interface SandboxOptions {
  engine: QuickJSWASMModule;
  env: Pick<Env, 'clock' | 'random'>;
  /** Shared by the replicas of a run. A unit is one poll of the interrupt handler: 10,000 jumps and calls. */
  budget: { left: number };
  print(text: string): void;
  /** Receives the message of an ordinary exception, which the caller of the function handles. */
  onError(message: string): void;
  /** The program cannot continue. */
  onFailure(error: ProgramError): void;
  /** Wraps each call from the program to the host. `lines` is the program's call stack. */
  traceCall?: ((lines: number[], call: () => unknown) => unknown) | undefined;
}

const fileName = 'program.ts';
const stackBytes = 128 * 1024;
const maxMessageLength = 4_000_000;
/** These indicate a bug, which a retry does not fix. */
const bugs = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError', 'InternalError'];

const exhausted =
  'The program used up its computing budget. Look for a loop that does not end, or a reconcile or timer that repeats without a pause.';

/** The guest's `install` is the first entry of its function table. */
const installFunction = 0;
/** An encoded message with no fields and no functions. */
const emptyReply = '[{},[]]';
const jobsPerBatch = 50;
const maxErrorLength = 1000;

// Costs are in units of the budget.
const jobCost = 0.005;
const messageCost = 0.1;
const charactersPerUnit = 40_000;
const costOf = (message: string) => messageCost + message.length / charactersPerUnit;

/**
 * Sorts keys, so that equal values give equal JSON, as from a real API server. Omits `managedFields`, which would be
 * half of every object.
 */
function canonical(key: string, value: unknown): unknown {
  if (key === 'managedFields') return undefined;
  if (!value || typeof value !== 'object' || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function failureOf({ name = 'Error', message = '', stack }: Thrown): ProgramError {
  const [line] = linesIn(stack);
  if (/stack overflow|call stack size|too much recursion/.test(message))
    return new ProgramError('memory', 'The call stack overflowed. Look for recursion that does not end.', line);
  if (name === 'InternalError' && /out of memory|too long/.test(message))
    return new ProgramError('memory', `The program needed more than ${memoryMiB} MiB of memory.`, line);
  return new ProgramError('exception', `${name}: ${message}`.slice(0, maxErrorLength), line);
}

function thrownOf(error: unknown): Thrown {
  const { reason, code } = (error ?? {}) as { reason?: string; code?: number };
  return { message: messageOf(error), ...(reason && { reason, code }) };
}

export class Sandbox {
  readonly #options: SandboxOptions;
  readonly #context: QuickJSContext;
  readonly #receive: QuickJSHandle;
  readonly #stack: StackReader | undefined;
  readonly #functions: Callable[] = [];
  readonly #promises = new Map<number, (result: Message) => void>();
  #promiseCount = 0;
  #depth = 0;
  #state: 'running' | 'failed' | 'disposed' = 'running';

  constructor(options: SandboxOptions) {
    this.#options = options;
    const context = options.engine.newContext();
    this.#context = context;
    context.runtime.setMaxStackSize(stackBytes);
    const send = context.newFunction('send', (text) => context.newString(this.#handleCall(context.getString(text))));
    const connect = context.unwrapResult(context.evalCode(guestSource, 'drydock'));
    this.#receive = context.unwrapResult(context.callFunction(connect, context.undefined, send));
    send.dispose();
    connect.dispose();
    this.#stack = options.traceCall && new StackReader(context.runtime);
    context.runtime.setInterruptHandler(() => {
      if (this.#stack?.isReading) return false;
      options.budget.left--;
      return options.budget.left < 0 || this.#state !== 'running';
    });
  }

  /** Runs the top level of the compiled program, with `library` as the `drydock` module. Throws if it fails. */
  load(code: string, library: object): void {
    const { env, print } = this.#options;
    const after = (ms: unknown, callback: () => unknown) => {
      const delay = Math.max(1, Number(ms) || 0);
      env.clock.after(delay, async () => {
        try {
          await callback();
        } catch (error) {
          print(messageOf(error));
        }
      });
    };
    this.#call(installFunction, [
      { library, print, after, now: () => env.clock.now(), random: () => env.random.next() },
    ]);
    this.#enter(() => {
      const parsed = this.#context.evalCode(code, fileName, { type: 'global', compileOnly: true });
      if (parsed.error) {
        const { message, line } = failureOf(this.#context.dump(parsed.error));
        throw new ProgramError('compile', message, line);
      }
      parsed.dispose();
      this.#unwrap(this.#context.evalCode(code, fileName, { type: 'global' })).dispose();
    });
  }

  dispose(): void {
    if (this.#state !== 'running') return;
    this.#state = 'disposed';
    // The engine cannot free a context from within a call into it.
    queueMicrotask(() => {
      try {
        this.#stack?.dispose();
        this.#receive.dispose();
        this.#context.dispose();
      } catch {
        discardEngine();
      }
    });
  }

  #fail(error: ProgramError): void {
    if (this.#state !== 'running') return;
    this.#state = 'failed';
    discardEngine();
    const isExhausted = this.#options.budget.left < 0 && error.kind !== 'memory';
    this.#options.onFailure(isExhausted ? new ProgramError('endless loop', exhausted, error.line) : error);
  }

  #charge(units: number): void {
    this.#options.budget.left -= units;
    // `#fail` supplies the message.
    if (this.#options.budget.left < 0) throw new ProgramError('endless loop', '');
  }

  #unwrap(result: { error?: QuickJSHandle; value?: QuickJSHandle }): QuickJSHandle {
    if (!result.error) return result.value as QuickJSHandle;
    const thrown = this.#context.dump(result.error) ?? { name: 'InternalError', message: 'out of memory' };
    throw failureOf(typeof thrown === 'object' ? thrown : { message: String(thrown) });
  }

  /** Runs guest code and then its promise jobs. Anything thrown here ends the program. */
  #enter<T>(work: () => T): T {
    if (this.#state !== 'running') throw new Error('the program has stopped');
    const { runtime } = this.#context;
    this.#depth++;
    try {
      const result = work();
      while (this.#depth === 1 && this.#state === 'running' && runtime.hasPendingJob()) {
        const jobs = runtime.executePendingJobs(jobsPerBatch);
        if (jobs.error) this.#unwrap({ error: jobs.error });
        else this.#charge(jobs.value * jobCost);
      }
      return result;
    } catch (error) {
      this.#fail(error instanceof ProgramError ? error : failureOf(error as Thrown));
      throw error;
    } finally {
      this.#depth--;
    }
  }

  /** Encodes a message together with the paths of its functions. Kubernetes objects are not searched for functions. */
  #encode(message: Message): string {
    const references: [fn: number, key: string, path: string[]][] = [];
    const find = (parent: object, path: string[]) => {
      for (const [key, value] of Object.entries(parent)) {
        if (typeof value === 'function') {
          references.push([this.#functions.length, key, path]);
          this.#functions.push(value);
        } else if (value && typeof value === 'object' && !('metadata' in value)) {
          find(value, [...path, key]);
        }
      }
    };
    find(message, []);
    const text = JSON.stringify([message, references], canonical);
    this.#charge(costOf(text));
    return text;
  }

  #decode(text: string): Message {
    if (text.length > maxMessageLength) throw new ProgramError('memory', 'The program passed a value of over 4 MB.');
    this.#charge(costOf(text));
    const reviver = (_: string, value?: { $fn?: unknown }) => {
      const fn = value?.$fn;
      if (typeof fn !== 'number') return value;
      return (...args: unknown[]) => this.#call(fn, args);
    };
    return JSON.parse(text, text.includes('"$fn"') ? reviver : undefined);
  }

  #send(message: Message): Message {
    const context = this.#context;
    const reply = context
      .newString(this.#encode(message))
      .consume((text) => this.#unwrap(context.callFunction(this.#receive, context.undefined, text)));
    return this.#decode(reply.consume((text) => context.getString(text)));
  }

  #resultOf({ value, error }: Message): unknown {
    if (!error) return value;
    if (bugs.includes(error.name ?? '')) this.#fail(failureOf(error));
    this.#options.onError(String(error.message));
    throw new Error(error.message);
  }

  /** Calls a function of the program. */
  #call(fn: number, args: unknown[]): unknown {
    const result = this.#enter(() => {
      const reply = this.#send({ fn, args: args.map((value) => ({ value })) });
      const { promise } = reply;
      return promise === undefined ? reply : new Promise<Message>((resolve) => this.#promises.set(promise, resolve));
    });
    return result instanceof Promise ? result.then((reply) => this.#resultOf(reply)) : this.#resultOf(result);
  }

  /** Handles a message from the program. */
  #handleCall(text: string): string {
    try {
      if (this.#state !== 'running') throw new Error('the program has stopped');
      const message = this.#decode(text);
      if (message.settles !== undefined) {
        this.#promises.get(message.settles)?.(message);
        this.#promises.delete(message.settles);
        return emptyReply;
      }
      const call = () => {
        const target = this.#functions[Number(message.fn)];
        const args = message.args ?? [];
        return target?.(...args.map((each) => each.value));
      };
      const value = this.#stack ? this.#options.traceCall?.(this.#stack.lines(), call) : call();
      return this.#encode(value instanceof Promise ? { promise: this.#forward(value) } : { value });
    } catch (error) {
      if (error instanceof ProgramError) {
        const stack = this.#context.newError().consume((thrown) => this.#context.dump(thrown)?.stack);
        this.#fail(new ProgramError(error.kind, error.message, failureOf({ stack }).line));
      }
      return JSON.stringify([{ error: thrownOf(error) }, []]);
    }
  }

  #forward(promise: Promise<unknown>): number {
    const settles = this.#promiseCount++;
    promise
      .then(
        (value): Message => ({ value }),
        (error): Message => ({ error: thrownOf(error) }),
      )
      .then((result) => this.#enter(() => this.#send({ settles, ...result })))
      // The program has stopped, or its failure has been reported.
      .catch(() => {});
    return settles;
  }
}
