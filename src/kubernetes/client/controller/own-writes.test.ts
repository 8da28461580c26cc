import { expect, test } from 'vitest';
import type { KubernetesObject } from '../resources.ts';
import { OwnWrites } from './own-writes.ts';

const web = (resourceVersion: string) =>
  ({ metadata: { namespace: 'shop', name: 'web', resourceVersion } }) as KubernetesObject;

test('a key waits until the informer has observed its last write or a later one', () => {
  const writes = new OwnWrites();
  expect(writes.awaited('shop/web', web('9'))).toBe(false);
  writes.note(web('10'));
  expect(writes.awaited('shop/web', web('9'))).toBe(true);
  expect(writes.awaited('shop/other', web('9'))).toBe(false);
  expect(writes.awaited('shop/web', web('11'))).toBe(false);
  // A newer write restarts the wait.
  writes.note(web('100'));
  expect(writes.awaited('shop/web', web('11'))).toBe(true);
});

test('does not wait for a deleted or recreated object', () => {
  const writes = new OwnWrites();
  writes.note(web('10'));
  expect(writes.awaited('shop/web', undefined)).toBe(false);
  expect(writes.awaited('shop/web', web('5'))).toBe(false);
});
