import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { collect } from '../../../base/lib/encoding/bytes.ts';
import { CountedSource, mebibyte } from '../../../base/lib/testing/counted-streams.ts';
import { outputFrames, splitOutput } from './streams.ts';

test.each([1, 3, 8, 9, 100])('demultiplexes frames in chunks of %i bytes', async (size) => {
  const bytes = Buffer.from('\x01\0\0\0\0\0\0\x03out\x02\0\0\0\0\0\0\0\x02\0\0\0\0\0\0\x05error\x01\0\0');
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, ++i * size));
  const frames = await Array.fromAsync(outputFrames(Readable.from(chunks)));
  const texts = frames.map((frame) => `${frame.stream}:${Buffer.from(frame.bytes)}`);
  expect(texts).toEqual(['stdout:out', 'stderr:', 'stderr:error']);
});

function unreadOutput(size: number) {
  const simulation = new Simulation({ seed: 1 });
  const source = new CountedSource(size);
  const socket = Readable.from(source.readable, { objectMode: false }) as Socket;
  const hasExited = vi.fn(async () => false);
  const output = splitOutput(socket, { tty: true, clock: simulation.env('node-1').clock, hasExited });
  return { simulation, source, hasExited, output };
}

test('unread output stalls the process, and is saved from the engine once it has exited', async () => {
  const { simulation, source, hasExited, output } = unreadOutput(4 * mebibyte);
  await source.pulledAtStall();
  await simulation.run(5000);
  expect(await source.pulledAtStall()).toBeLessThan(2 * mebibyte);
  hasExited.mockResolvedValue(true);
  await vi.waitFor(() => simulation.run(500).then(() => expect(source.pulled).toBe(4 * mebibyte)), 30_000);
  await output.ended;
  expect((await collect(output.stdout)).length).toBe(4 * mebibyte);
});

test('a child that keeps writing after the exit is stalled again, until the output is closed', async () => {
  const { simulation, source, hasExited, output } = unreadOutput(64 * mebibyte);
  hasExited.mockResolvedValue(true);
  await vi.waitFor(() => simulation.run(500).then(() => expect(source.pulled).toBeGreaterThan(4 * mebibyte)), 30_000);
  expect(await source.pulledAtStall()).toBeLessThan(20 * mebibyte);
  output.close();
  await output.ended;
});
