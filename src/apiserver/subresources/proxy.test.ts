import { expect, test } from 'vitest';
import { startHarness } from '../testing/harness.ts';

test("the proxy does not forward the client's credentials", async () => {
  const api = await startHarness({ frontKey: 'key' });
  let seen: string[] = [];
  api.simulation.env('node-1').network.serve('node-1:10250', async ({ headers }) => {
    seen = [...headers.keys()];
    return new Response('ok');
  });
  await api.call('POST', '/api/v1/nodes', { metadata: { name: 'node-1' } });
  const admin = btoa(JSON.stringify({ user: 'admin', groups: ['system:masters'] }));
  const response = api.call('GET', '/api/v1/nodes/node-1/proxy/healthz', undefined, {
    'x-drydock-client-certificate': `key ${admin}`,
    'sec-websocket-protocol': 'base64url.bearer.authorization.k8s.io.YQ',
    'x-own': '1',
  });
  await api.simulation.run(1000);
  expect((await response).body).toBe('ok');
  expect(seen).toContain('x-own');
  expect(seen.filter((name) => /certificate|authorization|websocket/.test(name))).toEqual([]);
  await api.server.stop();
});

test('the pod proxy uses the requested port, or else the first container port', async () => {
  const api = await startHarness();
  const pods = '/api/v1/namespaces/default/pods';
  let dialled = '';
  api.simulation.env('node-1').network.serve('node-1:10250', async ({ url }) => {
    dialled = new URL(url).search;
    return new Response('no', { status: 503 });
  });
  const containers = [
    { name: 'a', image: 'i' },
    { name: 'b', image: 'i', ports: [{ containerPort: 8080 }] },
  ];
  await api.call('POST', pods, { metadata: { name: 'web' }, spec: { nodeName: 'node-1', containers } });
  const status = { podIP: '10.244.1.2', podIPs: [{ ip: '10.244.1.2' }] };
  const merge = { 'content-type': 'application/merge-patch+json' };
  expect((await api.call('PATCH', `${pods}/web/status`, { status }, merge)).code).toBe(200);
  await api.simulation.finish(api.call('GET', `${pods}/web/proxy/`));
  expect(dialled).toBe('?host=10.244.1.2&port=8080');
  await api.simulation.finish(api.call('GET', `${pods}/web:http/proxy/`));
  expect(dialled).toBe('?host=10.244.1.2&port=80');
  dialled = '';
  const refusals = { 'a-name': 'lookup tcp/a-name: unknown port', '65536': 'address 65536: invalid port' };
  for (const [port, why] of Object.entries(refusals))
    expect(await api.call('GET', `${pods}/web:${port}/proxy/`)).toMatchObject({
      code: 503,
      body: { message: `error trying to reach service: dial tcp: ${why}` },
    });
  expect(dialled).toBe('');
  await api.server.stop();
});
