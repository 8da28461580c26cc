// Combines a container's log with its attached output, printing each byte once.

import { concat } from '../../../base/lib/encoding/bytes.ts';

const maxOverlapBytes = 65_536;

type Print = (data: Uint8Array) => void;

export class AttachOutput {
  #buffered: { data: Uint8Array; print: Print }[] | undefined = [];

  /** Wraps a printer to buffer output until `release`. */
  through(print: Print): Print {
    return (data) => {
      if (this.#buffered) this.#buffered.push({ data, print });
      else print(data);
    };
  }

  /** Prints a log fetched after attaching, and then the buffered output that it lacks. */
  release(log: Uint8Array, print: Print): void {
    const buffered = this.#buffered ?? [];
    this.#buffered = undefined;
    if (log.length > 0) print(log);
    let alreadyPrinted = overlap(log, concat(buffered.map(({ data }) => data)));
    for (const { data, print: printHeld } of buffered) {
      const rest = data.subarray(Math.min(alreadyPrinted, data.length));
      alreadyPrinted = Math.max(0, alreadyPrinted - data.length);
      if (rest.length > 0) printHeld(rest);
    }
  }
}

/** The length of the longest suffix of `log` that is a prefix of `after`. */
function overlap(log: Uint8Array, after: Uint8Array): number {
  for (let length = Math.min(log.length, after.length, maxOverlapBytes); length > 0; length--) {
    const start = log.length - length;
    let i = 0;
    while (i < length && log[start + i] === after[i]) i++;
    if (i === length) return length;
  }
  return 0;
}
