// Executes parsed templates. Execution is a generator, so that one implementation runs synchronously for kubectl, and
// asynchronously for Helm, whose functions call the API server and whose long renders must be interruptible.
//
// Go's own engine would be exact, but as WebAssembly it is a download of 1.3 MB gzipped, even without Sprig, and
// kubectl would need it too.

import { messageOf } from '../errors.ts';
import { show } from './format.ts';
import { convertArgument, type Functions, type Task, type TemplateFunction } from './function.ts';
import { position, type Source } from './lex.ts';
import type { Branch, Node, Operand, Pipeline, Span, Templates } from './parse.ts';
import { checkSize, isNil, isTrue, methodsOf, Struct, sizeOf, sortedEntries, typeOf, type Value } from './value.ts';

const maxDepth = 1000;
/** Only the outer calls are reported, which keeps the error of an endless recursion short. */
const maxReportedDepth = 4;
/** "$a" or ".a" in "$a.b" or ".a.b". */
const firstOfFieldChain = /^[$.]\w*(?=\.\S+$)/;

interface Options {
  functions: Functions;
  missingKey: 'default' | 'zero' | 'error';
  /** Each action, iteration and call is a step, and so is each unit of a result's size. */
  maxSteps: number;
  /** Called between steps. Execution waits if it returns a promise. */
  pause?(): Promise<undefined> | undefined;
}

interface Frame {
  name: string;
  source: Source;
  variables: [name: string, value: Value][];
  output: string;
  /** What is being evaluated, for errors. */
  at: Span;
  calling?: string;
}

export class ExecError extends Error {
  readonly location: string;
  readonly context: string;
  /** Excludes the message of a nested template's error, which is the `cause`. */
  readonly detail: string;
  constructor({ name, source, at, calling }: Frame, cause: unknown) {
    const text = source.text.slice(at.start, at.end);
    // Go locates a chain of fields at its second element.
    const skipped = firstOfFieldChain.exec(text)?.[0].length ?? 0;
    const location = [source.name, ...position(source, at.start + skipped)].join(':');
    const context = `executing "${name}" at <${text}>`;
    const callPrefix = calling ? `error calling ${calling}: ` : '';
    const detail = callPrefix + (cause instanceof ExecError ? '' : messageOf(cause));
    super(`template: ${location}: ${context}: ${detail}`, { cause });
    this.location = location;
    this.context = context;
    this.detail = detail;
  }
}

function* iterate(value: Value): Generator<[key: Value, item: Value]> {
  if (value instanceof Map) yield* sortedEntries(value);
  else if (Array.isArray(value)) for (const [i, item] of value.entries()) yield [BigInt(i), item];
  else if (typeof value === 'bigint') for (let i = 0n; i < value; i++) yield [i, i];
  else if (!isNil(value)) throw new Error(`range can't iterate over ${show(value)}`);
}

function variable(frame: Frame, name: string): [string, Value] {
  const found = frame.variables.findLast((each) => each[0] === name);
  if (!found) throw new Error(`undefined variable: ${name}`);
  return found;
}

type Jump = 'break' | 'continue' | undefined;

export class Executor {
  templates: Templates;
  readonly #options: Options;
  #steps = 0;
  #depth = 0;

  constructor(templates: Templates, options: Options) {
    this.templates = templates;
    this.#options = options;
  }

  *execute(name: string, dot: Value): Task<string> {
    const template = this.templates.get(name);
    if (!template) throw new Error(`template "${name}" not defined`);
    if (this.#depth >= maxDepth) throw new Error(`exceeded maximum template depth (${maxDepth})`);
    const frame: Frame = {
      name,
      source: template.source,
      variables: [['$', dot]],
      output: '',
      at: { start: 0, end: 0 },
    };
    this.#depth++;
    try {
      yield* this.#list(template.nodes, dot, frame);
      return frame.output;
    } catch (error) {
      const reportsCall = frame.calling && this.#depth <= maxReportedDepth;
      if (error instanceof ExecError && !reportsCall) throw error;
      throw new ExecError(frame, error);
    } finally {
      this.#depth--;
    }
  }

  #spend(steps: number): Promise<undefined> | undefined {
    const { maxSteps, pause } = this.#options;
    this.#steps += steps;
    if (this.#steps > maxSteps) throw new Error(`exceeded the limit of ${maxSteps} steps; is there an endless loop?`);
    return pause?.();
  }

  *#list(nodes: Node[], dot: Value, frame: Frame): Task<Jump> {
    const paused = this.#spend(1 + nodes.length);
    if (paused) yield paused;
    for (const node of nodes) {
      if (typeof node === 'string') {
        frame.output += node;
      } else if (!node.pipeline) {
        // Only `break` and `continue` have no pipeline.
        return node.kind;
      } else {
        const declared = frame.variables.length;
        const value = yield* this.#pipeline(node.pipeline, dot, frame);
        frame.at = node.pipeline;
        if (node.kind === 'template') {
          frame.output += show(yield this.execute(node.name, value));
        } else if (node.kind === 'action') {
          const isAssignment = node.pipeline.variables.length > 0;
          if (!isAssignment) frame.output += show(value ?? '<no value>');
        } else {
          const jump = yield* this.#branch(node, value, dot, frame);
          frame.variables.length = declared;
          if (jump) return jump;
        }
      }
      checkSize(sizeOf(frame.output));
    }
    return undefined;
  }

