import { expect, test } from 'vitest';
import type { StampedRecord } from '../../base/env/process-trace.ts';
import { createHollowNode } from '../../nodes/hollow/index.ts';
import type { Pod } from '../api/generated/types.ts';
import { configMaps, endpointSlices, events, nodes, services } from '../client/resources.ts';
import { TestCluster } from '../client/testing/test-cluster.ts';
import { RuntimeError } from '../cri/runtime.ts';
import { startKubeProxy } from './index.ts';
import { BoundedFrequencyRunner } from './runner.ts';

async function start(options: { configured?: boolean } = {}) {
  const records: StampedRecord[] = [];
  const cluster = new TestCluster({ onTrace: (record) => records.push(record) });
  const { client } = cluster.process('user');
  const env = cluster.simulation.env('node-1');
  const hollow = createHollowNode(env);
  const scripts: string[] = [];
  let failure: Error | undefined;
  const os = {
    ...hollow.os,
    iptables: { save: async () => '', restore: async (rules: string) => void scripts.push(rules) },
    applyNftables: async (script: string) => {
      if (failure) throw failure;
      scripts.push(script);
    },
  };
  const proxy = await startKubeProxy(env, {
    server: cluster.server,
    token: 't',
    nodeName: 'node-1',
    nodeIp: '172.18.0.2',
    clusterCidr: '10.244.0.0/16',
    os: os as unknown as typeof hollow.os,
    ...options,
  });
  return {
    cluster,
    client,
    scripts,
    records,
    proxy,
    fail: (error: Error | undefined) => {
      failure = error;
    },
  };
}

const webService = {
  metadata: { name: 'web', namespace: 'default' },
  spec: { clusterIP: '10.96.0.5', ports: [{ port: 80 }] },
};
const webSlice = {
  metadata: { name: 'web-1', namespace: 'default', labels: { 'kubernetes.io/service-name': 'web' } },
  addressType: 'IPv4',
  ports: [{ name: '', port: 8080, protocol: 'TCP' }],
  endpoints: [{ addresses: ['10.244.1.2'] }],
};

test('a terminating pod is waited for until the rules are written, but not at an unreachable proxy', async () => {
  const { cluster, client, proxy, fail } = await start();
  const { simulation } = cluster;
  const endpoint = { addresses: ['10.244.1.2'], targetRef: { uid: 'web' } };
  for (const name of ['node-1', 'stopped'])
    await simulation.finish(client.create(nodes, { metadata: { name }, spec: {} }));
  await simulation.finish(client.create(services, webService));
  const slice = await simulation.finish(client.create(endpointSlices, { ...webSlice, endpoints: [endpoint] }));
  await simulation.run(3000);
  const done: string[] = [];
  for (const uid of ['web', 'unselected'])
    void proxy.waitForProxies({ metadata: { uid } } as Pod, new AbortController().signal).then(() => done.push(uid));
  fail(new Error('busy'));
  const endpoints = [{ ...endpoint, conditions: { ready: false, terminating: true } }];
  await simulation.finish(client.update(endpointSlices, { ...slice, endpoints }));
  await simulation.run(3000);
  expect(done).toEqual(['unselected']);
  const annotations = { 'drydock.dev/wait-for-proxies': 'false' };
  await simulation.finish(client.create(nodes, { metadata: { name: 'annotated', annotations }, spec: {} }));
  await simulation.run(100);
  const pod = { metadata: { uid: 'web' } } as Pod;
  void proxy.waitForProxies(pod, new AbortController().signal).then(() => done.push('wait turned off'));
  await simulation.run(100);
  fail(undefined);
  expect(done).toEqual(['unselected', 'wait turned off']);
  await simulation.run(3000);
  expect(done.at(-1)).toBe('web');
});

test('rules follow services and slices, with their revisions as causes', async () => {
  const { cluster, client, scripts, records, proxy } = await start();
  await cluster.simulation.run(3000);
  expect(scripts).toHaveLength(1);
  const service = await cluster.simulation.finish(client.create(services, webService));
  await cluster.simulation.run(1500);
  expect(scripts).toHaveLength(2);
  expect(scripts[1]).toContain('10.96.0.5 . tcp . 80 comment "default/web" : goto reject-chain');
  await cluster.simulation.finish(client.create(endpointSlices, webSlice));
  await cluster.simulation.run(1500);
  expect(scripts[2]).toContain('dnat to 10.244.1.2:8080');
  const synced = records.filter((record) => record.gate === 'sync proxy');
  expect(synced[1]?.causes).toMatchObject([{ resourceVersion: service.metadata.resourceVersion }]);

  // a change that changes no rule programs nothing
  await cluster.simulation.finish(
    client.patch(services, service.metadata, 'application/merge-patch+json', { metadata: { labels: { a: 'b' } } }),
  );
  await cluster.simulation.run(5000);
  expect(scripts).toHaveLength(3);
  const health = await cluster.simulation.finish(
    cluster.process('prober').env.network.fetch('http://node-1:10256/healthz'),
  );
  expect(health.status).toBe(200);
  await cluster.simulation.finish(proxy.stop());
});

