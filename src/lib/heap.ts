/** Moves the item at `start` of a binary min-heap up or down to where it belongs, like Go's heap.Fix. */
export function fixHeap<T>(
  items: T[],
  start: number,
  less: (a: T, b: T) => boolean,
  onMove?: (item: T, position: number) => void,
): void {
  const item = items[start]!;
  let at = start;
  const swapWith = (other: number) => {
    items[at] = items[other]!;
    onMove?.(items[at]!, at);
    at = other;
  };
  while (at > 0 && less(item, items[(at - 1) >> 1]!)) swapWith((at - 1) >> 1);
  for (let left = 2 * at + 1; left < items.length; left = 2 * at + 1) {
    const child = left + 1 < items.length && less(items[left + 1]!, items[left]!) ? left + 1 : left;
    if (!less(items[child]!, item)) break;
    swapWith(child);
  }
  items[at] = item;
  onMove?.(item, at);
}
