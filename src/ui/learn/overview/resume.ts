// Chooses what "Continue where you left off" opens, from stored progress.

import { currentSandbox, listSandboxes } from '../../../cluster/storage/index.ts';
import { examMode } from '../../state/exam-mode.svelte.ts';
import { storedSitting, unfinishedPapers } from '../exams/papers.ts';
import type { LessonSummary } from '../session/catalog.ts';
import {
  isDone,
  isOutgrown,
  isPending,
  openRecapQuestions,
  passedOf,
  progressOf,
  tasksOf,
} from '../session/progress.ts';

type Lessons = readonly LessonSummary[];

export interface Target {
  kind: 'lesson' | 'exam' | 'next' | 'first';
  id: string;
  title: string;
  titleLanguage?: LessonSummary['language'];
  detail: string;
  detailLanguage?: LessonSummary['language'];
  /** When the learner last worked on it, or on the lesson before it. Infinite if it is open. */
  time: number;
  /** The completed lesson before it, if that ends with unanswered questions. */
  recap?: LessonSummary;
}

/** This sandbox's unmarked paper or task, or else the unfinished paper that was opened last. */
export function resumeExam(): Target | undefined {
  const sandbox = examMode.on ? currentSandbox : unfinishedPapers()[0]?.sandbox;
  if (!sandbox?.owner) return undefined;
  const { current = 0, tasks } = storedSitting(sandbox);
  return {
    kind: 'exam',
    id: sandbox.owner,
    title: sandbox.title,
    detail: tasks?.length ? `Task ${current + 1} of ${tasks.length} · not marked yet` : 'Not marked yet',
    time: examMode.on ? Number.POSITIVE_INFINITY : sandbox.opened,
  };
}

function lastWorkedOn(lessons: Lessons): { lesson: LessonSummary | undefined; time: number } {
  // Reopening a lesson stores no time in its progress, but its sandbox has one.
  const owned = listSandboxes().filter(({ owner }) => owner);
  const opened = new Map(owned.map(({ id, opened }) => [id, opened]));
  const [latest] = lessons
    .map((lesson) => ({ lesson, ...progressOf(lesson.id, lesson.source) }))
    .filter((each) => each.started)
    .map(({ lesson, bookmark, began, lastPass }) => ({
      lesson,
      time: Math.max(began, lastPass, opened.get(bookmark.value.sandbox) ?? 0),
    }))
    .sort((a, b) => b.time - a.time);
  return { lesson: latest?.lesson, time: latest?.time ?? 0 };
}

function positionIn(lesson: LessonSummary): string {
  const steps = lesson.tasks.length;
  const progress = progressOf(lesson.id, lesson.source);
  const stored = progress.bookmark.value.step;
  // As in viewLesson, an untouched lesson opens at its first step.
  const order = stored > 0 || progress.passed.length > 0 ? lesson.steps : undefined;
  const index = (order ?? []).findIndex((each) => each.stored === stored);
  const step = index >= 0 ? index + 1 : Math.min(stored + 1, steps);
  const position = `Step ${step} of ${steps}`;
  const tasks = tasksOf(lesson, progress).length;
  return tasks > 0 ? `${position} · ${passedOf(lesson, progress)} of ${tasks} tasks passed` : position;
}

/** The open or most recent lesson. If that is completed, the next pending one of `candidates`. */
export function resumeLesson(lessons: Lessons, openId: string, candidates: Lessons): Target | undefined {
  const open = lessons.find(({ id }) => id === openId);
  const { lesson, time } = open ? { lesson: open, time: Number.POSITIVE_INFINITY } : lastWorkedOn(lessons);
  // A completed lesson that is being practised again continues too.
  const attempt = lesson && progressOf(lesson.id, lesson.source);
  if (lesson && (open ? !isDone(lesson, attempt) : isPending(lesson, attempt))) {
    const { id, title, language } = lesson;
    return { kind: 'lesson', id, title, titleLanguage: language, detail: positionIn(lesson), time };
  }
  const pending = candidates.filter((each) => isPending(each) && !isOutgrown(each, lessons));
  const next = pending.find((each) => lesson && lessons.indexOf(each) > lessons.indexOf(lesson)) ?? pending[0];
  if (!next) return undefined;
  const target: Omit<Target, 'kind' | 'detail'> = {
    id: next.id,
    title: next.title,
    titleLanguage: next.language,
    time,
  };
  if (lesson && openRecapQuestions(lesson) > 0) target.recap = lesson;
  if (progressOf(next.id, next.source).started) return { ...target, kind: 'lesson', detail: positionIn(next) };
  return { ...target, kind: lesson ? 'next' : 'first', detail: next.summary, detailLanguage: next.language };
}

export function mostRecent(a: Target | undefined, b: Target | undefined): Target | undefined {
  if (!a || !b) return a ?? b;
  return b.time > a.time ? b : a;
}
