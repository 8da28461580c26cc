type Listen = (event: 'drain' | 'close', listener: () => void) => unknown;

/** Resolves on drain or close. */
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
