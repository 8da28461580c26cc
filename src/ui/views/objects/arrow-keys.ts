// Makes the buttons inside an element one tab stop, with arrow keys moving to the nearest button in their direction.

type Direction = 'left' | 'right' | 'up' | 'down';

const directions: Readonly<Record<string, Direction>> = {
  ArrowLeft: 'left',
  ArrowRight: 'right',
  ArrowUp: 'up',
  ArrowDown: 'down',
};

/** Undefined if `to` is not in that direction. A sideways gap counts four times. */
function distanceBetween(from: DOMRect, to: DOMRect, direction: Direction): number | undefined {
  const gaps = {
    right: to.left - from.right,
    left: from.left - to.right,
    down: to.top - from.bottom,
    up: from.top - to.bottom,
  };
  const ahead = gaps[direction];
  if (ahead <= -1) return undefined;
  const isVertical = direction === 'up' || direction === 'down';
  const sideways = isVertical ? Math.max(gaps.right, gaps.left) : Math.max(gaps.down, gaps.up);
  return ahead + 4 * Math.max(0, sideways + 1);
}

/** A Svelte attachment. The buttons must be rendered with tabindex="-1". */
export function arrowKeys(root: HTMLElement): () => void {
  let stop: HTMLElement | null = null;
  const setStop = (button: HTMLElement | null) => {
    stop?.setAttribute('tabindex', '-1');
    button?.setAttribute('tabindex', '0');
    stop = button;
  };
  const keepStop = () => {
    if (!stop?.isConnected) setStop(root.querySelector('button'));
  };

  function onkeydown(event: KeyboardEvent) {
    const direction = directions[event.key];
    if (!direction || !stop || event.altKey || event.metaKey || event.ctrlKey) return;
    event.preventDefault();
    event.stopPropagation();
    const from = stop.getBoundingClientRect();
    const candidates: { button: HTMLElement; distance: number }[] = [];
    for (const button of root.querySelectorAll('button')) {
      const distance = distanceBetween(from, button.getBoundingClientRect(), direction);
      if (distance !== undefined) candidates.push({ button, distance });
    }
    candidates.sort((a, b) => a.distance - b.distance)[0]?.button.focus();
  }

  const listeners = new AbortController();
  root.addEventListener('keydown', onkeydown, { signal: listeners.signal });
  root.addEventListener('focusin', ({ target }) => setStop(target as HTMLElement), { signal: listeners.signal });
  const observer = new MutationObserver(keepStop);
  observer.observe(root, { childList: true, subtree: true });
  keepStop();
  return () => {
    listeners.abort();
    observer.disconnect();
  };
}
