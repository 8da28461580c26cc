// Measures the boxes that CSS laid out in the cluster view, so that links can be drawn between them.

import type { Attachment } from 'svelte/attachments';

export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

/** Measuring stops after this many unchanged frames. */
const stillFrames = 4;

export class Geometry {
  boxes = $state.raw<ReadonlyMap<string, Box>>(new Map());
  width = $state(0);
  height = $state(0);
  readonly #elements = new Map<string, HTMLElement>();
  readonly #anchors = new Map<string, Attachment<HTMLElement>>();
  #root: HTMLElement | undefined;
  #framesLeft = 0;
  #isFollowing = false;

  /** The element everything is measured in. */
  root: Attachment<HTMLElement> = (element) => {
    this.#root = element;
    const observer = new ResizeObserver(() => this.settle());
    observer.observe(element);
    this.settle();
    return () => {
      observer.disconnect();
      this.#root = undefined;
    };
  };

  /** Registers an element as a link endpoint. Cached by key, so that updating a card does not remeasure it. */
  anchor(key: string): Attachment<HTMLElement> {
    const known = this.#anchors.get(key);
    if (known) return known;
    const anchor: Attachment<HTMLElement> = (element) => {
      this.#elements.set(key, element);
      this.settle();
      return () => {
        if (this.#elements.get(key) === element) this.#elements.delete(key);
        this.#anchors.delete(key);
        this.settle();
      };
    };
    this.#anchors.set(key, anchor);
    return anchor;
  }

  /** Sets whether links end at moving elements, which must then be measured in every frame. */
  follow(wanted: boolean): void {
    this.#isFollowing = wanted;
    this.settle();
  }

  /** Measures in the next frame; while following, for as long as something moves. */
  settle(): void {
    const frame = () => {
      this.#framesLeft = this.#measure() ? stillFrames : this.#framesLeft - 1;
      if (!this.#isFollowing) this.#framesLeft = 0;
      else if (this.#framesLeft === 0 && this.#isAnimated()) this.#framesLeft = stillFrames;
      if (this.#framesLeft > 0) requestAnimationFrame(frame);
    };
    if (this.#framesLeft === 0) requestAnimationFrame(frame);
    this.#framesLeft = stillFrames;
  }

  /** On a busy machine an animation may start late. */
  #isAnimated(): boolean {
    const anchors = [...this.#elements.values()];
    return (this.#root?.getAnimations({ subtree: true }) ?? []).some(({ effect, playState }) => {
      const { target, pseudoElement } = effect as KeyframeEffect;
      return playState === 'running' && !pseudoElement && anchors.some((anchor) => target?.contains(anchor));
    });
  }

  /** Whether anything has moved. */
  #measure(): boolean {
    const root = this.#root;
    if (!root) return false;
    const origin = root.getBoundingClientRect();
    // Coordinates inside a zoomed element are unscaled.
    const zoom = origin.width / (root.offsetWidth || origin.width) || 1;
    const boxes = new Map<string, Box>();
    for (const [key, element] of this.#elements) {
      const rect = element.getBoundingClientRect();
      boxes.set(key, {
        x: (rect.left - origin.left) / zoom,
        y: (rect.top - origin.top) / zoom,
        width: rect.width / zoom,
        height: rect.height / zoom,
      });
    }
    this.width = origin.width / zoom;
    this.height = origin.height / zoom;
    if (!changed(this.boxes, boxes)) return false;
    this.boxes = boxes;
    return true;
  }
}

function changed(a: ReadonlyMap<string, Box>, b: ReadonlyMap<string, Box>): boolean {
  if (a.size !== b.size) return true;
  for (const [key, box] of b) {
    const other = a.get(key);
    if (!other || other.x !== box.x || other.y !== box.y || other.width !== box.width || other.height !== box.height)
      return true;
  }
  return false;
}

/** An arc over the tops of two boxes in a row. */
export function arcPath(a: Box, b: Box): string {
  const x1 = a.x + a.width / 2;
  const x2 = b.x + b.width / 2;
  const top = Math.min(a.y, b.y);
  const rise = Math.min(22, 8 + Math.abs(x2 - x1) / 18);
  return `M${x1} ${a.y}C${x1} ${top - rise} ${x2} ${top - rise} ${x2} ${b.y}`;
}

/** A polyline with rounded corners. */
export function trackPath(points: readonly (readonly [number, number])[], radius = 7): string {
  let d = '';
  for (const [i, [x, y]] of points.entries()) {
    const before = points[i - 1];
    const after = points[i + 1];
    if (!before) {
      d = `M${x} ${y}`;
    } else if (!after) {
      d += `L${x} ${y}`;
    } else {
      const [inX, inY] = toward([x, y], before, radius);
      const [outX, outY] = toward([x, y], after, radius);
      d += `L${inX} ${inY}Q${x} ${y} ${outX} ${outY}`;
    }
  }
  return d;
}

function toward(from: readonly [number, number], to: readonly [number, number], max: number): [number, number] {
  const dx = to[0] - from[0];
  const dy = to[1] - from[1];
  const length = Math.hypot(dx, dy) || 1;
  const share = Math.min(max, length / 2) / length;
  return [from[0] + dx * share, from[1] + dy * share];
}

const middle = (box: Box): [number, number] => [box.x + box.width / 2, box.y + box.height / 2];

/**
 * The path from the API server to another process: direct to a neighbour, otherwise along the track below the control
 * plane. `enter` is where it meets the top edge, as a fraction of the width.
 */
export function serverTrack(server: Box, other: Box, track: number, neighbour: boolean, enter = 0.5): string {
  const [serverX, serverY] = middle(server);
  const y = middle(other)[1];
  const isBelow = other.y >= server.y + server.height;
  const x = other.x + other.width * (isBelow ? enter : 0.5);
  // The path goes down to the track, along it, and down again.
  if (isBelow)
    return Math.abs(serverX - x) < 4
      ? `M${serverX} ${server.y + server.height}L${x} ${other.y}`
      : trackPath([
          [serverX, server.y + server.height],
          [serverX, track],
          [x, track],
          [x, other.y],
        ]);
  const isAbove = other.y + other.height <= server.y;
  if (isAbove) {
    const lane = other.y + other.height + 8;
    const exitX = server.x + server.width * 0.85;
    return trackPath([
      [exitX, server.y],
      [exitX, lane],
      [x, lane],
      [x, other.y + other.height],
    ]);
  }
  const right = x > serverX;
  const edge = right ? other.x : other.x + other.width;
  const rise = edge + (right ? -12 : 12);
  if (neighbour) {
    const from = right ? server.x + server.width : server.x;
    return trackPath([
      [from, serverY],
      [rise, serverY],
      [rise, y],
      [edge, y],
    ]);
  }
  const offset = right ? 10 : -10;
  return trackPath([
    [serverX + offset, server.y + server.height],
    [serverX + offset, track],
    [rise, track],
    [rise, y],
    [edge, y],
  ]);
}

/** From the API server to a node that has others above it: down the gap on their left. */
export function sideTrack(server: Box, node: Box, track: number): string {
  const [x] = middle(server);
  const [, y] = middle(node);
  const gap = node.x - 14;
  return trackPath([
    [x, server.y + server.height],
    [x, track],
    [gap, track],
    [gap, y],
    [node.x, y],
  ]);
}
