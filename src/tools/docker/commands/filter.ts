// The --filter flag of docker's list commands.

import { RE2JS } from 're2js';
import { array } from '../../../base/command/flags.ts';
import type { Context } from '../client.ts';

export const filterFlag = array('filter', 'Filter output by KEY=VALUE', { short: 'f' });

/** An item must match every label, and one value of each other key. */
export function filtered<T>(
  { flags }: Context,
  items: T[],
  tests: Record<string, (item: T, value: string) => boolean>,
): T[] {
  const filters = flags.list('filter').map((filter) => {
    const [key = '', ...value] = filter.split('=');
    const test = Object.hasOwn(tests, key) && tests[key];
    if (!test) throw new Error(`invalid filter '${key}': the filters here are ${Object.keys(tests).join(', ')}`);
    return { group: key === 'label' ? filter : key, matches: (item: T) => test(item, value.join('=')) };
  });
  return items.filter((item) =>
    filters.every(({ group }) => filters.some((each) => each.group === group && each.matches(item))),
  );
}

export const matchesPattern = (pattern: string, text: string): boolean => RE2JS.compile(pattern).matcher(text).find();

export const hasLabel = (labels: Record<string, string> | undefined, wanted: string): boolean =>
  Object.entries(labels ?? {}).some(([name, value]) => wanted === name || wanted === `${name}=${value}`);
