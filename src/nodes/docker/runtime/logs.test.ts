import type { IncomingMessage } from 'node:http';
import { PassThrough, Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { LogLine, LogOptions } from '../../../kubernetes/cri/runtime.ts';
import { followToEnd, logLines } from './logs.ts';

test("a terminal's log has a record for each part of a long line, and for an unfinished one", async () => {
  const [first, second] = ['2026-01-01T00:00:01.000000001Z', '2026-01-01T00:00:02.000000002Z'];
  const chunks = [`${first} a lo${first} ng `, `line\r\n${second} $ `].map((text) => Buffer.from(text));
  const records = [];
  for await (const { timestamp, content } of logLines(Readable.from(chunks) as IncomingMessage, true))
    records.push([timestamp, new TextDecoder().decode(content)]);
  expect(records).toEqual([
    [first, 'a lo'],
    [first, 'ng line\r\n'],
    [second, '$ '],
  ]);
});

test("a terminal's line that never ends is not held back", async () => {
  const chunks = new PassThrough();
  const lines = logLines(chunks as Readable as IncomingMessage, true);
  chunks.write('2026-01-01T00:00:01Z one2026-01-01T00:00:01Z two');
  expect(new TextDecoder().decode((await lines.next()).value.content)).toBe('one');
});

test.each([
  [0, 0],
  [0, 1],
  [0, 2],
  [0, 3],
  [0, 4],
  [2, 3],
])('a log that is followed from line %i and ends before line %i is completed', async (from, to) => {
  const lines = ['1.000000001', '1.000000002', '1.000000002', '2.000000000'].map(
    (seconds, i): LogLine => ({
      timestamp: `2026-01-01T00:00:0${seconds}Z`,
      stream: 'stdout',
      content: Uint8Array.of(i),
    }),
  );
  async function* read({ follow, sinceTime = 0 }: LogOptions) {
    yield* follow ? lines.slice(from, to) : lines.filter(({ timestamp }) => Date.parse(timestamp) >= sinceTime);
  }
  const followed = [];
  for await (const line of followToEnd(read, { follow: true })) followed.push(line);
  expect(followed).toEqual(lines.slice(from));
});

test.each([1, 2, 3, 4, 5])('identical parts of a long line come once each if the stream ends after %i', async (to) => {
  const lines = [...'AB-A.'].map(
    (part): LogLine => ({
      timestamp: `2026-01-01T00:00:0${part === '-' ? 2 : 1}.000000000Z`,
      stream: part === '-' ? 'stderr' : 'stdout',
      content: Buffer.from(part),
    }),
  );
  async function* read({ follow, sinceTime = 0 }: LogOptions) {
    const first = lines.findIndex(({ timestamp }) => Date.parse(timestamp) >= sinceTime);
    yield* follow ? lines.slice(0, to) : lines.slice(first);
  }
  const followed = [];
  for await (const line of followToEnd(read, { follow: true })) followed.push(line);
  expect(followed).toEqual(lines);
});
