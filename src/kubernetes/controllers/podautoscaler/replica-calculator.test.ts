import { describe, expect, test } from 'vitest';
import type { Pod, V2HPAScalingRules } from '../../api/generated/types.ts';
import type { PodMetric } from './metrics-client.ts';
import { byAverage, byUtilization, byValue, byValuePerPod, type Measured } from './replica-calculator.ts';
import { ScalingHistory } from './scaling-rules.ts';

const now = Date.UTC(2026, 0, 1, 12);
const tolerances = { up: 0.1, down: 0.1 };
const ago = (seconds: number) => new Date(now - seconds * 1000).toISOString();

interface Given {
  cpu?: number;
  ready?: boolean;
  phase?: string;
  startedAgo?: number;
  request?: string;
  deleted?: boolean;
}

const pod = (
  name: string,
  { ready = true, phase = 'Running', startedAgo = 3600, request = '1', deleted }: Given,
): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, ...(deleted ? { deletionTimestamp: ago(1) } : {}) },
  spec: { containers: [{ name: 'main', resources: request === '' ? {} : { requests: { cpu: request } } }] },
  status: {
    phase,
    startTime: ago(startedAgo),
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: ago(startedAgo - 5) }],
  },
});

function measured(given: Given[]): Measured & { resource: string } {
  const metrics = new Map<string, PodMetric>();
  const pods = given.map((each, i) => {
    if (each.cpu !== undefined) metrics.set(`p${i}`, { value: each.cpu, at: now, windowMs: 60_000 });
    return pod(`p${i}`, each);
  });
  return { pods, metrics, resource: 'cpu', now };
}

const utilization = (given: Given[], target: number, current = given.length) =>
  byUtilization(measured(given), undefined, current, target, tolerances);

describe('by utilization', () => {
  test('scales up above the target, down below it, and not at all within the tolerance', () => {
    expect(utilization([{ cpu: 300 }, { cpu: 500 }, { cpu: 700 }], 30)).toEqual({
      replicas: 5,
      average: 500,
      utilization: 50,
    });
    expect(utilization([{ cpu: 100 }, { cpu: 300 }, { cpu: 500 }, { cpu: 250 }, { cpu: 250 }], 50).replicas).toBe(3);
    expect(utilization([{ cpu: 540 }, { cpu: 540 }], 50).replicas).toBe(2);
  });

  test('unready pods and missing metrics dampen a change but never reverse it', () => {
    expect(utilization([{ cpu: 500 }, { cpu: 700 }, { cpu: 900, ready: false, startedAgo: 30 }], 30).replicas).toBe(4);
    expect(utilization([{ cpu: 400 }, { phase: 'Pending' }, { phase: 'Pending' }], 30).replicas).toBe(3);
    expect(utilization([{ cpu: 100 }, { cpu: 100 }, {}], 50).replicas).toBe(3);
    expect(utilization([{ cpu: 1000 }, { deleted: true, cpu: 1000 }], 50, 1).replicas).toBe(2);
  });

  test('throws if there are no pods, resource requests or usable metrics', () => {
    expect(() => utilization([], 50)).toThrow('no pods returned by selector while calculating replica count');
    expect(() => utilization([{ cpu: 1, request: '' }], 50)).toThrow(
      'missing request for cpu in container main of Pod p0',
    );
    expect(() => utilization([{ cpu: 1, ready: false, startedAgo: 9 }], 50)).toThrow(
      'did not receive metrics for targeted pods (pods might be unready)',
    );
  });
});

test('computes replicas for pod average, Value and AverageValue targets', () => {
  const given = measured([{ cpu: 20_000 }, { cpu: 10_000 }, { cpu: 30_000 }]);
  expect(byAverage(given, 3, 15_000, tolerances)).toEqual({ replicas: 4, average: 20_000 });
  expect(byValue(given.pods, 3, 20_000, 15_000, tolerances)).toBe(4);
  expect(byValue(given.pods, 3, 16_000, 15_000, tolerances)).toBe(3);
  expect(byValuePerPod(3, 8600, 2150, tolerances)).toEqual({ replicas: 4, average: 2867 });
});

