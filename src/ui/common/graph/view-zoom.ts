import type { Size } from './layout.ts';

const shrunkZoom = 0.85;

/**
 * The CSS zoom of a two-column view that is designed for `base`. It grows with the pane, up to `max`. It shrinks only
 * in a pane that is too short to stack the columns, so that they stay side by side.
 */
export function viewZoom({ width, height }: Size, base: Size, max: number): number {
  const isTooShortToStack = height < 280;
  const fitsOnlyWhenShrunk = width > 560 && width <= 760;
  if (isTooShortToStack && fitsOnlyWhenShrunk) return shrunkZoom;
  return Math.max(1, Math.min(width / base.width, height / base.height, max));
}
