// The JavaScript that runs inside QuickJS before the student's program: the guest's end of the protocol in sandbox.ts,
// and the globals. It is not trusted: the program can change anything that it defines.

/** Evaluates to a function that takes `send` and returns `receive`. Both take and return JSON. */
export const guestSource = `(send) => {
  const functions = [install];
  const promises = new Map();
  const hostErrors = new WeakSet();
  let promiseCount = 0;

  // A replacer or reviver would double the time of a run, so functions are found only two levels deep.
  function mark(value, depth = 2) {
    if (typeof value === 'function') return { $fn: functions.push(value) - 1 };
    if (depth === 0 || value?.constructor !== Object) return value;
    return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, mark(field, depth - 1)]));
  }
  const encode = JSON.stringify;
  function decode(text) {
    const [message, references] = JSON.parse(text);
    for (const [fn, key, path] of references)
      path.reduce((parent, step) => parent[step], message)[key] = (...args) => call(fn, args);
    return message;
  }
  const describe = (error) => ({
    name: error === null ? 'InternalError' : hostErrors.has(error) ? 'Error' : error?.name,
    message: error === null ? 'out of memory' : String(error?.message ?? error),
    stack: error?.stack,
  });

  function unwrap({ value, error, promise }) {
    if (promise !== undefined) return new Promise((resolve) => promises.set(promise, resolve)).then(unwrap);
    if (!error) return value;
    const thrown = Object.assign(new Error(), error);
    hostErrors.add(thrown);
    throw thrown;
  }

  // JSON would turn an undefined argument into null.
  const call = (fn, args) => unwrap(decode(send(encode({ fn, args: args.map((value) => ({ value: mark(value) })) }))));

  function install({ library, now, random, print, after }) {
    const text = (value) =>
      typeof value === 'string' || value instanceof Error ? String(value) : (JSON.stringify(value) ?? String(value));
    const log = (...words) => print(words.map(text).join(' '));
    const timers = new Set();
    let timerCount = 0;
    const timer = (repeats) => (callback, ms, ...args) => {
      const id = ++timerCount;
      const fire = () => {
        if (!timers.has(id)) return;
        if (repeats) after(ms, fire);
        else timers.delete(id);
        return callback(...args);
      };
      timers.add(id);
      after(ms, fire);
      return id;
    };
    const clear = (id) => void timers.delete(id);
    const VirtualDate = new Proxy(Date, {
      construct: (target, args, derived) => Reflect.construct(target, args.length ? args : [now()], derived),
      apply: (target) => new target(now()).toString(),
    });
    Date.now = now;
    Date.prototype.constructor = VirtualDate;
    Math.random = random;
    Object.assign(globalThis, {
      Date: VirtualDate,
      performance: { now },
      console: { log, info: log, warn: log, error: log, debug: log },
      setTimeout: timer(false),
      setInterval: timer(true),
      clearTimeout: clear,
      clearInterval: clear,
      queueMicrotask: (callback) => void Promise.resolve().then(callback),
      structuredClone: (value) => (value === undefined ? value : JSON.parse(JSON.stringify(value))),
      exports: {},
      require(name) {
        if (name === 'drydock') return library;
        throw new Error('there is no module "' + name + '" here: your code can import only from \\'drydock\\'');
      },
    });
  }

  return (text) => {
    const message = decode(text);
    if (message.settles !== undefined) {
      promises.get(message.settles)(message);
      promises.delete(message.settles);
      return '{}';
    }
    try {
      const value = functions[message.fn](...message.args.map(({ value }) => value));
      if (!(value instanceof Promise)) return encode({ value: mark(value) });
      const settles = promiseCount++;
      value
        .then((value) => encode({ settles, value: mark(value) }))
        .catch((error) => encode({ settles, error: describe(error) }))
        .then(send);
      return encode({ promise: settles });
    } catch (error) {
      return encode({ error: describe(error) });
    }
  };
}`;
