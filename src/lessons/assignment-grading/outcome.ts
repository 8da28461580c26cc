// The wording of test results, and the seeds that users enter.

import type { Failure, StageResult } from '../../experiments/assignments/protocol.ts';

export const maxSeed = 999_999_999;

const programErrors = {
  compile: 'Compile error',
  exception: 'Uncaught exception',
  'endless loop': 'Endless loop',
  memory: 'Out of memory',
};

export function failureTitle({ reason }: Failure): string {
  if (!('id' in reason)) return programErrors[reason.kind];
  const kind = reason.kind === 'safety' ? 'Safety' : 'Liveness';
  return `${kind} property ${reason.id} violated`;
}

export const lineOf = ({ reason }: Failure): number | undefined => ('id' in reason ? undefined : reason.line);

export const roundScore = (value: number): number => Math.round(value * 100) / 100;

export type Score = NonNullable<StageResult['scores']>[number];

export const formatScores = (scores: readonly Score[]): string =>
  scores.map(({ name, value, unit, target }) => `${name}: ${roundScore(value)} ${unit} (target: ${target})`).join(', ');

const controlOrBidiCharacter = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/** Keeps a student's text from adding lines to a report, reordering it, or sending escape sequences to a terminal. */
export const printable = (text: string): string => text.replace(controlOrBidiCharacter, ' ');
