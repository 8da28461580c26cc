// The lesson catalog: lists the course's lessons and imported ones, and opens one.

import { defaultClusterConfig } from '../cluster/config/config.ts';
import { checksOf } from './checks/evaluate.ts';
import { keyTerms } from './course.ts';
import { bundledCourse } from './courses/bundled.ts';
import { readOwnLesson } from './courses/contents.ts';
import { loadCourse } from './courses/load.ts';
import { isOwnId } from './courses/own-id.ts';
import type { PublishedCourse } from './courses/published.ts';
import type { LessonText } from './format/format.ts';
import { type Imports, readImported, recordsOf } from './format/imported.ts';
import { questionsOf } from './format/step-text.ts';
import { currentPart } from './former-parts.ts';
import { lessonIds, lessonText, loadLesson } from './library.ts';
import { withExamPaths, withoutShortPaths, withPrerequisites } from './paths.ts';
import { currentId } from './progress/former-ids.ts';
import { addedTasks, questionKeys, storedIndexes } from './progress/revisions.ts';
import { renderInline, renderMarkdown } from './render/markdown.ts';
import { stepLinks } from './render/step-links.ts';
import type { LessonSummary } from './render/view.ts';
import { type ClusterPlan, planCluster } from './runner/cluster-plan.ts';
import { runExclusive } from './runner/exclusive.ts';
import { LessonRun, type RunHost } from './runner/run.ts';

export { lessonIds, loadLesson } from './library.ts';

const withoutMarkup = (markdown: string) => markdown.replace(/`|\*\*/g, '');

function questionSummaries(steps: LessonText['steps']) {
  return [...questionKeys(steps)].map(([question, key]) => {
    const step = steps.findIndex((each) => questionsOf([each]).includes(question));
    const choices = question.choices.map(({ text, right }) => ({ text: withoutMarkup(text), right }));
    return { ...key, step, kind: question.kind, ask: withoutMarkup(question.ask), choices };
  });
}

function tasksWithAnswerFields(steps: LessonText['steps']): string[] {
  const tasks = steps.flatMap((step) => step.tasks);
  return tasks.filter(({ answerLabel }) => answerLabel !== undefined).map(({ id }) => id);
}

const summary = (
  id: string,
  { steps, title, summary, minutes, part, after, goals, paths, assignment, language }: LessonText,
): LessonSummary => ({
  id,
  title,
  summary,
  minutes,
  part: currentPart(part),
  after: after.map(currentId),
  terms: keyTerms(steps),
  goals,
  paths: withExamPaths(paths),
  assignment,
  language,
  tasks: steps.map(({ tasks }) => tasks.map((task) => task.id)),
  fields: tasksWithAnswerFields(steps),
  added: addedTasks(steps),
  steps: stepLinks({ id, steps }).map(({ name }, at) => ({ name, stored: storedIndexes(steps)[at] ?? at })),
  questions: questionSummaries(steps),
});

const sourceOf = (id: string, imports: Imports) => recordsOf(imports).find((each) => each.id === id)?.source;

function loadImported(id: string, imports: Imports) {
  const [lesson] = readImported(recordsOf(imports).filter((each) => each.id === id)).lessons;
  if (!lesson) {
    throw new Error(
      `There is no lesson ${id} in this browser. Import its zip, folder or URL under Learn > Open lessons from a teacher.`,
    );
  }
  return { lesson, checks: checksOf(lesson) };
}

/** A bundled, own or imported lesson. */
export async function loadAnyLesson(id: string, imports: Imports) {
  if (id.startsWith('~')) return loadImported(id, imports);
  const course = await loadCourse();
  if (isOwnId(id)) {
    const lesson = readOwnLesson(course, id);
    return { lesson, checks: checksOf(lesson) };
  }
  const { lesson, checks } = await loadLesson(id);
  // Bundled lessons rely on the nodes and components of the default cluster.
  const hasCustomCluster = (course.cluster ?? 'default') !== 'default';
  if (hasCustomCluster && !lesson.assignment) lesson.cluster ??= defaultClusterConfig;
  return { lesson, checks };
}

const introductions = ['first-application', 'yaml-basics'];

function summariesOf(course: PublishedCourse): LessonSummary[] {
  const read = (id: string) => summary(id, isOwnId(id) ? readOwnLesson(course, id) : lessonText(id));
  const bundled = lessonIds();
  const exists = (id: string) => isOwnId(id) || bundled.includes(id);
  // In a teacher's course, an introduction is an ordinary lesson, because the teacher chose to list it.
  const isIntroduction = (id: string) => course === bundledCourse && introductions.includes(id);
  const listed = course.sections.flatMap(({ title, lessons }) =>
    lessons.filter(exists).map((id) => ({ ...read(id), part: title, isIntroduction: isIntroduction(id) })),
  );
  // A folder that was added to lessons/ and not to its course.yaml joins the part that it names.
  const unlisted = course === bundledCourse ? bundled.slice(listed.length).map(read) : [];
  if (course !== bundledCourse) {
    for (const lesson of listed) lesson.paths = withoutShortPaths(lesson.paths);
  }
  // Choosing a learning path must not hide the teacher's lessons.
  const paths = [...new Set(listed.flatMap((lesson) => lesson.paths))];
  for (const lesson of listed) {
    if (isOwnId(lesson.id) && lesson.paths.length === 0) lesson.paths = paths;
  }
  const byPart = Map.groupBy([...listed, ...unlisted], ({ part }) => part);
  return withPrerequisites([...byPart.values()].flat());
}

let summaries: LessonSummary[] | undefined;

const renderer = { block: renderMarkdown, inline: renderInline };

export const lessonCatalog = {
  /** The course's lessons in teaching order. The `part` of each is the title of its section. */
  async list(): Promise<readonly LessonSummary[]> {
    const course = await loadCourse();
    summaries ??= summariesOf(course);
    return summaries;
  },

  /** Imported lessons and their errors, as "folder/file:line: problem". */
  read: (imports: Imports): { lessons: LessonSummary[]; errors: string[]; examTasks: number } => {
    const { lessons, errors, examTasks } = readImported(imports);
    return {
      lessons: lessons.map((lesson) => ({
        ...summary(lesson.id, { ...lesson, paths: withoutShortPaths(lesson.paths) }),
        source: sourceOf(lesson.id, imports),
      })),
      errors,
      examTasks: examTasks.length,
    };
  },

  /** Parses only this lesson, so it lacks what `list` takes from the course: its section and indirect prerequisites. */
  summary: async (id: string, imports: Imports): Promise<LessonSummary> =>
    summary(id, (await loadAnyLesson(id, imports)).lesson),

  plan: async (id: string, imports: Imports): Promise<ClusterPlan> =>
    planCluster((await loadAnyLesson(id, imports)).lesson),

  /** Loads a lesson and starts it in the background. Imported lessons, whose IDs start with "~", are in `imports`. */
  async open(id: string, host: RunHost, imports: Imports = {}): Promise<LessonRun> {
    const run = new LessonRun(await loadAnyLesson(id, imports), { ...host, source: sourceOf(id, imports) }, renderer);
    void runExclusive(host.cluster, () => run.begin());
    return run;
  },
};
