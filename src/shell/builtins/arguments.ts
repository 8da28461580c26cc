// Options and operands of builtins, with bash's errors.

import { flagList } from '../../base/command/flags.ts';
import { scan } from '../../base/command/scan.ts';
import { BuiltinError, type CommandContext, err } from '../command.ts';
import { errorSource } from '../interpreter/call-stack.ts';
import { splitSubscript } from '../interpreter/values.ts';

/** `letters` is in the format of getopts. Those in `unsupported` exist in bash and are refused. */
export function parseOptions(args: string[], letters: string, unsupported = '') {
  const flags = new Map<string, string>();
  if (!args[0]?.startsWith('-')) return { flags, operands: args };
  const operands: string[] = [];
  // "ab:" becomes " a b=".
  const specs = flagList(letters.replace(/\w/g, ' $&').replaceAll(':', '='));
  for (const token of scan(args, specs, { style: 'getopt', passesArguments: true })) {
    if (token.type === 'flag') {
      flags.set(token.spec.name, token.value);
    } else if (token.type === 'operand') {
      operands.push(token.value);
    } else if (token.type === 'error') {
      const { flag, problem } = token.error;
      if (problem === 'missing') throw new Error(`${flag}: option requires an argument`);
      if (unsupported.includes(flag.slice(1))) throw new Error(`${flag}: not supported`);
      throw new Error(`${flag}: invalid option`);
    }
  }
  return { flags, operands };
}

export const isInteger = (text: string): boolean => /^\s*[-+]?\d+\s*$/.test(text);

const interval = /^(?<number>\d*\.?\d+)(?<unit>[smhd])?$/;
const secondsPerUnit: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86400 };
const maxTimerDelayMs = 2 ** 31 - 1;

/** An operand of `sleep` or `timeout` in milliseconds, or NaN. "infinity" is the longest delay of a timer. */
export function parseInterval(text: string): number {
  if (/^inf(inity)?$/i.test(text)) return maxTimerDelayMs;
  const { number, unit = 's' } = interval.exec(text)?.groups ?? {};
  return Number(number) * 1000 * secondsPerUnit[unit]!;
}

export function checkName(name: string, shown = name): void {
  const [identifier] = splitSubscript(name);
  if (!/^[A-Za-z_]\w*$/.test(identifier)) throw new BuiltinError(`\`${shown}': not a valid identifier`);
}

/** Prints an error after which the builtin continues, and returns the exit code. */
export function report(run: CommandContext, message: string): number {
  err(run, `${errorSource(run.state)}: ${message}\n`);
  return 1;
}
