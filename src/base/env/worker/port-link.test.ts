import { afterEach, expect, test, vi } from 'vitest';
import { MessageDelay } from '../message-delay.ts';
import { PortLink } from './port-link.ts';

afterEach(() => {
  vi.useRealTimers();
});

test('a reset by one end closes the other, even if its partition has just healed', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const { port1, port2 } = new MessageChannel();
  const delays = () => ({ in: new MessageDelay(), out: new MessageDelay() });
  const a = new PortLink(port1, 'b', delays());
  const b = new PortLink(port2, 'a', delays());
  let lost = 0;
  b.onclose = () => lost++;
  a.setCut(true);
  vi.advanceTimersByTime(10);
  b.setCut(true);
  vi.advanceTimersByTime(14_995);
  b.setCut(false);
  for (let tick = 0; tick < 20 && lost === 0; tick++) await new Promise((resolve) => setImmediate(resolve));
  b.close();
  expect(lost).toBe(1);
});
