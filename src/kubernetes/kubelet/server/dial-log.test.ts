import { expect, test } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import { DialLog } from './dial-log.ts';

test('keeps the latest outcome for each port of a sandbox', async () => {
  const log = new DialLog({ now: () => 5000 } as Clock);
  const ip = '10.244.1.2';
  for (const port of [80, 81])
    await expect(log.record(ip, port, Promise.reject(new Error('refused')))).rejects.toThrow('refused');
  await log.record(ip, 80, Promise.resolve());
  await log.record('10.244.1.3', 82, Promise.resolve());
  expect(log.to({ ip, createdAt: 0 })).toMatchObject([
    { port: 81, failed: true },
    { port: 80, failed: false },
  ]);
  expect(log.to({ ip, createdAt: 6000 })).toEqual([]);
});
