import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { logLines } from './logs.ts';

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
