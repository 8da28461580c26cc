import { expect, test } from 'vitest';
import { readRequestRules } from './read-request-rules.ts';

const read = (resource: string) => readRequestRules([{ fault: 'error', resource }]);

test.each([
  ['deployment', 'use deployments'],
  ['deploy', 'use deployments'],
  ['deployment.apps/scale', 'use deployments'],
  ['apps/deployments', 'use deployments'],
  ['deployments/state', 'use deployments or deployments/'],
])('refuses the resource %s, which would match nothing', (resource, advice) => {
  expect(() => read(resource)).toThrow(`invalid resource "${resource}": ${advice}`);
});

test.each(['pods/binding', 'deployments.apps/scale', 'widgets', 'widgets.example.com/status', 'service.example.com'])(
  'accepts the resource %s',
  (resource) => {
    expect(read(resource)).toEqual([{ fault: 'error', resource }]);
  },
);
