/** Like `scrollIntoView`, but moves only the nearest `.scroll` ancestor, and not what contains that. */
export function reveal(element: Element, block: ScrollLogicalPosition = 'nearest'): void {
  const outer = new Map<Element, number>();
  for (let at = element.closest('.scroll')?.parentElement; at; at = at.parentElement) outer.set(at, at.scrollTop);
  element.scrollIntoView({ block, inline: 'nearest' });
  for (const [ancestor, top] of outer) ancestor.scrollTop = top;
}
