// Lays out a directed graph in layers, with dagre. The result depends only on the shape, not on the order of its lists.

import { graphlib, layout } from '@dagrejs/dagre';

export interface Size {
  width: number;
  height: number;
}

interface Point {
  x: number;
  y: number;
}

/** Positioned by its centre. */
export type Box = Point & Size;

export interface GraphShape {
  direction: 'LR' | 'TB';
  nodes: (Size & { id: string })[];
  /** The size is that of the edge's label. */
  edges: (Size & { id: string; from: string; to: string })[];
}

interface GraphLayout extends Size {
  nodes: Map<string, Box>;
  edges: Map<string, { label: Box; path: string; arrow: string }>;
}

const arrowLength = 7;
const arrowHalfWidth = 4.5;
const selfLoopBend = { outgoing: 24, incoming: 18 };
/** Descending, because dagre tends to place siblings in reverse order. */
const sorted = <T extends { id: string }>(items: readonly T[]) => items.toSorted((a, b) => b.id.localeCompare(a.id));

/** SVG paths for an edge that runs straight through its label and meets each box at the middle of a side. */
function route(boxes: readonly Box[], direction: GraphShape['direction']): { path: string; arrow: string } {
  const main = direction === 'LR' ? 'x' : 'y';
  const cross = direction === 'LR' ? 'y' : 'x';
  const length = direction === 'LR' ? 'width' : 'height';
  const at = (along: number, across: number) => (direction === 'LR' ? `${along},${across}` : `${across},${along}`);
  const first = boxes[0]!;
  const last = boxes.at(-1)!;
  const sign = last[main] < first[main] ? -1 : 1;
  const tip = last[main] - (sign * last[length]) / 2;
  const base = tip - sign * arrowLength;
  const segments = boxes.slice(1).map((to, index) => {
    const from = boxes[index]!;
    let start = from[main] + (sign * from[length]) / 2;
    let end = to === last ? base : to[main] - (sign * to[length]) / 2;
    let bend = (start + end) / 2;
    // A self-loop passes through its label backwards.
    if (first === last && index === 0) {
      end = to[main] + to[length] / 2;
      bend = start + selfLoopBend.outgoing;
    } else if (first === last) {
      start = from[main] - from[length] / 2;
      bend = end - selfLoopBend.incoming;
    }
    const command = index === 0 ? 'M' : 'L';
    const controlPoints = `${at(bend, from[cross])} ${at(bend, to[cross])}`;
    return `${command}${at(start, from[cross])}C${controlPoints} ${at(end, to[cross])}`;
  });
  return {
    path: segments.join(''),
    arrow: `M${at(tip, last[cross])}L${at(base, last[cross] - arrowHalfWidth)} ${at(base, last[cross] + arrowHalfWidth)}Z`,
  };
}

export function layOut({ direction, nodes, edges }: GraphShape): GraphLayout {
  const graph = new graphlib.Graph({ multigraph: true });
  graph.setGraph({ rankdir: direction, nodesep: 12, edgesep: 14, ranksep: 54, marginx: 8, marginy: 8 });
  for (const { id, width, height } of sorted(nodes)) graph.setNode(id, { width, height });
  for (const { id, from, to, width, height } of sorted(edges))
    graph.setEdge(from, to, { width, height, labelpos: 'c' }, id);
  layout(graph);

  const boxes = new Map<string, Box>(nodes.map(({ id }) => [id, graph.node(id)]));
  const routes: GraphLayout['edges'] = new Map();
  for (const { id, from, to, width, height } of edges) {
    const { x, y, points }: Partial<Point> & { points: Point[] } = graph.edge(from, to, id);
    const middle = points[Math.floor(points.length / 2)]!;
    const label = { x: x ?? middle.x, y: y ?? middle.y, width, height };
    const bends = points
      .slice(1, -1)
      .map((point) => (point.x === label.x && point.y === label.y ? label : { ...point, width: 0, height: 0 }));
    const waypoints = from === to ? [label] : bends;
    const { path, arrow } = route([boxes.get(from)!, ...waypoints, boxes.get(to)!], direction);
    routes.set(id, { label, path, arrow });
  }
  const { width, height }: Size = graph.graph();
  return { width: Math.max(width, 1), height: Math.max(height, 1), nodes: boxes, edges: routes };
}
