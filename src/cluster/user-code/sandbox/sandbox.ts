// Runs a user's program in QuickJS, for both Run and Test. This is the host's end of protocol.ts.
//
// Invariant: the program can call only the functions that it was given, and all its work is charged to the budget.

import type { QuickJSContext, QuickJSHandle, QuickJSWASMModule } from 'quickjs-emscripten-core';
import { messageOf } from '../../../base/lib/errors.ts';
import { discardEngine } from './engine.ts';
import { failureOf, ProgramError } from './errors.ts';
import { guestSource } from './guest/main.ts';
import { type HostOptions, hostFor } from './host.ts';
import type { Callable, Message, Placeholder, Reference, Thrown } from './protocol.ts';
import { StackReader } from './stack-reader.ts';

export interface SandboxOptions extends HostOptions {
  engine: QuickJSWASMModule;
  /** Sandboxes may share it. A unit is one poll of the interrupt handler: 10,000 jumps and calls. */
  budget: { left: number };
  /** The JSON replacer for the values that the program receives. */
  replacer?: (key: string, value: unknown) => unknown;
  /** Converts an uncaught exception to the error that the host's call throws. A ProgramError ends the program. */
  toError(thrown: Thrown): Error;
  /** The program cannot continue. */
  onFailure(error: ProgramError): void;
  /** Wraps each call from the program to the host. `lines` is the program's call stack. */
  traceCall?: ((lines: number[], call: () => unknown) => unknown) | undefined;
}

const fileName = 'program.ts';
const stackBytes = 128 * 1024;
const maxMessageLength = 4_000_000;

const exhausted =
  'The program used up its computing budget. Look for a loop that does not end, or a reconcile or timer that repeats without a pause.';
const tooManyCalls = 'The program has too many unfinished calls. Look for a loop without await.';

/** The guest's `install` is the first entry of its function table. */
const installFunction = 0;
/** An encoded message with no fields and no functions. */
const emptyReply = '[{},[]]';
const jobsPerBatch = 50;

// Costs are in units of the budget.
const jobCost = 0.005;
const messageCost = 0.1;
const charactersPerUnit = 40_000;
const costOf = (message: string) => messageCost + message.length / charactersPerUnit;
/** Unfinished calls hold memory of the host, and become requests. This allows about 10,000 small ones, or 40 MB. */
const maxPendingCost = 1000;

function thrownOf(error: unknown): Thrown {
  const { reason, code } = (error ?? {}) as { reason?: string; code?: number };
  return { message: messageOf(error), ...(reason && { reason, code }) };
}

export class Sandbox {
  readonly #options: SandboxOptions;
  readonly #context: QuickJSContext;
  readonly #receive: QuickJSHandle;
  readonly #functions = new Map<number, Callable>();
  readonly #promises = new Map<number, (result: Message) => void>();
  #stack: StackReader | undefined;
  /** Where the program was when its budget ran out. */
  #interruptedAt: number | undefined;
  #functionCount = 0;
  #promiseCount = 0;
  #pendingCost = 0;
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
    context.runtime.setInterruptHandler(() => {
      if (this.#stack?.isReading) return false;
      options.budget.left--;
      if (options.budget.left < 0) this.#interruptedAt ??= this.#lines()[0];
      return options.budget.left < 0 || this.#state !== 'running';
    });
  }

  /** Runs the top level of the compiled program, with `library` as the `drydock` module. Throws if it fails. */
  load(code: string, library: object): void {
    this.#call(installFunction, [hostFor(this.#options, library)]);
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

  /** The program's call stack. */
  #lines(): number[] {
    this.#stack ??= new StackReader(this.#context.runtime);
    return this.#stack.lines();
  }

  #fail(error: ProgramError): void {
    if (this.#state !== 'running') return;
    this.#state = 'failed';
    discardEngine();
    const isExhausted = this.#options.budget.left < 0 && error.kind !== 'memory';
    const line = error.line ?? this.#interruptedAt;
    this.#options.onFailure(isExhausted ? new ProgramError('endless loop', exhausted, line) : error);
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
    const references: Reference[] = [];
    const find = (parent: object, path: string[]) => {
      for (const [key, value] of Object.entries(parent)) {
        if (typeof value === 'function') {
          references.push([this.#functionCount, key, path]);
          this.#functions.set(this.#functionCount++, value);
        } else if (value && typeof value === 'object' && !('metadata' in value)) {
          find(value, [...path, key]);
        }
      }
    };
    find(message, []);
    const text = JSON.stringify([message, references], this.#options.replacer);
    this.#charge(costOf(text));
    return text;
  }

  #decode(text: string): Message {
    if (text.length > maxMessageLength) throw new ProgramError('memory', 'The program passed a value of over 4 MB.');
    this.#charge(costOf(text));
    const reviver = (_: string, value: Placeholder | null) => {
      const fn = value?.$fn;
      if (typeof fn === 'number') return (...args: unknown[]) => this.#call(fn, args);
      return value?.$number === undefined ? value : Number(value.$number);
    };
    const message: Message = JSON.parse(text, /"\$(fn|number)"/.test(text) ? reviver : undefined);
    for (const fn of message.released ?? []) this.#functions.delete(fn);
    return message;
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
    // The engine throws an InternalError when a limit is reached.
    const thrown = error.name === 'InternalError' ? failureOf(error) : this.#options.toError(error);
    if (thrown instanceof ProgramError) this.#fail(thrown);
    throw thrown;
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
        const target = this.#functions.get(Number(message.fn));
        const args = message.args ?? [];
        return target?.(...args.map((each) => each.value));
      };
      const { traceCall } = this.#options;
      const value = traceCall ? traceCall(this.#lines(), call) : call();
      return this.#encode(value instanceof Promise ? { promise: this.#forward(value, costOf(text)) } : { value });
    } catch (error) {
      if (error instanceof ProgramError) this.#fail(new ProgramError(error.kind, error.message, this.#lines()[0]));
      return JSON.stringify([{ error: thrownOf(error) }, []]);
    }
  }

  #forward(promise: Promise<unknown>, cost: number): number {
    const settles = this.#promiseCount++;
    promise
      .then(
        (value): Message => ({ value }),
        (error): Message => ({ error: thrownOf(error) }),
      )
      .then((result) => {
        this.#pendingCost -= cost;
        this.#enter(() => this.#send({ settles, ...result }));
      })
      // The program has stopped, or its failure has been reported.
      .catch(() => {});
    this.#pendingCost += cost;
    if (this.#pendingCost > maxPendingCost) throw new ProgramError('endless loop', tooManyCalls);
    return settles;
  }
}
