import { expect, test } from 'vitest';
import { type AutoscalingSettings, autoscalingSettings } from './annotations.ts';
import { parseAutoscalerConfig } from './config.ts';
import { Decider, type Decision } from './decider.ts';

/** Returns a function that applies a constant load and returns the last decision. The target is 7. */
function start(overrides: Partial<AutoscalingSettings> = {}) {
  const settings = { ...autoscalingSettings({}, parseAutoscalerConfig(), 10), ...overrides };
  const decider = new Decider();
  let now = 0;
  return ({ load, ready = 1, seconds = 1 }: { load?: number; ready?: number; seconds?: number }) => {
    let decision: Decision | undefined;
    for (let i = 0; i < seconds; i++) {
      now += 1000;
      if (load !== undefined) decider.record(now, load, settings);
      decision = decider.decide(now, settings, ready, true);
    }
    return decision;
  };
}

test('divides the average load by the target and rounds up', () => {
  expect(start()({ load: 34, ready: 4 })?.arithmetic).toBe('34 concurrent requests / target 7 = 5 pods');
  expect(start({ metric: 'rps' })({ load: 7.001 })?.arithmetic).toBe('7.01 requests per second / target 7 = 2 pods');
  expect(start({ target: 0.7 })({ load: 2.1, seconds: 60 })?.pods).toBe(3);
});

test('follows a moderate increase over the stable window', () => {
  const run = start();
  run({ load: 28, ready: 4, seconds: 60 });
  expect(run({ load: 42, ready: 4, seconds: 30 })).toMatchObject({ stable: 35, panic: 42, pods: 5, panicking: false });
});

test('panics on a burst, and does not scale down until a stable window later', () => {
  const run = start();
  run({ load: 1, seconds: 60 });
  expect(run({ load: 50, seconds: 6 })).toMatchObject({ pods: 8, panicking: true });
  expect(run({ load: 0, ready: 8, seconds: 60 })).toMatchObject({ pods: 8, blocker: { reason: 'PanicMode' } });
  expect(run({ load: 0, ready: 8 })).toMatchObject({ pods: 4, panicking: false, blocker: { reason: 'ScaleDownRate' } });
  expect(run({ load: 0 })).toMatchObject({ pods: 0, blocker: undefined });
});

test('applies the scale-up rate and the activation scale', () => {
  expect(start({ maxScaleUpRate: 1.1 })({ load: 700, ready: 2 })?.pods).toBe(3);
  expect(start({ activationScale: 3 })({ load: 1 })?.pods).toBe(3);
  expect(start({ activationScale: 3 })({ load: 0 })?.pods).toBe(0);
});

test('delays scaling down, and predicts when each wait ends', () => {
  const run = start({ scaleDownDelayMs: 30_000 });
  run({ load: 1 });
  expect(run({ load: 0, seconds: 59 })?.blocker).toMatchObject({ reason: 'StableWindow', until: 61_000 });
  expect(run({ load: 0, seconds: 29 })?.blocker).toMatchObject({ reason: 'ScaleDownDelay', until: 90_000 });
  expect(run({ load: 0 })?.pods).toBe(0);
});

test('does not take missing data for zero', () => {
  const run = start();
  run({ load: 21, ready: 3 });
  expect(run({ ready: 3, seconds: 59 })?.pods).toBe(3);
  expect(run({ ready: 3 })).toBeUndefined();
});

test('weights recent seconds more with the exponential algorithm', () => {
  const run = start({ exponential: true });
  run({ load: 0, seconds: 60 });
  expect(run({ load: 10 })?.stable).toBeCloseTo(2);
});

test('computes the excess burst capacity', () => {
  const excess = (targetBurstCapacity: number) =>
    start({ targetBurstCapacity })({ load: 20, ready: 4 })?.excessBurstCapacity;
  expect([211, 15, 0, -1].map(excess)).toEqual([-191, 5, 0, -1]);
});
