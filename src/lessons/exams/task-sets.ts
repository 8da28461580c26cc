// Groups imported tasks by source, so that a paper depends neither on other imports nor on this browser's IDs.

import { baseId, sourceTag } from '../../cluster/learner/imported-id.ts';
import type { ImportedLesson } from '../../cluster/learner/imported-lesson.ts';
import { findTask, originOf, type TaskOrigin } from '../../cluster/learner/sitting.ts';
import { readImported } from '../format/imported.ts';
import type { ExamName } from './curricula.ts';
import { forHollowNodes, selectTasks } from './paper.ts';
import { importedTasks, isPractice, type PaperId } from './paper-id.ts';
import type { TaskTemplate } from './template.ts';

type List = readonly ImportedLesson[];

const tasksPartOf = (selection: string) => selection.split('.')[0];

/**
 * The task sets, oldest first. A selection is "~~TASKS.SOURCE", with a tag of the tasks' names and one of their source.
 * The source only breaks ties, because students may rename a file.
 */
export function taskSets(imports: List, exam: ExamName) {
  return [...new Set(imports.map(({ source }) => source))].flatMap((source) => {
    const records = imports.filter((each) => each.source === source).map((each) => ({ ...each, id: baseId(each.id) }));
    const tasks = readImported(records).examTasks.filter(({ domains }) => domains[exam]);
    const names = tasks.map(({ id, title }) => `${id} ${title}`).sort();
    const selection = `~~${sourceTag(names.join())}.${sourceTag(source)}`;
    return tasks.length > 0 ? [{ source, records, size: tasks.length, selection }] : [];
  });
}

function candidatesFor(imports: List, paper: PaperId): List {
  const { exam, selection } = paper;
  if (!selection || isPractice(paper)) return imports.filter(({ id }) => id === selection);
  const sets = taskSets(imports, exam);
  if (selection === importedTasks) return sets.at(-1)?.records ?? [];
  const set =
    sets.find((each) => each.selection === selection) ??
    sets.findLast((each) => tasksPartOf(each.selection) === tasksPartOf(selection));
  if (set) return set.records;
  throw new Error('None of your imports has exactly the tasks of this paper. Import the tasks under Learn first.');
}

/** A paper's tasks on Linux and hollow nodes, and the origins of the imported ones by ID. Throws if there are none. */
export function drawPaper(bundled: readonly TaskTemplate[], imports: List, paper: PaperId) {
  const records = candidatesFor(imports, paper);
  const tasks = selectTasks([...bundled, ...readImported(records).examTasks], paper);
  const drawn = records.filter(({ id }) => tasks.some((task) => task.id === id));
  return {
    tasks,
    hollowTasks: forHollowNodes(tasks, bundled),
    origins: Object.fromEntries(drawn.map((each) => [each.id, originOf(each)])),
  };
}

/** For a sitting without a stored draw. Each task gets the ID that seeded its variation. Throws if one is missing. */
export function tasksOfSitting(
  bundled: readonly TaskTemplate[],
  imports: List,
  { tasks, origins }: { tasks: readonly string[]; origins?: Record<string, TaskOrigin> | undefined },
): TaskTemplate[] {
  return tasks.map((id) => {
    const record = findTask(imports, id, origins?.[id]);
    const template = record ? readImported([{ ...record, id }]).examTasks[0] : bundled.find((each) => each.id === id);
    if (!template) throw new Error(`The task ${id} is missing. If it was imported, import it again and reload.`);
    return template;
  });
}
