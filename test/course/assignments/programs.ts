// The reference programs. ID/correct/*.ts pass every stage. ID/wrong/*.patch are unified patches against one of them:
//
//   Checks only CPU.
//   fails: pack capacity
//   --- scheduler/correct/best-fit.ts
//   @@
//   -    return Math.max(sum('cpu') / cpu, sum('memory') / memory);
//   +    return sum('cpu') / cpu;
//
// The header states the mistake, and the first stage and the property that the program fails. Write the rest by hand,
// or with `diff -U1 test/course/assignments/ID/correct/NAME.ts WRONG.ts | sed '1s/\t.*//;2d'`. Line numbers after `@@` are
// ignored: the context and the removed lines of a hunk must occur exactly once after the previous hunk.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Failure } from '../../../src/experiments/assignments/protocol.ts';

export interface ReferenceProgram {
  /** Such as "wrong/spreads.patch". */
  name: string;
  source: string;
  /** `reason` is a property's ID, or a kind such as "endless loop". */
  fails?: { stage: string; reason: string };
}

/** Resolves a path relative to test/course/assignments/. */
export const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

export function applyPatch(name: string, patch: string): ReferenceProgram {
  const [header = '', ...hunks] = patch.split(/^@@.*\n/m);
  const [, stage, reason] = /^fails: (\S+) (.+)/m.exec(header) ?? [];
  const [, base] = /^--- .*?([\w-]+\/correct\/\S+)/m.exec(header) ?? [];
  if (!stage || !reason || !base || hunks.length === 0)
    throw new Error(`${name} needs the lines "fails: STAGE PROPERTY", "--- ID/correct/NAME.ts" and "@@"`);
  const rest = readFileSync(pathOf(base), 'utf8').split('\n');
  const patched: string[] = [];
  for (const [index, hunk] of hunks.entries()) {
    const where = `${name}: hunk ${index + 1}`;
    const lines = hunk.replace(/\n$/, '').split('\n');
    if (lines.some((line) => /^[^-+ ]/.test(line))) throw new Error(`${where} has a line without "+", "-" or " "`);
    const without = (sign: string) => lines.filter((line) => line[0] !== sign).map((line) => line.slice(1));
    const old = without('+');
    const matches = [...rest.keys()].filter((at) => old.every((line, i) => rest[at + i] === line));
    if (matches.length !== 1) throw new Error(`${where} matches ${base} ${matches.length} times`);
    patched.push(...rest.splice(0, matches[0]), ...without('-'));
    rest.splice(0, old.length);
  }
  return { name, source: [...patched, ...rest].join('\n'), fails: { stage, reason } };
}

/** Only a patch can declare an expected failure. */
export function readProgram(path: string): ReferenceProgram {
  const name = path.split(/[/\\]/).slice(-2).join('/');
  const source = readFileSync(path, 'utf8');
  return path.endsWith('.patch') ? applyPatch(name, source) : { name, source };
}

export function programsOf(assignment: string, folder: 'correct' | 'wrong'): ReferenceProgram[] {
  const path = pathOf(`${assignment}/${folder}/`);
  return existsSync(path) ? readdirSync(path).map((file) => readProgram(path + file)) : [];
}

export const reasonOf = ({ reason }: Failure): string => ('id' in reason ? reason.id : reason.kind);
