// Integers above 2^53: exact in strings, and never rounded without a warning in numbers.

import { beforeAll, expect, test } from 'vitest';
import { encodeProtobuf } from './request/protobuf/encode.ts';
import { type Harness, startHarness } from './testing/harness.ts';

const revisions = '/apis/apps/v1/namespaces/default/controllerrevisions';
const revision = (name: string, value: string) =>
  `{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"${name}"},"data":{},"revision":${value}}`;
const spec = { containers: [{ name: 'main', image: 'busybox' }] };
let api: Harness;

beforeAll(async () => {
  api = await startHarness();
  await api.raw('POST', revisions, { body: revision('a', '1') });
});

async function send(method: string, path: string, type: string, body: BodyInit) {
  const response = await api.raw(method, path, { body, headers: { 'content-type': `application/${type}` } });
  return { ok: response.ok, text: await response.text(), warning: response.headers.get('warning') };
}

const large = '9007199254740993';
const protobuf = encodeProtobuf(JSON.parse(revision('a', large))) as Uint8Array<ArrayBuffer>;

test.each([
  ['POST', '', 'json', revision('b', large)],
  ['POST', '', 'yaml', `metadata: {name: c}\ndata: {}\nrevision: ${large}`],
  ['PUT', '/a', 'vnd.kubernetes.protobuf', protobuf],
  ['PATCH', '/a', 'merge-patch+json', `{"revision":${large}}`],
  ['PATCH', '/a', 'strategic-merge-patch+json', `{"revision":${large}}`],
  ['PATCH', '/a', 'json-patch+json', `[{"op":"replace","path":"/revision","value":${large}}]`],
  ['PATCH', '/d', 'apply-patch+yaml', revision('d', large)],
])('%s%s as %s warns of rounding', async (method, name, type, body) => {
  expect(await send(method, `${revisions}${name}?dryRun=All&fieldManager=test`, type, body)).toEqual({
    ok: true,
    text: expect.stringContaining('"revision":9007199254740992'),
    warning: expect.stringContaining('revision: stored as 9007199254740992,'),
  });
});

test('2^53-1 is exact, without a warning', async () => {
  expect(await send('POST', revisions, 'json', revision('safe', '9007199254740991'))).toEqual({
    ok: true,
    text: expect.stringContaining('"revision":9007199254740991'),
    warning: null,
  });
});

test('the extremes of int64 stay in its range in a custom resource, and a schema keeps its bounds', async () => {
  const items = { type: 'integer', format: 'int64', maximum: 2 ** 63 };
  const schema = { openAPIV3Schema: { type: 'object', properties: { values: { type: 'array', items } } } };
  const definition = await api.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'counters.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { kind: 'Counter', plural: 'counters' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  expect([definition.body.spec.versions[0].schema, definition.headers.get('warning')]).toEqual([schema, null]);
  const body =
    '{"apiVersion":"example.com/v1","kind":"Counter","metadata":{"name":"a"},"values":[9223372036854775807,-9223372036854775808]}';
  await expect
    .poll(() => send('POST', '/apis/example.com/v1/counters', 'json', body))
    .toEqual({
      ok: true,
      text: expect.stringContaining('[9223372036854775000,-9223372036854775000]'),
      warning: expect.stringMatching(/values\[0\].*values\[1\]/),
    });
});

test('a pod with the largest grace period can be created and deleted', async () => {
  const pods = '/api/v1/namespaces/default/pods';
  const pod = { metadata: { name: 'a' }, spec: { ...spec, nodeName: 'n', terminationGracePeriodSeconds: 2 ** 63 } };
  expect((await api.call('POST', pods, pod)).code).toBe(201);
  const { code, body } = await api.call('DELETE', `${pods}/a`);
  expect([code, body.metadata.deletionTimestamp]).toEqual([200, expect.stringMatching(/^\d{4}-/)]);
});

test("a DaemonSet's template generation is exact", async () => {
  const sets = '/apis/apps/v1/namespaces/default/daemonsets';
  const key = 'deprecated.daemonset.template.generation';
  const labels = { app: 'a' };
  await api.call('POST', sets, {
    metadata: { name: 'a', annotations: { [key]: '9007199254740994' } },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
  const { text } = await send(
    'PATCH',
    `${sets}/a`,
    'merge-patch+json',
    '{"spec":{"template":{"spec":{"hostname":"a"}}}}',
  );
  expect(JSON.parse(text).metadata.annotations[key]).toBe('9007199254740995');
});
