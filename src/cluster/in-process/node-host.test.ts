import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { nullDisk } from '../../base/env/null-disk.ts';
import { Conductor } from '../../base/trace/conductor.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { nodeHost } from './node-host.ts';

const context = { trace: new TraceLog(), conductor: new Conductor(), async roundTrip() {}, startTime: undefined };
beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a killed process cannot interfere with its successor', async () => {
  const written: string[] = [];
  const put = async (name: string) => {
    await new Promise((resolve) => setTimeout(resolve, name === 'in flight' ? 100 : 1));
    written.push(name);
  };
  const host = nodeHost({ openDisk: () => ({ ...nullDisk(), put }) })(context);
  host.up('server', 'node').env.network.serve('server:80', async () => new Response());
  const old = host.up('a', 'node').env;
  void old.disk.put('in flight', new Uint8Array());
  await vi.advanceTimersByTimeAsync(1);
  host.down('a');
  const { env } = host.up('a', 'node');
  const timer = vi.fn();
  old.clock.after(1, timer);
  void old.disk.put('late', new Uint8Array());
  void env.disk.put('successor', new Uint8Array());
  await vi.advanceTimersByTimeAsync(200);
  expect(written).toEqual(['in flight', 'successor']);
  expect(timer).not.toHaveBeenCalled();
  await expect(old.network.fetch('http://server/')).rejects.toThrow();
  expect((await env.network.fetch('http://server/')).ok).toBe(true);
});

test('injects message loss, delay and clock skew', async () => {
  const host = nodeHost()(context);
  const [a, b] = [host.up('a', 'node').env, host.up('b', 'node').env];
  const received: unknown[] = [];
  b.network.channel('test').onmessage = (_, message) => received.push(message);
  const channel = a.network.channel('test');
  host.setFaults('b', { loss: 1 });
  channel.send('b', 'lost');
  host.setFaults('b', { delay: 100, skew: 5000 });
  channel.send('b', 'late');
  await vi.advanceTimersByTimeAsync(90);
  expect(received).toEqual([]);
  await vi.advanceTimersByTimeAsync(20);
  expect(received).toEqual(['late']);
  expect(b.clock.now() - a.clock.now()).toBeCloseTo(5000);
});