describe('behaviour', () => {
  const policies = (value: number, type = 'Pods') => [{ type, value, periodSeconds: 60 }];
  const rules = (scaleUp: Partial<V2HPAScalingRules>, scaleDown: Partial<V2HPAScalingRules> = {}) => ({
    scaleTargetRef: { kind: 'Deployment', name: 'web' },
    maxReplicas: 100,
    behavior: {
      scaleUp: { selectPolicy: 'Max', stabilizationWindowSeconds: 0, policies: policies(4), ...scaleUp },
      scaleDown: {
        selectPolicy: 'Max',
        stabilizationWindowSeconds: 0,
        policies: policies(100, 'Percent'),
        ...scaleDown,
      },
    },
  });
  const range = { current: 10, min: 1, max: 100 };

  test('policies limit the change per period, including earlier scaling in that period', () => {
    const history = new ScalingHistory();
    const spec = rules({}, { policies: policies(20, 'Percent') });
    expect(history.limit(spec, 50, range, now)).toMatchObject({
      replicas: 14,
      isLimited: true,
      limit: { reason: 'ScaleUpLimit' },
    });
    history.scaled(10, 14, now);
    expect(history.limit(spec, 50, { ...range, current: 14 }, now + 30_000).replicas).toBe(14);
    expect(history.limit(spec, 50, { ...range, current: 14 }, now + 61_000).replicas).toBe(18);
    expect(history.limit(spec, 1, range, now + 200_000)).toMatchObject({
      replicas: 8,
      limit: { reason: 'ScaleDownLimit' },
    });
  });

  test('selectPolicy Min takes the smallest change, Disabled none', () => {
    const both = [...policies(4), ...policies(10, 'Percent')];
    const limit = (spec: ReturnType<typeof rules>, desired: number) =>
      new ScalingHistory().limit(spec, desired, range, now).replicas;
    expect(limit(rules({ policies: both }), 50)).toBe(14);
    expect(limit(rules({ policies: both, selectPolicy: 'Min' }), 50)).toBe(11);
    expect(limit(rules({}, { selectPolicy: 'Disabled' }), 1)).toBe(10);
  });

  test('the stabilization window uses its highest recommendation to scale down and its lowest to scale up', () => {
    const history = new ScalingHistory();
    const spec = rules({ stabilizationWindowSeconds: 60 }, { stabilizationWindowSeconds: 300 });
    history.begin(10, now);
    expect(history.limit(spec, 5, range, now + 1000)).toMatchObject({
      replicas: 10,
      able: { reason: 'ScaleDownStabilized' },
    });
    expect(history.limit(spec, 12, range, now + 2000)).toMatchObject({
      replicas: 10,
      able: { reason: 'ScaleUpStabilized' },
    });
    expect(history.limit(spec, 5, range, now + 303_000).replicas).toBe(5);
  });

  test('by default, scales down after five minutes and up to at most double or four replicas', () => {
    const { behavior: _, ...spec } = rules({});
    const history = new ScalingHistory();
    history.begin(1, now);
    expect(history.limit(spec, 9, { current: 1, min: 1, max: 10 }, now)).toMatchObject({
      replicas: 4,
      limit: { reason: 'ScaleUpLimit' },
    });
    expect(history.limit(spec, 30, { current: 9, min: 1, max: 10 }, now + 15_000)).toMatchObject({
      replicas: 10,
      limit: { reason: 'TooManyReplicas' },
    });
    expect(history.limit(spec, 1, { current: 10, min: 2, max: 10 }, now + 60_000).replicas).toBe(10);
    expect(history.limit(spec, 1, { current: 10, min: 2, max: 10 }, now + 320_000)).toMatchObject({
      replicas: 2,
      limit: { reason: 'TooFewReplicas' },
    });
  });
});
