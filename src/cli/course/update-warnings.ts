// Compares a course with its previous export, and warns of changes that affect students' stored work.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { attempt } from '../../base/lib/errors.ts';
import { ownIdPrefix } from '../../cluster/browser/site.ts';
import { isOwnId, ownId } from '../../lessons/courses/own-id.ts';
import { type CourseObject, objectId, objectName, type PublishedCourse } from '../../lessons/courses/published.ts';
import { courseError } from '../../lessons/courses/yaml-reader.ts';
import { type LessonText, parseLesson, type Question, type Step } from '../../lessons/format/format.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import { questionsOf } from '../../lessons/format/step-text.ts';
import { addedTasks, answerKeys, questionKeys, storedIndexes } from '../../lessons/progress/revisions.ts';
import type { OwnLesson, OwnTask } from './own-lesson.ts';
import { courseOfPage } from './page-files.ts';
import { formatProblem } from './problems.ts';
import type { ValidCourse } from './site.ts';

const marker = '<!-- added in revision N -->';
const tasksOf = (steps: readonly Step[]) => steps.flatMap(({ tasks }) => tasks);
const rightChoices = ({ choices }: Question) => [...choices.keys()].filter((index) => choices[index]?.right).join();
const warning = (line: number, problem: string) => new LessonError('lesson.md', line, problem);

function* taskWarnings(before: readonly Step[], after: readonly Step[]): Generator<LessonError> {
  const old = tasksOf(before);
  const current = tasksOf(after);
  const added = addedTasks(after);
  const revision = Math.max(1, ...Object.values(addedTasks(before)));
  for (const { id } of old)
    if (!current.some((task) => task.id === id))
      yield warning(1, `the published task ${id} was removed or renamed, so students lose credit for it`);

  const nextMarker = marker.replace('N', String(revision + 1));
  for (const { id, line } of current) {
    const isPublished = old.some((task) => task.id === id);
    const isMarkedAsNew = (added[id] ?? 1) > revision;
    if (isPublished || isMarkedAsNew) continue;
    yield warning(line, `the new task ${id} makes the lesson unfinished again: end its line with ${nextMarker}`);
  }
}

function* positionWarnings(before: readonly Step[], after: readonly Step[]): Generator<LessonError> {
  const oldIndexes = storedIndexes(before);
  const indexes = storedIndexes(after);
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
    const stored = published[key.id] ?? published[answerKeys(published, key)[0] ?? key.id];
    const hasMoved = stored?.ask !== question.ask && Object.values(published).some(({ ask }) => ask === question.ask);
    const hasSameAnswer = !stored || rightChoices(stored) === rightChoices(question);
    if (!hasMoved && hasSameAnswer) continue;
    const step = after.find((each) => questionsOf([each]).includes(question));
    yield warning(
      step!.line,
      `stored answers to "${question.ask}" no longer fit: its position or its right choices changed`,
    );
  }
}

const movedWork =
  "Their progress and the lesson's files follow them. Their objects and other files stay in the earlier sandbox";

function* clusterWarnings({ cluster: before }: LessonText, { cluster: after }: LessonText): Generator<LessonError> {
  if (JSON.stringify(before) === JSON.stringify(after)) return;
  const withoutImages = (config: LessonText['cluster']) => JSON.stringify({ ...config, imageMap: undefined });
  if (before && after && withoutImages(before) === withoutImages(after)) {
    yield warning(
      1,
      'images changed. Students who have started are offered to continue in their sandbox with the new images',
    );
    return;
  }
  let change = 'cluster changed';
  if (!after) change = 'cluster or images was removed';
  else if (!before) change = 'cluster or images was added';
  yield warning(
    1,
    `${change}, so students who have started continue in another sandbox. ${movedWork}. To avoid this, undo the change, and publish it as a new lesson`,
  );
}

