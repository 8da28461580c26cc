import { expect, test } from 'vitest';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

test.each([
  [
    'top pods --sum',
    'NAME   CPU(cores)   MEMORY(bytes)   \na      15m          30Mi            \nb      15m          30Mi            \n       ________     ________        \n       30m          60Mi            \n',
  ],
  [
    'top pods --sum --containers',
    'POD   NAME   CPU(cores)   MEMORY(bytes)   \na     c      10m          20Mi            \na     d      5m           10Mi            \nb     c      10m          20Mi            \nb     d      5m           10Mi            \n             ________     ________        \n             30m          60Mi            \n',
  ],
])('%s ends with the sum', async (line, out) => {
  const containers = [
    { name: 'c', usage: { cpu: '10m', memory: '20Mi' } },
    { name: 'd', usage: { cpu: '5m', memory: '10Mi' } },
  ];
  const items = ['a', 'b'].map((name) => ({ metadata: { name, namespace: 'default' }, containers }));
  const { io, seen } = podsTerminal(async () => Response.json({ items }));
  const group = { metadata: { name: 'metrics.k8s.io' }, versions: [{ version: 'v1beta1', resources: [] }] };
  const fetch: typeof io.fetch = async (path, init) =>
    path === '/apis' ? Response.json({ kind: 'APIGroupDiscoveryList', items: [group] }) : await io.fetch(path, init);
  expect(await runKubectl(line, { ...io, fetch })).toBe(0);
  expect(seen.out).toBe(out);
});
