import { expect, test } from 'vitest';
import type { Node } from '../../api/generated/types.ts';
import { intervalOf, Zones } from './zones.ts';

const node = (name: string, zone: string, ready: boolean): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'topology.kubernetes.io/zone': zone } },
  spec: {},
  status: { conditions: [{ type: 'Ready', status: ready ? 'True' : 'Unknown' }] },
});

test("a zone's eviction rate depends on its fraction of unhealthy nodes", () => {
  expect(intervalOf({ ready: 9, notReady: 1 })).toBe(10_000);
  expect(intervalOf({ ready: 1, notReady: 2 }), 'two are no disruption').toBe(10_000);
  expect(intervalOf({ ready: 2, notReady: 3 })).toBe(Number.POSITIVE_INFINITY);
  expect(intervalOf({ ready: 40, notReady: 60 })).toBe(100_000);
  expect(intervalOf({ ready: 0, notReady: 5 }), 'a whole zone').toBe(10_000);
});

test('zones are rate-limited independently; evictions stop when no node is ready', () => {
  const zones = new Zones();
  const [a, b] = [node('a', 'east', false), node('b', 'west', false)];
  zones.observe([a, b, node('c', 'west', true)]);
  expect([zones.takeTurn(a, 0), zones.takeTurn(b, 0), zones.takeTurn(a, 9000), zones.takeTurn(a, 10_000)]).toEqual([
    true,
    true,
    false,
    true,
  ]);
  zones.observe([a, b]);
  expect([zones.allAreGone, zones.takeTurn(a, 60_000)]).toEqual([true, false]);
});

test.each([
  { ready: 2, notReady: 3, turns: [false, false, false] },
  { ready: 40, notReady: 60, turns: [true, false, true] },
  { ready: 9, notReady: 1, turns: [true, true, true] },
])('a zone with $ready ready and $notReady other nodes has the turns $turns', ({ ready, notReady, turns }) => {
  const zones = new Zones();
  const nodes = Array.from({ length: ready + notReady }, (_, i) => node(`node-${i}`, 'east', i >= notReady));
  zones.observe(nodes);
  expect([0, 10_000, 100_000].map((now) => zones.takeTurn(nodes[0]!, now))).toEqual(turns);
});
