/** Like `scrollIntoView`, but moves only the nearest `.scroll` ancestor, and not what contains that. */
export function reveal(element: Element, block: ScrollLogicalPosition = 'nearest'): void {
  const scroller = element.closest('.scroll');
  const fits = !scroller || element.clientHeight <= scroller.clientHeight;
  const outer = new Map<Element, number>();
  for (let at = scroller?.parentElement; at; at = at.parentElement) outer.set(at, at.scrollTop);
  element.scrollIntoView({ block: fits ? block : 'start', inline: 'nearest' });
  for (const [ancestor, top] of outer) ancestor.scrollTop = top;
}
