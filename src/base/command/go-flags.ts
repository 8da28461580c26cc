// Parses a command line like Go's flag package: one or two dashes, and no flags after the first operand.

import { CliError } from './errors.ts';
import type { FlagSpec } from './flags.ts';
import { scan } from './scan.ts';

/** Printed with the usage text. */
export class UsageError extends CliError {}

const helpExitCode = 0;
const usageExitCode = 2;
/** Up to 18 digits, which always fit an int64. */
const integer = /^[+-]?\d{1,18}$/;
const booleanValue = /^([01tf]|true|false)$/i;
const trueValue = /^[1t]/i;

const parseInteger = (text: string) => (integer.test(text) ? Number(text) : undefined);
export const parseNumber = (text: string) => (text.trim() && Number.isFinite(Number(text)) ? Number(text) : undefined);

export const goSyntax = { style: 'go', passesArguments: true } as const;

export function parseGoFlags(args: readonly string[], specs: readonly FlagSpec[]) {
  const rest: string[] = [];
  const flags = new Map<string, string[]>();
  for (const token of scan(args, specs, goSyntax)) {
    if (token.type === 'error')
      throw token.error.flag === '-help'
        ? new UsageError('', helpExitCode)
        : new UsageError(token.error.message, usageExitCode);
    if (token.type === 'operand') rest.push(token.value);
    if (token.type !== 'flag') continue;
    const { spec, value } = token;
    if (spec.bare && !booleanValue.test(value))
      throw new UsageError(
        `invalid boolean value ${JSON.stringify(value)} for -${spec.name}: parse error`,
        usageExitCode,
      );
    flags.set(spec.name, [...(flags.get(spec.name) ?? []), value]);
  }
  const text = (name: string) => flags.get(name)?.at(-1);
  return {
    rest,
    text,
    all: (name: string) => flags.get(name) ?? [],
    isOn: (name: string) => trueValue.test(text(name) ?? ''),
    number(name: string, fallback: string, parse = parseInteger): number {
      const value = parse(text(name) ?? fallback);
      if (value !== undefined) return value;
      throw new UsageError(`invalid value ${JSON.stringify(text(name))} for flag -${name}: parse error`, usageExitCode);
    },
  };
}
