// Measures whether elements are in view. `measure` runs in the page, so it cannot use anything outside itself.

export interface Query {
  selector: string;
  /** A regular expression for the element's aria-label, text or title. */
  name?: string;
}

export interface Target {
  category: 'objects' | 'controls' | 'tasks' | 'views';
  label: string;
  /** The `data-pane` to search. Default: the page. */
  pane?: string;
  /** Each query needs a match that is in view. */
  queries: Query[];
}

/** For each target, why it is not in view, or '' if it is. */
export function measure(targets: Target[]): string[] {
  const minimumShare = 0.9;

  function problemOf(element: Element): string {
    const box = element.getBoundingClientRect();
    let [left, top] = [Math.max(box.left, 0), Math.max(box.top, 0)];
    let [right, bottom] = [Math.min(box.right, innerWidth), Math.min(box.bottom, innerHeight)];
    for (let parent = element.parentElement; parent; parent = parent.parentElement) {
      const { overflowX, overflowY } = getComputedStyle(parent);
      const clip = parent.getBoundingClientRect();
      if (overflowX !== 'visible') [left, right] = [Math.max(left, clip.left), Math.min(right, clip.right)];
      if (overflowY !== 'visible') [top, bottom] = [Math.max(top, clip.top), Math.min(bottom, clip.bottom)];
    }
    if (Math.max(0, right - left) * Math.max(0, bottom - top) <= minimumShare * box.width * box.height) {
      const beyond = {
        below: box.bottom - bottom,
        above: top - box.top,
        right: box.right - right,
        left: left - box.left,
      };
      const [side, pixels] = Object.entries(beyond).reduce((a, b) => (b[1] > a[1] ? b : a));
      return `${Math.round(pixels)} px ${side}`;
    }
    for (const share of [0.5, 0.2, 0.8]) {
      const hit = document.elementFromPoint(left + (right - left) * share, top + (bottom - top) * share);
      // An element with `pointer-events: none` yields its ancestor.
      if (hit && !element.contains(hit) && !hit.contains(element))
        return `covered by ${hit.closest('[aria-label]')?.ariaLabel ?? hit.localName}`;
    }
    return '';
  }

  const namesOf = (element: Element) => [element.ariaLabel, element.textContent, element.getAttribute('title')];

  return targets.map(({ pane, queries }) => {
    const root = pane ? document.querySelector(`[data-pane="${pane}"]`) : document.body;
    const misses = queries.flatMap(({ selector, name = '' }) => {
      const problems = [...(root?.querySelectorAll(selector) ?? [])]
        .filter((each) => namesOf(each).some((text) => new RegExp(name).test(text?.trim() ?? '')))
        .filter((each) => each.checkVisibility({ visibilityProperty: true }) && !each.closest('[inert]'))
        .map(problemOf);
      return problems.includes('') ? [] : [problems[0] ?? 'not drawn'];
    });
    if (misses.length === 0) return '';
    const worst = misses.sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))[0];
    const count = queries.length > 1 ? ` (${misses.length} of ${queries.length})` : '';
    return `${worst}${count}; ${pane ?? 'page'} is ${root?.clientHeight ?? 0} px high`;
  });
}
