// Downloads the snapshot pages that a node started without. Runs in the emulator's Web Worker.
//
// The emulator cannot suspend an instruction, so a page that is needed before the download ends is fetched with a
// synchronous range request. If that fails, the whole file is requested: some hosts and proxies slice the gzip stream.
// Invariants: only verified bytes are returned; failures are reported and retried forever, so the guest never crashes.

import { reportDownload } from '../../../base/env/download-status.ts';
import { downloadCauses } from '../../../base/env/file-response.ts';
import { realNow, ScaledClock } from '../../../base/env/scaled-clock.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import type { DeferredPages } from './cold-pages.ts';

export interface RemoteFile {
  url: string;
  checksum: number;
  /** Set if the node also started without cold-pages.bin, except for the bytes before `from`. `to` is its size. */
  coldPages?: { url: string; checksum: number; from: number; to: number } | undefined;
}

/** Background downloads begin this long after the nodes start, which leaves the connection to the first pods. */
export const backgroundDelayMs = 10_000;
const maxBackoffMs = 300_000;
const rangeTimeoutMs = 15_000;
const wholeTimeoutMs = 120_000;
/** The backoff of a blocking read. Its limit is higher after a wrong file, which costs a whole download each time. */
const readBackoffMs = { base: 125, max: 5000, maxAfterWrongFile: 30_000 };

export function openDeferredPages(file: RemoteFile): DeferredPages {
  const rest = openRemoteFile('deferred-pages.bin', file, backgroundDelayMs);
  if (!file.coldPages) return rest;
  // The first pods need these pages, so they are downloaded while the node registers.
  const early = openRemoteFile('cold-pages.bin', file.coldPages, 0);
  const start = file.coldPages.from;
  const length = file.coldPages.to - start;
  /** Set between the ends of the two downloads. */
  let earlyBytes: Uint8Array | undefined;
  async function downloadEarly(): Promise<Uint8Array> {
    earlyBytes = (await early.download()).subarray(start);
    return earlyBytes;
  }
  return {
    read(from, to, sum) {
      if (from >= length) return rest.read(from - length, to - length, sum);
      return earlyBytes?.subarray(from, to) ?? early.read(start + from, start + to, sum);
    },
    async download() {
      const parts = await Promise.all([downloadEarly(), rest.download()]);
      earlyBytes = undefined;
      return concat(parts);
    },
  };
}

function openRemoteFile(name: string, file: RemoteFile, downloadDelayMs: number): DeferredPages {
  /** Set if `read` has received the whole file, until `download` hands it over. */
  let whole: Uint8Array | undefined;
  const verified = (bytes: Uint8Array | undefined, sum: number) =>
    bytes && checksum(bytes) === sum ? bytes : undefined;
  return {
    read(from, to, sum) {
      if (whole) return whole.subarray(from, to);
      for (let attempt = 1; ; attempt++) {
        // Under the file's own URL, the HTTP cache would queue these requests behind the background download.
        const range = getSync(`${file.url}&range`, attempt * rangeTimeoutMs, `bytes=${from}-${to - 1}`);
        let bytes = verified(range.body, sum);
        whole = bytes ? undefined : verified(range.body, file.checksum);
        let last = range;
        if (!bytes && !whole) {
          // The nodes share each attempt through the HTTP cache, and the next one cannot get a cached failure.
          last = getSync(`${file.url}&whole=${attempt}`, attempt * wholeTimeoutMs);
          whole = verified(last.body, file.checksum);
        }
        bytes ??= whole?.subarray(from, to);
        if (bytes) {
          if (attempt > 1) reportDownload({ blocked: '' });
          return bytes;
        }
        reportDownload({ blocked: `node/${name}: ${last.cause}` });
        const maxDelay = last.body ? readBackoffMs.maxAfterWrongFile : readBackoffMs.max;
        block(Math.min(readBackoffMs.base * 2 ** attempt, maxDelay));
      }
    },
    async download() {
      const clock = new ScaledClock();
      for (let failures = 0; ; failures++) {
        const delay = failures === 0 ? downloadDelayMs : Math.min(backgroundDelayMs * 2 ** failures, maxBackoffMs);
        await new Promise<void>((resolve) => clock.after(delay, resolve));
        // the nodes share one download through the HTTP cache; a retry must not get a damaged copy from it
        const cache = failures === 0 ? 'default' : 'reload';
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

/** `cause` explains the failure if there is no `body`, or a wrong one. */
function getSync(url: string, timeout: number, range?: string): { body?: Uint8Array; cause: string } {
  const request = new XMLHttpRequest();
  request.open('GET', url, false);
  if (range) {
    request.setRequestHeader('Range', range);
    request.setRequestHeader('Cache-Control', 'no-cache');
  }
  request.responseType = 'arraybuffer';
  request.timeout = timeout;
  try {
    request.send();
  } catch {
    return { cause: downloadCauses.unreachable };
  }
  if (request.status >= 300) return { cause: downloadCauses.status(request.status) };
  const isHtml = request.getResponseHeader('content-type')?.includes('html');
  return { body: new Uint8Array(request.response), cause: isHtml ? downloadCauses.webPage : downloadCauses.mismatch };
}

function block(milliseconds: number): void {
  try {
    // the SharedArrayBuffer constructor needs cross-origin isolation, which static hosts lack
    const { buffer } = new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true });
    Atomics.wait(new Int32Array(buffer), 0, 0, milliseconds);
  } catch {
    const end = realNow() + milliseconds;
    while (realNow() < end) {
      // Busy-wait, because the thread cannot sleep.
    }
  }
}
