import { beforeEach, expect, test, vi } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import { textResponse } from '../../base/lib/http/message.ts';
import { TestNetwork } from '../../base/lib/http/testing/test-network.ts';
import type { TokenReview } from '../../kubernetes/api/generated/types.ts';
import type { RestClient } from '../../kubernetes/client/index.ts';
import { serveProxyConfigs } from './config-server.ts';
import { adminPort, configPort, readinessPort } from './proxy-container.ts';
import { runProxy } from './proxy-program.ts';
import { cluster, listener } from './testing/config.ts';

let net: TestNetwork;
beforeEach(() => {
  net = new TestNetwork();
});

const account = { namespace: 'default', name: 'edge' };
const replying = (body: string) => ({
  listeners: [listener(80, { directResponse: { status: 200, body } })],
  clusters: [],
});

/** A token is the name of its ServiceAccount. */
async function startController() {
  const host = net.container();
  const request = vi.fn(async (_method, _path, { body: { spec } }: { body: TokenReview }) => {
    const extra = { 'authentication.kubernetes.io/pod-name': [`${spec.token}-0`] };
    const user = { username: `system:serviceaccount:default:${spec.token}`, extra };
    return { status: { authenticated: spec.token !== 'expired', user } };
  });
  const changed = vi.fn();
  return {
    host,
    request,
    changed,
    configs: await serveProxyConfigs(host, { request } as unknown as RestClient, changed),
  };
}

async function startProxy() {
  const onTerminate = vi.fn<(drain: () => Promise<void>) => void>();
  const host = net.container({
    env: { CONFIG_SERVER: 'controller', CONFIG_NAME: 'edge' },
    read: async () => 'edge',
    onTerminate,
  });
  await runProxy(net.env, host, '');
  await net.simulation.run(10);
  return { host, terminate: onTerminate.mock.calls[0]![0] };
}

test('becomes ready with its first configuration, and acknowledges each version', async () => {
  const { configs, changed, request } = await startController();
  const proxy = await startProxy();
  expect((await net.fetch(readinessPort)).status).toBe(503);
  for (const body of ['one', 'two']) {
    configs.set('edge', account, replying(body));
    expect(configs.isApplied('edge')).toBe(false);
    await net.simulation.run(10);
    expect(configs.proxies('edge')).toEqual([{ pod: 'edge-0', synced: true }]);
    expect((await net.fetch(80)).body).toBe(body);
  }
  expect((await net.fetch(readinessPort)).status).toBe(200);
  configs.set('edge', account, replying('two'));
  await net.simulation.run(600_000);
  expect(changed).toHaveBeenCalledTimes(2);
  expect(request).toHaveBeenCalledOnce();
  proxy.host.exit(0);
  await net.simulation.run(10);
  expect(configs.proxies('edge')).toEqual([]);
});

test('keeps its configuration until a restarted controller has another', async () => {
  const first = await startController();
  first.configs.set('edge', account, replying('one'));
  await startProxy();
  first.host.exit(1);
  await net.simulation.run(60_000);
  const second = await startController();
  await net.simulation.run(60_000);
  expect((await net.fetch(80)).body).toBe('one');
  expect(net.logs.filter((line) => line.endsWith('keeping the last one: connection refused'))).toHaveLength(1);
  second.configs.set('edge', account, replying('two'));
  await net.simulation.run(10);
  expect((await net.fetch(80)).body).toBe('two');
});

test('private keys go only to their ServiceAccount', async () => {
  const { configs } = await startController();
  const poll = (token: string) =>
    net.start(configPort, {
      method: 'POST',
      target: '/config',
      headers: { authorization: `Bearer ${token}` },
      body: '{"name":"edge"}',
    });
  const early = poll('other');
  await startProxy();
  const tls = [{ domains: ['*'], certificate: 'public', privateKey: 'secret' }];
  configs.set('edge', account, { listeners: [{ ...listener(443), tls }], clusters: [] });
  const responses = await Promise.all([early, ...['other', 'expired', ''].map(poll)]);
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 401, 401]);
  await net.simulation.run(10);
  expect(configs.isApplied('edge')).toBe(true);
  expect((await net.fetch(adminPort, { target: '/config_dump' })).body).toContain('"privateKey": "[redacted]"');
});

test('reports a port that is in use, serves the others and tries again', async () => {
  const other = await net.serve(81, () => textResponse(200));
  const { configs } = await startController();
  configs.set('edge', account, { listeners: [listener(81), ...replying('one').listeners], clusters: [] });
  await startProxy();
  expect(configs.proxies('edge')).toMatchObject([{ synced: false, error: 'port 81: address already in use' }]);
  expect((await net.fetch(80)).body).toBe('one');
  other.close();
  await net.simulation.run(20_000);
  expect(configs.isApplied('edge')).toBe(true);
});

test('on SIGTERM it fails readiness and completes late requests', async () => {
  await net.serve(81, () => sleep(net.env.clock, 8000).then(() => textResponse(200, 'done')));
  (await startController()).configs.set('edge', account, { listeners: [listener(80)], clusters: [cluster('web', 81)] });
  const { host, terminate } = await startProxy();
  const exited = terminate().then(() => host.exit(0));
  expect((await net.fetch(readinessPort)).status).toBe(503);
  expect((await net.fetch(80)).body).toBe('done');
  await net.simulation.finish(exited, 2000);
});
