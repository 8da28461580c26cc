// The guest's end of the protocol.

import type { Callable, Message, Placeholder, Reference, Thrown } from '../protocol.ts';

export type Send = (json: string) => string;

/**
 * Returns the function that receives the host's messages. `install` becomes function 0. `onIgnored` gets the error of a
 * call to the host that the program did not await.
 */
export function connect(send: Send, install: (host: never) => void, onIgnored: (error: Error) => void): Send {
  // The program may replace the global.
  const NativeError = Error;
  const functions = [install as Callable];
  const promises = new Map<number, (result: Message) => void>();
  const hostErrors = new WeakSet<object>();
  let promiseCount = 0;

  /** The host's functions, by the message that brought them. Each stub keeps its group alive. */
  let groups: { group: WeakRef<object>; fns: number[] }[] = [];
  const minSweepSize = 64;
  let sweepSize = minSweepSize;

  function releaseUnreachable(): number[] | undefined {
    if (groups.length < sweepSize) return undefined;
    const released = groups.flatMap(({ group, fns }) => (group.deref() ? [] : fns));
    groups = groups.filter(({ group }) => group.deref());
    sweepSize = Math.max(minSweepSize, 2 * groups.length);
    return released;
  }

  /** The methods of a class instance, with those that it inherits. */
  function methodsOf(object: object): string[] {
    const prototype = Object.getPrototypeOf(object);
    if (!prototype || prototype === Object.prototype) return [];
    const own = Object.entries(Object.getOwnPropertyDescriptors(prototype))
      .filter(([key, { value }]) => key !== 'constructor' && typeof value === 'function')
      .map(([key]) => key);
    return [...own, ...methodsOf(prototype)];
  }

  // A replacer or reviver would double the time of a run, so functions are found only two levels deep.
  function mark(value: unknown, depth = 2, owner?: object): unknown {
    if (typeof value === 'function') return { $fn: functions.push(value.bind(owner)) - 1 } satisfies Placeholder;
    if (depth === 0 || !value || typeof value !== 'object') return value;
    if (value instanceof NativeError) return String(value);
    const isPlain = value.constructor === Object;
    if (!isPlain && (Symbol.iterator in value || 'toJSON' in value)) return value;
    const keys = isPlain ? Object.keys(value) : [...Object.keys(value), ...methodsOf(value)];
    return Object.fromEntries(keys.map((key) => [key, mark(Reflect.get(value, key), depth - 1, value)]));
  }

  /** A score may be NaN or infinite, which JSON would turn into null. */
  function markResult(value: unknown): unknown {
    if (typeof value !== 'number' || Number.isFinite(value)) return mark(value);
    return { $number: String(value) } satisfies Placeholder;
  }

  const encode: (message: Message) => string = JSON.stringify;

  function decode(text: string): Message {
    const [message, references] = JSON.parse(text) as [Message, Reference[]];
    if (references.length === 0) return message;
    const group = { fns: references.map(([fn]) => fn) };
    groups.push({ group: new WeakRef(group), fns: group.fns });
    references.forEach(([, key, path], index) => {
      const parent = path.reduce<object>((object, step) => Reflect.get(object, step), message);
      Reflect.set(parent, key, (...args: unknown[]) => call(group.fns[index], args));
    });
    return message;
  }

  function thrownOf(error: unknown): Thrown {
    // QuickJS throws null if it cannot allocate the error.
    if (error === null) return { name: 'InternalError', message: 'out of memory' };
    const { name, message = error, stack, reason } = Object(error) as Thrown;
    const origin = hostErrors.has(error as object) ? { name: 'Error', reason } : { name };
    return { ...origin, message: String(message), stack };
  }

  function unwrap({ value, error }: Message, thrown?: Error): unknown {
    if (!error) return value;
    const hostError = Object.assign(thrown ?? new NativeError(), error);
    hostErrors.add(hostError);
    throw hostError;
  }

  function waitFor(id: number): Promise<unknown> {
    // Created now, while the stack has the line of the call.
    const error = new NativeError();
    let isHandled = false;
    const promise = new Promise<Message>((resolve) => promises.set(id, resolve)).then((result) => {
      if (result.error && !isHandled) onIgnored(Object.assign(error, result.error));
      return unwrap(result, error);
    });
    // The engine reports no unhandled rejections, but both `await` and `then` read this property.
    const get = () => {
      isHandled = true;
      return Promise;
    };
    return Object.defineProperty(promise, 'constructor', { get });
  }

  function call(fn: number | undefined, args: unknown[]): unknown {
    const result = decode(send(encode({ fn, args: args.map((value) => ({ value: mark(value) })) })));
    return result.promise === undefined ? unwrap(result) : waitFor(result.promise);
  }

  function respond({ fn = 0, args = [] }: Message): Message {
    try {
      const value = functions[fn]?.(...args.map((each) => each.value));
      if (!(value instanceof Promise)) return { value: markResult(value) };
      const settles = promiseCount++;
      value
        .then((result) => encode({ settles, value: markResult(result) }))
        .catch((error) => encode({ settles, error: thrownOf(error) }))
        .then(send);
      return { promise: settles };
    } catch (error) {
      return { error: thrownOf(error) };
    }
  }

  return (text) => {
    const message = decode(text);
    if (message.settles !== undefined) {
      promises.get(message.settles)?.(message);
      promises.delete(message.settles);
      return '{}';
    }
    const reply = respond(message);
    try {
      return encode({ ...reply, released: releaseUnreachable() });
    } catch (error) {
      return encode({ error: thrownOf(error) });
    }
  };
}
