// What a review shows of a missed question or task, outside its lesson.

import { noProgress } from '../../cluster/learner/progress.ts';
import type { Lesson, LessonFile } from '../format/format.ts';
import { renderInline, renderMarkdown } from '../render/markdown.ts';
import { type ListedAction, type QuestionView, viewLesson } from '../render/view.ts';
import { listActions } from '../runner/listing.ts';
import { solutionOfTask } from '../runner/solve.ts';
import type { Miss } from './schedule.ts';

export interface TaskCard {
  /** HTML, as are the hints. */
  title: string;
  hints: readonly string[];
  actions: ListedAction[];
}

export interface Card {
  stepTitle: string;
  /** The text that leads up to it, as HTML. */
  context: string;
  /** True for predictions and incidents. For other cards, `context` is not needed and may reveal the answer. */
  needsContext: boolean;
  question?: QuestionView;
  task?: TaskCard;
}

/** Removes the buttons that act on the lesson's cluster and files. */
function withoutActions(html: string): string {
  const template = Object.assign(document.createElement('template'), { innerHTML: html });
  for (const button of template.content.querySelectorAll('button')) {
    const isLink = button.dataset['go'] !== undefined;
    if (isLink) button.replaceWith(...button.childNodes);
    else button.remove();
  }
  return template.innerHTML;
}

/** Renders a lesson that is not running. */
export const readOnlyRenderer = {
  block: (text: string, lesson: Lesson) => withoutActions(renderMarkdown(text, lesson)),
  inline: (text: string, lesson: Lesson) => withoutActions(renderInline(text, lesson)),
};

/** Leaves out the files that are as the lesson gives them. */
function solutionCard(lesson: Lesson, step: number, id: string): ListedAction[] {
  const isGiven = ({ name, text }: LessonFile) => lesson.files.some((file) => file.name === name && file.text === text);
  return listActions(lesson, solutionOfTask(lesson, step, id)).map((action) => ({
    ...action,
    files: action.files.filter((file) => !isGiven(file)),
  }));
}

/** Requires a DOM. */
export function cardOf(lesson: Lesson, { kind, id, step }: Miss): Card {
  const { steps, isPractice } = viewLesson(lesson, noProgress, readOnlyRenderer);
  const { title: stepTitle, blocks, tasks } = steps[step]!;
  const textOf = (some: typeof blocks = []) => some.map((block) => ('html' in block ? block.html : '')).join('');
  const contextOf = (some: typeof blocks) => textOf(some) || textOf(steps[step - 1]?.blocks);
  for (const [at, block] of blocks.entries())
    if (kind === 'question' && 'question' in block && block.question.id === id)
      return {
        stepTitle,
        context: contextOf(blocks.slice(0, at)),
        needsContext: block.question.kind === 'predict',
        question: block.question,
      };
  const { title, tips } = tasks.find((task) => task.id === id)!;
  const task = { title, hints: tips, actions: solutionCard(lesson, step, id) };
  return { stepTitle, context: contextOf(blocks), needsContext: isPractice, task };
}
