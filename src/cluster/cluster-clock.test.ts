import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { setFaultyClock } from '../base/env/process-faults.ts';
import { ScaledClock } from '../base/env/scaled-clock.ts';
import { monotonic } from '../base/lib/async/date-steps.ts';
import { AdjustableClock } from './cluster-clock.ts';

let clock: AdjustableClock;
let process: ScaledClock;
let offset: number;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] });
  clock = new AdjustableClock({
    broadcast: (setting) => process.set(setting),
    remember: (latest) => {
      offset = latest;
    },
  });
  process = new ScaledClock(clock.setting);
});
afterEach(() => {
  clock.close();
  vi.useRealTimers();
});

const pass = (milliseconds: number) => vi.advanceTimersByTimeAsync(milliseconds);
/** Simulates a sleeping computer, as on Linux and macOS, where only the date advances. */
const sleep = (milliseconds: number) => vi.setSystemTime(Date.now() + milliseconds);

test('after a sleep the date steps to the real one, and no timer fires early', async () => {
  const [timer, onStep] = [vi.fn(), vi.fn()];
  const began = monotonic(process);
  process.after(5000, timer);
  process.timeSync.onStep(onStep);
  sleep(90_000);
  expect(clock.behind).toBe(90_000);
  await pass(4999);
  expect([clock.behind, process.now(), monotonic(process) - began, offset]).toEqual([0, Date.now(), 4999, 0]);
  expect([timer.mock.calls.length, onStep.mock.calls.length]).toEqual([0, 1]);
  await pass(1);
  expect(timer).toHaveBeenCalledOnce();
});

test('the date stands still in a hidden tab, and steps as soon as that is shown', async () => {
  clock.setHidden(true);
  await pass(60_000);
  expect(clock.behind).toBe(60_000);
  clock.setHidden(false);
  expect([clock.behind, process.now()]).toEqual([0, Date.now()]);
});

test('a busy spell is repaid at its end, but a sleep within it at once', async () => {
  const withhold = async (milliseconds: number) => {
    sleep(milliseconds);
    await pass(1000);
  };
  clock.noteSlowdown(5);
  for (let i = 0; i < 10; i++) await withhold(4000);
  expect(clock.behind).toBe(40_000);
  await withhold(90_000);
  expect(clock.behind).toBe(0);
  await withhold(4000);
  clock.noteSlowdown(1);
  expect([clock.behind, clock.timeSync.steps.length]).toEqual([0, 2]);
});

test('the lag of a pause or a slow rate stays, even across a sleep', async () => {
  clock.setPaused(true);
  await pass(10_000);
  sleep(20_000);
  clock.setPaused(false);
  clock.setRate(0.5);
  await pass(10_000);
  clock.setRate(1);
  sleep(90_000);
  await pass(2000);
  expect(clock.behind).toBe(35_000);
});

test('a date that is ahead steps only as far as the real one', async () => {
  void clock.fastForward(40_000);
  await pass(2000);
  sleep(30_000);
  await pass(2000);
  expect(clock.now() - Date.now()).toBe(9000);
  sleep(30_000);
  await pass(2000);
  expect(clock.now()).toBe(Date.now());
});

test('catching up by a fast-forward does not repay the lag twice', async () => {
  sleep(120_000);
  void clock.fastForward(clock.behind);
  await pass(10_000);
  expect(clock.now()).toBe(Date.now());
});

test('a frozen process learns of a step when it thaws', async () => {
  const frozen = new ScaledClock(clock.setting);
  const onStep = vi.fn();
  frozen.timeSync.onStep(onStep);
  const began = monotonic(frozen);
  setFaultyClock(frozen, clock.setting, { frozen: true });
  sleep(90_000);
  await pass(2000);
  setFaultyClock(frozen, clock.setting, { frozen: true });
  await pass(1000);
  expect([monotonic(frozen), onStep.mock.calls.length]).toEqual([began, 0]);
  setFaultyClock(frozen, clock.setting, {});
  await pass(1);
  expect([frozen.now(), onStep.mock.calls.length]).toEqual([Date.now(), 1]);
});

test('a fast-forward by no time ends the current one, also during a pause', async () => {
  const forwarding = clock.fastForward(60_000);
  clock.setPaused(true);
  await Promise.all([clock.fastForward(0), forwarding]);
  expect(clock.rate).toBe(1);
});
