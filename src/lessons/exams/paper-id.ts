// Identifies a paper, in URL fragments and as the owner of its sandbox:
//
//   exam/ckad/SEED        a paper drawn from the bundled tasks
//   exam/ckad/SEED/~      one drawn from the newest source of imported tasks
//   exam/ckad/SEED/~~TAG  one drawn from a particular source (task-sets.ts)
//   exam/ckad/SEED/TASK   one task, for practice

import { curricula, type ExamName, isExamName } from './curricula.ts';

export interface PaperId {
  exam: ExamName;
  seed: string;
  /** A task ID, `importedTasks`, a task set's selection or ''. */
  selection: string;
}

export const importedTasks = '~';

export function parsePaperId(text: string): PaperId | undefined {
  const [, exam = '', seed = '', selection = ''] = /^exam\/(\w+)\/([\w-]{1,40})(?:\/([\w.~-]+))?$/.exec(text) ?? [];
  return isExamName(exam) ? { exam, seed, selection } : undefined;
}

export const formatPaperId = ({ exam, seed, selection }: PaperId): string =>
  `exam/${exam}/${seed}${selection && `/${selection}`}`;

export const isPractice = ({ selection }: PaperId): boolean => selection !== '' && !/^~($|~)/.test(selection);

export function paperTitle(id: PaperId): string {
  const { title } = curricula[id.exam];
  return isPractice(id) ? `${title} practice task` : `${title} paper ${id.seed}${id.selection && ' (imported tasks)'}`;
}
