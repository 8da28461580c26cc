import { expect, test } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { ContainerRuntime } from '../../cri/runtime.ts';
import { playedUsage } from './played-usage.ts';
import { UsageMeter } from './usage.ts';

test('CPU usage is the rate of CPU time since an earlier sample', async () => {
  let now = 0;
  let cpuUsageNanos = 5e9;
  const runtime = {
    stats: async () => [{ containerId: 'a', podUid: 'p', cpuUsageNanos, memoryWorkingSetBytes: 1 }],
  } as Partial<ContainerRuntime> as ContainerRuntime;
  const os = { usage: async () => ({ cpuUsageNanos: cpuUsageNanos * 2, memoryWorkingSetBytes: 1 }) };
  const meter = new UsageMeter(runtime, os, { now: () => now } as Clock);
  const sample = async (atMs: number, usedNanos: number) => {
    now = atMs;
    cpuUsageNanos = usedNanos;
    return (await meter.read())[0]?.cpuNanoCores;
  };
  expect(await sample(0, 5e9)).toBeUndefined();
  expect(await sample(500, 5.5e9), 'too soon to tell').toBeUndefined();
  expect(await sample(4000, 7e9)).toBe(500_000_000);
  expect(await sample(4500, 7.5e9), 'still against the first look').toBe(555_555_556);
  expect(await sample(14_000, 8e9)).toBe(100_000_000);
  expect(meter.machine?.cpuNanoCores, 'who looks at containers looks at the machine').toBe(200_000_000);
});

test('hollow pods report usage from their annotations', () => {
  const pod = (annotations: Record<string, string>) => ({ metadata: { name: 'a', annotations } }) as unknown as Pod;
  const given = pod({ 'usage.drydock.dev/cpu': '250m', 'usage.drydock.dev/memory': '64Mi' });
  expect(playedUsage(given, 2)).toEqual({ cpuNanoCores: 125_000_000, memoryBytes: 32 * 2 ** 20 });
  expect(playedUsage(pod({ 'usage.drydock.dev/cpu': 'much' }), 1)).toEqual({ cpuNanoCores: 0, memoryBytes: 0 });
  expect(playedUsage(undefined, 1)).toEqual({ cpuNanoCores: 0, memoryBytes: 0 });
});
