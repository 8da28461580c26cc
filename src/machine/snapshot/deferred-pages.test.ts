import { afterEach, expect, test, vi } from 'vitest';
import { checksum } from '../../lib/encoding/checksum.ts';
import { openDeferredPages } from './deferred-pages.ts';

const file = Uint8Array.of(1, 2, 3, 4, 5, 6);
const part = file.slice(2, 4);

/** Each request takes the next body; undefined is a network error. */
function open(bodies: (Uint8Array<ArrayBuffer> | undefined)[]) {
  const next = () => {
    const body = bodies.shift();
    if (!body) throw new TypeError('offline');
    return body.buffer;
  };
  vi.stubGlobal('fetch', async () => ({ arrayBuffer: next }));
  vi.stubGlobal(
    'XMLHttpRequest',
    class {
      response?: ArrayBuffer;
      open() {}
      setRequestHeader() {}
      send() {
        this.response = next();
      }
    },
  );
  return openDeferredPages({ url: 'https://site.example/pages?1', checksum: checksum(file) });
}

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

test('a read retries after a network error and after wrong bytes', () => {
  expect(open([undefined, file.slice(0, 2), part]).read(2, 4, checksum(part))).toEqual(part);
});

test('the download retries after a network error and after a truncated file', async () => {
  vi.useFakeTimers();
  const download = open([undefined, part, file]).download();
  await vi.runAllTimersAsync();
  expect(await download).toEqual(file);
});

test('a server that ignores Range gets one request', async () => {
  vi.useFakeTimers();
  const bodies = [file, file];
  const pages = open(bodies);
  const download = pages.download();
  for (let i = 0; i < 2; i++) expect(pages.read(2, 4, checksum(part))).toEqual(part);
  await vi.runAllTimersAsync();
  expect(await download).toEqual(file);
  expect(bodies).toHaveLength(1);
});
