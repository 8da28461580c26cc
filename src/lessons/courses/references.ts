// Checks that the lessons and exam tasks of a course exist and fit together.

import type { TaskTemplate } from '../exams/template.ts';
import type { Lesson } from '../format/format.ts';
import type { LessonError } from '../format/lesson-error.ts';
import { LessonWarning } from '../format/lesson-warning.ts';
import { type Course, type CourseEntry, lessonsOf } from './format.ts';
import { isOwnId, resolveLessonName } from './own-id.ts';
import { courseError, unknownName } from './yaml-reader.ts';

/** All bundled lessons and tasks, and those of the course that could be read, under the IDs of their entries. */
interface Available {
  lessons: readonly Pick<Lesson, 'id' | 'after'>[];
  examTasks: readonly Pick<TaskTemplate, 'id' | 'domains'>[];
}

const assignmentPrefix = 'assignment-';
const assignmentName = /(?<=^assignment-).+/;

const nameOf = ({ id, path }: CourseEntry) => (path ? `./${path}` : id);

function unknownEntries(kind: string, entries: readonly CourseEntry[], available: readonly { id: string }[]) {
  const known = available.map(({ id }) => id).filter((id) => !isOwnId(id));
  return entries
    .filter(({ id, path }) => !path && !known.includes(id))
    .map(({ id, line }) => {
      if (!id.startsWith(assignmentPrefix))
        return courseError(line, unknownName(kind, id, known, `for a folder of your own, write ./${id}`));
      const assignments = known.flatMap((each) => each.match(assignmentName) ?? []);
      return courseError(line, unknownName('assignment', id.slice(assignmentPrefix.length), assignments));
    });
}

function* prerequisiteWarnings(course: Course, { lessons }: Available): Generator<LessonWarning> {
  const entries = lessonsOf(course);
  const prerequisites = new Map(lessons.map(({ id, after }) => [id, after]));
  const positions = new Map(entries.map(({ id }, position) => [id, position]));
  for (const [position, entry] of entries.entries())
    for (const name of prerequisites.get(entry.id) ?? []) {
      const id = resolveLessonName(name, entry.id, positions, course.keptIds);
      const at = positions.get(id) ?? -1;
      const listed = entries[at];
      const warning = (problem: string) =>
        new LessonWarning('course.yaml', entry.line, `${nameOf(entry)} builds on ${problem}`);
      if (listed) {
        if (at > position) yield warning(`${nameOf(listed)}, which comes later (line ${listed.line})`);
      } else if (prerequisites.has(id)) yield warning(`${id}, which is not in the course`);
      else
        yield warning(`an ${unknownName('lesson', name, [...prerequisites.keys()], 'check "after" in its lesson.md')}`);
    }
}

function* examErrors({ exams, examTasks }: Course, available: Available): Generator<LessonError> {
  if (!examTasks) return;
  const domainsById = new Map(available.examTasks.map(({ id, domains }) => [id, domains]));
  for (const task of examTasks) {
    const domains = domainsById.get(task.id);
    if (domains && !exams.some(({ name }) => domains[name]))
      yield courseError(
        task.line,
        `${nameOf(task)} is in none of the course's exams: add ${Object.keys(domains).join(' or ')} to "exams"`,
      );
  }
  const areAllTasksKnown = examTasks.every(({ id }) => domainsById.has(id));
  if (!areAllTasksKnown) return;
  for (const { name, line } of exams)
    if (!examTasks.some(({ id }) => domainsById.get(id)?.[name]))
      yield courseError(line, `"examTasks" has no task for ${name}`);
}

export function checkReferences(
  course: Course,
  available: Available,
): { errors: LessonError[]; warnings: LessonWarning[] } {
  const unknown = unknownEntries('lesson', lessonsOf(course), available.lessons);
  // A misspelt lesson would be reported again by each one that builds on it.
  const warnings = unknown.length > 0 ? [] : [...prerequisiteWarnings(course, available)];
  const errors = [
    ...unknown,
    ...unknownEntries('exam task', course.examTasks ?? [], available.examTasks),
    ...examErrors(course, available),
  ];
  return { errors: errors.sort((a, b) => a.line - b.line), warnings };
}
