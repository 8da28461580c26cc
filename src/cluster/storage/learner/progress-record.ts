// The two stored records of a lesson: the learner's progress, and the lesson's state in one sandbox. Either may come
// from someone else's file, so only well-typed values are read.

import { attempt } from '../../../lib/errors.ts';
import { isObject } from '../../../lib/is-object.ts';
import { baseId } from './imported-id.ts';

/** A choice by its position in the lesson's source, or the checked ones if several are right. */
export type Answer = number | number[];

export interface Progress {
  format: 4;
  started: boolean;
  /** The lesson's revision when the first task passed. */
  revision: number;
  step: number;
  passed: string[];
  /** The latest answers, by question. */
  answers: Record<string, Answer>;
  /** The first answers to the questions that were answered again. */
  firstAnswers: Record<string, Answer>;
  /** Further answers from merged records. */
  otherAnswers: Record<string, Answer[]>;
  /** Texts of answer fields, by task. */
  submitted: Record<string, string>;
  tries: Record<string, number>;
  /** Tasks that passed after "Show me" had shown their solution. */
  helped: string[];
  /** Milliseconds since the epoch: when it began, and when the last task passed. */
  began: number;
  ended: number;
  /** The sandbox that it was last taken in, or '' if unknown. */
  sandbox: string;
}

/** What the learner had achieved when another sandbox took over the lesson. */
export interface Attempt {
  progress: Progress;
  /** The stored review results. */
  review?: unknown;
}

export interface LessonState {
  /** The owner of the sandbox that was created for the lesson. Unlike the list entry's, it stays in a sandbox file. */
  owner: string | undefined;
  /** The start state has been applied. */
  started: boolean;
  /** While the start state is being applied, the part of it that was begun last. */
  startPart: number | undefined;
  /** The tasks that passed in this sandbox. */
  passed: string[];
  /** The tasks whose solution was shown in this sandbox before they passed. */
  shown: string[];
  /** 1 if the lesson was started before its objects were renamed, otherwise 2. */
  format: 1 | 2;
  /** When it started, in cluster time; "Show me" replaces no older object. 0 if unknown. */
  since: number;
  /** An earlier release deleted the lesson's objects. */
  cleared: boolean;
  /** Set by a reset, and by bringing back another attempt. */
  attempt: Attempt | undefined;
  /** How many of a scenario's set-up scripts have started and ended. */
  setUp: { started: number; ended: number } | undefined;
}

const isText = (value: unknown): value is string => typeof value === 'string';
const isCount = (value: unknown): value is number => Number.isFinite(value) && (value as number) >= 0;
const isAnswer = (value: unknown): value is Answer => [value].flat().every(isCount);
const isAnswers = (value: unknown): value is Answer[] => Array.isArray(value) && value.every(isAnswer);
const count = (value: unknown): number => (isCount(value) ? Math.floor(value) : 0);
const textSet = (value: unknown): string[] => (Array.isArray(value) ? [...new Set(value.filter(isText))] : []);
export const fieldsOf = (value: unknown): Record<string, unknown> => (isObject(value) ? value : {});
const mapOf = <T>(value: unknown, isValid: (each: unknown) => each is T) =>
  Object.fromEntries(
    Object.entries(fieldsOf(value)).filter(
      (entry): entry is [string, T] => entry[0] !== '__proto__' && isValid(entry[1]),
    ),
  );

/** Formats 1 and 2 hold both records in one. */
export const isLegacyProgress = (stored: unknown): boolean => isObject(stored) && count(stored['format']) < 3;

/** Names a lesson in storage keys. Unlike the ID of an imported lesson, it is the same in every browser. */
export const lessonKey = (id: string, source = ''): string => (id.startsWith('~') ? `${baseId(id)}/${source}` : id);

/** The sandbox's setting for a lesson's state. */
export const lessonStateKey = (id: string, source?: string): string => `lesson-state/${lessonKey(id, source)}`;

/** The learner's setting for a lesson's review results. */
export const reviewKey = (id: string, source?: string): string => `review/${lessonKey(id, source)}`;

export function readProgress(stored: unknown): Progress {
  const { started, revision, step, passed, submitted, tries, helped, began, ended, sandbox } = fieldsOf(stored);
  const { answers, firstAnswers, otherAnswers } = fieldsOf(stored);
  return {
    format: 4,
    started: started === true,
    revision: count(revision) || 1,
    step: count(step),
    passed: textSet(passed),
    answers: mapOf(answers, isAnswer),
    firstAnswers: mapOf(firstAnswers, isAnswer),
    otherAnswers: mapOf(otherAnswers, isAnswers),
    submitted: mapOf(submitted, isText),
    tries: mapOf(tries, isCount),
    helped: textSet(helped),
    began: count(began),
    ended: count(ended),
    sandbox: isText(sandbox) ? sandbox : '',
  };
}

function readAttempt(stored: unknown): Attempt | undefined {
  return isObject(stored) ? { progress: readProgress(stored['progress']), review: stored['review'] } : undefined;
}

/** The lesson states among a sandbox's settings, by key. */
export function lessonStatesIn(settings: Readonly<Record<string, string>>): [string, LessonState][] {
  return Object.entries(settings)
    .filter(([key]) => key.startsWith(`drydock/${lessonStateKey('')}`))
    .map(([key, text]) => [key, readLessonState(attempt(() => JSON.parse(text)))]);
}

export function readLessonState(stored: unknown): LessonState {
  const { owner, started, startPart, passed, shown, format, since, cleared, setUp, ...rest } = fieldsOf(stored);
  return {
    owner: isText(owner) ? owner : undefined,
    started: started === true,
    startPart: isCount(startPart) ? startPart : undefined,
    passed: textSet(passed),
    shown: textSet(shown),
    format: format === 2 ? 2 : 1,
    since: count(since),
    cleared: cleared === true,
    attempt: readAttempt(rest['attempt']),
    setUp: isObject(setUp) ? { started: count(setUp['started']), ended: count(setUp['ended']) } : undefined,
  };
}
