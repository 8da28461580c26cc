// The syntax of the operands of each instruction, as far as it does not depend on variables.

import { parseDurationNanos } from '../api/time.ts';
import type { HealthConfig } from '../image-store/oci-image.ts';
import { parseHeredocMarker } from './heredocs.ts';
import { execForm, flagValues, type Instruction, splitKeyword } from './instruction.ts';
import { refusedByDocker, type Warn } from './problems.ts';
import { jsonArray, splitAssignment } from './words.ts';

const minIntervalNanos = 1_000_000n;
const maxRetries = 2 ** 31 - 1;

/** The names and values of ENV or LABEL, in either form. */
export function pairsOf({ keyword, rest, operands }: Instruction): [name: string, value: string][] {
  const [first = ''] = operands;
  if (!first.includes('=')) {
    if (operands.length < 2) throw new Error(`${keyword} must have two arguments`);
    return [[first, rest.slice(first.length).trimStart()]];
  }
  return operands.map(splitAssignment).map(([name, value]) => {
    if (value === undefined) {
      throw new Error(`Syntax error - can't find = in ${JSON.stringify(name)}. Must be of the form: name=value`);
    }
    if (!name) throw new Error(`${keyword} names can not be blank`);
    return [name, value];
  });
}

function parseInterval(name: string, value: string, warn: Warn): number {
  const nanos = parseDurationNanos(value);
  if (nanos === undefined || nanos < 0n) throw new Error(`invalid duration "${value}" for --${name}`);
  if (nanos > 0n && nanos < minIntervalNanos) warn(refusedByDocker(`Interval "${name}" cannot be less than 1ms`));
  return Number(nanos);
}

function parseRetries(value: string, warn: Warn): number {
  if (!/^\+?\d+$/.test(value)) throw new Error(`invalid value "${value}" for --retries`);
  if (Number(value) > maxRetries) warn(refusedByDocker(`--retries may be at most ${maxRetries}`));
  return Number(value);
}

/** "StartPeriod" for "start-period". */
const pascalCase = (name: string) => name.replace(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase());

export function healthcheckOf({ rest, flags }: Instruction, warn: Warn): HealthConfig {
  const [word, command] = splitKeyword(rest);
  const type = word.toUpperCase();
  if (type === 'NONE' && command) throw new Error('HEALTHCHECK NONE takes no arguments');
  if (type === 'NONE') return { Test: [type] };
  if (type !== 'CMD') throw new Error(`Unknown type "${type}" in HEALTHCHECK (try CMD)`);

  const missingCommand = 'Missing command after HEALTHCHECK CMD';
  if (!command) throw new Error(missingCommand);
  const words = execForm(command, warn);
  if (words?.length === 0) warn(refusedByDocker(missingCommand));

  const options = new Map<string, number>();
  for (const { name, value } of flags) {
    const text = value || '0';
    options.set(pascalCase(name), name === 'retries' ? parseRetries(text, warn) : parseInterval(name, text, warn));
  }
  const nonZero = [...options].filter(([, number]) => number > 0);
  return { Test: words ? ['CMD', ...words] : ['CMD-SHELL', command], ...Object.fromEntries(nonZero) };
}

export function shellOf({ rest }: Instruction): string[] {
  const shell = jsonArray(rest);
  if (!shell) throw new Error('SHELL requires the arguments to be in JSON form');
  if (shell.length === 0) throw new Error('SHELL requires at least one argument');
  return shell;
}

/** The instruction that follows ONBUILD, with its here-documents. */
export function triggerOf({ rest, heredocs }: Instruction): string {
  const keyword = splitKeyword(rest)[0].toUpperCase();
  if (keyword === 'ONBUILD') throw new Error("Chaining ONBUILD via `ONBUILD ONBUILD` isn't allowed");
  if (keyword === 'FROM' || keyword === 'MAINTAINER') throw new Error(`${keyword} isn't allowed as an ONBUILD trigger`);
  return [rest, ...heredocs.map(({ name, body }) => body + name)].join('\n');
}

function checkCopy(instruction: Instruction, warn: Warn): void {
  const { keyword, operands, heredocs } = instruction;
  if (parseHeredocMarker(operands.at(-1) ?? '')) {
    const problem = `${keyword} cannot accept a heredoc as a destination`;
    if (heredocs.length > 0) throw new Error(problem);
    warn(refusedByDocker(problem));
  }
  if (flagValues(instruction, 'from').some((from) => from.includes('$'))) {
    warn(refusedByDocker('variable expansion is not supported for --from. Use the variable in a FROM instead'));
  }
}

function checkRun(instruction: Instruction, warn: Warn): void {
  const invalid = flagValues(instruction, 'network').find((mode) => !['default', 'none', 'host'].includes(mode));
  if (invalid !== undefined) warn(refusedByDocker(`invalid network mode "${invalid}"`));
}

function checkPairs(instruction: Instruction, warn: Warn): void {
  const [name = ''] = pairsOf(instruction)[0] ?? [];
  const isLegacyForm = !instruction.operands[0]?.includes('=');
  if (isLegacyForm && /\s/.test(name)) warn(refusedByDocker('a name with a space needs the form name=value'));
}

function checkCommand({ keyword, rest }: Instruction, warn: Warn): void {
  if (!rest) warn(`Docker reads this as an empty shell command: write ${keyword} [] to clear the setting`);
}

function checkArg({ operands }: Instruction, warn: Warn): void {
  if (operands.some((word) => word.startsWith('='))) warn(refusedByDocker('ARG names can not be blank'));
}

function checkVolume({ operands }: Instruction, warn: Warn): void {
  if (operands.length === 0) warn(refusedByDocker('VOLUME requires at least one argument'));
  if (operands.some((path) => !path.trim())) warn(refusedByDocker('VOLUME specified can not be an empty string'));
}

const checks: Record<string, (instruction: Instruction, warn: Warn) => unknown> = {
  ADD: checkCopy,
  ARG: checkArg,
  CMD: checkCommand,
  COPY: checkCopy,
  ENTRYPOINT: checkCommand,
  ENV: checkPairs,
  HEALTHCHECK: healthcheckOf,
  LABEL: checkPairs,
  ONBUILD: triggerOf,
  RUN: checkRun,
  SHELL: shellOf,
  VOLUME: checkVolume,
};

/** Throws or warns about what BuildKit refuses before it runs any step. */
export function checkOperands(instruction: Instruction, warn: Warn): void {
  checks[instruction.keyword]?.(instruction, warn);
}
