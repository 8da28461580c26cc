import { expect, test } from 'vitest';
import { startGuestClock } from './guest-clock.ts';

test('stands still while the computer does, and is no other computer’s', () => {
  let time = 1000;
  const first = startGuestClock(() => time);
  first.stop();
  time += 500;
  expect(first.now()).toBe(1000);
  // v86 offers the next one the clock that it took from the first
  const second = startGuestClock(first.now);
  expect(second.now()).toBe(1500);
  first.run();
  time += 20;
  expect(first.now()).toBe(1020);
  expect(second.now()).toBe(1520);
});
