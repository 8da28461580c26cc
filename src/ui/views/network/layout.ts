// Places the hops of one phase: down the client's node, along the switches and the router, and up the server's node.
//
// Invariant: the client is on the left in both directions, so a reply is laid out from its last hop to its first.

import type { Hop } from '../../../explain/packet-path/model.ts';
import type { Step } from './hops.ts';

export interface Rect {
  x: number;
  y: number;
  width: number;
  height: number;
}

type Point = [x: number, y: number];
type Box = Rect & Step;
type Frame = Rect & { name: string };

export interface PathLayout {
  width: number;
  height: number;
  racks: (Frame & { outline: Point[] })[];
  nodes: Frame[];
  /** The boxes, in the order of the hops. */
  boxes: Box[];
  /** Each leads from a box to the next one. */
  wires: { from: Box; points: Point[] }[];
}

interface Space {
  width: number;
  height: number;
  /** The least height of a box. */
  boxHeight: number;
}

/** Consecutive hops on one node, and the switches and router that follow them. */
interface Visit {
  node: string;
  rack: string | undefined;
  steps: Step[];
  underlay: Step[];
}

/** A column of boxes in a node. An open one ends before it has crossed the node. */
interface Leg {
  steps: Step[];
  upward: boolean;
  open: boolean;
}

const padding = 6;
const gap = 22;
const titleHeight = 18;
const legWidths = { least: 150, most: 290, besideRouter: 235 };
const routerWidth = 122;
const longestLeg = 9;

const minRows = 4;
const minUnderlayHeight = 30;
const maxSwitchWidth = 150;
/** The least and the most by which the distance between rows exceeds the least height of a box. */
const rowGaps = { least: 3, most: 26 };
/** A box grows to this share of the distance between rows, up to `maxBoxHeight`. */
const boxShare = 0.72;
const maxBoxHeight = 28;

const isRouter = ({ hop }: Step) => hop.kind === 'router';

function visitsOf(steps: readonly Step[], client: Hop | undefined): Visit[] {
  // A reply that was lost on its way never reaches the client's node, which is then drawn empty.
  const visits: Visit[] = client?.node ? [{ node: client.node, rack: client.rack, steps: [], underlay: [] }] : [];
  for (const step of steps) {
    const { node, rack } = step.hop;
    const last = visits.at(-1);
    if (last && !node) last.underlay.push(step);
    else if (last && last.node === node && last.underlay.length === 0) last.steps.push(step);
    else visits.push({ node: node ?? '', rack, steps: [step], underlay: [] });
  }
  return visits;
}

function legsOf({ steps, underlay }: Visit, position: number, visits: readonly Visit[]): Leg[] {
  const arrives = position > 0;
  const leaves = underlay.length > 0 || position < visits.length - 1;
  const open = steps.some(({ hop }) => hop.failure && hop.kind !== 'pod');
  // The packet turns within a node on its way to another node, or to another pod of the same one.
  const endsAtPod = steps.length > 2 && steps.at(-1)?.hop.kind === 'pod';
  const turnsToNode = arrives && leaves && steps.length > 1;
  const turnsLocally = !arrives && !leaves && (endsAtPod || steps.length > longestLeg);
  const turns = turnsToNode || turnsLocally;
  if (!turns) return [{ steps, upward: arrives, open }];
  const half = Math.ceil(steps.length / 2);
  return [
    { steps: steps.slice(0, half), upward: arrives, open: false },
    { steps: steps.slice(half), upward: !arrives, open: false },
  ];
}

const middleX = ({ x, width }: Rect) => x + width / 2;
const middleY = ({ y, height }: Rect) => y + height / 2;
const side = (box: Rect, other: Rect): Point => [other.x > box.x ? box.x + box.width : box.x, middleY(box)];
const end = (box: Rect, other: Rect): Point => [middleX(box), other.y > box.y ? box.y + box.height : box.y];

/** A line between the edges of two boxes, with one corner if they share neither a row nor a column. */
function connect(from: Rect, to: Rect): Point[] {
  if (Math.abs(middleY(from) - middleY(to)) < 1) return [side(from, to), side(to, from)];
  if (from.y > to.y) return connect(to, from).reverse();
  const start = end(from, to);
  const x = middleX(from);
  const isAbove = x > to.x && x < to.x + to.width;
  if (isAbove) return [start, [x, to.y]];
  return [start, [x, middleY(to)], side(to, from)];
}

/** A rack's rectangle, without the lower corners that a router occupies. */
function outlineOf({ x, y, width, height }: Rect, routers: readonly Rect[]): Point[] {
  const right = x + width;
  const bottom = y + height;
  const corner = (edge: number, inward: 1 | -1): Point[] => {
    const router = routers.find((box) => box.y < bottom && box.x < edge && edge < box.x + box.width);
    if (!router) return [[edge, bottom]];
    const cut = middleX(router) + inward * (router.width / 2 + 10);
    const top = router.y - padding;
    return [
      [edge, top],
      [cut, top],
      [cut, bottom],
    ];
  };
  return [[x, y], [right, y], ...corner(right, -1), ...corner(x, 1).reverse()];
}

