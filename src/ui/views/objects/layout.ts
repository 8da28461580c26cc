// Turns the grid into boxes and edge paths for a given width. Unconnected parts are stacked.

import { assignCells, type Cell } from './grid.ts';
import { components } from './grouping.ts';
import { indirectPodOwnerKinds } from './summary.ts';
import type { GraphEdge, GraphNode, ObjectGraph } from './types.ts';

/** Positioned by its top left corner. */
interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

interface Route {
  edge: GraphEdge;
  path: string;
  arrow: string;
  /** Where a broken edge is marked, as "x,y". */
  mark: string;
}

export interface Layout {
  width: number;
  height: number;
  boxes: Map<string, Box>;
  routes: Route[];
}

const card = { minWidth: 136, maxWidth: 190, height: 88 };
/** The additional width of a column of pods. */
const podsExtra = 64;
const gap = { column: 30, row: 26 };
const margin = { x: 12, y: 17 };
const arrowLength = 7;
/** The distance from the middle of a card's side to its second port. */
const portOffset = 20;
/** The gap between cards that are side by side in a vertical layout. */
const narrowGap = 14;
const arrowHalfWidth = 4;
/** How far an edge within one column bulges out. */
const loopBulge = 22;
/** The distance between a card and an edge that passes it. */
const laneGap = 7;

/** A long edge runs between the rows unless its own row is free, so that it never crosses a card. */
function route(edge: GraphEdge, boxes: ReadonlyMap<string, Box>, vertical: boolean): Route {
  const source = boxes.get(edge.from)!;
  const target = boxes.get(edge.to)!;
  const transpose = (box: Box) => (vertical ? { x: box.y, y: box.x, width: box.height, height: box.width } : box);
  const at = (x: number, y: number) => (vertical ? `${y},${x}` : `${x},${y}`);
  const curve = (x1: number, y1: number, x2: number, y2: number) =>
    `C${at((x1 + x2) / 2, y1)} ${at((x1 + x2) / 2, y2)} ${at(x2, y2)}`;
  const from = transpose(source);
  const to = transpose(target);
  const sameColumn = from.x === to.x;
  const sign = to.x > from.x ? 1 : -1;

  // Separate ports keep edges of different meaning, and the two edges of a cycle, apart.
  const ownsBackward = edge.type === 'owns' && sign < 0 && !edge.to.startsWith('EndpointSlice');
  const offset = edge.type === 'uses' || ownsBackward ? portOffset : 0;
  const selectsAcrossRows = sign > 0 && from.y !== to.y && ['lists', 'selects', 'applies to'].includes(edge.type);
  const start = sign > 0 || sameColumn ? from.x + from.width : from.x;
  const tip = sign > 0 ? to.x : to.x + to.width;
  const end = tip - sign * arrowLength;
  const y1 = from.y + from.height / 2 + (source === target ? -offset : offset);
  const y2 = to.y + to.height / 2 + offset + (selectsAcrossRows ? portOffset : 0);

  const isBetween = ({ x, y }: Box) => y === from.y && (x - from.x) * (x - to.x) < 0;
  const isLong = Math.abs(tip - start) > 2 * gap.column;
  const hasFreeRow = () => from.y === to.y && ![...boxes.values()].map(transpose).some(isBetween);
  let path = curve(start, y1, end, y2);
  if (sameColumn) path = `C${at(start + loopBulge, y1)} ${at(start + loopBulge, y2)} ${at(end, y2)}`;
  else if (isLong && !hasFreeRow()) {
    const lane = y2 > y1 + portOffset ? to.y - laneGap : to.y + to.height + laneGap;
    const enter = start + sign * gap.column;
    const leave = tip - sign * gap.column;
    path = `${curve(start, y1, enter, lane)}L${at(leave, lane)}${curve(leave, lane, end, y2)}`;
  }
  return {
    edge,
    path: `M${at(start, y1)}${path}`,
    arrow: `M${at(tip, y2)}L${at(end, y2 - arrowHalfWidth)} ${at(end, y2 + arrowHalfWidth)}Z`,
    mark: at(tip - sign * 2, y2),
  };
}

/** The boxes of one component, relative to its corner. */
function arrange(
  part: ObjectGraph,
  contentWidth: number,
  vertical: boolean,
  compact: boolean,
): { node: GraphNode; box: Box }[] {
  const columnCount = (cells: Map<string, Cell>) => Math.max(...[...cells.values()].map(({ column }) => column)) + 1;
  const lastRow = (cells: Map<string, Cell>) => Math.max(...[...cells.values()].map(({ row }) => row));
  const widthFor = (columns: number) => Math.floor((contentWidth - podsExtra - (columns - 1) * gap.column) / columns);
  const assign = ({ facing }: { facing: boolean }) => assignCells(part, facing);
  let cells = assign({ facing: true });
  const fits = (cells: Map<string, Cell>) => widthFor(columnCount(cells)) >= card.minWidth;
  if (!vertical && (compact || !fits(cells))) {
    const other = assign({ facing: false });
    const isBetter = fits(cells)
      ? fits(other) && lastRow(other) < lastRow(cells)
      : columnCount(other) <= columnCount(cells);
    if (isBetter) cells = other;
  }

  // Sizing for five columns where they fit aligns workloads with and without a Service.
  const columns = Math.max(columnCount(cells), widthFor(5) < card.minWidth ? 3 : 5);
  const width = vertical
    ? Math.max(card.minWidth, Math.floor((contentWidth - narrowGap) / 2))
    : Math.max(card.minWidth, Math.min(card.maxWidth, widthFor(columns)));
  const podColumns = new Set<number>();
  for (const { id, kind } of part.nodes) {
    const { column } = cells.get(id)!;
    if (kind === 'Pod') podColumns.add(column);
    else if (indirectPodOwnerKinds.includes(kind)) podColumns.add(column + 2);
  }

  return part.nodes.map((node) => {
    const { column, row } = cells.get(node.id)!;
    const { height } = card;
    if (vertical) {
      return { node, box: { x: row * (width + narrowGap), y: column * (height + gap.column + 6), width, height } };
    }
    const podColumnsBefore = [...podColumns].filter((each) => each < column).length;
    const x = column * (width + gap.column) + podColumnsBefore * podsExtra;
    const y = row * (height + gap.row);
    const extraWidth = podColumns.has(column) ? podsExtra : 0;
    return { node, box: { x, y, width: width + extraWidth, height } };
  });
}

