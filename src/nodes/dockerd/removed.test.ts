import { expect, test } from 'vitest';
import type { Clock } from '../../base/env/clock.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import type { ContainerRecord } from './api.ts';
import type { ContainerEvidence } from './inspection.ts';
import { RemovedContainers } from './removed.ts';

/** Every timer fires once the pending promises have settled. */
const clock = {
  now: () => 1,
  after(_: number, callback: () => void) {
    const timer = setTimeout(callback);
    return () => clearTimeout(timer);
  },
} as Clock;

const failed = (id: string) =>
  ({
    imageId: 'sha256:1',
    options: { autoRemove: true },
    status: { id, state: 'exited', exitCode: 1 },
  }) as ContainerRecord;

const log = [{ text: 'boom', time: 1 }];
const broken: ContainerEvidence = {
  logTail: async () => log,
  inspection: () => Promise.reject(new Error('cannot read')),
  imageFiles: () => new Promise(() => {}),
};

test('a read that fails or hangs neither blocks the removal nor loses the log', async () => {
  const changes = new Serial();
  const removed = new RemovedContainers(changes);
  removed.add(failed('a'), broken, clock);
  await changes.ended();
  expect(await removed.evidenceOf('a')?.logTail()).toEqual(log);
  expect(await removed.evidenceOf('a')?.imageFiles()).toBeUndefined();
});

test('only the last 20 containers are kept', async () => {
  const changes = new Serial();
  const removed = new RemovedContainers(changes);
  for (let id = 0; id <= 20; id++) removed.add(failed(String(id)), broken, clock);
  expect(removed.records()).toHaveLength(20);
  expect(removed.evidenceOf('0')).toBeUndefined();
  await changes.ended();
});
