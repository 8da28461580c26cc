// A lesson's state in one sandbox. It is a setting of that sandbox, so copies and files carry it.

import { attempt } from '../../base/lib/errors.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { count, fieldsOf, isCount, textSet } from './fields.ts';

export interface LessonState {
  format: 5;
  /** The owner of the sandbox that was created for the lesson. Unlike the list entry's, it stays in a sandbox file. */
  owner: string | undefined;
  /** The ID of the learner's attempt that this sandbox holds. */
  attempt: string | undefined;
  /** The start state has been applied. */
  started: boolean;
  /** While the start state is being applied, the part of it that was begun last. */
  startPart: number | undefined;
  /** The tasks that passed in this sandbox. */
  passed: string[];
  /** The tasks whose solution was shown here before they passed. */
  shown: string[];
  /** When it started, in cluster time; "Show me" replaces no older object. 0 if unknown. */
  since: number;
  /** How many of a scenario's set-up scripts have started and ended. */
  setUp: { started: number; ended: number } | undefined;
}

/** The name of the setting, for a `lessonKey`. */
export const lessonStateKey = (lesson: string): string => `lesson-state/${lesson}`;

/** It may come from someone else's file, so only well-typed values are read. */
export function readLessonState(stored: unknown): LessonState {
  const { owner, attempt, started, startPart, passed, shown, since, setUp } = fieldsOf(stored);
  return {
    format: 5,
    owner: typeof owner === 'string' ? owner : undefined,
    attempt: typeof attempt === 'string' ? attempt : undefined,
    started: started === true,
    startPart: isCount(startPart) ? startPart : undefined,
    passed: textSet(passed),
    shown: textSet(shown),
    since: count(since),
    setUp: isObject(setUp) ? { started: count(setUp['started']), ended: count(setUp['ended']) } : undefined,
  };
}

/** The lesson states among a sandbox's settings, by `lessonKey`. */
export function lessonStatesIn(settings: Readonly<Record<string, string>>): [string, LessonState][] {
  const prefix = `drydock/${lessonStateKey('')}`;
  return Object.entries(settings)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, text]) => [key.slice(prefix.length), readLessonState(attempt(() => JSON.parse(text)))]);
}
