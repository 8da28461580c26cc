import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { sameBytes, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { rewriteLinks } from './proxy-links.ts';

const link = '<a href="/a">';
const longTag = `${link}<img src=${'A'.repeat(12e6)}>`;

test.each([
  ['is huge', toBytes(longTag), {}],
  ['is huge once decompressed', gzipSync(longTag), { 'content-encoding': 'gzip' }],
  ['is not the gzip that it claims to be', toBytes(link), { 'content-encoding': 'gzip' }],
])('passes on HTML that %s', async (_, bytes, headers) => {
  const response = await rewriteLinks(new Response(new Uint8Array(bytes), { headers }), '/proxy', 'web');
  expect(Object.fromEntries(response.headers)).toEqual(headers);
  expect(sameBytes(new Uint8Array(await response.arrayBuffer()), bytes)).toBe(true);
});

test('streams endless HTML until the client cancels', async () => {
  const chunk = toBytes(link.repeat(10_000));
  const cancel = vi.fn();
  const endless = new ReadableStream({ pull: (controller) => controller.enqueue(chunk), cancel });
  const reader = (await rewriteLinks(new Response(endless), '/proxy', 'web')).body!.getReader();
  expect(sameBytes((await reader.read()).value!, chunk)).toBe(true);
  await reader.cancel();
  expect(cancel).toHaveBeenCalled();
});
