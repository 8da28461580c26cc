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

/** A long edge runs between the rows unless its own row is free, so that it never crosses a card. */
function route(edge: GraphEdge, boxes: ReadonlyMap<string, Box>, vertical: boolean): Route {
  const [source, target] = [boxes.get(edge.from)!, boxes.get(edge.to)!];
  const transpose = (box: Box) => (vertical ? { x: box.y, y: box.x, width: box.height, height: box.width } : box);
  const at = (x: number, y: number) => (vertical ? `${y},${x}` : `${x},${y}`);
  const curve = (x1: number, y1: number, x2: number, y2: number) =>
    `C${at((x1 + x2) / 2, y1)} ${at((x1 + x2) / 2, y2)} ${at(x2, y2)}`;
  const [from, to] = [transpose(source), transpose(target)];
  const sameColumn = from.x === to.x;
  const sign = to.x > from.x ? 1 : -1;
  // Separate ports keep edges of different meaning, and the two edges of a cycle, apart.
  const offset =
    edge.type === 'uses' || (edge.type === 'owns' && sign < 0 && !edge.to.startsWith('EndpointSlice')) ? 20 : 0;
  const start = sign > 0 || sameColumn ? from.x + from.width : from.x;
  const tip = sign > 0 ? to.x : to.x + to.width;
  const end = tip - sign * arrowLength;
  const y1 = from.y + from.height / 2 + (source === target ? -offset : offset);
  const y2 =
    to.y +
    to.height / 2 +
    offset +
    (sign > 0 && from.y !== to.y && ['lists', 'selects', 'applies to'].includes(edge.type) ? 20 : 0);
  const isBetween = ({ x, y }: Box) => y === from.y && (x - from.x) * (x - to.x) < 0;
  let path = curve(start, y1, end, y2);
  if (sameColumn) path = `C${at(start + 22, y1)} ${at(start + 22, y2)} ${at(end, y2)}`;
  else if (
    Math.abs(tip - start) > 2 * gap.column &&
    (from.y !== to.y || [...boxes.values()].map(transpose).some(isBetween))
  ) {
    const lane = y2 > y1 + 20 ? to.y - 7 : to.y + to.height + 7;
    const [enter, leave] = [start + sign * gap.column, tip - sign * gap.column];
    path = `${curve(start, y1, enter, lane)}L${at(leave, lane)}${curve(leave, lane, end, y2)}`;
  }
  return {
    edge,
    path: `M${at(start, y1)}${path}`,
    arrow: `M${at(tip, y2)}L${at(end, y2 - 4)} ${at(end, y2 + 4)}Z`,
    mark: at(tip - sign * 2, y2),
  };
}

/** The boxes of one component, relative to its corner. */
function arrange(part: ObjectGraph, contentWidth: number, vertical: boolean): [GraphNode, Box][] {
  const columnCount = (cells: Map<string, Cell>) => Math.max(...[...cells.values()].map(({ column }) => column)) + 1;
  const widthFor = (columns: number) => Math.floor((contentWidth - podsExtra - (columns - 1) * gap.column) / columns);
  let cells = assignCells(part, true);
  if (!vertical && widthFor(columnCount(cells)) < card.minWidth) cells = assignCells(part, false);
  // Sizing for five columns where they fit aligns workloads with and without a Service.
  const columns = Math.max(columnCount(cells), widthFor(5) < card.minWidth ? 3 : 5);
  const width = vertical
    ? Math.max(card.minWidth, Math.floor((contentWidth - 14) / 2))
    : Math.max(card.minWidth, Math.min(card.maxWidth, widthFor(columns)));
  const wide = new Set(
    part.nodes.flatMap(({ id, kind }) => {
      const { column } = cells.get(id)!;
      return kind === 'Pod' ? column : indirectPodOwnerKinds.includes(kind) ? column + 2 : [];
    }),
  );
  return part.nodes.map((node) => {
    const { column, row } = cells.get(node.id)!;
    const { height } = card;
    if (vertical) return [node, { x: row * (width + 14), y: column * (height + gap.column + 6), width, height }];
    const x = column * (width + gap.column) + [...wide].filter((each) => each < column).length * podsExtra;
    return [node, { x, y: row * (height + gap.row), width: width + (wide.has(column) ? podsExtra : 0), height }];
  });
}

export function layOut(graph: ObjectGraph, available: number): Layout {
  const contentWidth = available - 2 * margin.x;
  const vertical = contentWidth < 3 * card.minWidth + podsExtra + 2 * gap.column;
  const boxes = new Map<string, Box>();
  const isLoose = ({ nodes, edges }: ObjectGraph) =>
    edges.length === 0 && !indirectPodOwnerKinds.includes(nodes[0]!.kind);
  let [left, top, right, bottom] = [0, 0, 0, -gap.row];
  for (const part of components(graph).sort((a, b) => Number(isLoose(a)) - Number(isLoose(b)))) {
    const arranged = arrange(part, contentWidth, vertical);
    const { width } = arranged[0]![1];
    // Objects without edges share rows at the end.
    if (left === 0 || left + width > contentWidth) [left, top] = [0, bottom + gap.row];
    for (const [{ id }, box] of arranged) {
      boxes.set(id, { ...box, x: margin.x + left + box.x, y: margin.y + top + box.y });
      right = Math.max(right, left + box.x + box.width);
      bottom = Math.max(bottom, top + box.y + box.height);
    }
    if (isLoose(part)) left += width + (vertical ? 14 : gap.column);
  }
  const routes = graph.edges.filter(({ state }) => state !== 'reserved').map((edge) => route(edge, boxes, vertical));
  return { width: Math.max(available, right + 2 * margin.x), height: bottom + 2 * margin.y, boxes, routes };
}

/** The pane size at which one application fills the view at scale 1. */
const basePane = { width: 940, height: 330 };

/** Enlarges a graph that has room to spare, in coarse steps so that the scale rarely changes. It never shrinks text. */
export function fitLayout(graph: ObjectGraph, width: number, height: number): { layout: Layout; scale: number } {
  for (let scale = Math.min(width / basePane.width, height / basePane.height, 1.8); scale > 1.1; scale -= 0.25) {
    const layout = layOut(graph, Math.floor(width / scale));
    if (layout.width * scale <= width && layout.height * scale <= height) return { layout, scale };
  }
  return { layout: layOut(graph, width), scale: 1 };
}
