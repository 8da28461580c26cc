import { afterEach, beforeAll, expect, test } from 'vitest';
import { type Harness, startHarness } from './testing/harness.ts';

/** While true, the random source is constant, so all generated names collide. */
let loaded = false;
const taken = 'a-bbbbb';

const maps = '/api/v1/namespaces/default/configmaps';
let api: Harness;
beforeAll(async () => {
  api = await startHarness({}, (given) => ({ next: () => (loaded ? 0 : given.next()) }));
  await api.call('POST', maps, { metadata: { name: taken } });
});
afterEach(() => {
  loaded = false;
});
const generate = (more: object = {}) => api.call('POST', maps, { metadata: { generateName: 'a-', ...more } });

test('generateName is retried after a collision', async () => {
  loaded = true;
  const { client } = api.etcd;
  const txn = client.txn.bind(client);
  let refused = 0;
  client.txn = async (...args) => {
    const response = await txn(...args);
    if (!response.succeeded && ++refused === 3) loaded = false;
    return response;
  };
  const { code, body } = await generate();
  client.txn = txn;
  expect([code, refused]).toEqual([201, 3]);
  expect(body.metadata.name).toMatch(/^a-[a-z0-9]{5}$/);
  expect(body.metadata.name).not.toBe(taken);
});

test('generateName gives up after eight collisions', async () => {
  loaded = true;
  const { body } = await generate();
  expect(body).toMatchObject({
    code: 409,
    reason: 'AlreadyExists',
    message: 'configmaps "a-bbbbb" already exists, the server was not able to generate a unique name for the object',
    details: { retryAfterSeconds: 1 },
  });
});

test('an explicit name is not retried', async () => {
  expect((await generate({ name: taken })).code).toBe(409);
});

test('mutating admission sees neither the name nor the uid', async () => {
  const group = '/apis/admissionregistration.k8s.io/v1';
  const expression =
    "Object{metadata: Object.metadata{labels: {'uid': string(has(object.metadata.uid)), 'named': string(has(object.metadata.name) && object.metadata.name != '')}}}";
  await api.call('POST', `${group}/mutatingadmissionpolicies`, {
    metadata: { name: 'look' },
    spec: {
      matchConstraints: {
        resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
      },
      failurePolicy: 'Fail',
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
    },
  });
  await api.call('POST', `${group}/mutatingadmissionpolicybindings`, {
    metadata: { name: 'look' },
    spec: { policyName: 'look' },
  });
  const { metadata } = (await generate()).body;
  expect(metadata.labels).toEqual({ uid: 'false', named: 'false' });
  // Fields added by admission have no manager.
  expect(metadata.managedFields[0].fieldsV1).toEqual({ 'f:metadata': { 'f:generateName': {} } });
});
