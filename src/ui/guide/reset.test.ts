import { expect, test } from 'vitest';
import { readStored, storedKeys, writeStored } from '../../cluster/storage/sandboxes/settings.ts';
import { recordIn } from '../../lessons/sandboxes/stored.ts';
import { workOf } from '../learn/session/progress.ts';
import { clearClusterState } from './reset.ts';

test('an emptied cluster has no lesson set up, and progress stays', () => {
  recordIn('drydock', { id: 'open' }).enter();
  recordIn('drydock', { id: 'passed' }).pass(['lit']);
  expect(storedKeys('lesson-state/')).toHaveLength(2);
  writeStored('rewind', 1);
  clearClusterState();
  expect(storedKeys('lesson-state/')).toEqual([]);
  expect(workOf('passed')).toMatchObject({ started: true, passed: ['lit'] });
  expect(readStored('rewind', undefined)).toBeUndefined();
});
