import { afterAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { runKubectl } from '../index.ts';
import { podsTerminal } from '../testing/pods-server.ts';

const clock = new ScaledClock();
afterAll(() => clock.close());

test.each(['get', 'delete', 'create -f a.json', 'replace -f a.json'])(
  '%s --raw honours --request-timeout',
  async (command) => {
    const { io, seen } = podsTerminal(
      (_, { signal } = {}) =>
        new Promise((_resolve, reject) => {
          signal?.throwIfAborted();
          signal?.addEventListener('abort', () => reject(signal.reason));
        }),
    );
    const files = { read: async () => '{}', list: async () => [] };
    expect(await runKubectl(`${command} --raw /slow --request-timeout=10ms`, { ...io, files, clock })).toBe(1);
    expect(seen.err).toContain('Client.Timeout exceeded');
  },
);
