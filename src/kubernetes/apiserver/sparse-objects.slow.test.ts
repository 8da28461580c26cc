// Sparse or malformed objects may be accepted or rejected, but must never cause a server error.

import { beforeAll, expect, test } from 'vitest';
import type { Json } from '../../base/env/env.ts';
import { collectionPath } from '../api/paths.ts';
import { resources } from '../api/resources.ts';
import { type Harness, startHarness } from './testing/harness.ts';

let api: Harness;
beforeAll(async () => {
  api = await startHarness();
});

const fields = [
  'spec',
  'status',
  'data',
  'rules',
  'subjects',
  'roleRef',
  'template',
  'webhooks',
  'subsets',
  'endpoints',
  'ports',
  'involvedObject',
  'target',
  'handler',
  'provisioner',
];
const values: Json[] = [null, {}, [], 'x', 1, [null], [{}], { a: null }];
const all = (value: Json) => Object.fromEntries(fields.map((field) => [field, value]));
const bodies: Json[] = [
  ...[{}, { metadata: {} }, { metadata: null }, { metadata: 'x' }, { metadata: { name: 'x' } }],
  ...values.map((value) => ({ metadata: { name: 'x' }, ...all(value) })),
  ...['spec', 'data'].flatMap((field) => values.map((value) => ({ metadata: { name: 'x' }, [field]: value }))),
];

test.each(resources.filter(({ verbs }) => verbs.includes('create')).map((each) => [each.kind, each] as const))(
  'a malformed %s causes no server error',
  async (_kind, resource) => {
    const path = collectionPath(resource, 'default');
    const failures: unknown[] = [];
    const send = async (method: string, where: string, body: Json, type = 'application/json') => {
      const response = await api.call(method, where, body as object, { 'content-type': type });
      if (response.code >= 500) failures.push([method, JSON.stringify(body), response.body.message]);
      return response.code;
    };
    let patched = false;
    for (const body of bodies) {
      if ((await send('POST', path, body)) !== 201 || !resource.verbs.includes('delete')) continue;
      if (!patched) {
        patched = true;
        for (const value of values) {
          await send('PUT', `${path}/x`, { ...(body as object), spec: value });
          await send('PATCH', `${path}/x`, { spec: value, data: value }, 'application/merge-patch+json');
          await send('PATCH', `${path}/x`, { metadata: value }, 'application/strategic-merge-patch+json');
        }
        await send('PATCH', `${path}/x`, { metadata: { finalizers: null } }, 'application/merge-patch+json');
      }
      await send('DELETE', `${path}/x`, { gracePeriodSeconds: 0 });
    }
    expect(failures).toEqual([]);
  },
);

test('malformed subresource and review bodies cause no server error', async () => {
  const failures: unknown[] = [];
  const make = (path: string, object: object) => api.call('POST', path, object);
  const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const selector = { matchLabels: { a: 'b' } };
  const space = '/api/v1/namespaces/default';
  await make(`${space}/pods`, { metadata: { name: 'p' }, spec: template.spec });
  await make('/apis/apps/v1/namespaces/default/deployments', { metadata: { name: 'd' }, spec: { selector, template } });
  await make('/api/v1/nodes', { metadata: { name: 'n' } });
  await make(`${space}/serviceaccounts`, { metadata: { name: 'default' } });
  const send = async (method: string, path: string, body: Json, type = 'application/json') => {
    const response = await api.call(method, path, body as object, { 'content-type': type });
    if (response.code >= 500) failures.push([method, path, JSON.stringify(body), response.body.message]);
  };
  const sparse: Json[] = values.flatMap((value): Json[] => [
    { spec: value, target: value, deleteOptions: value, metadata: { name: 'p' } },
    { spec: value },
    { metadata: value },
    { status: value },
  ]);
  const creates = [
    ...['binding', 'eviction'].map((name) => `${space}/pods/p/${name}`),
    `${space}/bindings`,
    `${space}/serviceaccounts/default/token`,
    ...resources.filter(({ verbs }) => verbs.join() === 'create').map((each) => collectionPath(each, 'default')),
  ];
  const changes = [
    ...['status', 'ephemeralcontainers', 'resize'].map((name) => `${space}/pods/p/${name}`),
    ...['status', 'scale'].map((name) => `/apis/apps/v1/namespaces/default/deployments/d/${name}`),
    '/api/v1/nodes/n/status',
    '/api/v1/namespaces/default/finalize',
  ];
  for (const body of sparse) {
    for (const path of creates) await send('POST', path, body);
    for (const path of changes) {
      await send('PUT', path, body);
      if (!path.endsWith('finalize')) await send('PATCH', path, body, 'application/merge-patch+json');
    }
  }
  expect(failures).toEqual([]);
});
