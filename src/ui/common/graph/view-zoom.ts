import type { Size } from './layout.ts';

/**
 * The CSS zoom of a two-column view that is designed for `base`. It grows with the pane, up to `max`. It shrinks only
 * in a pane that is too short to stack the columns, so that they stay side by side.
 */
export function viewZoom({ width, height }: Size, base: Size, max: number): number {
  if (height < 280 && width > 560 && width <= 760) return 0.85;
  return Math.max(1, Math.min(width / base.width, height / base.height, max));
}
