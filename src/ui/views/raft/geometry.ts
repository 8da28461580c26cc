// Positions in the ring of members, in pixels.

interface Point {
  x: number;
  y: number;
}

/** The radius of the ring that shows a member's election timer. */
export const radius = 26;
const rimGap = 5;
/** Leaves room for a member and its badge. */
const margin = { x: 40, y: 44 };

/** Places members at the corners of a regular polygon, stretched to fill the area. */
export function placeMembers<T>(members: readonly T[], width: number, height: number): (T & Point)[] {
  const angleOf = (i: number) => (2 * Math.PI * i) / members.length;
  const stretch = (project: (angle: number) => number, i: number, size: number) => {
    const all = members.map((_, each) => project(angleOf(each)));
    const min = Math.min(...all);
    const range = Math.max(...all) - min;
    if (range < 0.01) return 0;
    const fraction = (project(angleOf(i)) - min) / range;
    return (fraction - 0.5) * size;
  };
  return members.map((member, i) => ({
    ...member,
    x: width / 2 + stretch(Math.sin, i, width - 2 * margin.x),
    y: height / 2 - stretch(Math.cos, i, Math.min(height, width * 1.1) - 2 * margin.y),
  }));
}

/** The point at `fraction` of the way between the rims of two members, moved to the right by `offset`. */
export function along(from: Point, to: Point, fraction: number, offset: number): Point & { angle: number } {
  const rim = radius + rimGap;
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const distance = rim + (Math.hypot(to.x - from.x, to.y - from.y) - 2 * rim) * fraction;
  return {
    x: from.x + Math.cos(angle) * distance - Math.sin(angle) * offset,
    y: from.y + Math.sin(angle) * distance + Math.cos(angle) * offset,
    angle: (angle * 180) / Math.PI,
  };
}
