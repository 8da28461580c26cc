// Test files share their modules, and so the learner's records in memory.

import { closeSandboxFiles } from '../files/files.ts';
import { records } from '../learner/records.ts';
import { firstId } from '../names.ts';
import { newEntry, setCurrentSandbox } from '../sandboxes/list.ts';
import { serverKeys } from '../site/server-keys.ts';

/** Ends the subscriptions that loading the page made. */
export const unsubscribers: (() => void)[] = [];

/** Forgets what is in memory, including unsaved changes, and makes the first sandbox current again. */
export function closePage(): void {
  for (const unsubscribe of unsubscribers.splice(0)) unsubscribe();
  records.close();
  serverKeys.close();
  closeSandboxFiles();
  setCurrentSandbox(newEntry(firstId));
}
