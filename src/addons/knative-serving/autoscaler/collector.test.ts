import { expect, test } from 'vitest';
import { RequestStats } from '../queue/request-stats.ts';
import { Collector } from './collector.ts';

const stat = (value: number) => ({ concurrency: value, rps: value });

function manualClock() {
  const clock = { time: 0, now: () => clock.time, after: () => () => {} };
  return clock;
}

function start() {
  const clocks = { clusterClock: manualClock(), trafficClock: manualClock() };
  const scrape = (ip: string) => (ip === 'down' ? Promise.reject(new Error('refused')) : Promise.resolve(stat(4)));
  return { clocks, collector: new Collector({ ...clocks, scrape }) };
}

test('concurrency is weighted by time', () => {
  const clock = manualClock();
  const stats = new RequestStats(clock);
  stats.begin();
  const end = stats.begin();
  clock.time = 500;
  end();
  clock.time = 2000;
  expect(stats.report()).toEqual({ concurrency: 1.25, rps: 1 });
  expect(stats.report()).toEqual({ concurrency: 1, rps: 0 });
});

test('adds activators to pods, and extrapolates for a pod that cannot be scraped', async () => {
  const { collector } = start();
  collector.scrape(['down'], false);
  await expect.poll(() => collector.error).toBe('refused');
  expect(collector.sample()).toBeUndefined();
  collector.scrape(['down', 'up'], false);
  collector.report('activator', stat(3));
  await expect.poll(() => collector.sample()).toEqual(stat(11));
});

test.each([
  ['fast-forward', 'clusterClock'],
  ['pause', 'trafficClock'],
] as const)('a report survives a %s, but not its activator', (_, running) => {
  const { collector, clocks } = start();
  collector.report('activator', stat(3));
  clocks[running].time = 60_000;
  expect([collector.sample(), collector.sample()]).toEqual([stat(3), stat(3)]);
  clocks.clusterClock.time = clocks.trafficClock.time = 60_000;
  expect(collector.sample()).toEqual(stat(0));
});

test('traffic that ends between two samples is counted', () => {
  const { collector } = start();
  collector.report('activator', stat(1));
  collector.report('activator', stat(0));
  expect([collector.sample(), collector.sample()]).toEqual([stat(1), stat(0)]);
});
