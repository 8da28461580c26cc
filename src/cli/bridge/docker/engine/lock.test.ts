import { expect } from 'vitest';
import { needsPosix } from '../../../../base/lib/testing/posix.ts';
import { lockEngine } from './lock.ts';
import { startMockEngine } from './testing/mock-engine.ts';

needsPosix('Unix sockets').test('names both commands that may hold the lock, until it is released', async () => {
  const socketPath = startMockEngine({});
  const lock = await lockEngine(socketPath, 'node-1');
  await expect(lockEngine(socketPath, 'node-1')).rejects.toThrow('another "drydock up" or "drydock serve" is using');
  await lock.release();
  await (await lockEngine(socketPath, 'node-1')).release();
});
