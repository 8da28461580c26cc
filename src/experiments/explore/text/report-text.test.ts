import { expect, test } from 'vitest';
import type { Fault, FaultDetails } from '../faults.ts';
import type { ViolationDetails } from '../report.ts';
import { failureSentences } from './report-text.ts';

const changes = ['apply a.yaml', 'delete app/web', 'apply a.yaml'];
const fault = (change: number, details: FaultDetails): Fault => ({ ...details, id: '', change, time: 0 });
const sentencesOf = (faults: Fault[], change: number, details: ViolationDetails) =>
  failureSentences({ token: '', faults, violation: { ...details, change, time: 0 } }, changes);

test.each<[Fault[], number, string]>([
  [[fault(3, { kind: 'crash' })], 3, 'After `apply a.yaml` (change 3), the program crashes while idle.'],
  [
    [fault(1, { kind: 'crash' })],
    2,
    'After `apply a.yaml`, the program crashes while idle, and then the user goes on to `delete app/web`.',
  ],
  [
    [fault(0, { kind: 'crash' }), fault(1, { kind: 'down' }), fault(2, { kind: 'crash' })],
    2,
    'At its start, the program crashes while idle, and then after `apply a.yaml` it is down during `delete app/web`, and then crashes while idle.',
  ],
  [
    [fault(2, { kind: 'skip', watched: 'App' })],
    2,
    'After `delete app/web`, the program misses every App event from a change until its watch expires.',
  ],
])('failure %# names the changes that led to it, and no later one', (faults, change, text) => {
  expect(sentencesOf(faults, change, { type: 'deletion', object: 'Secret/web' })[0]).toBe(text);
});

test('two long values are shown where they differ', () => {
  const [actual, expected] = ['80', '443'].map((port) => `${'# comment '.repeat(20)}listen ${port};`);
  const difference = { type: 'field', object: 'ConfigMap/web', field: 'data.conf', actual, expected } as const;
  const [, text] = sentencesOf([], 1, { type: 'differentState', differences: [difference] });
  expect(text).toMatch(/is ….*listen 80;", but ….*listen 443;"/);
});
