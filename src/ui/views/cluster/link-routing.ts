// Routes a link upward through the gaps between boxes, so that it crosses no label.

import type { Box } from './geometry.svelte.ts';

type Point = readonly [number, number];

/** Clearance around a box. */
const margin = 3;

/** Points of a line from `from` up to `to`. Boxes that hold one of the ends must not be among `obstacles`. */
export function routeUpward(from: Point, to: Point, obstacles: readonly Box[]): Point[] {
  const between = obstacles.filter((box) => box.y < from[1] && box.y + box.height > to[1]);
  const points: Point[] = [from];
  let x = from[0];
  const rows = rowsOf(between);
  for (const [i, row] of rows.entries()) {
    const blocks = (at: number, boxes: readonly Box[] = row) =>
      boxes.some((box) => at > box.x - margin && at < box.x + box.width + margin);
    // Cross over below this row if possible: higher rows may leave no gap.
    const free = !blocks(to[0], rows.slice(i).flat());
    if (!free && !blocks(x)) continue;
    const gaps = row.flatMap((box) => [box.x - margin, box.x + box.width + margin]).filter((at) => !blocks(at));
    const cost = (at: number) => Math.abs(at - x) / 2 + Math.abs(at - to[0]);
    const next = free ? to[0] : (gaps.sort((a, b) => cost(a) - cost(b))[0] ?? x);
    const lane = Math.max(...row.map((box) => box.y + box.height)) + margin;
    if (next !== x && lane < from[1]) points.push([x, lane], [next, lane]);
    x = next;
  }
  const lane = to[1] + margin;
  if (Math.abs(x - to[0]) > 0.5) points.push([x, lane], [to[0], lane]);
  points.push(to);
  return points;
}

/** Groups boxes into rows, lowest first. */
function rowsOf(boxes: readonly Box[]): Box[][] {
  const rows: { boxes: Box[]; top: number }[] = [];
  for (const box of [...boxes].sort((a, b) => b.y + b.height - (a.y + a.height))) {
    const row = rows.at(-1);
    if (row && box.y + box.height > row.top) {
      row.boxes.push(box);
      row.top = Math.min(row.top, box.y);
    } else rows.push({ boxes: [box], top: box.y });
  }
  return rows.map(({ boxes: each }) => each);
}