/** `client` is the hop at which the connection starts. The result exceeds `space` rather than shrink its boxes. */
export function layOutPath(steps: readonly Step[], client: Hop | undefined, space: Space): PathLayout {
  const isReply = steps[0]?.hop.phase === 'reply';
  const visits = visitsOf(isReply ? steps.toReversed() : steps, client);
  const legs = visits.map(legsOf);
  const inset = visits.some(({ rack }) => rack) ? padding : 0;

  // A path that ends between nodes leaves room for the node that it did not reach.
  const unreached = visits.at(-1)?.underlay.length ? 1 : 0;
  const columns = legs.flat().length + unreached;
  const gaps = (visits.length - 1 + unreached) * gap + 2 * inset;
  const legWidth = Math.max(legWidths.least, Math.min(legWidths.most, (space.width - gaps) / columns));
  const width = Math.max(space.width, gaps + columns * legWidth);

  const routerBelow = legWidth < legWidths.besideRouter && steps.some(isRouter);
  const underlayHeight = Math.max(minUnderlayHeight, space.boxHeight);
  const underlayRow = visits.some(({ underlay }) => underlay.length > 0) ? underlayHeight + 2 * padding : 0;
  const below = underlayRow + inset + (routerBelow ? underlayHeight + padding : 0);

  const nodeTop = inset > 0 ? titleHeight : 0;
  const top = nodeTop + titleHeight;
  const rows = Math.max(minRows, ...legs.flat().map((leg) => leg.steps.length));
  const availableHeight = space.height - top - padding - below;
  // The last row needs only the height of its box.
  const fittingPitch = availableHeight / (rows - (1 - boxShare));
  const pitch = Math.max(space.boxHeight + rowGaps.least, Math.min(space.boxHeight + rowGaps.most, fittingPitch));
  const height = Math.max(space.boxHeight, Math.min(maxBoxHeight, pitch * boxShare));
  const span = (rows - 1) * pitch;
  const nodeBottom = top + span + height + padding;
  const rackBottom = nodeBottom + underlayRow + inset;

  /** The margins `left` and `right` leave room for the wire between the two legs of a node. */
  function placeLeg({ steps, upward, open }: Leg, x: number, { left, right }: { left: number; right: number }): Box[] {
    const distance = open ? pitch : span / Math.max(1, steps.length - 1);
    // An open leg starts where the packet entered it, which for a reply is its far end.
    const skipped = open && isReply ? rows - steps.length : 0;
    return steps.map((step, row) => {
      const offset = (row + skipped) * distance;
      return {
        ...step,
        x: x + left,
        y: top + (upward ? span - offset : offset),
        width: legWidth - left - right,
        height,
      };
    });
  }

  /** The router, or a switch within the rack, is at `middle`. Other switches are under the nodes. */
  function placeUnderlay({ underlay, rack }: Visit, middle: number): Box[] {
    const router = underlay.findIndex(isRouter);
    const besideRouter = router >= 0 && !routerBelow;
    const switchWidth = Math.min(maxSwitchWidth, besideRouter ? legWidth - routerWidth - 2 : legWidth - 2 * padding);
    const reach = (gap + legWidth) / 2 + (besideRouter ? 14 : 0);
    return underlay.map((step, i) => {
      const rackOffset = step.hop.rack === rack ? 0 : 1;
      const offset = router < 0 ? rackOffset : Math.sign(i - router);
      const width = i === router ? routerWidth : switchWidth;
      const y = i === router && routerBelow ? rackBottom + padding : nodeBottom + 2 * padding;
      return { ...step, x: middle + offset * reach - width / 2, y, width, height: underlayHeight };
    });
  }

  const boxes: Box[] = [];
  const nodes: Frame[] = [];
  const racks: Frame[] = [];
  function extendRack(name: string | undefined, left: number, right: number) {
    const rack = racks.at(-1);
    if (rack && rack.name === name) rack.width = Math.max(rack.width, right + inset - rack.x);
    else if (name) racks.push({ name, x: left - inset, y: 0, width: right - left + 2 * inset, height: rackBottom });
  }

  let x = inset + (width - gaps - columns * legWidth) / 2;
  for (const [position, visit] of visits.entries()) {
    const [first, second] = legs[position] as [Leg, Leg?];
    const right = x + (second ? 2 : 1) * legWidth;
    boxes.push(...placeLeg(first, x, { left: padding, right: second ? 2 * padding : padding }));
    if (second) boxes.push(...placeLeg(second, x + legWidth, { left: 2 * padding, right: padding }));
    nodes.push({ name: visit.node, x, y: nodeTop, width: right - x, height: nodeBottom - nodeTop });
    extendRack(visit.rack, x, right);
    x = right + gap;
    const between = placeUnderlay(visit, right + gap / 2);
    for (const box of between) {
      const nextNodeRight = box.x > right ? x + legWidth : 0;
      if (box.hop.rack) extendRack(box.hop.rack, x, Math.max(box.x + box.width, nextNodeRight));
    }
    boxes.push(...between);
  }

  boxes.sort((a, b) => a.index - b.index);
  return {
    width,
    height: nodeBottom + below,
    racks: racks.map((rack) => ({ ...rack, outline: outlineOf(rack, boxes.filter(isRouter)) })),
    nodes,
    boxes,
    wires: boxes.slice(0, -1).map((from, i) => ({ from, points: connect(from, boxes[i + 1] as Box) })),
  };
}
