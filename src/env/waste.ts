// Has a thread's engine collect its waste. Left alone, each lets its heap grow to several times what is in use before it looks, and a page has a dozen of them.
//
// No call asks for that. But engines look for waste when much memory was asked for, and memory that is never touched costs none.

/** Real ms. */
const period = 30_000;

export function collectWaste(): void {
  try {
    void new ArrayBuffer(128 << 20);
  } catch {
    // an engine that cannot give so much has looked for waste already
  }
}

/** For as long as the worker lives. */
export function collectWasteRegularly(): void {
  // not all workers at the same moment
  setTimeout(() => setInterval(collectWaste, period), Math.random() * period);
}

/** For the page's own thread, where that takes a tenth of a second in small steps: gives what is told of work, counted in events, and collects when there was enough of it. */
export function collectWasteAfterWork(): (events: number) => void {
  let done = 0;
  let isDue = false;
  return (events) => {
    done += events;
    if (done < 2000 || isDue) return;
    isDue = true;
    setTimeout(() => {
      [done, isDue] = [0, false];
      collectWaste();
    }, period / 2);
  };
}
