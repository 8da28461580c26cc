// Has a worker's engine collect its waste. Left alone, each lets its heap grow to several times what is in use before it looks, and a page has a dozen of them.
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
