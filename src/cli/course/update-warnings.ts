// Compares a course with its previous export, and warns of changes that cost students their stored progress.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { PublishedCourse } from '../../lessons/courses/published.ts';
import { parseLesson, type Question, type Step } from '../../lessons/format/format.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import { addedTasks, questionKeys, storedAnswer, storedIndexes } from '../../lessons/progress/revisions.ts';
import { attempt } from '../../lib/errors.ts';
import { courseOfPage } from './page-files.ts';
import { Problems } from './problems.ts';
import type { ValidCourse } from './site.ts';

const marker = '<!-- added in revision N -->';
const tasksOf = (steps: readonly Step[]) => steps.flatMap(({ tasks }) => tasks);
const rightChoices = ({ choices }: Question) => choices.flatMap(({ right }, index) => (right ? index : [])).join();
const warning = (line: number, problem: string) => new LessonError('lesson.md', line, problem);

function* taskWarnings(before: readonly Step[], after: readonly Step[]): Generator<LessonError> {
  const [old, current, added] = [tasksOf(before), tasksOf(after), addedTasks(after)];
  const revision = Math.max(1, ...Object.values(addedTasks(before)));
  for (const { id } of old)
    if (!current.some((task) => task.id === id))
      yield warning(1, `the published task ${id} was removed or renamed, so students lose credit for it`);
  for (const { id, line } of current)
    if (!old.some((task) => task.id === id) && (added[id] ?? 1) <= revision)
      yield warning(
        line,
        `the new task ${id} makes the lesson unfinished again: end its line with ${marker.replace('N', `${revision + 1}`)}`,
      );
}

function* positionWarnings(before: readonly Step[], after: readonly Step[]): Generator<LessonError> {
  const [oldIndexes, indexes] = [storedIndexes(before), storedIndexes(after)];
  const moved = after.find(({ title }, at) => {
    const previous = oldIndexes.filter((_, index) => before[index]?.title === title);
    return previous.length > 0 && !previous.includes(indexes[at]!);
  });
  if (moved) {
    const advice = `keep the published steps in order, and mark new ones with ${marker}`;
    yield warning(moved.line, `this step has moved, but progress refers to steps by position: ${advice}`);
    return;
  }
  const published = Object.fromEntries([...questionKeys(before)].map(([question, { id }]) => [id, question]));
  for (const [question, key] of questionKeys(after)) {
    const stored = storedAnswer(published, key);
    const hasMoved = stored?.ask !== question.ask && Object.values(published).some(({ ask }) => ask === question.ask);
    if (!hasMoved && (!stored || rightChoices(stored) === rightChoices(question))) continue;
    const step = after.find(({ blocks }) => blocks.some((block) => 'question' in block && block.question === question));
    yield warning(
      step!.line,
      `stored answers to "${question.ask}" no longer fit: its position or its right choices changed`,
    );
  }
}

export function updateWarnings(target: string, read: ValidCourse): string[] {
  const readOld = (path: string) => readFileSync(join(target, path), 'utf8');
  const html = attempt(() => readOld('index.html'));
  if (html === undefined) return [];
  const previous = courseOfPage(html);
  if (!previous || previous.id !== read.course.id) {
    const [from, to] = [previous, read.course].map((each) => (each ? `the course ID "${each.id}"` : 'no course'));
    return [
      `the site had ${from} and now has ${to}. Unless you change it back, students must copy their progress and sandboxes from Menu > Sandboxes > Work from other sites`,
    ];
  }
  const published: PublishedCourse | undefined = attempt(() => JSON.parse(readOld(previous.path)));
  const problems = new Problems(dirname(read.file));
  const lessons = new Map(read.lessons.map((each) => [each.id, each]));
  for (const [id, { 'lesson.md': text = '' }] of Object.entries(published?.ownLessons ?? {})) {
    const own = lessons.get(id);
    if (!own)
      problems.warn(
        'course.yaml',
        `the published lesson ${id} is gone. If you renamed its folder, students lose their progress in it`,
      );
    else if (text !== own.files.get('lesson.md')) {
      const [before, after] = [attempt(() => parseLesson(text).steps), own.lesson.steps];
      if (before)
        problems.under(own.path).add('warnings', ...taskWarnings(before, after), ...positionWarnings(before, after));
    }
  }
  for (const id of Object.keys(published?.ownTasks ?? {}))
    if (!read.examTasks.some((task) => task.id === id))
      problems.warn('course.yaml', `the published exam task ${id} is gone, so started papers with it cannot be marked`);
  return problems.warnings;
}
