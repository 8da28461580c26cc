import { beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { decodeProtobuf } from '../request/protobuf/decode.ts';
import { type Harness, startHarness } from '../testing/harness.ts';

const protobuf = 'application/vnd.kubernetes.protobuf';
const missing = '/api/v1/namespaces/default/configmaps/none';
let api: Harness;

beforeAll(async () => {
  api = await startHarness();
});

const get = (path: string, headers: Record<string, string>, method = 'GET') => api.raw(method, path, { headers });

describe('errors', () => {
  test('are encoded as protobuf on request', async () => {
    const response = await get(missing, { accept: `${protobuf},application/json` });
    expect([response.status, response.headers.get('content-type')]).toEqual([404, protobuf]);
    const bytes = new Uint8Array(await response.arrayBuffer());
    expect(response.headers.get('content-length')).toBe(String(bytes.length));
    expect(decodeProtobuf(bytes, () => 'Status')).toMatchObject({
      kind: 'Status',
      apiVersion: 'v1',
      status: 'Failure',
      reason: 'NotFound',
      code: 404,
      message: 'configmaps "none" not found',
      details: { name: 'none', kind: 'configmaps' },
    });
  });

  test('are encoded as YAML on request', async () => {
    const response = await get(missing, { accept: 'application/yaml' });
    expect([response.status, response.headers.get('content-type')]).toEqual([404, 'application/yaml']);
    expect(parse(await response.text())).toMatchObject({ kind: 'Status', reason: 'NotFound', code: 404 });
  });

  test('from authentication and authorization use the requested encoding', async () => {
    const headers = { accept: 'application/yaml', authorization: 'Bearer wrong' };
    const refused = await get(missing, headers);
    expect([refused.status, parse(await refused.text()).reason]).toEqual([401, 'Unauthorized']);
    const forbidden = await get(missing, { accept: 'application/yaml', 'impersonate-user': 'eve' });
    expect([forbidden.status, parse(await forbidden.text()).reason]).toEqual([403, 'Forbidden']);
  });

  test.each([
    ['as a Table and as JSON', 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json'],
    ['only in an unsupported media type', 'text/html'],
    ['only as a Table', 'application/json;as=Table;v=v1;g=meta.k8s.io'],
  ])('are JSON when the response is requested %s', async (_, accept) => {
    const response = await get(missing, { accept });
    expect(response.headers.get('content-type')).toBe('application/json');
    expect((await response.json()).kind).toBe('Status');
  });
});

describe('content negotiation', () => {
  const one = '/api/v1/namespaces/default';
  const collection = '/api/v1/configmaps';
  const meta = 'g=meta.k8s.io';
  const none =
    'only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf';
  test.each([
    ['text/yaml', one, none],
    [`application/json;as=Table;v=v1;g=apps`, one, none],
    ['application/json;as=Table;v=v1', one, none],
    ['application/json;v=v1', one, none],
    ['application/json;stream=other', one, none],
    ['application/json;sv=v2', one, none],
    [
      `application/json;as=PartialObjectMetadataList;v=v1;${meta}`,
      one,
      'you requested PartialObjectMetadataList, but the requested object is not a list (*core.Namespace)',
    ],
    [
      `application/json;as=PartialObjectMetadata;v=v1;${meta}`,
      '/apis/rbac.authorization.k8s.io/v1/clusterroles',
      'you requested PartialObjectMetadata, but the requested object is a list (*rbac.ClusterRoleList)',
    ],
    [
      'application/yaml',
      `${collection}?watch=true`,
      'only the following media types are accepted: application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch',
    ],
  ])('rejects %s for %s: %s', async (accept, path, message) => {
    const response = await get(path, { accept });
    const { code, reason, message: actualMessage } = parse(await response.text());
    expect([response.status, code, reason, actualMessage]).toEqual([406, 406, 'NotAcceptable', message]);
  });

  test.each([
    ['*/*,application/yaml', 'application/yaml'],
    ['application/*,application/yaml;q=0.5', 'application/json'],
    ['application/json;q=0.5,application/yaml', 'application/yaml'],
    ['text/html,*/*;q=0.8', 'application/json'],
    [`application/json;as=Table;v=v1;${meta}`, 'application/json'],
    ['application/json;charset=utf-8;stream=watch;sv=v1', 'application/json'],
  ])('%s selects %s', async (accept, type) => {
    const response = await get(one, { accept });
    expect([response.status, response.headers.get('content-type')]).toEqual([200, type]);
  });

  test('YAML is formatted as upstream', async () => {
    const text = await (await get(one, { accept: 'application/yaml' })).text();
    expect(text).toMatch(/^ {2}creationTimestamp: "2026-.*Z"$/m);
    expect(text).toMatch(/^ {2}finalizers:\n {2}- kubernetes$/m);
  });
});

describe('pretty-printed JSON', () => {
  const path = '/api/v1/namespaces/default';
  const lines = async (at: string, agent?: string) =>
    (await (await get(at, agent === undefined ? {} : { 'user-agent': agent })).text()).split('\n').length > 5;

  test('is selected by the pretty parameter or the User-Agent', async () => {
    expect(await lines(path)).toBe(false);
    expect(await lines(path, 'kubectl/v1.34.1 (linux/amd64)')).toBe(false);
    for (const agent of ['curl/7.88.1', 'Wget/1.21.3', 'Mozilla/5.0 (X11; Linux x86_64)'])
      expect(await lines(path, agent)).toBe(true);
    expect(await lines(`${path}?pretty=true`)).toBe(true);
    expect(await lines(`${path}?pretty=false`, 'curl/7.88.1')).toBe(false);
    expect(await lines(`${path}?pretty=`, 'curl/7.88.1')).toBe(true);
    expect(await lines(`${missing}?pretty=1`)).toBe(true);
    const headers = { accept: 'application/json;pretty=1' };
    expect((await (await get(path, headers)).text()).split('\n').length).toBeGreaterThan(5);
  });

  test('is the fallback when no encoding is acceptable', async () => {
    const refused = await get(missing, { accept: 'text/html' });
    expect((await refused.text()).split('\n').length).toBeGreaterThan(5);
  });

  test('is always used for /version and the path index', async () => {
    expect(await lines('/version')).toBe(true);
    expect(await lines('/')).toBe(true);
  });
});

test('/version has a commit hash', async () => {
  expect((await api.call('GET', '/version')).body.gitCommit).toMatch(/^[0-9a-f]{40}$/);
});

test("the audit ID is the client's, or a random UUID", async () => {
  const id = async (headers: Record<string, string>) => (await get('/version', headers)).headers.get('audit-id');
  expect(await id({ 'audit-id': 'my-own' })).toBe('my-own');
  expect(await id({ 'audit-id': 'x'.repeat(100) })).toBe('x'.repeat(100));
  const own = [await id({}), await id({ 'audit-id': '' })];
  for (const each of own) expect(each).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  expect(own[0]).not.toBe(own[1]);
});

describe('invalid requests', () => {
  test('writes to the all-namespaces collection are rejected', async () => {
    for (const method of ['POST', 'DELETE']) expect((await get('/api/v1/pods', {}, method)).status).toBe(405);
    expect((await get('/api/v1/pods/x', {}, 'DELETE')).status).toBe(404);
  });

  test('an object without a name is rejected', async () => {
    for (const [path, kind] of [
      ['/api/v1/namespaces/default/configmaps', 'ConfigMap'],
      ['/api/v1/namespaces/default/services', 'Service'],
      ['/api/v1/namespaces', 'Namespace'],
    ] as const) {
      const { code, body } = await api.call('POST', path, { metadata: {}, spec: { ports: [{ port: 80 }] } });
      expect([code, body.message]).toEqual([
        422,
        `${kind} "" is invalid: metadata.name: Required value: name or generateName is required`,
      ]);
    }
  });

  test('PUT, PATCH, HEAD and OPTIONS on a collection return 405', async () => {
    const path = '/api/v1/namespaces/default/configmaps';
    for (const method of ['PUT', 'PATCH', 'HEAD', 'OPTIONS'])
      for (const query of ['', '?fieldSelector=metadata.name=kube-root-ca.crt'])
        expect([method, (await get(path + query, {}, method)).status]).toEqual([method, 405]);
  });

  const token = (value: object) => btoa(JSON.stringify(value)).replace(/=+$/, '');
  test.each([
    ['a!', ': illegal base64 data at input byte 1'],
    ['abcde', ': illegal base64 data at input byte 4'],
    ['abc', ": invalid character 'i' looking for beginning of value"],
    [token({ v: 'v2' }), ': server does not recognize this encoded version v2'],
    [token({ v: 'meta.k8s.io/v1', rv: 1, start: 'a/../b' }), ': a/../b'],
    [token({ v: 'meta.k8s.io/v1', rv: 1, start: './a' }), ': ./a'],
    [token({ v: 'meta.k8s.io/v1', rv: 1, start: 'a//b' }), ': a//b'],
    [token({ v: 'meta.k8s.io/v1', start: 'a' }), ': incorrect encoded start resourceVersion (version meta.k8s.io/v1)'],
    [token({ v: 'meta.k8s.io/v1', rv: 1 }), ': encoded start key empty (version meta.k8s.io/v1)'],
    [token({ v: 'meta.k8s.io/v1', rv: 1, start: '../x' }), ': ../x'],
  ])('the continue token %s is rejected', async (text, why) => {
    const { code, body } = await api.call('GET', `/api/v1/pods?limit=1&continue=${encodeURIComponent(text)}`);
    expect([code, body.message]).toEqual([400, `invalid continue token: continue key is not valid${why}`]);
  });

  test('an apply with a wrong or missing apiVersion is rejected', async () => {
    const apply = (body: object) =>
      api.call('PATCH', `${missing}?fieldManager=me`, body, { 'content-type': 'application/apply-patch+yaml' });
    expect((await apply({})).body).toMatchObject({ code: 400, message: 'invalid object type: /, Kind=' });
    expect((await apply({ apiVersion: 'v2', kind: 'ConfigMap' })).body.message).toBe(
      'invalid object type: /v2, Kind=ConfigMap',
    );
  });
});

test('a metadata-only watch converts to the requested version', async () => {
  const at = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`;
  const since = (await (await get(at('v2'), {})).json()).metadata.resourceVersion;
  const target = { type: 'Utilization', averageUtilization: 50 };
  const spec = {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
    maxReplicas: 3,
    metrics: [{ type: 'Resource', resource: { name: 'memory', target } }],
  };
  expect((await api.call('POST', at('v2'), { metadata: { name: 'web' }, spec })).code).toBe(201);
  const annotations: string[][] = [];
  for (const version of ['v2', 'v1']) {
    const accept = 'application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io';
    const text = (await get(`${at(version)}?watch=1&resourceVersion=${since}&timeoutSeconds=1`, { accept })).text();
    await api.simulation.run(1100);
    annotations.push(Object.keys(JSON.parse(await text).object.metadata.annotations ?? {}));
  }
  expect(annotations).toEqual([[], ['autoscaling.alpha.kubernetes.io/metrics']]);
});

test('a Table watch shows current ages, even for events already sent to other watchers', async () => {
  const path = '/api/v1/namespaces/default/configmaps';
  const since = (await (await get(path, {})).json()).metadata.resourceVersion;
  expect((await api.call('POST', path, { metadata: { name: 'aging' } })).code).toBe(201);
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  const age = async () => {
    const text = (await get(`${path}?watch=1&resourceVersion=${since}&timeoutSeconds=1`, { accept })).text();
    await api.simulation.run(1100);
    return JSON.parse(await text).object.rows[0].cells[2];
  };
  const first = await age();
  await api.simulation.run(3_600_000);
  expect([first, await age()]).toEqual([expect.stringMatching(/^\ds$/), '60m']);
});
