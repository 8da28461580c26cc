import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const nodes = {
  resource: 'nodes',
  responseKind: { kind: 'Node' },
  scope: 'Cluster',
  singularResource: 'node',
  verbs: ['get', 'list', 'patch'],
};

const ownerReferences = [{ kind: 'ReplicaSet', name: 'r', controller: true }];
const pod = (name: string, more = {}) => ({
  metadata: { name, namespace: 'default', uid: name, ownerReferences, ...more },
  spec: {},
});
const refusal = (code: number, reason: string, details = {}) =>
  Response.json({ kind: 'Status', status: 'Failure', reason, code, message: reason, details }, { status: code });

/** Runs kubectl against a server that has nodes and pods. */
async function kubectl(line: string, respond: Parameters<typeof podsTerminal>[0]) {
  const { io, seen } = podsTerminal(respond);
  const fetch: typeof io.fetch = async (path, init) =>
    path === '/api'
      ? Response.json({
          kind: 'APIGroupDiscoveryList',
          items: [
            {
              versions: [
                {
                  version: 'v1',
                  resources: [
                    nodes,
                    { ...nodes, resource: 'pods', singularResource: 'pod', responseKind: { kind: 'Pod' } },
                  ],
                },
              ],
            },
          ],
        })
      : await io.fetch(path, init);
  const after = (_delay: number, then: () => void) => {
    const timer = setTimeout(then, 1);
    return () => clearTimeout(timer);
  };
  return { code: await runKubectl(line, { ...io, fetch, clock: { now: () => 0, after } }), seen };
}

/** Drains a node with these pods. Getting any of them returns NotFound. */
const drain = (pods: object[], evict: (name: string) => Response) =>
  kubectl('drain n', async (path) => {
    if (path.includes('/nodes/')) return Response.json({ kind: 'Node', metadata: { name: 'n' }, spec: {} });
    if (path.includes('/eviction')) return evict(path.split('/').at(-2) ?? '');
    return path.includes('/pods/') ? refusal(404, 'NotFound') : Response.json({ items: pods });
  });

test.each([
  ['cordon', false, [{ spec: { unschedulable: true } }], 'node/n cordoned\n'],
  ['uncordon', true, [{ spec: { unschedulable: null } }], 'node/n uncordoned\n'],
  ['uncordon', false, [], 'node/n already uncordoned\n'],
])('%s, where unschedulable is %s, sends the patches %j', async (verb, unschedulable, expected, out) => {
  const patches: unknown[] = [];
  const { code, seen } = await kubectl(`${verb} n`, async (_, init) => {
    if (init?.method === 'PATCH') patches.push(await new Response(init.body).json());
    return Response.json({ kind: 'Node', metadata: { name: 'n' }, spec: { unschedulable } });
  });
  expect([code, patches, seen.out]).toEqual([0, expected, out]);
});

test('drain retries a blocked eviction and ends after the last pod', async () => {
  let tries = 0;
  const { code, seen } = await drain([pod('a'), pod('b')], (name) => {
    if (name === 'a') return refusal(403, 'Forbidden');
    return ++tries < 3 ? refusal(429, 'TooManyRequests') : Response.json({});
  });
  expect([code, tries]).toEqual([1, 3]);
  expect(seen.out).toContain('pod/b evicted\n');
  expect(seen.out).not.toContain('drained');
  expect(seen.err).toContain('Forbidden');
});

test('drain waits for pods in a terminating namespace', async () => {
  let tries = 0;
  const { code, seen } = await drain([pod('a', { deletionTimestamp: '2026-01-01T00:00:00Z' }), pod('b')], (name) =>
    name === 'b' && ++tries > 1
      ? refusal(404, 'NotFound')
      : refusal(403, 'Forbidden', { causes: [{ reason: 'NamespaceTerminating' }] }),
  );
  expect(code).toBe(0);
  expect(seen.out).toMatch(/pod\/a evicted\n.*node\/n drained\n$/s);
  expect(seen.err).toBe(
    'error when evicting pod "b" from terminating namespace "default" (will retry after 5s): Forbidden\n',
  );
});
