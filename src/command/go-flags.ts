// Parses a command line like Go's flag package: one or two dashes, and no flags after the first operand.

import { CliError } from './errors.ts';
import type { FlagSpec } from './flags.ts';
import { scan } from './scan.ts';

/** Printed with the usage text. */
export class UsageError extends CliError {}

const parseInteger = (text: string) => (/^[+-]?\d{1,18}$/.test(text) ? Number(text) : undefined);
export const parseNumber = (text: string) => (text.trim() && Number.isFinite(Number(text)) ? Number(text) : undefined);

export const goSyntax = { style: 'go', passesArguments: true } as const;

export function parseGoFlags(args: readonly string[], specs: readonly FlagSpec[]) {
  const rest: string[] = [];
  const flags = new Map<string, string[]>();
  for (const token of scan(args, specs, goSyntax)) {
    if (token.type === 'error')
      throw token.error.flag === '-help' ? new UsageError('', 0) : new UsageError(token.error.message, 2);
    if (token.type === 'operand') rest.push(token.value);
    if (token.type !== 'flag') continue;
    const { spec, value } = token;
    if (spec.bare && !/^([01tf]|true|false)$/i.test(value))
      throw new UsageError(`invalid boolean value ${JSON.stringify(value)} for -${spec.name}: parse error`, 2);
    flags.set(spec.name, [...(flags.get(spec.name) ?? []), value]);
  }
  const text = (name: string) => flags.get(name)?.at(-1);
  return {
    rest,
    text,
    all: (name: string) => flags.get(name) ?? [],
    isOn: (name: string) => /^[1t]/i.test(text(name) ?? ''),
    number(name: string, fallback: string, parse = parseInteger): number {
      const value = parse(text(name) ?? fallback);
      if (value !== undefined) return value;
      throw new UsageError(`invalid value ${JSON.stringify(text(name))} for flag -${name}: parse error`, 2);
    },
  };
}
