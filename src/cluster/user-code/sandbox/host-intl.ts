// The host's end of `Intl`, which QuickJS lacks.

import { memoize } from '../../../lib/memoize.ts';

const formats = ['format', 'formatToParts'];
const rangeFormats = [...formats, 'formatRange', 'formatRangeToParts'];

/** Beside `resolvedOptions`, which all have. */
const methodsByClass = {
  Collator: ['compare'],
  DateTimeFormat: rangeFormats,
  DisplayNames: ['of'],
  ListFormat: formats,
  NumberFormat: rangeFormats,
  PluralRules: ['select', 'selectRange'],
  RelativeTimeFormat: formats,
  Segmenter: ['segment'],
};
const classes = new Map(
  Object.entries(methodsByClass).map(([name, methods]) => [name, [...methods, 'resolvedOptions']]),
);

const dateMethods = ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString'] as const;

/** `settings` is the JSON of the class's name, the locales and the options. */
const instanceFor = memoize((settings) => {
  const [name, locales, options] = JSON.parse(settings);
  const methods = classes.get(name);
  if (!methods) throw new Error(`there is no class Intl.${name}`);
  const Class = Reflect.get(Intl, name);
  return { methods, instance: new Class(locales ?? undefined, options ?? undefined) };
});

export const intlHost = {
  classes: [...classes],
  dateMethods,
  call(settings: string, method: string, args: unknown[]): unknown {
    const { methods, instance } = instanceFor(String(settings));
    if (!methods.includes(method)) throw new Error(`there is no method ${method}`);
    const result = instance[method](...args);
    return method === 'segment' ? [...result].map(({ input: _, ...segment }) => segment) : result;
  },
  formatDate(method: string, time: string, locales?: string[], options?: Intl.DateTimeFormatOptions): string {
    const known = dateMethods.find((each) => each === method) ?? 'toLocaleString';
    return new Date(Number(time))[known](locales, options);
  },
};

export type IntlHost = typeof intlHost;
