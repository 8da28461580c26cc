import { expect, it } from 'vitest';
import { type Sample, Timeline } from './timeline.ts';

const healthy = { working: 2, candidates: 2 };

/** Each sample lasts the given ms, and then all is well for a minute. */
function measure(...segments: [Sample, number][]) {
  const timeline = new Timeline(healthy, 0);
  let now = 0;
  for (const [sample, ms] of segments) {
    timeline.record(sample, now);
    now += ms;
  }
  timeline.record(healthy, now);
  return timeline.measure(now + 60_000);
}

it('ignores endpoints that lag behind working pods, however often', () => {
  const lag: [Sample, number] = [{ working: 0, candidates: 2, hasDeadTraffic: true }, 600];
  expect(measure(lag, [healthy, 10], lag, [healthy, 10], lag)).toMatchObject({
    verdict: 'unaffected',
    working: { before: 2, fewest: 2 },
    deadTrafficSeconds: 0,
  });
});

it('counts a lag that lasts, also across several samples', () => {
  const outcome = measure([{ working: 0, candidates: 2 }, 900], [{ working: 0, candidates: 1 }, 900]);
  expect(outcome).toMatchObject({ verdict: 'down', downSeconds: 2, staysDown: false });
});

it('counts a moment without any working pod as a second', () => {
  const outcome = measure([{ working: 1, candidates: 1 }, 2], [{ working: 0, candidates: 0 }, 20]);
  expect(outcome).toMatchObject({ verdict: 'down', downSeconds: 1, reducedSeconds: 0 });
});

it('does not let a brief lag turn reduced into down', () => {
  const outcome = measure([{ working: 0, candidates: 1 }, 20], [{ working: 1, candidates: 1 }, 4980]);
  expect(outcome).toMatchObject({ verdict: 'reduced', reducedSeconds: 5, working: { before: 2, fewest: 1 } });
});

it('can be read while it continues, and marks what has not ended', () => {
  const timeline = new Timeline(healthy, 0);
  timeline.record({ working: 1, candidates: 1, hasDeadTraffic: true }, 0);
  expect(timeline.measure(500).deadTrafficSeconds).toBe(0);
  timeline.measure(900);
  expect(timeline.measure(3000)).toMatchObject({
    reducedSeconds: 3,
    deadTrafficSeconds: 3,
    staysReduced: true,
    deadTrafficStays: true,
  });
});

it.each([
  [{ working: 2, candidates: 2 }, 'unaffected'],
  [{ working: 1, candidates: 1 }, 'reduced'],
  [{ working: 2, candidates: 2, hasDeadTraffic: true }, 'reduced'],
  [{ working: 2, candidates: 2, strandsClients: true }, 'reduced'],
])('with 3 of 5 pods meant to go, %o is %s', (sample, verdict) => {
  const timeline = new Timeline({ working: 5, candidates: 5 }, 0);
  timeline.expectLoss(3);
  timeline.record(sample, 1000);
  expect(timeline.measure(9000).verdict).toBe(verdict);
});
