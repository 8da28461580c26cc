import { expect, it } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { horizonMs } from '../report.ts';
import { Activity } from './activity.ts';
import type { TrackedPod } from './meter.ts';

function healthyPod(): TrackedPod {
  const conditions = [{ type: 'Ready', status: 'True' }];
  const pod = { metadata: { name: 'web' }, spec: { nodeName: 'node-1', containers: [] }, status: { conditions } };
  return {
    pod: pod as unknown as Pod,
    workload: 'web',
    services: [],
    isServing: true,
    hasBeenReady: true,
    isFromBrokenWorkload: false,
  };
}

it('follows a rollout beyond the horizon while pods start', () => {
  let now = 0;
  const activity = new Activity({
    now: () => now,
    losses: { nodes: new Set(), controlPlane: 'none' },
    pods: [healthyPod(), healthyPod()],
  });
  function continuesAfterNextPod(): boolean {
    now += 0.9 * horizonMs;
    activity.podChanged(healthyPod());
    return activity.quiescence.deadline([]) > now;
  }
  expect(Array.from({ length: 6 }, continuesAfterNextPod)).not.toContain(false);
  now += horizonMs;
  expect(activity.quiescence.deadline([0])).toBeLessThanOrEqual(now);
});
