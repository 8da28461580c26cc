import { EventEmitter } from 'node:events';
import { expect, test } from 'vitest';
import type { WebSocket } from 'ws';
import { realNow, ScaledClock } from '../../../../base/env/scaled-clock.ts';
import { closeOnMissedHeartbeat } from './heartbeat.ts';

test('closes a connection only when the peer misses a heartbeat', async () => {
  const clock = new ScaledClock({ cluster: realNow(), real: realNow(), rate: 3000 });
  let responsive = true;
  let pings = 0;
  let ended = false;
  const socket: EventEmitter = Object.assign(new EventEmitter(), {
    ping() {
      pings++;
      if (responsive) socket.emit('pong');
    },
    terminate() {
      ended = true;
      socket.emit('close');
    },
  });
  closeOnMissedHeartbeat(socket as unknown as WebSocket, clock);
  await expect.poll(() => pings).toBeGreaterThan(3);
  expect(ended).toBe(false);
  responsive = false;
  await expect.poll(() => ended).toBe(true);
  clock.close();
});
