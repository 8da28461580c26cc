// Downloads the snapshot pages that a node started without. Runs in the emulator's Web Worker.
//
// The emulator cannot suspend an instruction, so a page that is needed before the download ends is fetched with a
// synchronous range request.
// Invariants: only verified bytes are returned; failures are retried forever, so the guest waits and never crashes.

import { reportDownload } from '../../env/download-status.ts';
import { realNow, ScaledClock } from '../../env/scaled-clock.ts';
import { checksum } from '../../lib/encoding/checksum.ts';
import type { DeferredPages } from './cold-pages.ts';

export interface RemoteFile {
  url: string;
  checksum: number;
}

/** Background downloads begin this long after the nodes start, which leaves the connection to the first pods. */
export const backgroundDelayMs = 10_000;
const maxBackoffMs = 300_000;
const rangeTimeoutMs = 15_000;

export function openDeferredPages(file: RemoteFile): DeferredPages {
  /** Set if the server ignored a Range header, until `download` hands it over. */
  let whole: Uint8Array | undefined;
  const verified = (bytes: Uint8Array | undefined, sum: number) =>
    bytes && checksum(bytes) === sum ? bytes : undefined;
  return {
    read(from, to, sum) {
      if (whole) return whole.subarray(from, to);
      for (let attempt = 1; ; attempt++) {
        const body = getRange(file.url, from, to, attempt * rangeTimeoutMs);
        whole = verified(body, file.checksum);
        const bytes = whole?.subarray(from, to) ?? verified(body, sum);
        if (bytes) {
          if (attempt > 1) reportDownload('unblocked');
          return bytes;
        }
        reportDownload('blocked');
        block(Math.min(250 * attempt, 5000));
      }
    },
    async download() {
      const clock = new ScaledClock();
      for (let delay = backgroundDelayMs; ; delay = Math.min(2 * delay, maxBackoffMs)) {
        await new Promise<void>((resolve) => clock.after(delay, resolve));
        // the nodes share one download through the HTTP cache; a retry must not get a damaged copy from it
        const cache = delay === backgroundDelayMs ? 'default' : 'reload';
        const bytes = whole ?? verified(await get(file.url, cache), file.checksum);
        if (!bytes) continue;
        whole = undefined;
        return bytes;
      }
    },
  };
}

async function get(url: string, cache: RequestCache): Promise<Uint8Array | undefined> {
  try {
    return new Uint8Array(await (await fetch(url, { cache })).arrayBuffer());
  } catch {
    return undefined;
  }
}

function getRange(url: string, from: number, to: number, timeout: number): Uint8Array | undefined {
  const request = new XMLHttpRequest();
  // under the same URL, the HTTP cache would queue this request behind the background download
  request.open('GET', `${url}&range`, false);
  request.setRequestHeader('Range', `bytes=${from}-${to - 1}`);
  request.setRequestHeader('Cache-Control', 'no-cache');
  request.responseType = 'arraybuffer';
  request.timeout = timeout;
  try {
    request.send();
    return new Uint8Array(request.response);
  } catch {
    return undefined;
  }
}

function block(milliseconds: number): void {
  try {
    // the SharedArrayBuffer constructor needs cross-origin isolation, which static hosts lack
    const { buffer } = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
    Atomics.wait(new Int32Array(buffer), 0, 0, milliseconds);
  } catch {
    for (const end = realNow() + milliseconds; realNow() < end; );
  }
}
