// Command-line parsing for check.ts and mutate.ts. Bad input exits with code 2.

import { type ParseArgsConfig, parseArgs } from 'node:util';
import { messageOf } from '../../../src/base/lib/errors.ts';
import { assignments } from '../../../src/experiments/assignments/registry.ts';

export function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

export function orRefuse<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    return refuse(messageOf(error));
  }
}

/** The flags, and the IDs of the named assignments or else of all. */
export function readArguments<T extends NonNullable<ParseArgsConfig['options']>>(options: T) {
  const { values, positionals } = orRefuse(() => parseArgs({ options, allowPositionals: true }));
  const all = [...assignments.keys()];
  for (const id of positionals)
    if (!all.includes(id)) refuse(`there is no assignment "${id}": choose ${all.join(', ')}`);
  return { values, ids: positionals.length > 0 ? positionals : all };
}

export function positiveInteger(flag: string, value: string | undefined): number | undefined {
  if (value === undefined) return undefined;
  return /^[1-9]\d*$/.test(value) ? Number(value) : refuse(`--${flag} must be a positive integer`);
}

export const seedsFrom = (first: number, length: number): number[] => Array.from({ length }, (_, i) => first + i);
