// Requests persistent storage once the learner has any work of their own. It looks at what is stored, so that no
// feature has to report its writes, and work from earlier visits and other tabs counts too.

import { checksum } from '../../base/lib/encoding/checksum.ts';
import {
  examResults,
  hasPrograms,
  importedLessons,
  isPersisted,
  lessonProgress,
  listSandboxes,
  onPersisted,
  readStored,
  requestPersistence,
  storedKeys,
} from '../../cluster/storage/index.ts';
import type { Features } from '../state/features.ts';
import { samples } from '../state/files/samples.ts';
import { starterFilesKey } from '../state/files/starter-files.ts';
import { pause } from '../state/page-time.ts';

/** In ms. */
const pollInterval = 2000;

export function hasOwnWork(files: Features['files']): boolean {
  const isSample = (name: string) => samples.some((each) => each.name === name && each.text === files.get(name)?.text);
  const starters = readStored<Record<string, number>>(starterFilesKey, {}) ?? {};
  const isStarter = (name: string) => name in starters && starters[name] === checksum(files.get(name)!.bytes);
  return (
    listSandboxes().length > 1 ||
    [lessonProgress.all(), importedLessons.list(), examResults.all(), storedKeys('history')].some(
      ({ length }) => length > 0,
    ) ||
    hasPrograms() ||
    Object.keys(readStored('applied', {}) ?? {}).length > 0 ||
    !files.names.every((name) => isSample(name) || isStarter(name))
  );
}

/** Also keeps `connection.persisted` current. Needs no cluster. */
export async function protectOwnWork({ connection, files }: Pick<Features, 'connection' | 'files'>): Promise<void> {
  const update = () => {
    connection.persisted = isPersisted();
  };
  onPersisted(update);
  update();
  // A write to the cluster requests it at once.
  while (isPersisted() === undefined && !hasOwnWork(files)) await pause(pollInterval);
  await requestPersistence();
}
