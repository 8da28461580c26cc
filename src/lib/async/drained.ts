type Listen = (event: 'drain' | 'close', listener: () => void) => unknown;

/** Resolves when more can be written, or never will be. */
export function drained(stream: { on: Listen; off: Listen }): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      stream.off('drain', done);
      stream.off('close', done);
      resolve();
    };
    stream.on('drain', done);
    stream.on('close', done);
  });
}
