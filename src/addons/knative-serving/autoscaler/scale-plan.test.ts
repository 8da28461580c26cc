import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { slowStart } from '../../../kubernetes/api/testing/slow-start.ts';
import type { PodAutoscaler } from '../api/types.ts';
import { autoscalingSettings } from './annotations.ts';
import { parseAutoscalerConfig } from './config.ts';
import { planScale } from './scale-plan.ts';

test('the progress deadline does not run during a slow start', () => {
  const conditions = [{ type: 'Active', status: 'Unknown', lastTransitionTime: new Date(1000).toISOString() }];
  const pa = { metadata: { name: 'web' }, spec: {}, status: { conditions } } as PodAutoscaler;
  const pod = { status: { conditions: [slowStart(1000, 101_000)] } } as Pod;
  const settings = autoscalingSettings({}, parseAutoscalerConfig(), 0);
  const target = { pa, sks: undefined, settings, replicas: 1, readyPods: [], pods: () => [pod] };
  expect(planScale(target, undefined, { date: 700_000 }).blocker).toMatchObject({
    reason: 'InitialScale',
    until: 731_000,
  });
});
