import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const object = (properties: object) => ({ type: 'object', properties });

test('--recursive expands unnamed objects at every depth, and a named type once', async () => {
  const next = { $ref: '#/components/schemas/Link' };
  const schemas = {
    Pod: {
      ...object({ spec: object({ a: object({ b: object({ next }) }) }) }),
      'x-kubernetes-group-version-kind': [{ group: '', version: 'v1', kind: 'Pod' }],
    },
    Link: object({ next }),
  };
  const paths = { 'api/v1': { serverRelativeURL: '/openapi/v3/api/v1' } };
  const { io, seen } = podsTerminal(async () => Response.json({ paths, components: { schemas } }));
  expect(await runKubectl('explain pods.spec --recursive', io)).toBe(0);
  expect(seen.out).toContain('FIELDS:\n  a\t<Object>\n    b\t<Object>\n      next\t<Link>\n        next\t<Link>\n\n');
});
