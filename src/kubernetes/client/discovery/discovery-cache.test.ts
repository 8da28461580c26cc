import { expect, test } from 'vitest';
import { apiServices, customResourceDefinitions } from '../resources.ts';
import { TestCluster } from '../testing/test-cluster.ts';
import { DiscoveryCache } from './discovery-cache.ts';

async function start() {
  const cluster = new TestCluster();
  const { simulation, api } = cluster;
  const { env, client, informers } = cluster.process('manager');
  const server = { servesWidgets: false, reads: 0 };
  const resources = [{ resource: 'widgets', scope: 'Cluster', verbs: ['list'] }];
  const group = { metadata: { name: 'example.com' }, versions: [{ version: 'v1', resources }] };
  api.intercept = (_, path) => {
    if (path === '/api') return Response.json({ items: [] });
    if (path !== '/apis') return undefined;
    server.reads++;
    return Response.json({ items: server.servesWidgets ? [group] : [] });
  };
  const cache = new DiscoveryCache(env.clock, client, informers);
  const added: string[] = [];
  cache.subscribe((each) => added.push(...each.map(({ resource }) => resource)));
  const { signal } = new AbortController();
  informers.start(signal);
  void cache.run(signal, (error) => expect.unreachable(String(error)));
  await simulation.run(1000);
  return { simulation, client, server, added };
}

const extensions = {
  CRD: {
    of: customResourceDefinitions,
    metadata: { name: 'widgets.example.com' },
    spec: { versions: [{ name: 'v1', served: true }] },
    status: { conditions: [{ type: 'Established', status: 'True' }] },
  },
  APIService: {
    of: apiServices,
    metadata: { name: 'v1.example.com' },
    spec: { group: 'example.com', version: 'v1', service: { name: 'widgets' } },
    status: { conditions: [{ type: 'Available', status: 'True' }] },
  },
};

test.each(['CRD', 'APIService'] as const)(
  'finds a new %s although discovery lags, then reads it rarely',
  async (kind) => {
    const { simulation, client, server, added } = await start();
    const { of, ...body } = extensions[kind];
    await simulation.finish(client.request('POST', `/apis/${of.group}/v1/${of.resource}`, { body }));
    await simulation.run(200);
    expect(added).toEqual([]);
    server.servesWidgets = true;
    await simulation.run(300);
    expect(added).toEqual(['widgets']);
    server.reads = 0;
    await simulation.run(100_000);
    expect(server.reads).toBe(3);
    expect(added).toEqual(['widgets']);
  },
);
