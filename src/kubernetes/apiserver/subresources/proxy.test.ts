import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { serveFetch } from '../../../base/lib/http/fetch-server.ts';
import { socketPair } from '../../../base/lib/memory-socket.ts';
import { acceptTls } from '../../../base/lib/tls/index.ts';
import { issueCertificate } from '../../../base/lib/tls/testing/certificates.ts';
import { viaKubectlProxy, visitorHeader, wrap } from '../../api/endpoints/visitor.ts';
import { streamDuplex } from '../../kubelet/server/streaming.ts';
import { type Harness, startHarness } from '../testing/harness.ts';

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

describe('with a backend', () => {
  const pod = '/api/v1/namespaces/default/pods';
  const html = { 'content-type': 'text/html; charset=utf-8' };
  let api: Harness;
  let respond: (path: string, init: RequestInit) => Response;
  const get = (path: string, headers?: Record<string, string>) =>
    api.simulation.finish(api.call('GET', path, undefined, headers));

  beforeAll(async () => {
    api = await startHarness();
    const keyPair = await issueCertificate('localhost', { notAfter: Date.UTC(2001) });
    const { clock, network } = api.simulation.env('node-1');
    // Port 443 speaks TLS, with a certificate that no verification would accept.
    network.serve('node-1:10250', (request) => {
      const { host, port } = Object.fromEntries(new URL(request.url).searchParams);
      const [client, server] = socketPair();
      const accept = async () => (port === '443' ? acceptTls(server, { keyPair, now: clock.now() }) : server);
      const handle = async (path: string, init: RequestInit) =>
        path === '/address' ? new Response(`${host}:${port}`) : respond(path, init);
      accept().then(
        (connection) => serveFetch(clock, connection, handle),
        () => {},
      );
      return streamDuplex(async () => client, request);
    });
    const addresses = [{ type: 'InternalIP', address: '192.168.0.2' }];
    await api.call('POST', '/api/v1/nodes', { metadata: { name: 'node-1' }, status: { addresses } });
    const spec = { nodeName: 'node-1', containers: [{ name: 'a', image: 'i' }] };
    await api.call('POST', pod, { metadata: { name: 'web' }, spec });
    const merge = { 'content-type': 'application/merge-patch+json' };
    await api.call('PATCH', `${pod}/web/status`, { status: { podIP: '10.244.1.2' } }, merge);
    const ports = [{ name: 'tls', port: 443 }];
    await api.call('POST', '/api/v1/namespaces/default/services', { metadata: { name: 'web' }, spec: { ports } });
    await api.call('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
      metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
      addressType: 'IPv4',
      ports,
      endpoints: [{ addresses: ['10.244.1.3'], nodeName: 'node-1' }],
    });
  });
  afterAll(() => api.server.stop());

  test.each([
    ['namespaces/default/pods/https:web:443', '10.244.1.2:443'],
    ['namespaces/default/pods/http:web:80', '10.244.1.2:80'],
    ['namespaces/default/services/https:web:tls', '10.244.1.3:443'],
    ['nodes/https:node-1:443', '192.168.0.2:443'],
    ['nodes/node-1:9100', '192.168.0.2:9100'],
  ])('%s reaches %s', async (target, address) => {
    expect(await get(`/api/v1/${target}/proxy/address`)).toMatchObject({ code: 200, body: address });
  });

  test('reports a backend without TLS', async () => {
    expect((await get(`${pod}/https:web:80/proxy/`)).body.message).toBe(
      'error trying to reach service: http: server gave HTTP response to HTTPS client',
    );
  });

  test.each(['ftp:web:80', 'https:web:80:80', ':80'])('rejects the name %s', async (name) => {
    const message = `invalid pod request "${name}"`;
    expect(await get(`${pod}/${name}/proxy/`)).toMatchObject({ code: 400, body: { message } });
  });

  // ^ stands for the proxy's prefix, which the backend does not send.
  test.each([
    '<a href="^/rewriteme">é</a>',
    `<IMG alt="a > src=/b" SRC = '^/a.png?b=1&amp;c'><form action=^/post><a href="^/">`,
    '<a href="relative"><a href="#top"><a href="//other/a"><a href="http://10.244.1.2:81/a"><a href><p href="/a">',
    `<!-- <a href="/a"> --><script src="^/a.js">'<a href="/a">'</script><link href="^/a.css"><a href="`,
  ])('rewrites links: %s', async (page) => {
    respond = () => new Response(page.replaceAll('^', ''), { headers: html });
    const prefix = `${pod}/https:web:443/proxy`;
    expect((await get(`${prefix}/docs/`)).body).toBe(page.replaceAll('^', prefix));
  });

  test.each([
    ['/login?next=/', '^/login?next=/'],
    ['http://192.168.0.2:80/login', '^/login'],
    ['/api/v1/nodes/node-1:80/proxy/login', '^/login'],
    ['https://example.com/login', 'https://example.com/login'],
  ])('rewrites a redirect to %s', async (location, expected) => {
    respond = () => new Response(null, { status: 302, headers: { location } });
    const prefix = '/api/v1/nodes/node-1:80/proxy';
    expect((await get(`${prefix}/`)).headers.get('location')).toBe(expected.replace('^', prefix));
  });

  test('rewrites compressed HTML', async () => {
    respond = () => new Response(gzipSync('<a href="/a">'), { headers: { ...html, 'content-encoding': 'gzip' } });
    // Decompression takes real time, so virtual time must not run ahead.
    const response = api.call('GET', `${pod}/web/proxy/`);
    await api.simulation.run(1000);
    const { body, headers } = await response;
    expect([body, headers.get('content-encoding')]).toEqual([`<a href="${pod}/web/proxy/a">`, null]);
  });

  test('rewrites for the preview behind kubectl proxy, which still gets its cookies', async () => {
    const headers = { ...html, 'set-cookie': 'a=b' };
    respond = () => new Response('<a href="/a"><a href="http://localhost:8001/b">', { headers });
    const visitor = wrap([['host', 'localhost:8001'], viaKubectlProxy]);
    const response = await get(`${pod}/web/proxy/`, { [visitorHeader]: visitor });
    expect(response.body).toBe(`<a href="${pod}/web/proxy/a"><a href="${pod}/web/proxy/b">`);
    expect(response.headers.get(visitorHeader)).toBe(wrap([['set-cookie', 'a=b']]));
  });

  test("leaves other types alone, and is transparent to the page's own clients", async () => {
    const link = '<a href="/a">';
    const uri = (init: RequestInit) => new Headers(init.headers).get('x-forwarded-uri');
    respond = (path, init) => new Response(link + uri(init), path === '/page' ? { headers: html } : {});
    expect((await get(`${pod}/web/proxy/text`)).body).toBe(`${link}${pod}/web/proxy/text`);
    expect((await get(`${pod}/web/proxy/page`, { [visitorHeader]: '' })).body).toBe(`${link}null`);
  });
});