const overlaps = (a: Box, b: Box) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** The lowest place for a card in the existing rows that is clear of other cards and of edges. */
function freePlace(
  width: number,
  boxes: ReadonlyMap<string, Box>,
  edges: readonly GraphEdge[],
  maxRight: number,
): Box | undefined {
  const cards = [...boxes.values()];
  const corridors = edges.map(({ from, to }) => {
    const a = boxes.get(from)!;
    const b = boxes.get(to)!;
    const x = Math.min(a.x + a.width, b.x + b.width);
    return {
      x,
      y: Math.min(a.y, b.y),
      width: Math.max(gap.column, a.x - x, b.x - x),
      height: Math.abs(a.y - b.y) + card.height,
    };
  });
  const taken = [...cards, ...corridors];
  return cards
    .flatMap((box) => [margin.x, box.x + box.width + gap.column].map((x) => ({ ...box, x, width })))
    .sort((a, b) => b.y - a.y)
    .find((place) => place.x + width <= maxRight && !taken.some((box) => overlaps(place, box)));
}

const isVertical = (available: number) => available - 2 * margin.x < 3 * card.minWidth + podsExtra + 2 * gap.column;

/** A `compact` layout saves rows, but its cards may move as the graph grows. */
export function layOut(graph: ObjectGraph, available: number, compact = false): Layout {
  const contentWidth = available - 2 * margin.x;
  const vertical = isVertical(available);
  const boxes = new Map<string, Box>();
  const isLoose = ({ nodes, edges }: ObjectGraph) =>
    edges.length === 0 && !indirectPodOwnerKinds.includes(nodes[0]!.kind);
  const parts = components(graph);
  const looseLast = [...parts.filter((part) => !isLoose(part)), ...parts.filter(isLoose)];

  let left = 0;
  let top = 0;
  let right = 0;
  let bottom = -gap.row;
  for (const part of looseLast) {
    const arranged = arrange(part, contentWidth, vertical, compact);
    const first = arranged[0]!;
    const { width } = first.box;
    const place = compact && isLoose(part) ? freePlace(width, boxes, graph.edges, available - margin.x) : undefined;
    if (place) {
      boxes.set(first.node.id, place);
      continue;
    }
    // Objects without edges share rows at the end.
    if (compact || left === 0 || left + width > contentWidth) {
      left = 0;
      top = bottom + gap.row;
    }
    for (const { node, box } of arranged) {
      boxes.set(node.id, { ...box, x: margin.x + left + box.x, y: margin.y + top + box.y });
      right = Math.max(right, left + box.x + box.width);
      bottom = Math.max(bottom, top + box.y + box.height);
    }
    if (isLoose(part)) left += width + (vertical ? narrowGap : gap.column);
  }
  const routes = graph.edges.filter(({ state }) => state !== 'reserved').map((edge) => route(edge, boxes, vertical));
  return { width: Math.max(available, right + 2 * margin.x), height: bottom + 2 * margin.y, boxes, routes };
}

/** The pane size at which one application fills the view at scale 1. */
const basePane = { width: 940, height: 330 };

/** Text is hard to read below this scale. */
const minScale = 0.8;
const enlargement = { max: 1.8, min: 1.1, step: 0.25 };
const twoRows = 2 * (card.height + margin.y) + gap.row;

/**
 * Scales a graph to the pane, in coarse steps so that the scale rarely changes. One that cannot fit scrolls at its
 * normal size, or at the size that shows two rows.
 */
export function fitLayout(graph: ObjectGraph, width: number, height: number): { layout: Layout; scale: number } {
  const at = (scale: number, compact = false) => ({ layout: layOut(graph, Math.floor(width / scale), compact), scale });
  function fit(scale: number, compact = false) {
    const minArea = graph.nodes.length * card.minWidth * card.height * scale ** 2;
    if (minArea > width * height) return undefined;
    const { layout } = at(scale, compact);
    return Math.floor(layout.width * scale) <= width && layout.height * scale <= height ? { layout, scale } : undefined;
  }

  const maxScale = Math.min(width / basePane.width, height / basePane.height, enlargement.max);
  for (let scale = maxScale; scale > enlargement.min; scale -= enlargement.step) {
    const enlarged = fit(scale);
    if (enlarged) return enlarged;
  }
  for (const scale of [1, 0.92, 0.85, minScale]) {
    if (isVertical(Math.floor(width / scale))) continue;
    const fitted = fit(scale) ?? fit(scale, true);
    if (fitted) return fitted;
  }
  return at(isVertical(width) ? 1 : Math.max(minScale, Math.min(1, height / twoRows)));
}
