/** How far to scroll an item into view, given how far its edges are past the viewport's start and end. */
function distance(start: number, end: number, position: 'nearest' | 'center' | 'start'): number {
  const fits = end <= start;
  if (position === 'start' || !fits) return start;
  return position === 'center' ? (start + end) / 2 : Math.min(start, Math.max(end, 0));
}

/** Like `scrollIntoView`, but moves only the nearest `.scroll` ancestor, and never a page that embeds this one. */
export function reveal(element: Element, block: Parameters<typeof distance>[2] = 'nearest'): void {
  const scroller = element.closest<HTMLElement>('.scroll');
  if (!scroller?.offsetWidth) return;
  const item = element.getBoundingClientRect();
  const box = scroller.getBoundingClientRect();
  const zoom = box.width / scroller.offsetWidth;
  const gap = (side: string) =>
    (Number.parseFloat(getComputedStyle(element).getPropertyValue(`scroll-margin-${side}`)) || 0) +
    (Number.parseFloat(getComputedStyle(scroller).getPropertyValue(`scroll-padding-${side}`)) || 0);
  const x = (at: number) => (at - box.left) / zoom - scroller.clientLeft;
  const y = (at: number) => (at - box.top) / zoom - scroller.clientTop;
  scroller.scrollBy(
    distance(
      Math.floor(x(item.left) - gap('left')),
      Math.ceil(x(item.right) + gap('right') - scroller.clientWidth),
      'nearest',
    ),
    distance(
      Math.floor(y(item.top) - gap('top')),
      Math.ceil(y(item.bottom) + gap('bottom') - scroller.clientHeight),
      block,
    ),
  );
}
