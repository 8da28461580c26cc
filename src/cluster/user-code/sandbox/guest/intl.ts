// `Intl` and the methods that depend on a locale. Numbers cross the boundary as text, because JSON lacks some.

import type { IntlHost } from '../host-intl.ts';

export function intlGlobals({ classes, dateMethods, call, formatDate }: IntlHost, now: () => number) {
  function encode(value: unknown): unknown {
    if (value instanceof Date) return String(value.getTime());
    return typeof value === 'object' ? [...(value as Iterable<string>)] : String(value);
  }

  function invoke(name: string, settings: unknown[], method: string, args: unknown[]): unknown {
    const formatsNow = name === 'DateTimeFormat' && args[0] === undefined;
    const values = formatsNow ? [now()] : args;
    return call(JSON.stringify([name, ...settings]), method, values.map(encode));
  }

  const classOf = (name: string, methods: string[]) =>
    // Some of the classes may be called without `new`.
    function create(...settings: unknown[]) {
      const instance = Object.create(create.prototype);
      for (const method of methods)
        instance[method] = (first: unknown, second: unknown) => {
          // `map` passes an index to `format`.
          const takesTwo = /compare|Range/.test(method) || name === 'RelativeTimeFormat';
          return invoke(name, settings, method, takesTwo ? [first, second] : [first]);
        };
      return instance;
    };

  String.prototype.localeCompare = function (other: string, ...settings: unknown[]) {
    return invoke('Collator', settings, 'compare', [String(this), String(other)]) as number;
  };
  for (const { prototype } of [Number, BigInt])
    prototype.toLocaleString = function (this: unknown, ...settings: unknown[]) {
      return invoke('NumberFormat', settings, 'format', [String(this)]) as string;
    };
  for (const method of dateMethods)
    Date.prototype[method] = function (this: Date, ...settings: []) {
      return formatDate(method, String(this.getTime()), ...settings);
    };

  return { Intl: Object.fromEntries(classes.map(([name, methods]) => [name, classOf(name, methods)])) };
}
