import { Writable } from 'node:stream';
import { expect, test } from 'vitest';
import type { ByteSink } from '../../../kubernetes/apiserver/request/push.ts';
import { sendPushed } from './pushed-output.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const nextTick = () => new Promise((resolve) => setImmediate(resolve));

function open(chunked = false) {
  let sink!: ByteSink;
  const noted: string[] = [];
  let release = () => {};
  const out = new Writable({
    highWaterMark: 8,
    write(chunk: Uint8Array, _encoding, done) {
      noted.push(new TextDecoder().decode(chunk));
      release = done;
    },
    final(done) {
      noted.push('(end)');
      done();
    },
  });
  const source = {
    start: (given: ByteSink) => {
      sink = given;
    },
    resume: () => noted.push('(resumed)'),
    cancel: () => noted.push('(cancelled)'),
  };
  sendPushed(source, out, chunked);
  return { sink, noted, out, release: () => release() };
}

test('writes chunks immediately, and signals backpressure and drain', async () => {
  const { sink, noted, release } = open();
  expect(sink.write(bytes('one'))).toBe(true);
  expect(noted).toEqual(['one']);
  expect(sink.write(bytes('two is long'))).toBe(false);
  release();
  release();
  await nextTick();
  expect(noted).toEqual(['one', 'two is long', '(resumed)']);
  sink.end();
  await nextTick();
  expect(noted.slice(3)).toEqual(['(end)', '(cancelled)']);
});

test('cancels the source when the socket closes', async () => {
  const { noted, out } = open();
  out.destroy();
  await nextTick();
  expect(noted).toEqual(['(cancelled)']);
});

test('chunked encoding prefixes each chunk with its length and ends with an empty one', async () => {
  const { sink, noted, release } = open(true);
  sink.write(bytes('seventeen bytes..'));
  expect(noted).toEqual(['11\r\nseventeen bytes..\r\n']);
  release();
  sink.end();
  release();
  await nextTick();
  expect(noted.filter((it) => !it.startsWith('(')).join('')).toBe('11\r\nseventeen bytes..\r\n0\r\n\r\n');
});
