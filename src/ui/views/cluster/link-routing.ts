// Routes a link upward through the gaps between boxes, so that it crosses no label.

import type { Box } from './geometry.svelte.ts';

type Point = readonly [number, number];

/** Clearance around a box. */
const margin = 3;

const bottomOf = (box: Box) => box.y + box.height;

/** Points of a line from `from` up to `to`. Boxes that hold one of the ends must not be among `obstacles`. */
export function routeUpward(from: Point, to: Point, obstacles: readonly Box[]): Point[] {
  const [fromX, fromY] = from;
  const [toX, toY] = to;
  const between = obstacles.filter((box) => box.y < fromY && bottomOf(box) > toY);
  const points: Point[] = [from];
  let x = fromX;
  const rows = rowsOf(between);
  for (const [i, row] of rows.entries()) {
    const blocks = (at: number, boxes: readonly Box[] = row) =>
      boxes.some((box) => at > box.x - margin && at < box.x + box.width + margin);
    // Cross over below this row if possible: higher rows may leave no gap.
    const isTargetColumnFree = !blocks(toX, rows.slice(i).flat());
    if (!isTargetColumnFree && !blocks(x)) continue;
    const gaps = row.flatMap((box) => [box.x - margin, box.x + box.width + margin]).filter((at) => !blocks(at));
    const cost = (at: number) => Math.abs(at - x) / 2 + Math.abs(at - toX);
    gaps.sort((a, b) => cost(a) - cost(b));
    const next = isTargetColumnFree ? toX : (gaps[0] ?? x);
    const lane = Math.max(...row.map(bottomOf)) + margin;
    if (next !== x && lane < fromY) points.push([x, lane], [next, lane]);
    x = next;
  }
  const lane = toY + margin;
  if (Math.abs(x - toX) > 0.5) points.push([x, lane], [toX, lane]);
  points.push(to);
  return points;
}

/** Groups boxes into rows, lowest first. */
function rowsOf(boxes: readonly Box[]): Box[][] {
  const rows: { boxes: Box[]; top: number }[] = [];
  for (const box of boxes.toSorted((a, b) => bottomOf(b) - bottomOf(a))) {
    const row = rows.at(-1);
    if (row && bottomOf(box) > row.top) {
      row.boxes.push(box);
      row.top = Math.min(row.top, box.y);
    } else rows.push({ boxes: [box], top: box.y });
  }
  return rows.map(({ boxes: each }) => each);
}
