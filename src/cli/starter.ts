// `drydock starter`: writes an assignment's starter code and type declarations. It never overwrites a file.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import leaderElection from '../../lessons/assignment-leader-election/files/leader-election.ts?raw';
import operator from '../../lessons/assignment-operator/files/operator.ts?raw';
import replicaSet from '../../lessons/assignment-replicaset/files/replicaset.ts?raw';
import rollingUpdate from '../../lessons/assignment-rolling-update/files/rolling-update.ts?raw';
import scheduler from '../../lessons/assignment-scheduler/files/scheduler.ts?raw';
import { withErrorContext } from '../base/lib/errors.ts';
import { editorProject } from '../lessons/assignment-grading/editor-project.ts';

const starters = new Map([
  ['replicaset', replicaSet],
  ['rolling-update', rollingUpdate],
  ['leader-election', leaderElection],
  ['operator', operator],
  ['scheduler', scheduler],
]);

export function writeStarter(assignment = '', folder = assignment): void {
  const starter = starters.get(assignment);
  const choices = [...starters.keys()].join(', ');
  if (!assignment) throw new Error(`expected drydock starter ASSIGNMENT [DIR]: choose ${choices}`);
  if (!starter) throw new Error(`there is no assignment "${assignment}": choose ${choices}`);
  withErrorContext(`cannot create the directory ${folder}`, () => mkdirSync(folder, { recursive: true }));
  for (const [name, text] of editorProject(assignment, starter)) {
    const path = join(folder, name);
    try {
      writeFileSync(path, text, { flag: 'wx' });
      console.log(`Created ${path}`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      console.log(`Kept ${path}, which already exists`);
    }
  }
  console.log(`To test it, run in that directory: drydock grade --first-seed=1 ${assignment}.ts`);
}
