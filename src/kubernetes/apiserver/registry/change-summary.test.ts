import { expect, it } from 'vitest';
import { summarizeChange } from './change-summary.ts';

const ready = (status: string) => [null, { type: 'Ready', status }];

it.each<[string, object, object, string[]]>([
  ['Deployment', { spec: { replicas: 2, paused: true } }, { spec: { replicas: 3 } }, ['replicas=3', 'paused removed']],
  ['Pod', { spec: { containers: [{ image: 'a' }] } }, { spec: { containers: [{ image: 'b' }] } }, ['image=b']],
  [
    'Pod',
    { status: { conditions: ready('False') } },
    { status: { podIP: 'x', conditions: ready('True') } },
    ['Ready=True'],
  ],
  ['Secret', {}, { data: { password: 'c2VjcmV0' } }, ['password set']],
  ['ConfigMap', {}, { data: { a: '1', b: 'x'.repeat(99), c: '3', d: '4', e: '5' } }, ['a=1', 'b set', 'c=3', '…']],
])('summarizes a change to a %s (%#)', (kind, before, after, expected) => {
  const base = { apiVersion: 'v1', kind, metadata: { name: 'x' } };
  expect(summarizeChange({ ...base, ...before }, { ...base, ...after })).toEqual(expected);
});
