// Finds the tasks of a paper, and the sandboxes in which papers are taken.

import { randomNameSuffix } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { isImportedId } from '../../../cluster/learner/imported-id.ts';
import type { ImportedLesson } from '../../../cluster/learner/imported-lesson.ts';
import { othersSittingKey } from '../../../cluster/learner/sitting.ts';
import { lessonSlot, type Sandbox } from '../../../cluster/sandbox/kinds.ts';
import { currentSandbox, findSandbox, listSandboxes, readStored } from '../../../cluster/storage/index.ts';
import { readOwnTasks } from '../../../lessons/courses/contents.ts';
import { loadCourse } from '../../../lessons/courses/load.ts';
import type { PublishedCourse } from '../../../lessons/courses/published.ts';
import { type ExamName, examNames } from '../../../lessons/exams/curricula.ts';
import type { ExtraTime } from '../../../lessons/exams/extra-time.ts';
import { clusterFor } from '../../../lessons/exams/paper.ts';
import { formatPaperId, isPractice, type PaperId, paperTitle, parsePaperId } from '../../../lessons/exams/paper-id.ts';
import { initialSitting, type StoredSitting } from '../../../lessons/exams/sitting-state.ts';
import { taskSets } from '../../../lessons/exams/task-sets.ts';
import type { TaskTemplate } from '../../../lessons/exams/template.ts';
import { type Imports, readImported } from '../../../lessons/format/imported.ts';
import { sittingKey } from '../../state/exam-mode.svelte.ts';

/** Includes the bundled tasks that the course leaves out, which a paper may have drawn before the course changed. */
export async function loadAllTasks(): Promise<TaskTemplate[]> {
  const [{ bank }, course] = await Promise.all([import('../../../lessons/exams/bank.ts'), loadCourse()]);
  return [...bank, ...readOwnTasks(course)];
}

/** The course's tasks, then the imported ones. */
export async function loadBank(imports: Imports = []): Promise<TaskTemplate[]> {
  const [all, { examTasks }] = await Promise.all([loadAllTasks(), loadCourse()]);
  const chosen = examTasks?.flatMap((id) => all.filter((task) => task.id === id)) ?? all;
  return [...chosen, ...readImported(imports).examTasks];
}

/** The course's exams, and any other for which the learner has imported tasks. */
export const examOffers = (course: PublishedCourse, imports: readonly ImportedLesson[]) =>
  [...new Set([...course.exams, ...examNames])]
    .map((exam) => ({ exam, inCourse: course.exams.includes(exam), sets: taskSets(imports, exam) }))
    .filter(({ inCourse, sets }) => inCourse || sets.length > 0);

/** The ID of a paper with a random seed. */
export const newPaper = (exam: ExamName, selection = ''): string =>
  formatPaperId({ exam, seed: randomNameSuffix(systemRandom), selection });

/** The sandbox is disposable until a paper's set-up ends or, for a practice task, until the learner keeps it. */
export async function createExamSandbox(
  paper: PaperId,
  tasks: readonly TaskTemplate[] = [],
  extraTime?: ExtraTime,
): Promise<string> {
  const { createSandbox } = await import('../../../cluster/storage/operations.ts');
  const config = clusterFor(paper.exam, tasks);
  const taskTitle = tasks[0]?.title;
  const owner = formatPaperId(paper);
  const title = isPractice(paper) && taskTitle ? `${paperTitle(paper)}: ${taskTitle}` : paperTitle(paper);
  const settings = extraTime && !isPractice(paper) ? { [sittingKey]: { ...initialSitting, extraTime } } : {};
  const foreign = isImportedId(paper.selection);
  return (await createSandbox({ title, config, settings, owner, slot: lessonSlot, foreign, disposable: true })).id;
}

function examSandboxes(): { sandbox: Sandbox; paper: PaperId }[] {
  return listSandboxes().flatMap((sandbox) => {
    const paper = parsePaperId(sandbox.owner ?? '');
    return paper ? [{ sandbox, paper }] : [];
  });
}

export const storedSitting = ({ id }: Sandbox): StoredSitting =>
  readStored<StoredSitting | null>(sittingKey, null, id) ?? {};

export const isOthersWork = ({ id }: Sandbox): boolean => readStored(othersSittingKey, false, id);

/** Papers that the learner started, and that have not been marked. */
export const unfinishedPapers = () =>
  examSandboxes().filter(
    ({ sandbox, paper }) => !isPractice(paper) && !storedSitting(sandbox).isMarked && !isOthersWork(sandbox),
  );

/** Deletes a sandbox if it is disposable and no other tab has it open. */
export async function disposeOf(id: string): Promise<void> {
  const { deleteSandbox } = await import('../../../cluster/storage/operations.ts');
  if (findSandbox(id)?.disposable) await deleteSandbox(id).catch(() => {});
}

export async function disposeOfOtherPracticeSandboxes(): Promise<void> {
  for (const { sandbox, paper } of examSandboxes())
    if (isPractice(paper) && sandbox.id !== currentSandbox.id) await disposeOf(sandbox.id);
}
