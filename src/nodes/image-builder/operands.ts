// The syntax of the operands of each instruction, as far as it does not depend on variables.

import { parseDurationNanos } from '../../base/lib/go-duration.ts';
import type { HealthConfig } from '../image-store/oci-image.ts';
import { parseHeredocMarker } from './heredocs.ts';
import { execForm, flagValues, type Instruction, originsOf, splitKeyword, takesJson } from './instruction.ts';
import { withHint } from './problems.ts';
import { jsonArray, splitAssignment } from './words.ts';

const minIntervalNanos = 1_000_000n;
const maxRetries = 2 ** 31 - 1;
const leadingFlags = /^(--\S*\s*)+/;
const aliasStageHint = 'Add FROM $VARIABLE AS source above this stage, and use from=source here.';

/** The names and values of ENV or LABEL, in either form. */
export function pairsOf({
  keyword,
  rest,
  operands,
}: Pick<Instruction, 'keyword' | 'rest' | 'operands'>): [name: string, value: string][] {
  const [first = ''] = operands;
  if (!first.includes('=')) {
    const [name, value] = splitKeyword(rest);
    if (!value) throw new Error(`${keyword} must have two arguments`);
    return [[name, value]];
  }
  return operands.map(splitAssignment).map(([name, value]) => {
    if (value === undefined) {
      throw new Error(`Syntax error - can't find = in ${JSON.stringify(name)}. Must be of the form: name=value`);
    }
    return [name, value];
  });
}

function parseInterval(name: string, value: string): number {
  const nanos = parseDurationNanos(value);
  if (nanos === undefined || nanos < 0n) throw new Error(`invalid duration "${value}" for --${name}`);
  if (nanos > 0n && nanos < minIntervalNanos) {
    throw new Error(withHint(`Interval "${name}" cannot be less than 1ms`, `Use seconds, as in --${name}=30s.`));
  }
  return Number(nanos);
}

function parseRetries(value: string): number {
  if (!/^\+?\d+$/.test(value)) throw new Error(`invalid value "${value}" for --retries`);
  if (Number(value) > maxRetries) {
    const problem = `strconv.ParseInt: parsing "${value}": value out of range`;
    throw new Error(withHint(problem, `--retries may be at most ${maxRetries}.`));
  }
  return Number(value);
}

/** "StartPeriod" for "start-period". */
const pascalCase = (name: string) => name.replace(/(?:^|-)(\w)/g, (_, letter) => letter.toUpperCase());

export function healthcheckOf({ rest, flags }: Instruction): HealthConfig {
  const [word, command] = splitKeyword(rest);
  const type = word.toUpperCase();
  if (type === 'NONE' && command) throw new Error('HEALTHCHECK NONE takes no arguments');
  if (type === 'NONE') return { Test: [type] };
  if (type !== 'CMD') throw new Error(`Unknown type "${type}" in HEALTHCHECK (try CMD)`);

  const words = execForm(command);
  if (!command || words?.length === 0) throw new Error('Missing command after HEALTHCHECK CMD');

  const options = new Map<string, number>();
  for (const { name, value } of flags) {
    const text = value || '0';
    options.set(pascalCase(name), name === 'retries' ? parseRetries(text) : parseInterval(name, text));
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

/** BuildKit checks the syntax of a trigger's operands at once, and all else when the trigger runs. */
function checkTrigger(instruction: Instruction): void {
  triggerOf(instruction);
  const [word, afterKeyword] = splitKeyword(instruction.rest);
  const keyword = word.toUpperCase();
  const rest = afterKeyword.replace(leadingFlags, '');
  if (takesJson.test(keyword)) execForm(rest);
  if (keyword === 'HEALTHCHECK') execForm(splitKeyword(rest)[1]);
  if (/^(ENV|LABEL)$/.test(keyword) && rest && rest === afterKeyword) {
    pairsOf({ keyword, rest, operands: instruction.operands.slice(1) });
  }
}

function checkPairs(instruction: Instruction): void {
  if (pairsOf(instruction).some(([name]) => !name)) throw new Error(`${instruction.keyword} names can not be blank`);
}

function checkCopy(instruction: Instruction): void {
  const { keyword, operands } = instruction;
  if (parseHeredocMarker(operands.at(-1) ?? '')) {
    const hint = `Put the destination last, as in ${keyword} <<EOF /app/file.`;
    throw new Error(withHint(`${keyword} cannot accept a heredoc as a destination`, hint));
  }
  if (flagValues(instruction, 'from').some((from) => from.includes('$'))) {
    throw new Error(
      withHint(
        'variable expansion is not supported for --from, define a new stage with FROM using ARG from global scope as a workaround',
        aliasStageHint,
      ),
    );
  }
}

function checkRun(instruction: Instruction): void {
  const invalid = flagValues(instruction, 'network').find((mode) => !['default', 'none', 'host'].includes(mode));
  if (invalid !== undefined) throw new Error(withHint(`invalid network mode "${invalid}"`, 'Use default or none.'));
  if (originsOf(instruction).some((from) => from.includes('$'))) {
    throw new Error(withHint("'from' doesn't support variable expansion, define alias stage instead", aliasStageHint));
  }
}

function checkArg({ operands }: Instruction): void {
  if (operands.some((word) => word.startsWith('='))) {
    throw new Error(withHint('ARG names can not be blank', 'Write ARG NAME=value, without spaces around "=".'));
  }
}

/** Takes the paths of VOLUME, before or after their expansion. */
export function checkVolumes(paths: string[]): void {
  if (paths.length === 0) throw new Error('VOLUME requires at least one argument');
  if (paths.includes('')) {
    const hint = 'Give it a path, and declare its variables in this stage.';
    throw new Error(withHint('VOLUME specified can not be an empty string', hint));
  }
}

const checks: Record<string, (instruction: Instruction) => unknown> = {
  ADD: checkCopy,
  ARG: checkArg,
  COPY: checkCopy,
  ENV: checkPairs,
  HEALTHCHECK: healthcheckOf,
  LABEL: checkPairs,
  ONBUILD: checkTrigger,
  RUN: checkRun,
  SHELL: shellOf,
  VOLUME: ({ operands }) => checkVolumes(operands.map((path) => path.trim())),
};

/** Throws for what BuildKit refuses before it runs any step. */
export function checkOperands(instruction: Instruction): void {
  checks[instruction.keyword]?.(instruction);
}
