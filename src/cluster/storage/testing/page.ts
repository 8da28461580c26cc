// Opens the storage of `stubBrowser` as a page does when it loads.

import { vi } from 'vitest';
import { records } from '../learner/records.ts';
import { openStorage, type StorageHost } from '../open.ts';
import { enterSandbox } from '../sandboxes/navigation.ts';
import { closePage, unsubscribers } from './close-page.ts';

const unexpected = () => Promise.reject(new Error('the page asked who is there'));

/** Loads the page, or reloads it once its changes are stored. With `enters: false`, it lists no sandbox of its own. */
export async function openPage({
  askForLearner = unexpected,
  waitForErasing = (erased) => erased,
  enters = true,
}: Partial<StorageHost> & { enters?: boolean } = {}): Promise<void> {
  await records.flush();
  closePage();
  (navigator.locks as LockManager & { releaseShared(): void }).releaseShared();
  // A conversion that waits for space must end with its page, or it would delete the old data of a later one.
  const subscribe = vi.spyOn(records, 'subscribe');
  await openStorage({ askForLearner, waitForErasing, waitForOtherReleases: async () => {} }).finally(() => {
    unsubscribers.push(...subscribe.mock.results.map(({ value }) => value));
    subscribe.mockRestore();
  });
  if (enters) enterSandbox();
  await records.flush();
}
