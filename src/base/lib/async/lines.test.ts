import { PassThrough, Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { linesOf } from './lines.ts';

test('joins lines that span chunks, and skips blank ones', async () => {
  const chunks = ['a', 'b\r\n\r\nc\n', 'd'].map((text) => Buffer.from(text));
  const lines: string[] = [];
  for await (const line of linesOf(Readable.from(chunks, { objectMode: false }))) lines.push(line.trim());
  expect(lines).toEqual(['ab', 'c', 'd']);
});

test('closes a response that is no longer read, so that it cannot fail later', async () => {
  const response = new PassThrough();
  response.write('first\n');
  const lines = linesOf(response);
  await lines.next();
  await lines.return(undefined);
  expect(response.destroyed).toBe(true);
});
