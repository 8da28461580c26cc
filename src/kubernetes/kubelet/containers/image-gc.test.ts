import { expect, test } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import type { ContainerStatus, Image } from '../../cri/runtime.ts';
import { ImageCollector } from './image-gc.ts';

/** A node with a 100-byte image file system. `images` gives the sizes; `busy` lists those in use. */
function node(images: Record<string, number>, busy: string[]) {
  const present = new Map(Object.entries(images));
  const recorded: string[] = [];
  const clock = { time: 0, now: () => clock.time };
  const collector = new ImageCollector({
    runtime: {
      imageFsInfo: async () => ({ usedBytes: [...present.values()].reduce((a, b) => a + b, 0), capacityBytes: 100 }),
      listImages: async () => [...present.keys()].map((id) => ({ id, repoDigests: [`${id}@sha256:1`] }) as Image),
      listContainers: async () => busy.map((id) => ({ imageRef: `${id}@sha256:1` }) as ContainerStatus),
      removeImage: async (id) => void present.delete(id),
    },
    clock: clock as unknown as Clock,
    recorder: {
      event: (_: unknown, __: string, reason: string, message: string) => recorded.push(`${reason}: ${message}`),
    } as unknown as EventRecorder,
    node: { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-1' }, spec: {} },
    signal: new AbortController().signal,
  });
  const collect = async (seconds: number) => {
    clock.time += seconds * 1000;
    await collector.collect();
    return [...present.keys()];
  };
  return { collect, present, recorded, busy };
}

test('above 85 % disk usage, removes the least recently used images until usage is 80 %', async () => {
  const { collect, present, recorded, busy } = node({ a: 20, b: 20, c: 20, d: 20 }, ['a', 'b']);
  await collect(0);
  expect(await collect(300)).toEqual(['a', 'b', 'c', 'd']);
  busy.pop();
  present.set('e', 10);
  // c and d were never used; b was in use until the last collection.
  expect(await collect(300)).toEqual(['a', 'b', 'd', 'e']);
  expect(recorded).toEqual([]);
});

test('keeps new and in-use images, and reports FreeDiskSpaceFailed', async () => {
  const { collect, recorded } = node({ used: 60, unused: 5, other: 30 }, ['used', 'other']);
  expect(await collect(60)).toEqual(['used', 'unused', 'other']);
  expect(await collect(300)).toEqual(['used', 'other']);
  expect(recorded.at(-1)).toBe(
    'FreeDiskSpaceFailed: Failed to garbage collect required amount of images. Attempted to free 15 bytes, but only found 5 bytes eligible to free.',
  );
});
