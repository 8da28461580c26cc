import { expect, test } from 'vitest';
import { startCluster } from '../testing/cluster.ts';
import { createEtcdClient } from './index.ts';
import type { WatchResponse } from './types.ts';

/** Requests and streams hang while their member is in `unresponsive`. */
async function clientOfThree() {
  const { simulation, env, names } = await startCluster({ seed: 3 });
  const unresponsive = new Set<string>();
  const never = new Promise<never>(() => {});
  const requests: string[] = [];
  const client = createEtcdClient({
    endpoints: names.map((name) => `http://${name}:2379`),
    fetch: async (input, init) => {
      const { hostname } = new URL(input);
      requests.push(hostname);
      if (unresponsive.has(hostname)) return never;
      const response = await env.network.fetch(input, init);
      if (!response.body) return response;
      const gate = new TransformStream<Uint8Array, Uint8Array>({
        transform: (chunk, out) => (unresponsive.has(hostname) ? never : out.enqueue(chunk)),
      });
      return new Response(response.body.pipeThrough(gate), response);
    },
    clock: env.clock,
    random: env.random,
  });
  return { simulation, clock: env.clock, client, unresponsive, requests };
}

test('a write to a frozen member fails within ten seconds, and the next one fails over', async () => {
  const { simulation, clock, client, unresponsive, requests } = await clientOfThree();
  await simulation.finish(client.put('a', '1'));
  unresponsive.add(requests.at(-1) as string);
  const startTime = clock.now();
  await expect(simulation.finish(client.put('a', '2'))).rejects.toMatchObject({
    code: 14,
    message: expect.stringMatching(/^etcd-\d has not responded for 5 s$/),
  });
  expect(clock.now() - startTime).toBeLessThanOrEqual(10_000);
  await simulation.finish(client.put('a', '3'));
  expect((await simulation.finish(client.range({ key: 'a' }))).kvs).toMatchObject([{ value: '3' }]);
});

test('when a member freezes, reads fail over and watches end with an error', async () => {
  const { simulation, client, unresponsive, requests } = await clientOfThree();
  await simulation.finish(client.put('a', '1'));
  const stop = new AbortController();
  const seen: WatchResponse[] = [];
  const watching = (async () => {
    for await (const response of client.watch({ key: 'a', startRevision: 0 }, stop.signal)) seen.push(response);
  })();
  await simulation.run(60_000);
  expect(seen).toHaveLength(1);
  unresponsive.add(requests.at(-1) as string);
  const read = client.range({ key: 'a' });
  await expect(simulation.finish(watching)).rejects.toMatchObject({
    code: 14,
    message: expect.stringMatching(/^etcd-\d has not responded for 5 s$/),
  });
  expect((await simulation.finish(read)).count).toBe(1);
});

test('an idle watch stays open while the member responds to pings', async () => {
  const { simulation, clock, client } = await clientOfThree();
  const stop = new AbortController();
  const watching = client.watch({ key: 'quiet', startRevision: 0 }, stop.signal)[Symbol.asyncIterator]();
  await simulation.finish(watching.next());
  const next = watching.next();
  await simulation.run(120_000);
  await simulation.finish(client.put('quiet', 'no more'));
  expect((await simulation.finish(next)).value).toMatchObject({ events: [{ kv: { value: 'no more' } }] });
  expect(clock.now()).toBeGreaterThan(120_000);
  stop.abort();
});
