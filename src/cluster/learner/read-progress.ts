// Reads progress and review results from a backup or an earlier format.

import { count, fieldsOf, isCount, readMap, textSet } from './fields.ts';
import type { Bookmark, LessonProgress, Progress } from './progress.ts';
import type { ReviewResults } from './reviews.ts';
import { type Answer, byTime, type Timed } from './work.ts';
import { isAnswer, readReport } from './work-report.ts';

const textOf = (value: unknown) => (typeof value === 'string' ? value : '');
const timed = <T>(stored: unknown, read: (value: unknown) => T): Timed<T> => ({
  value: read(fieldsOf(stored)['value']),
  time: count(fieldsOf(stored)['time']),
});

function readAnswers(stored: unknown): Timed<Answer>[] | undefined {
  const all = [stored].flat().map((each) => timed(each, (value) => value));
  const valid = all.filter((each): each is Timed<Answer> => isAnswer(each.value));
  return valid.length > 0 ? valid.sort(byTime) : undefined;
}

function readBookmark(stored: unknown): Bookmark {
  const { step, sandbox, passes } = fieldsOf(stored);
  return { step: count(step), sandbox: textOf(sandbox), passes: count(passes) };
}

/** It may come from someone else's file, so only well-typed values are read. */
export function readProgress(stored: unknown): Progress {
  const { started, lastPass, bookmark, answers, submitted, tries, shown, ...work } = fieldsOf(stored);
  return {
    ...readReport(work),
    answers: readMap(answers, readAnswers),
    started: started === true,
    shown: textSet(shown).sort(),
    lastPass: count(lastPass),
    bookmark: timed(bookmark, readBookmark),
    submitted: readMap(submitted, (each) => timed(each, textOf)),
    tries: readMap(tries, (each) => (isCount(each) ? each : undefined)),
  };
}

export function readLessonProgress(stored: unknown): LessonProgress {
  const { attempts, current } = fieldsOf(stored);
  return { attempts: readMap(attempts, readProgress), current: timed(current, textOf) };
}

export const readReviews = (stored: unknown): ReviewResults =>
  readMap(stored, (result) => {
    const { reviews, recalls, time } = fieldsOf(result);
    return isCount(reviews) && isCount(recalls) && isCount(time) ? { reviews, recalls, time } : undefined;
  });
