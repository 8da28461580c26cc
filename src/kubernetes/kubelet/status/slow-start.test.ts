import { expect, test } from 'vitest';
import { slowStartDelay } from '../../api/emulation.ts';
import type { Pod, PodCondition } from '../../api/generated/types.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import { generateSlowStart } from './slow-start.ts';

test('deadlines are extended by the total of the slow starts, across restarts and without the time between them', () => {
  let conditions: PodCondition[] = [];
  /** The seconds of delay at second `now`, with a container that has been starting slowly since `since`. */
  const delayAt = (now: number, since?: number) => {
    const container = { metadata: { name: 'api' }, state: 'running', slowSince: since && since * 1000 };
    const condition = generateSlowStart([container as ContainerStatus], conditions, now * 1000);
    conditions = condition ? [condition] : [];
    return slowStartDelay([{ metadata: {}, status: { conditions } } as Pod], 0, { date: now * 1000 }) / 1000;
  };
  expect([delayAt(1), conditions]).toEqual([0, []]);
  expect([delayAt(5, 1), delayAt(30, 1), delayAt(41), delayAt(500)]).toEqual([4, 29, 40, 40]);
  expect([delayAt(505, 500), delayAt(510), delayAt(900)]).toEqual([45, 50, 50]);
});
