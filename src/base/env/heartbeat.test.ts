import { describe, expect, test } from 'vitest';
import { monotonic } from '../lib/async/date-steps.ts';
import { every } from './clock.ts';
import { afterInBackground, expectWork, heartbeatClock, Poll } from './heartbeat.ts';
import { ScaledClock } from './scaled-clock.ts';
import { Simulation } from './simulated/simulation.ts';

const hour = 3_600_000;
const limit = 48 * hour;

/** A process with a heartbeat every 10 s. Times are in ms from the start. */
function setup() {
  const simulation = new Simulation({ start: 0 });
  const { clock } = simulation.env('a');
  const beats: number[] = [];
  every(heartbeatClock(clock), 10_000, () => beats.push(clock.now()));
  return { simulation, clock, beats };
}

describe('runUntilIdle', () => {
  test('takes no time if only heartbeats are due', async () => {
    const { simulation } = setup();
    expect(await simulation.runUntilIdle({ limit })).toBe(true);
    expect(simulation.now()).toBe(0);
  });

  test('follows unmarked timers to the last one, unless it lies beyond the horizon', async () => {
    const { simulation, clock } = setup();
    clock.after(1000, () => clock.after(hour, () => {}));
    expect(await simulation.runUntilIdle({ horizon: 60_000, limit })).toBe(true);
    expect(simulation.now()).toBe(1000);
    expect(await simulation.runUntilIdle({ limit })).toBe(true);
    expect(simulation.now()).toBe(1000 + hour);
  });

  test('gives up at the limit', async () => {
    const { simulation, clock } = setup();
    every(clock, 60_000, () => {});
    expect(await simulation.runUntilIdle({ limit: hour + 1 })).toBe(false);
    expect(simulation.now()).toBe(hour + 1);
  });

  test('does not wait for heartbeats outside any process', async () => {
    const { simulation } = setup();
    for (const clock of [simulation, simulation.clock]) every(heartbeatClock(clock), 1000, () => {});
    expect(await simulation.runUntilIdle({ limit })).toBe(true);
  });

  test('does not wait for the timers of a dead process', async () => {
    const { simulation, clock } = setup();
    clock.after(hour, () => {});
    simulation.kill('a');
    await simulation.runUntilIdle({ limit });
    expect(simulation.now()).toBe(0);
  });
});

describe('fastForward', () => {
  test('fires other timers at their times, each soon after a heartbeat', async () => {
    const { simulation, clock, beats } = setup();
    const fired: number[] = [];
    const record = () => {
      fired.push(clock.now());
      expect(clock.now() - beats.at(-1)!).toBeLessThanOrEqual(10_000);
    };
    clock.after(3 * hour, record);
    simulation.after(5 * hour + 1, record);
    await simulation.fastForward(24 * hour);
    record();
    expect(fired).toEqual([3 * hour, 5 * hour + 1, 24 * hour]);
    expect(monotonic(clock)).toBe(24 * hour);
    expect(beats.length).toBeLessThan(20);
  });

  test('shows a watchdog no gap between heartbeats, even across a pause and a freeze', async () => {
    const { simulation, clock } = setup();
    const heartbeats = heartbeatClock(clock);
    const readings = [monotonic(heartbeats)];
    every(heartbeats, 10_000, () => readings.push(monotonic(heartbeats)));
    await simulation.fastForward(hour);
    simulation.setPaused(true);
    await simulation.fastForward(hour);
    simulation.setPaused(false);
    simulation.setFaults('a', { frozen: true });
    simulation.setFaults('a', {});
    await simulation.fastForward(hour);
    expect(readings.length).toBeGreaterThan(5);
    expect(readings).toEqual(Array.from({ length: readings.length }, (_, index) => index * 10_000));
  });

  test('lets heartbeats notice what work did', async () => {
    const { simulation, clock, beats } = setup();
    clock.after(hour, () => {});
    await simulation.fastForward(2 * hour);
    expect(beats.filter((time) => time > hour && time <= hour + 30_000)).toHaveLength(3);
  });

  test('does not take the messages of heartbeats for work', async () => {
    const { simulation, clock, beats } = setup();
    every(heartbeatClock(clock), 100, () => simulation.after(1, () => simulation.after(1, () => {})));
    await simulation.fastForward(hour);
    expect(beats.length).toBeLessThan(10);
  });

  test('lets a frozen process find that its heartbeats are late', async () => {
    const { simulation, clock } = setup();
    await simulation.fastForward(hour);
    const before = monotonic(heartbeatClock(clock));
    simulation.setFaults('a', { frozen: true });
    simulation.after(hour, () => simulation.setFaults('a', {}));
    await simulation.fastForward(hour);
    expect(monotonic(heartbeatClock(clock)) - before).toBe(hour);
  });

  test('fires a background timer on time, although nothing waits for it', async () => {
    const { simulation, clock } = setup();
    const fired: number[] = [];
    afterInBackground(clock, hour, () => fired.push(clock.now()));
    await simulation.runUntilIdle({ limit });
    expect(simulation.now()).toBe(0);
    await simulation.fastForward(2 * hour);
    expect(fired).toEqual([hour]);
  });

  test('skips nothing while work is expected', async () => {
    const { simulation, clock, beats } = setup();
    expectWork(clock, 120_000);
    await simulation.fastForward(120_000);
    expect(beats).toHaveLength(12);
  });
});

test('run skips nothing', async () => {
  const { simulation, beats } = setup();
  await simulation.run(hour);
  expect(beats).toHaveLength(360);
});

describe('a poll', () => {
  function setupPoll() {
    const { simulation, clock } = setup();
    const fired: number[] = [];
    const poll = new Poll(clock, () => fired.push(clock.now()));
    poll.schedule(hour);
    return { simulation, poll, fired };
  }

  test('is work only while something is pending', async () => {
    const { simulation, poll, fired } = setupPoll();
    await simulation.runUntilIdle({ limit });
    expect(simulation.now()).toBe(0);
    await simulation.fastForward(hour / 2);
    poll.setPending(true);
    await simulation.runUntilIdle({ limit });
    expect(fired).toEqual([hour]);
  });

  test('fires before the end of a skip in which it fell due', async () => {
    const { simulation, fired } = setupPoll();
    await simulation.fastForward(2 * hour);
    expect(fired).toHaveLength(1);
  });

  test('is not postponed by a skip that ends earlier', async () => {
    const { simulation, fired } = setupPoll();
    await simulation.fastForward(hour / 2);
    await simulation.run(hour);
    expect(fired).toEqual([hour]);
  });
});

test('a clock over real time reports its next work, and fires heartbeats too', async () => {
  const simulation = new Simulation({ start: 0 });
  const clock = new ScaledClock(undefined, undefined, simulation);
  const fired: string[] = [];
  heartbeatClock(clock).after(100, () => fired.push('heartbeat'));
  expect(clock.pendingWork()).toEqual([]);
  clock.after(500, () => fired.push('work'));
  await simulation.run(200);
  expect(clock.pendingWork()).toEqual([300]);
  await simulation.run(300);
  expect([fired, clock.pendingWork()]).toEqual([['heartbeat', 'work'], []]);
});
