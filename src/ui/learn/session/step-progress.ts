// How far the learner is in a step. Unlike steps.ts, the first paint does not need this.

import { isCorrect } from '../../../lessons/progress/answers.ts';
import type { LessonView, QuestionView, StepView } from './catalog.ts';
import { tasksPassed } from './steps.ts';

/** The index of the block with the prediction that the learner must make to read on, or -1. */
export function openPrediction(step: Pick<StepView, 'blocks' | 'tasks'>): number {
  if (tasksPassed(step)) return -1;
  return step.blocks.findIndex(
    (block) => 'question' in block && block.question.kind === 'predict' && block.question.chosen === undefined,
  );
}

/** A prediction does not count, because it cannot be corrected. */
const isWrongQuizAnswer = ({ kind, choices, chosen }: QuestionView) =>
  kind === 'quiz' && chosen !== undefined && !isCorrect(choices, chosen);

/**
 * A step with a wrong quiz answer is not done. A step without tasks is done once it has been reached and all earlier
 * tasks have passed or are optional. In a completed lesson, a later one is also done, unless it has an unanswered
 * question.
 */
export function isStepDone({ steps, step: current, state }: LessonView, index: number): boolean {
  const step = steps[index];
  const questions = step?.blocks.flatMap((block) => ('question' in block ? block.question : [])) ?? [];
  if (questions.some(isWrongQuizAnswer)) return false;
  if (step?.tasks.length) return tasksPassed(step);
  if (index <= current) return state === 'done' || steps.slice(0, index).every(tasksPassed);
  return state === 'done' && questions.every(({ chosen }) => chosen !== undefined);
}
