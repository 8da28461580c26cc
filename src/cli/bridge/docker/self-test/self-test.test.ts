import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Clock } from '../../../../base/env/clock.ts';
import { realClock } from '../../../../base/env/scaled-clock.ts';
import type { DockerClient } from '../../../../nodes/docker/client/client.ts';
import { checkPublishedPort, chooseNodePort } from './published-port.ts';
import { hasFailed } from './results.ts';
import { runSelfTest } from './self-test.ts';
import { TestApi } from './test-api.ts';
import { type MockCluster, mockCluster, mockEvent, mockNamespace, mockNode, waiting } from './testing/mock-cluster.ts';
import { describeSelfTest } from './words.ts';

/** The mock responds without I/O, so no timer overtakes it. */
const fastClock: Clock = { now: () => 0, after: (ms, callback) => realClock.after(ms / 1000, callback) };
const { signal } = new AbortController();
const dockerNamed = (Name: string) =>
  ({ socketPath: '', json: async () => ({ Arch: 'arm64', Id: 'agent', Name }) }) as unknown as DockerClient;

const directory = mkdtempSync(join(tmpdir(), 'drydock-images-'));
writeFileSync(join(directory, 'index.json'), '{}');
afterAll(() => rmSync(directory, { recursive: true }));
const common = { docker: dockerNamed('vm'), nodeNames: ['node-1', 'node-2'], clock: fastClock, signal };

async function run(options: MockCluster, isNew = true, images = directory) {
  const api = mockCluster(options);
  const results = await runSelfTest({ ...common, api, isNew, bundledImages: { directory: images, offline: true } });
  const outcomes = Object.fromEntries(results.map(({ check, outcome }) => [check, outcome]));
  return { outcomes, failed: hasFailed(results), text: describeSelfTest(results), pod: api.createdPod() };
}

const failing = (check: string, error: string): MockCluster => ({
  probeError: (probe) => (probe.check === check ? error : undefined),
});
const withEvent = (...event: Parameters<typeof mockEvent>) => ({ objects: { events: [mockEvent(...event)] } });
const creating = { podStatus: waiting('ContainerCreating') };

const hostFaults: [string, MockCluster, RegExp][] = [
  [
    'pod',
    { podStatus: waiting('CreateContainerError', 'bind source path does not exist') },
    /cannot run a container on node-2: bind source path does not exist\.\n {2}Update and restart Docker/,
  ],
  ['pod', { ...creating, ...withEvent('Pod', 'FailedCreatePodSandBox', 'no veth', { count: 4 }) }, /node-2: no veth/],
  ['volume', failing('volume', 'Permission denied'), /cannot use its volumes: Permission denied.\n.*SELinux/],
  [
    'service',
    { ...failing('service', 'Timed out'), ...withEvent('Node', 'FailedToSyncProxyRules', 'nft_nat is missing') },
    /node-1 cannot load its nftables rules: nft_nat is missing.\n.*nf_tables/,
  ],
];

const denial = { kind: 'Status', code: 500, message: 'failed calling webhook "policy.example"' };

/** What a host can cause in a new cluster, and a user in another. */
const ambiguousFaults: [string, MockCluster, RegExp][] = [
  ['pod', creating, /has not started on node-2 after \d+ s/],
  ['pod', { podStatus: { phase: 'Failed', reason: 'Evicted', message: 'low on disk' } }, /rejected.*low on disk/],
  ['pod', { admit: async () => Response.json(denial, { status: 500 }) }, /refused.*failed calling webhook/],
  ['pod', { admit: () => new Promise(() => {}) }, /did not respond in time/],
  ['pod', { admit: (_, { spec }) => void spec?.containers?.push({ name: 'sidecar' }) }, /has changed the test pod/],
  ['pod', { objects: { serviceaccounts: [] } }, /controllers do not react/],
  ['pod', { podStatus: { startTime: undefined } }, /kubelet of node-2 does not react/],
  ['pod', { objects: { nodes: [mockNode('node-1', '', 'Unknown')] } }, /no node is Ready/],
  ['volume', { ...creating, ...withEvent('Pod', 'FailedMount', 'no disk', { count: 4 }) }, /be mounted: no disk/],
  ['volume', { objects: { persistentvolumeclaims: [] } }, /was not bound/],
  ['service', failing('service', 'Timed out'), /cannot reach the ClusterIP \(10.96.0.5:80\): Timed out/],
  [
    'service',
    { probeError: ({ target }) => (target.startsWith('172.') ? 'No route' : undefined) },
    /the node port of node-1 \(172.18.0.2:\d+\): No route/,
  ],
  ['dns', failing('dns', 'No response'), /cannot resolve the name of a Service: No response/],
  [
    'dns',
    { objects: { coredns: [{ metadata: {}, status: waiting('ErrImagePull', 'no image') }] } },
    /CoreDNS is not running: no image/,
  ],
];

