import { expect, test } from 'vitest';
import { fieldChanges, formatValue } from './field-changes.ts';

const lines = (before: unknown, after: unknown) =>
  fieldChanges(before, after).map((each) => `${each.path}: ${formatValue(each.before)} → ${formatValue(each.after)}`);

test('reports the changed field and omits bookkeeping', () => {
  const web = (replicas: number, resourceVersion: string) => ({
    metadata: { name: 'web', resourceVersion, generation: replicas, managedFields: [{ time: resourceVersion }] },
    spec: { replicas },
    status: { observedGeneration: replicas },
  });
  expect(lines(web(2, '5'), web(5, '9'))).toEqual(['spec.replicas: 2 → 5']);
  expect(lines(web(2, '5'), web(2, '9'))).toEqual([]);
});

test('matches list entries by their identifying field', () => {
  const pod = (containers: object[], ready: string) => ({
    spec: { containers },
    status: { conditions: [{ type: 'Ready', status: ready, lastTransitionTime: ready }] },
  });
  const nginx = { name: 'nginx', image: 'nginx:1' };
  expect(
    lines(
      pod([nginx], 'False'),
      pod(
        [
          { name: 'log', image: 'busybox' },
          { ...nginx, image: 'nginx:2' },
        ],
        'True',
      ),
    ),
  ).toEqual([
    'spec.containers[log]: (none) → {"name":"log","image":"busybox"}',
    'spec.containers[nginx].image: nginx:1 → nginx:2',
    'status.conditions[Ready].status: False → True',
  ]);
  expect(lines({ args: ['a'] }, { args: ['a', 'b'] })).toEqual(['args: ["a"] → ["a","b"]']);
});

test('brackets dotted labels, reports removals and truncates long values', () => {
  expect(
    lines(
      { labels: { 'app.kubernetes.io/name': 'a', b: '' } },
      { labels: { 'app.kubernetes.io/name': 'x'.repeat(99) } },
    ),
  ).toEqual([`labels.[app.kubernetes.io/name]: a → ${'x'.repeat(59)}…`, 'labels.b: "" → (none)']);
});
