import { describe, expect, test } from 'vitest';
import type { Box } from './geometry.svelte.ts';
import { routeUpward } from './link-routing.ts';

const box = (x: number, y: number, width = 100, height = 40): Box => ({ x, y, width, height });

/** Whether an orthogonal polyline crosses a box. */
function crosses(points: readonly (readonly [number, number])[], { x, y, width, height }: Box): boolean {
  return points.slice(1).some(([x2, y2], i) => {
    const [x1, y1] = points[i]!;
    return (
      Math.max(x1, x2) > x && Math.min(x1, x2) < x + width && Math.max(y1, y2) > y && Math.min(y1, y2) < y + height
    );
  });
}

describe('wayUp', () => {
  test('routes straight when there is no obstacle', () => {
    expect(routeUpward([50, 300], [50, 40], [box(200, 100)])).toEqual([
      [50, 300],
      [50, 40],
    ]);
  });

  test('goes round every row of boxes, by the gaps between them', () => {
    const rows = [box(0, 100), box(106, 100), box(212, 100), box(0, 146), box(106, 146), box(50, 200, 300)];
    const way = routeUpward([150, 300], [40, 60], rows);
    expect(way.at(-1)).toEqual([40, 60]);
    expect(rows.filter((each) => crosses(way, each))).toEqual([]);
  });

  test('crosses below a label that is level with the target pod', () => {
    const label = box(200, 110, 200, 14);
    expect(crosses(routeUpward([500, 200], [50, 110], [label]), label)).toBe(false);
  });
});
