import { expect, test } from 'vitest';
import { nextMacrotask } from './macrotask.ts';

test('successive waits let the rest of the event loop run', async () => {
  await nextMacrotask();
  let hasRun = false;
  setImmediate(() => {
    hasRun = true;
  });
  for (let i = 0; i < 5; i++) await nextMacrotask();
  expect(hasRun).toBe(true);
});
