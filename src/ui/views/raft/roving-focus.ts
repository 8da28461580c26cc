// An attachment that makes the buttons of a figure one tab stop. Left and Right follow the document order; Up and Down
// go to the nearest button in that direction.

const sidewaysWeight = 3;

export function rovingFocus(figure: HTMLElement): () => void {
  let current: HTMLElement | undefined;
  const buttons = () => [...figure.querySelectorAll<HTMLElement>('button:enabled')];

  function update() {
    const all = buttons();
    current = all.find((each) => each === document.activeElement) ?? all.find((each) => each === current) ?? all[0];
    for (const button of all) button.tabIndex = button === current ? 0 : -1;
  }

  function move(event: KeyboardEvent) {
    const all = buttons();
    const from = event.target as HTMLElement;
    const at = all.indexOf(from);
    const index = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: -1 }[event.key];
    const direction = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (index !== undefined) all.at(index % all.length)?.focus();
    else if (direction) nearest(from, all, direction)?.focus();
    else return;
    event.preventDefault();
  }

  const observer = new MutationObserver(update);
  observer.observe(figure, { childList: true, subtree: true, attributeFilter: ['disabled'] });
  figure.addEventListener('focusin', update);
  figure.addEventListener('keydown', move);
  update();
  return () => observer.disconnect();
}

function nearest(from: HTMLElement, all: HTMLElement[], direction: number): HTMLElement | undefined {
  const origin = from.getBoundingClientRect();
  const candidates: { button: HTMLElement; distance: number }[] = [];
  for (const button of all) {
    const { x, y } = button.getBoundingClientRect();
    const ahead = (y - origin.y) * direction;
    const sideways = Math.abs(x - origin.x);
    if (ahead > origin.height / 2) candidates.push({ button, distance: ahead + sidewaysWeight * sideways });
  }
  return candidates.sort((a, b) => a.distance - b.distance)[0]?.button;
}
