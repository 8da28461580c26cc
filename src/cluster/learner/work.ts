// What a learner has achieved in a lesson, and its one merge. The page, backups, progress files and the class board
// all use it.
//
// Invariant: `mergeWork` is commutative, associative and idempotent, and takes nothing away. A passed task stays passed,
// one that passed unaided stays unaided, and the first answer to a question stays the first.

/** A choice by its position in the lesson's source, or the checked ones if several are right. */
export type Answer = number | number[];

/** `time` is in ms since the epoch. */
export interface Timed<T> {
  value: T;
  time: number;
}

export interface Work {
  /** Sorted, like `helped`. */
  passed: string[];
  /** The passed tasks that have never passed without "Show me". */
  helped: string[];
  /** The lesson's revision when the first task passed. */
  revision: number;
  /** In ms since the epoch, or 0 if unknown: when it began, and when the last task passed. */
  began: number;
  ended: number;
  /** By question, oldest first. */
  answers: Record<string, Timed<Answer>[]>;
}

export const noWork: Work = { passed: [], helped: [], revision: 1, began: 0, ended: 0, answers: {} };

/** A total order: values with the same time are ordered by their JSON. */
export function byTime<T>(a: Timed<T>, b: Timed<T>): number {
  const [first, second] = [JSON.stringify(a.value), JSON.stringify(b.value)];
  return a.time - b.time || Number(first > second) - Number(first < second);
}

/** The keys of both maps in sorted order, with `merge` applied where both have a value. */
export function mergeMaps<T>(a: Record<string, T>, b: Record<string, T>, merge: (a: T, b: T) => T): Record<string, T> {
  const merged = new Map(Object.entries(a));
  for (const [key, value] of Object.entries(b))
    merged.set(key, merged.has(key) ? merge(merged.get(key)!, value) : value);
  return Object.fromEntries([...merged].sort(([x], [y]) => (x < y ? -1 : 1)));
}

function mergeAnswers(a: Timed<Answer>[], b: Timed<Answer>[]): Timed<Answer>[] {
  const all = [...a, ...b].sort(byTime);
  return all.filter((answer, at) => at === 0 || byTime(all[at - 1]!, answer) !== 0);
}

const unaided = ({ passed, helped }: Work) => passed.filter((task) => !helped.includes(task));

export function mergeWork(a: Work, b: Work): Work {
  const passed = [...new Set([...a.passed, ...b.passed])].sort();
  const solvedAlone = new Set([...unaided(a), ...unaided(b)]);
  // Until its first pass, a record has no revision, and its start time moves with each visit.
  const begun = [a, b].filter((each) => each.passed.length > 0);
  const startTimes = begun.map(({ began }) => began).filter((time) => time > 0);
  const earliestStart = startTimes.length > 0 ? Math.min(...startTimes) : 0;
  return {
    passed,
    helped: passed.filter((task) => !solvedAlone.has(task)),
    revision: begun.length > 0 ? Math.min(...begun.map(({ revision }) => revision)) : 1,
    began: begun.length > 0 ? earliestStart : Math.max(a.began, b.began),
    ended: Math.max(a.ended, b.ended),
    answers: mergeMaps(a.answers, b.answers, mergeAnswers),
  };
}
