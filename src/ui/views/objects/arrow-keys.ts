// Makes the buttons inside an element one tab stop, with arrow keys moving to the nearest button in their direction.

const directions: Readonly<Record<string, readonly [x: number, y: number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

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
    const [x, y] = direction;
    const from = stop.getBoundingClientRect();
    const candidates = [...root.querySelectorAll('button')].flatMap((button) => {
      const to = button.getBoundingClientRect();
      const [right, left, below, above] = [
        to.left - from.right,
        from.left - to.right,
        to.top - from.bottom,
        from.top - to.bottom,
      ];
      const ahead = x > 0 ? right : x < 0 ? left : y > 0 ? below : above;
      const crossDistance = x === 0 ? Math.max(0, right + 1, left + 1) : Math.max(0, below + 1, above + 1);
      return ahead > -1 ? { button, distance: ahead + 4 * crossDistance } : [];
    });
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
