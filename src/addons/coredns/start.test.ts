import { decode, encode } from '@dnsquery/dns-packet';
import { expect, it } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import type { Datagram } from '../../kubernetes/cri/hosted-container.ts';
import { type DnsHost, startCoreDns } from './index.ts';

const items: Record<string, object[]> = {
  namespaces: [{ metadata: { name: 'shop' } }],
  services: [{ metadata: { name: 'web', namespace: 'shop' }, spec: { clusterIP: '10.96.4.2' } }],
};

/**
 * Queries a Service as soon as the server listens, with an API server that takes `listsAfter` ms. Returns the response
 * and its latency in ms.
 */
async function firstResponse(listsAfter: number) {
  const simulation = new Simulation({ seed: 1 });
  const env = simulation.env('node');
  const startTime = env.clock.now();
  const fetch = async (input: Request | URL | string) => {
    const { pathname, searchParams } = new URL(input instanceof Request ? input.url : input);
    if (searchParams.has('watch')) return new Response(new ReadableStream());
    await sleep(env.clock, listsAfter);
    return Response.json({ metadata: { resourceVersion: '1' }, items: items[pathname.split('/').at(-1) ?? ''] ?? [] });
  };
  async function* received(): AsyncGenerator<Datagram> {
    const questions = [{ name: 'web.shop.svc.cluster.local', type: 'A' as const }];
    yield { address: '10.244.1.9', port: 4000, payload: encode({ type: 'query', id: 7, questions }) };
  }
  const answers: object[] = [];
  const send = ({ payload }: Datagram) =>
    answers.push({ code: decode(payload).rcode, after: env.clock.now() - startTime });
  const ended = new AbortController();
  const host: DnsHost = {
    command: ['coredns'],
    signal: ended.signal,
    listen: async () => ({ received: received(), send }),
    accept: async () => {},
    read: async (path) => (path === '/Corefile' ? '.:53 {\n  kubernetes cluster.local\n}\n' : 'token'),
    kill() {},
    log() {},
  };
  env.network.fetch = fetch;
  await startCoreDns(env, host, 'https://api.test');
  await simulation.run(10_000);
  ended.abort();
  return answers;
}

it('an early query waits until the Services are listed', async () => {
  expect(await firstResponse(800)).toEqual([{ code: 'NOERROR', after: 800 }]);
});

it('an early query waits at most five seconds', async () => {
  expect(await firstResponse(60_000)).toEqual([{ code: 'SERVFAIL', after: 5000 }]);
});
