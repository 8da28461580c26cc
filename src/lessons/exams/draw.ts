// The tasks that were drawn for an exam sitting, as its sandbox stores them (docs/contributing/storage-formats.md).
// The set-up runs only once, so the text, marks and solutions must still match it if the teacher later changes a task.

import { isObject } from '../../base/lib/is-object.ts';
import type { ExamName } from './curricula.ts';
import type { PaperTask } from './paper.ts';
import { chooseValues, createTask } from './task.ts';
import { readTemplate, type TaskTemplate, type Values } from './template.ts';

interface DrawnTask extends Pick<PaperTask, 'namespace' | 'values' | 'domain' | 'weight'> {
  id: string;
  /** A course's or imported task. Bundled ones are not stored, because their checks are code. */
  copy?: { revisit: string; files: Record<string, string> };
}

/** Bundled IDs have neither "~" nor ".". */
const isBundled = (id: string) => /^[\w-]+$/.test(id);

export function drawOf(tasks: readonly PaperTask[]): DrawnTask[] {
  return tasks.map(({ template: { id, revisit, files }, namespace, values, domain, weight }): DrawnTask => {
    const used = [...files].filter(([path]) => !/^(ways|wrong)\//.test(path));
    const copy = isBundled(id) ? undefined : { revisit, files: Object.fromEntries(used) };
    return { id, namespace, values, domain, weight, ...(copy && { copy }) };
  });
}

const isStringMap = (value: unknown): value is Values =>
  isObject(value) && Object.values(value).every((each) => typeof each === 'string');

/** `task` comes from stored JSON, so it may have any shape, or be null. */
const isDrawn = (task: DrawnTask) =>
  isStringMap({ id: task?.id, namespace: task?.namespace, domain: task?.domain }) &&
  isStringMap(task.values) &&
  Number.isFinite(task.weight) &&
  (!task.copy || (typeof task.copy.revisit === 'string' && isStringMap(task.copy.files)));

/** `bundled` are the tasks of this release. Throws if the draw is damaged, or names a task that is not among them. */
export function readDraw(drawn: unknown, bundled: readonly TaskTemplate[], exam: ExamName, seed: string): PaperTask[] {
  if (!Array.isArray(drawn) || !drawn.every(isDrawn)) throw new Error('The stored tasks of this paper are damaged.');
  return drawn.map(({ id, namespace, values, domain, weight, copy }: DrawnTask) => {
    const current = bundled.find((each) => each.id === id);
    const template = copy
      ? { ...readTemplate(id, new Map(Object.entries(copy.files))), revisit: copy.revisit, language: current?.language }
      : current;
    if (!template) throw new Error(`The task ${id} is not in this release of Drydock.`);
    // A later release may have given a bundled task another variable.
    return { ...createTask(template, exam, namespace, { ...chooseValues(template, seed), ...values }), domain, weight };
  });
}
