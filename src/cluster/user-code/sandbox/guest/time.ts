// Dates and timers on the host's clock.

import type { Host } from '../host.ts';
import type { Callable } from '../protocol.ts';

export function timeGlobals({ now, after, onTimer }: Host) {
  const timers = new Map<number, () => unknown>();
  let timerCount = 0;
  onTimer((id) => timers.get(id)?.());

  const timer =
    (repeats: boolean) =>
    (callback: (...args: never) => void, ms?: number, ...args: unknown[]) => {
      const id = ++timerCount;
      timers.set(id, () => {
        if (repeats) after(ms, id);
        else timers.delete(id);
        return (callback as Callable)(...args);
      });
      after(ms, id);
      return id;
    };
  const clear = (id = 0) => void timers.delete(id);

  const VirtualDate = new Proxy(Date, {
    construct: (target, args, derived) => Reflect.construct(target, args.length ? args : [now()], derived),
    apply: (target) => new target(now()).toString(),
  });
  Date.now = now;
  Date.prototype.constructor = VirtualDate;

  return {
    Date: VirtualDate,
    performance: { now },
    setTimeout: timer(false),
    setInterval: timer(true),
    clearTimeout: clear,
    clearInterval: clear,
    queueMicrotask: (callback: () => void) => void Promise.resolve().then(callback),
  };
}