function* objectWarnings(before: readonly CourseObject[], after: readonly CourseObject[]): Generator<LessonError> {
  const current = new Map(after.map((each) => [objectId(each.object), each]));
  for (const { object } of before) {
    const now = current.get(objectId(object));
    if (!now) yield courseError(1, `the published ${objectName(object)} was removed, but existing sandboxes keep it`);
    else if (!isDeepStrictEqual(object, now.object))
      yield new LessonError(
        now.file,
        now.line,
        `${objectName(object)} changed, but existing sandboxes keep their version. To reach them, give it a new name`,
      );
  }
}

/** `added` are the folders of the same kind that the previous export did not have. */
function goneWarning(kind: string, id: string, text: string, added: readonly (OwnLesson | OwnTask)[], loss: string) {
  const restored = added.find(({ path }) => ownId(path) === id);
  if (restored)
    return `./${restored.path} now has the ID ${restored.id}. If you uploaded the previous export, what students did as ${id} stays apart from it`;
  const titleOf = (source = '') => attempt(() => parseLesson(source).title);
  const same = added.find(({ files }) => titleOf(files.get('lesson.md')) === titleOf(text));
  const line = `renamed: {${id.slice(ownIdPrefix.length)}: ./${same?.path ?? 'NEW-NAME'}}`;
  return `the published ${kind} ${id} is gone, so ${loss}. If you renamed its folder, add "${line}" to avoid this, and export again`;
}

export function updateWarnings(target: string, read: ValidCourse): string[] {
  const readOld = (path: string) => readFileSync(join(target, path), 'utf8');
  const html = attempt(() => readOld('index.html'));
  if (html === undefined) return [];
  const previous = courseOfPage(html);
  if (!previous || previous.id !== read.course.id) {
    const from = previous ? `the course ID "${previous.id}"` : 'no course';
    const to = `the course ID "${read.course.id}"`;
    return [
      `the site had ${from} and now has ${to}. Unless you change it back, students must copy their progress and sandboxes from Menu > Sandboxes > Work from other sites`,
    ];
  }
  const published: PublishedCourse | undefined = attempt(() => JSON.parse(readOld(previous.path)));
  if (!published) return [];
  const { ownLessons = {}, ownTasks = {}, sections = [], objects = [] } = published;
  const directory = dirname(read.file);
  const messages: string[] = [];
  const warnInCourse = (problem: string) => messages.push(formatProblem(directory, courseError(1, problem)));
  const isNew = ({ id }: OwnLesson | OwnTask) => !(id in ownLessons || id in ownTasks);

  for (const [id, { 'lesson.md': text = '' }] of Object.entries(ownLessons)) {
    const own = read.lessons.find((each) => each.id === id);
    const before = attempt(() => parseLesson(text));
    if (!own) {
      const loss =
        'its links stop working and its progress is no longer shown. Students are told where its files and sandboxes are';
      warnInCourse(goneWarning('lesson', id, text, read.lessons.filter(isNew), loss));
    } else if (before) {
      const { steps } = own.lesson;
      const warnings = [...taskWarnings(before.steps, steps), ...positionWarnings(before.steps, steps)];
      for (const each of [...clusterWarnings(before, own.lesson), ...warnings])
        messages.push(formatProblem(join(directory, own.path), each));
    }
  }
  for (const [id, { 'lesson.md': text = '' }] of Object.entries(ownTasks))
    if (!read.examTasks.some((task) => task.id === id)) {
      const loss = 'its links stop working. Started papers keep it, unless they were last opened in Drydock 0.5';
      warnInCourse(goneWarning('exam task', id, text, read.examTasks.filter(isNew), loss));
    }
  for (const each of objectWarnings(objects, read.objects)) messages.push(formatProblem(directory, each));
  // Bundled lessons choose the default cluster while the course has another, which changes their sandboxes' owner.
  const usesDefault = ({ cluster = 'default' }: { cluster?: unknown }) => cluster === 'default';
  const defaultChanged = usesDefault(published) !== usesDefault(read.course);
  if (defaultChanged && sections.some(({ lessons }) => lessons.some((id) => !isOwnId(id))))
    warnInCourse(
      `cluster changed, so students who have started a bundled lesson continue it in another sandbox. ${movedWork}. To avoid this, undo the change, and set cluster in the lessons that need it`,
    );
  return messages;
}
