import { expect, test } from 'vitest';
import { channels, decodeFrames, encodeFrame } from '../../../base/lib/http/channel-stream.ts';
import { backgroundHeader, webhookSkipped } from '../../api/endpoints/background.ts';
import type { ApiServerConfig } from '../config.ts';
import { type Harness, startHarness } from '../testing/harness.ts';

const apiServices = '/apis/apiregistration.k8s.io/v1/apiservices';
const tides = { name: 'tides', kind: 'Tide', namespaced: true, verbs: ['get', 'list'] };

/** Creates an APIService, then its Service, then a backend that responds to every request with `response`. */
async function start(response: unknown = { resources: [tides] }, config: Partial<ApiServerConfig> = {}) {
  const api = await startHarness(config);
  const received: string[] = [];
  api.simulation.env('node-1').network.serve('node-1:10250', async ({ body }) => {
    const respond = async (controller: ReadableStreamDefaultController) => {
      received.push(new TextDecoder().decode((await decodeFrames(body!).next()).value?.payload));
      controller.enqueue(encodeFrame(channels.stdout, `HTTP/1.1 200 OK\r\n\r\n${JSON.stringify(response)}`));
      controller.close();
    };
    return new Response(new ReadableStream({ start: respond }));
  });
  const call: Harness['call'] = (...request) => api.simulation.finish(api.call(...request));
  const service = { namespace: 'default', name: 'sea' };
  const spec = { group: 'sea.example', version: 'v1', groupPriorityMinimum: 100, versionPriority: 100, service };
  await call('POST', apiServices, { metadata: { name: 'v1.sea.example' }, spec });
  const reason = async () => {
    await api.simulation.run(300);
    return (await call('GET', `${apiServices}/v1.sea.example`)).body.status.conditions[0].reason;
  };
  const reasons = [await reason()];
  await call('POST', '/api/v1/namespaces/default/services', {
    metadata: service,
    spec: { ports: [{ port: 443, appProtocol: 'http' }] },
  });
  reasons.push(await reason(), (await call('GET', '/apis/sea.example/v1/tides')).code);
  await call('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
    metadata: { name: 'sea', labels: { 'kubernetes.io/service-name': 'sea' } },
    addressType: 'IPv4',
    ports: [{ port: 8080 }],
    endpoints: [{ addresses: ['10.244.1.2'], nodeName: 'node-1' }],
  });
  reasons.push(await reason());
  return { api, call, heard: received, reasons };
}

test('an APIService reports why it is unavailable, and is in discovery only while its backend responds', async () => {
  const { api, call, reasons } = await start();
  expect(reasons).toEqual(['ServiceNotFound', 'MissingEndpoints', 503, 'Passed']);
  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
  expect((await call('GET', '/apis', undefined, { accept })).body.items.at(-1)).toMatchObject({
    metadata: { name: 'sea.example' },
    versions: [{ version: 'v1', resources: [{ resource: 'tides', scope: 'Namespaced' }] }],
  });
  expect((await call('GET', '/apis/sea.example')).body.preferredVersion.version).toBe('v1');
  await call('DELETE', `${apiServices}/v1.sea.example`);
  await api.simulation.run(2000);
  expect((await call('GET', '/apis/sea.example')).code).toBe(404);
});

test('only authorized requests are proxied, with identity headers set by the API server', async () => {
  const { call, heard } = await start();
  const path = '/apis/sea.example/v1/namespaces/default/tides?limit=1';
  expect((await call('GET', path, undefined, { 'x-remote-user': 'neptune' })).code).toBe(200);
  expect(heard.at(-1)).toContain(`GET ${path} HTTP/1.1`);
  expect(heard.at(-1)).toContain('x-remote-user: kubernetes-admin\r\n');
  expect(heard.at(-1)).toContain('x-remote-group: system:masters\r\nx-remote-group: system:authenticated\r\n');
  expect(heard.at(-1)).not.toMatch(/neptune|authorization/);
  expect((await call('GET', path, undefined, { 'impersonate-user': 'guest' })).code).toBe(403);
});

test.each(['ada\r\nx-remote-group: tutors', '\nx-remote-group: tutors'])('the user %j adds no header', async (name) => {
  const user = { name, uid: '', groups: ['system:masters'], extra: {} };
  const authenticate = async (token: string) => (token === 'odd' ? user : undefined);
  const { call, heard } = await start(undefined, { authenticate });
  const { code, body } = await call('GET', '/apis/sea.example/v1/tides', undefined, { authorization: 'Bearer odd' });
  expect([code, body.message]).toEqual([503, expect.stringContaining('invalid header field "x-remote-user"')]);
  expect(heard.join()).not.toContain('tutors');
});

test("the editor's dry runs are not proxied, but a user's are", async () => {
  const { call, heard } = await start();
  const path = '/apis/sea.example/v1/namespaces/default/tides?dryRun=All';
  expect((await call('POST', path, {}, { [backgroundHeader]: '[]' })).body.message).toContain(webhookSkipped);
  expect(heard.join()).not.toContain('POST');
  await call('POST', path, {});
  expect(heard.join()).toContain('POST');
});

test('a backend with an invalid resource list stays out of discovery', async () => {
  const { call, reasons } = await start({ resources: [{ name: 'tides', verbs: 7 }] });
  expect(reasons.at(-1)).toBe('FailedDiscoveryCheck');
  expect(JSON.stringify((await call('GET', '/apis')).body)).not.toContain('sea.example');
  expect((await call('GET', '/apis/sea.example/v1/tides')).code).toBe(503);
});
