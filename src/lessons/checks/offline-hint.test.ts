import { expect, test } from 'vitest';
import { browserOffline } from '../../kubernetes/api/node-messages.ts';
import type { Look } from '../check.ts';
import { withOfflineHints } from './offline-hint.ts';

const verdicts = { passed: true, unanswered: '', failed: 'Pod db is not ready.' } as const;

/** A cluster in which a pull has failed with `error`. */
function afterPull(error: string, isWaiting = true): Look {
  const state = isWaiting ? { waiting: { reason: 'ErrImagePull', message: error } } : { running: {} };
  return {
    trace: { events: () => [{ intents: [{ type: 'pullFailed', image: 'redis' }], detail: { error } }] },
    list: async () => [{ status: { containerStatuses: [{ image: 'redis', state }] } }],
  } as unknown as Look;
}

test("a failed check's hint begins with the image that is missing offline", async () => {
  expect(await withOfflineHints(verdicts, afterPull(browserOffline))).toEqual({
    ...verdicts,
    failed: expect.stringMatching(/^The image redis is not saved for offline use, .* Pod db is not ready\.$/),
  });
});

test('hints are unchanged after another error, and once the pod runs', async () => {
  expect(await withOfflineHints(verdicts, afterPull('not found'))).toEqual(verdicts);
  expect(await withOfflineHints(verdicts, afterPull(browserOffline, false))).toEqual(verdicts);
});