test("switches to the ConfigMap's mode, new rules first, and reports an unknown mode", async () => {
  const { cluster, client, scripts } = await start({ configured: true });
  const finish = <T>(promise: Promise<T>) => cluster.simulation.finish(promise);
  const metadata = { name: 'kube-proxy', namespace: 'kube-system' };
  const configuration = (mode: string) => ({
    metadata,
    data: { 'config.conf': `kind: KubeProxyConfiguration\nmode: "${mode}"\n` },
  });
  await finish(client.create(services, webService));
  await finish(client.create(configMaps, configuration('ipvs')));
  await cluster.simulation.run(5000);
  const reported = await finish(client.list(events));
  expect(reported.items.map(({ message }) => message)).toContain(
    'kube-proxy does not support the mode "ipvs" here: staying in nftables mode',
  );
  expect(scripts.at(-1)).toContain('default/web');

  await finish(client.patch(configMaps, metadata, 'application/merge-patch+json', configuration('iptables')));
  await cluster.simulation.run(5000);
  expect(scripts.slice(-2)).toEqual([
    expect.stringContaining('-A KUBE-SERVICES -m comment --comment "default/web has no endpoints"'),
    'add table ip kube-proxy\ndelete table ip kube-proxy\n',
  ]);
});

test('a burst of changes is programmed at most once a second', async () => {
  const { cluster, client, scripts } = await start();
  await cluster.simulation.run(3000);
  for (let i = 0; i < 20; i++)
    await cluster.simulation.finish(
      client.create(services, {
        ...webService,
        metadata: { name: `web-${i}`, namespace: 'default' },
        spec: { ...webService.spec, clusterIP: `10.96.0.${i + 10}` },
      }),
    );
  await cluster.simulation.run(3000);
  expect(scripts.length).toBeLessThanOrEqual(4);
  expect(scripts.at(-1)).toContain('10.96.0.29');
});

test('a failed sync is retried and keeps its causes', async () => {
  const { cluster, client, scripts, fail } = await start();
  await cluster.simulation.run(3000);
  fail(new Error('Error: syntax error'));
  await cluster.simulation.finish(client.create(services, webService));
  await cluster.simulation.run(2000);
  expect(scripts).toHaveLength(1);
  fail(undefined);
  await cluster.simulation.run(6000);
  expect(scripts).toHaveLength(2);
});

test('rejected rules are reported on the Node, unless a full sync repairs them', async () => {
  const { cluster, client, fail } = await start();
  const { simulation } = cluster;
  const warnings = async () =>
    (await simulation.finish(client.list(events))).items.filter(({ type }) => type === 'Warning');
  await simulation.run(3000);
  fail(new RuntimeError('InvalidArgument', 'the module nft_nat is probably missing'));
  await simulation.finish(client.create(services, webService));
  await simulation.run(2000);
  expect(await warnings()).toEqual([]);
  await simulation.run(6000);
  expect(await warnings()).toMatchObject([
    {
      involvedObject: { kind: 'Node', name: 'node-1' },
      reason: 'FailedToSyncProxyRules',
      message: 'The current Services are not routed on this node: the module nft_nat is probably missing',
    },
  ]);
});

test('runs never overlap, and a request during a run triggers one more', async () => {
  const { simulation } = new TestCluster();
  const { clock } = simulation.env('runner');
  const times: number[] = [];
  const start = clock.now();
  const runner = new BoundedFrequencyRunner({
    clock,
    minIntervalMs: 1000,
    retryMs: 5000,
    run: () =>
      new Promise((resolve) => {
        times.push(clock.now() - start);
        clock.after(300, resolve);
      }),
  });
  runner.request();
  await simulation.run(100);
  runner.request();
  runner.request();
  await simulation.run(5000);
  expect(times).toEqual([0, 1000]);
});
