import { expect, onTestFinished, test, vi } from 'vitest';
import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { startGuestClock } from './guest-clock.ts';

test('pauses with its machine, independently of other machines', () => {
  let time = 0;
  const now = vi.spyOn(dilatedClock, 'now').mockImplementation(() => time);
  onTestFinished(() => now.mockRestore());
  const first = startGuestClock(() => 1000);
  first.stop();
  time += 500;
  expect(first.now()).toBe(1000);
  // v86 passes the first emulator's clock to the next one.
  const second = startGuestClock(first.now);
  expect(second.now()).toBe(1500);
  first.run();
  time += 20;
  expect(first.now()).toBe(1020);
  expect(second.now()).toBe(1520);
});

test("a busy guest's slice ends although dilated time stands still", () => {
  const spies = [
    vi.spyOn(dilatedClock, 'now').mockReturnValue(0),
    vi.spyOn(dilatedClock, 'hasExpired', 'get').mockReturnValue(true),
  ];
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
  });
  const { now } = startGuestClock(() => 0);
  const readings = Array.from({ length: 100 }, now);
  expect(readings[99]! - readings[0]!).toBeGreaterThan(1);
});
