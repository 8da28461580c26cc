import { describe, expect, test } from 'vitest';
import type { Hop } from '../../../explain/packet-path/model.ts';
import { stepsOf } from './hops.ts';
import { layOutPath, type Rect } from './layout.ts';

const racks: Record<string, string> = { 'node-1': 'rack-a', 'node-2': 'rack-a', 'node-3': 'rack-b' };
const hop = (kind: Hop['kind'], place: Partial<Hop> = {}): Hop => ({
  phase: 'request',
  kind,
  label: kind,
  description: '',
  ...place,
});
const on = (node: string, ...kinds: Hop['kind'][]) => kinds.map((kind) => hop(kind, { node, rack: racks[node] }));
const asReply = (hops: Hop[]) => hops.toReversed().map((each): Hop => ({ ...each, phase: 'reply' }));
const failing = (hops: Hop[], count: number) => [
  ...hops.slice(0, count - 1),
  { ...hops[count - 1], failure: 'dropped' } as Hop,
];

const leaving = on('node-1', 'pod', 'veth', 'bridge', 'service', 'route', 'encapsulate');
const arriving = (node: string) => on(node, 'decapsulate', 'route', 'bridge', 'veth', 'pod');
const [switchA, switchB] = [hop('switch', { rack: 'rack-a' }), hop('switch', { rack: 'rack-b' })];
const crossRack = [...leaving, switchA, hop('router'), switchB, ...arriving('node-3')];
const paths = {
  'one node, through a proxy': on(
    'node-1',
    'pod',
    'veth',
    'bridge',
    'service',
    'proxy',
    'route',
    'bridge',
    'veth',
    'pod',
  ),
  'one rack': [...leaving, switchA, ...arriving('node-2')],
  'two racks': crossRack,
  'a NodePort on a third node': [
    ...leaving,
    switchA,
    ...on('node-2', 'service', 'route', 'nat', 'encapsulate'),
    ...crossRack.slice(6),
  ],
};
const laptop = { width: 560, height: 265, boxHeight: 19 };
const phone = { width: 366, height: 300, boxHeight: 40 };

const layOut = (hops: Hop[], space = laptop) => layOutPath(stepsOf(hops), leaving[0], space);
const overlaps = (a: Rect, b: Rect) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
const contains = (a: Rect, b: Rect) =>
  a.x <= b.x && b.x + b.width <= a.x + a.width && a.y <= b.y && b.y + b.height <= a.y + a.height;

describe.each(Object.entries(paths))('%s', (_, request) => {
  test('wherever a request or reply ends, each hop is inside its node or rack and covers no other', () => {
    const endings = [request, asReply(request)].flatMap((hops) => [hops, ...hops.map((_, i) => failing(hops, i + 1))]);
    for (const space of [laptop, phone])
      for (const hops of endings) {
        const { boxes, nodes, racks, width, height } = layOut(hops, space);
        expect(boxes.map(({ hop }) => hop)).toEqual(hops);
        for (const box of boxes) {
          const where = `hop ${box.index + 1} of ${hops.length} in the ${box.hop.phase}, ${space.width} px wide`;
          expect(
            boxes.filter((other) => overlaps(box, other)),
            where,
          ).toEqual([box]);
          expect(contains({ x: 0, y: 0, width, height: height + 0.01 }, box), where).toBe(true);
          expect(nodes.find((node) => contains(node, box))?.name, where).toBe(box.hop.node);
          if (box.hop.rack) expect(racks.find((rack) => contains(rack, box))?.name, where).toBe(box.hop.rack);
          expect(box.height).toBeGreaterThanOrEqual(space.boxHeight);
        }
      }
  });
});

test('two racks fit the pane of a small laptop, and the reply retraces the request', () => {
  const [request, reply] = [layOut(crossRack), layOut(asReply(crossRack))];
  expect(request.width).toBe(laptop.width);
  expect(request.height).toBeCloseTo(laptop.height, -1);
  expect(reply.boxes.map(({ x, y }) => [x, y]).reverse()).toEqual(request.boxes.map(({ x, y }) => [x, y]));
});

test("a reply that the router drops leaves the client's node empty, on the left", () => {
  const { nodes, boxes } = layOut(failing(asReply(crossRack), 7));
  expect(nodes.map(({ name }) => name)).toEqual(['node-1', 'node-3']);
  expect(boxes.filter((box) => contains(nodes[0] as Rect, box))).toEqual([]);
});
