// A backup of a member's state, without a request.

import { writeBackup } from '../server/backup.ts';
import { takeSnapshot } from '../server/snapshot.ts';
import type { State } from '../server/state.ts';

export const backupOfState = (state: State): string => [...writeBackup(takeSnapshot(state))].join('');
