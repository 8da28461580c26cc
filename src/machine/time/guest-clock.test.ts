import { expect, test } from 'vitest';
import { startGuestClock } from './guest-clock.ts';

test('pauses with its machine, independently of other machines', () => {
  let time = 1000;
  const first = startGuestClock(() => time);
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
