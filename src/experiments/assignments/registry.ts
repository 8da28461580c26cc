// The assignments, by ID. The text of each is in lessons/assignment-ID/.

import type { Assignment } from './assignment.ts';
import { leaderElection } from './leader-election.ts';
import { operator } from './operator.ts';
import { replicaSet } from './replicaset.ts';
import { rollingUpdate } from './rolling-update.ts';
import { scheduler } from './scheduler.ts';

export const assignments: ReadonlyMap<string, Assignment> = new Map([
  ['replicaset', replicaSet],
  ['rolling-update', rollingUpdate],
  ['leader-election', leaderElection],
  ['operator', operator],
  ['scheduler', scheduler],
]);