describe('runSelfTest', () => {
  it.for(hostFaults)(
    'fails the %s check on an error of the engine, in any cluster (%#)',
    async ([check, mock, text]) => {
      for (const isNew of [true, false])
        expect(await run(mock, isNew)).toMatchObject({
          outcomes: { [check]: 'failed' },
          text: expect.stringMatching(text),
        });
    },
  );

  it.for(ambiguousFaults)('fails the %s check only in a new cluster (%#)', async ([check, mock, text]) => {
    expect(await run(mock)).toMatchObject({ outcomes: { [check]: 'failed' }, text: expect.stringMatching(text) });
    const used = await run(mock, false);
    expect(used).toMatchObject({
      failed: false,
      outcomes: { [check]: 'unverified' },
      text: expect.stringMatching(text),
    });
    expect(used.text).toMatch(/more time, run ".*doctor"|Check your admission webhooks/);
    expect(used.text).not.toMatch(/restart Docker|firewall|down"/i);
  });

  it('tests the rest without a StorageClass and CoreDNS', async () => {
    const { outcomes, pod, text } = await run({ objects: { storageclasses: [] }, dnsReplicas: 0 }, false);
    expect(outcomes).toMatchObject({ pod: 'passed', volume: 'unverified', service: 'passed', dns: 'unverified' });
    expect(pod?.spec.volumes).toHaveLength(1);
    expect(text).toContain('CoreDNS is scaled to 0');
  });

  it('does not blame the host for a build without images', async () => {
    const { outcomes, text } = await run({}, true, join(directory, 'missing'));
    expect(outcomes).toMatchObject({ service: 'passed', dns: 'warning' });
    expect(text).toContain('has no bundled images');
  });

  it('avoids a node that is not Ready', async () => {
    const nodes = [mockNode('node-1', '172.18.0.2'), mockNode('node-2', '172.18.0.3', 'False')];
    expect((await run({ objects: { nodes } }, false)).pod?.spec.nodeName).toBe('node-1');
  });

  it("ignores an earlier run's rejected rules", async () => {
    const old = withEvent('Node', 'FailedToSyncProxyRules', 'fixed', { lastTimestamp: '2026-12-31T12:00:00Z' });
    expect((await run({ ...failing('service', 'Timed out'), ...old }, false)).failed).toBe(false);
  });

  it('only warns about a port that is not published', async () => {
    const { outcomes, text } = await run(withEvent('Service', 'PublishPortFailed', 'iptables failed'));
    expect(outcomes).toEqual({ pod: 'passed', volume: 'passed', service: 'passed', dns: 'passed', port: 'warning' });
    expect(text).toMatch(/iptables failed.\n.*kubectl port-forward/);
  });

  it('rejects when it is interrupted', async () => {
    const stopping = new AbortController();
    const api = mockCluster({ ...creating, admit: () => void stopping.abort(new Error('Ctrl-C')) });
    const options = { ...common, api, isNew: true, bundledImages: undefined, clock: realClock };
    await expect(runSelfTest({ ...options, signal: stopping.signal })).rejects.toThrow('Ctrl-C');
  });
});

describe('the published port', () => {
  const apiWith = (options: MockCluster) => new TestApi(mockCluster(options), realClock, 60_000, signal);
  const check = (port: number, engineHost: string, responseTimeoutMs: number) =>
    checkPublishedPort(apiWith(withEvent('Service', 'PublishedPort', '')), {
      namespace: mockNamespace,
      port,
      docker: dockerNamed(engineHost),
      publishTimeoutMs: 60_000,
      responseTimeoutMs,
    });

  async function listen(respond: () => string) {
    const server = createServer((socket) => socket.end(respond())).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    return { server, port: (server.address() as AddressInfo).port };
  }

  it("waits for a VM's port forwarder", async () => {
    const responses = ['', '', mockNamespace];
    const { port } = await listen(() => responses.shift() ?? '');
    expect(await check(port, 'vm', 60_000)).toBeUndefined();
  });

  it('does not accept the response of another program', async () => {
    const { port } = await listen(() => 'hello');
    expect(await check(port, 'vm', 200)).toEqual({ kind: 'port-unreachable', port });
  });

  it('does not wait for a local engine', async () => {
    const { server, port } = await listen(() => '');
    await once(server.close(), 'close');
    expect(await check(port, hostname(), 3_600_000)).toEqual({ kind: 'port-unreachable', port });
  });

  it("is not that of a user's Service", async () => {
    const services = [{ metadata: {}, spec: { ports: [{ nodePort: 32761 }] } }];
    expect(await chooseNodePort(apiWith({ objects: { services } }))).toBeLessThan(32761);
  });
});
