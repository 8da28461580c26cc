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
  while (at > 0) {
    const parent = (at - 1) >> 1;
    if (!less(item, items[parent]!)) break;
    swapWith(parent);
  }
  for (let left = 2 * at + 1; left < items.length; left = 2 * at + 1) {
    const right = left + 1;
    const isRightSmaller = right < items.length && less(items[right]!, items[left]!);
    const child = isRightSmaller ? right : left;
    if (!less(items[child]!, item)) break;
    swapWith(child);
  }
  items[at] = item;
  onMove?.(item, at);
}
