// Keeps the meaning of stored progress when a lesson is extended. A step, question or task that is marked
// `<!-- added in revision N -->` takes no number from older ones, and is optional for learners who began before N.

import type { Progress } from '../../cluster/learner/progress.ts';
import { type Answer, byTime, type Work } from '../../cluster/learner/work.ts';
import type { Question, Step } from '../format/step-text.ts';

/** The revision of each task that is not in the first one. */
export type AddedTasks = Readonly<Record<string, number>>;

export function addedTasks(steps: readonly Step[]): AddedTasks {
  const entries: [id: string, revision: number][] = [];
  for (const step of steps) {
    for (const { id, revision = step.revision } of step.tasks) if (revision) entries.push([id, revision]);
  }
  return Object.fromEntries(entries);
}

/** The tasks that were added after the learner passed their first one. */
export const optionalTasks = (added: AddedTasks, { passed, revision }: Pick<Progress, 'passed' | 'revision'>) =>
  Object.entries(added).flatMap(([id, since]) => (passed.length > 0 && since > revision ? [id] : []));

/** The tasks that complete the lesson for this learner. An optional one counts once it has passed. */
export function requiredTasks(
  { tasks, added = {} }: { tasks: readonly (readonly string[])[]; added?: AddedTasks },
  progress: Pick<Progress, 'passed' | 'revision'>,
): string[] {
  const optional = optionalTasks(added, progress);
  return tasks.flat().filter((id) => !optional.includes(id) || progress.passed.includes(id));
}

/** Each step's index in stored progress: steps are numbered in the order in which they were added. */
export function storedIndexes(steps: readonly Step[]): number[] {
  const byAge = steps.toSorted((a, b) => (a.revision ?? 1) - (b.revision ?? 1));
  return steps.map((step) => byAge.indexOf(step));
}

export interface QuestionKey {
  /** "STEP.BLOCK", or "STEP+REVISION.N" for an added question. */
  id: string;
  /** It was its step's only question, so any block index refers to it. */
  isOnly: boolean;
}

/** The key of each question in stored answers, in the lesson's order. */
export function questionKeys(steps: readonly Step[]): Map<Question, QuestionKey> {
  const keys = new Map<Question, QuestionKey>();
  const indexes = storedIndexes(steps);
  for (const [at, { blocks }] of steps.entries()) {
    const step = (indexes[at] ?? at) + 1;
    const questions = blocks.flatMap((block) => ('question' in block ? [block.question] : []));
    // The step's blocks in its first revision, with undefined for text. The last filter merges adjacent text blocks,
    // which only an added question had separated.
    const original = blocks
      .map((block) => ('question' in block ? block.question : undefined))
      .filter((question) => !question?.revision)
      .filter((question, index, all) => question || index === 0 || all[index - 1]);
    for (const question of questions) {
      const { revision } = question;
      const peers = questions.filter((each) => each.revision === revision);
      const id = revision ? `${step}+${revision}.${peers.indexOf(question)}` : `${step}.${original.indexOf(question)}`;
      keys.set(question, { id, isOnly: !revision && peers.length === 1 });
    }
  }
  return keys;
}

/** The keys in `answers` that refer to a question. */
export function answerKeys(answers: object, { id, isOnly }: QuestionKey): string[] {
  const stepPrefix = id.replace(/\d+$/, '');
  return Object.keys(answers).filter((key) => (isOnly ? key.startsWith(stepPrefix) : key === id));
}

/** Every answer to a question, beginning with the first. */
export const answersTo = ({ answers }: Pick<Work, 'answers'>, key: QuestionKey): Answer[] =>
  answerKeys(answers, key)
    .flatMap((each) => answers[each] ?? [])
    .sort(byTime)
    .map(({ value }) => value);