  *#branch({ kind, pipeline, body, otherwise }: Branch, value: Value, dot: Value, frame: Frame): Task<Jump> {
    if (kind === 'range') {
      const declared = frame.variables.length;
      // One variable receives the item. Two receive the key and the item.
      const [item, key] = pipeline.variables.map((name) => variable(frame, name)).reverse();
      for (const entry of iterate(value)) {
        if (key) key[1] = entry[0];
        if (item) item[1] = entry[1];
        if ((yield* this.#list(body, entry[1], frame)) === 'break') break;
        frame.variables.length = declared;
      }
    } else if (isTrue(value)) return yield* this.#list(body, kind === 'with' ? value : dot, frame);
    return isTrue(value) ? undefined : yield* this.#list(otherwise, dot, frame);
  }

  *#pipeline({ commands, variables, assigns }: Pipeline, dot: Value, frame: Frame): Task {
    // Holds the previous command's result. It is a list, because the first command gets none, which differs from nil.
    let piped: Value[] = [];
    for (const command of commands) piped = [(yield* this.#command(command, piped, dot, frame)) ?? undefined];
    for (const name of variables) {
      if (assigns) variable(frame, name)[1] = piped[0];
      else frame.variables.push([name, piped[0]]);
    }
    return piped[0];
  }

  *#command(command: Operand[], piped: Value[], dot: Value, frame: Frame): Task {
    const head = command[0]!;
    const { term, fields } = head;
    let value = dot;
    frame.at = head;
    if (term.kind === 'constant') value = term.value;
    else if (term.kind === 'variable') value = variable(frame, term.name)[1];
    else if (term.kind === 'pipeline') value = yield* this.#pipeline(term.pipeline, dot, frame);
    else if (term.kind === 'function') {
      const callee = this.#options.functions[term.name]!;
      if (fields.length === 0) return yield* this.#call(term.name, callee, command, piped, dot, frame);
      value = yield* this.#call(term.name, callee, [head], [], dot, frame);
    }
    frame.at = head;
    for (let i = 0; i < fields.length; i++) {
      if (value === undefined) return undefined;
      const name = fields[i]!;
      const methods = methodsOf.get(value as object);
      if (!methods || !Object.hasOwn(methods, name)) value = this.#field(value, name);
      else if (i === fields.length - 1) return yield* this.#call(name, methods[name]!, command, piped, dot, frame);
      else value = yield* this.#call(name, methods[name]!, [head], [], dot, frame);
    }
    const hasArguments = command.length > 1 || piped.length > 0;
    if (!hasArguments) return value;
    if (fields.length > 0) throw new Error(`${fields.at(-1)} is not a method but has arguments`);
    throw new Error(`can't give argument to non-function ${frame.source.text.slice(head.start, head.end)}`);
  }

  #field(value: Value, name: string): Value {
    if (value === null) throw new Error(`nil pointer evaluating interface {}.${name}`);
    if (value instanceof Struct && value.fields.has(name)) return value.fields.get(name);
    if (!(value instanceof Map)) throw new Error(`can't evaluate field ${name} in type ${typeOf(value)}`);
    const { missingKey } = this.#options;
    if (missingKey === 'zero' || value.has(name)) return value.get(name) ?? null;
    if (missingKey === 'error') throw new Error(`map has no entry for key "${name}"`);
    return undefined;
  }

  *#call(name: string, callee: TemplateFunction, command: Operand[], piped: Value[], dot: Value, frame: Frame): Task {
    const { parameters, variadic } = callee;
    const count = command.length - 1 + piped.length;
    const wanted = parameters.length - Number(variadic);
    if (variadic ? count < wanted : count !== wanted)
      throw new Error(`wrong number of args for ${name}: want ${variadic ? 'at least ' : ''}${wanted} got ${count}`);
    const args: Value[] = [];
    for (let i = 0; i < count; i++) {
      const operand = command[i + 1];
      const value = operand ? yield* this.#command([operand], [], dot, frame) : piped[0];
      const shortCircuits = (name === 'and' && !isTrue(value)) || (name === 'or' && isTrue(value));
      if (shortCircuits) return value;
      args.push(convertArgument(value, parameters[i] ?? parameters.at(-1)!));
    }
    frame.at = { start: command[0]!.start, end: command.at(-1)!.end };
    frame.calling = name;
    const result = callee.call(...args);
    // A task or a promise is yielded to the scheduler, which returns its value.
    const value =
      typeof result === 'object' && result && ('next' in result || 'then' in result) ? yield result : result;
    checkSize(sizeOf(value));
    frame.calling = undefined;
    // A function that returns its first argument has created nothing.
    const createdSize = value === args[0] ? 0 : sizeOf(value);
    const paused = this.#spend(1 + createdSize);
    if (paused) yield paused;
    return value;
  }
}

/** Runs a task and its subtasks on an explicit stack, and yields only their promises. */
function* schedule(task: Task): Generator<Promise<Value>, Value, Value> {
  const stack = [task];
  let value: Value;
  let failure: unknown;
  while (stack.length > 0) {
    const current = stack.pop()!;
    try {
      const step: IteratorResult<Promise<Value> | Task, Value> = failure ? current.throw(failure) : current.next(value);
      failure = undefined;
      if (step.done) value = step.value;
      else {
        stack.push(current);
        if ('then' in step.value) value = yield step.value;
        else stack.push(step.value);
      }
    } catch (error) {
      failure = error;
    }
  }
  if (failure) throw failure;
  return value;
}

/** Runs a task synchronously, for an executor without `pause` or asynchronous functions. */
export const runSync = (task: Task<string>) => schedule(task).next().value as string;

export async function runAsync(task: Task<string>): Promise<string> {
  const steps = schedule(task);
  let step = steps.next();
  while (!step.done)
    step = await step.value.then(
      (value) => steps.next(value),
      (error) => steps.throw(error),
    );
  return step.value as string;
}
