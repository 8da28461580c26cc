import { expect, test } from 'vitest';
import { damagedPrefix } from '../../env/worker/indexeddb-disk.ts';
import { findStore, storeOfSetting } from './stores.ts';

test.each([
  ['localStorage', 'drydock/lesson/pods', 'learner'],
  ['localStorage', 'drydock/lesson-state/pods', 'sandbox'],
  ['localStorage', 'sandbox-1/drydock/docker', 'sandbox'],
  ['localStorage', 'drydock/docker/cluster', 'browser'],
  ['localStorage', 'sandbox-1/drydock/layout', undefined],
  ['localStorage', 'drydock/lesson-unknown', undefined],
  ['indexedDB', 'drydock images', 'sandbox'],
  ['indexedDB', `${damagedPrefix}drydock/sandbox-1/etcd-1/1`, 'sandbox'],
  ['indexedDB', 'drydock-data/sandbox-1/files', 'sandbox'],
  ['indexedDB', 'drydock-data/sandbox-1/whatif', 'sandbox'],
  ['indexedDB', 'drydock-data/sandbox-1/unknown', undefined],
  ['indexedDB', 'drydock-learner/unknown', undefined],
  ['caches', 'drydock page https://drydock.test/ 1', 'cache'],
] as const)('%s %s belongs to: %s', (area, name, owner) => expect(findStore(area, name)?.owner).toBe(owner));

test.each(['hosts/sandbox-1', 'docker', 'etcd'])('no file or backup carries the access that %s grants', (name) => {
  expect(storeOfSetting(`drydock/${name}`)).toMatchObject({ owner: 'sandbox' });
  expect(storeOfSetting(`drydock/${name}`).backup).toBeUndefined();
});

test('an unlisted setting travels with its sandbox', () => {
  expect(storeOfSetting('drydock/unknown')).toEqual({ owner: 'sandbox', backup: 'file' });
  expect(storeOfSetting('sandbox-1/drydock/config')).toEqual({});
});
