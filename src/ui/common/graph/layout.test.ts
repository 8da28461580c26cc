import { expect, test } from 'vitest';
import { layOut } from './layout.ts';

const size = { width: 80, height: 40 };
const nodes = [...'abcd'].map((id) => ({ id, ...size }));
const edges = ['ab', 'ab2', 'ac', 'bd', 'da', 'cc'].map((id) => ({ id, from: id[0]!, to: id[1]!, ...size }));

test.each(['LR', 'TB'] as const)('lays out cycles, loops and parallel edges %s, whatever their order', (direction) => {
  const layout = layOut({ direction, nodes, edges });
  expect(layOut({ direction, nodes: nodes.toReversed(), edges: edges.toReversed() })).toEqual(layout);
  for (const { path } of layout.edges.values()) expect(path).toMatch(/^[MLC\d., -]+$/);
  const boxes = [...layout.nodes.values(), ...[...layout.edges.values()].map(({ label }) => label)];
  for (const box of boxes)
    expect(boxes.filter(({ x, y }) => Math.abs(x - box.x) < size.width && Math.abs(y - box.y) < size.height)).toEqual([
      box,
    ]);
});
