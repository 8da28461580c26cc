// Conformance: what a ResourceQuota counts. Our own tests of the same behaviours, named as the official ones.

import { expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { type Any, apps, bare, core, kitOf, set, template } from '../support/workloads.ts';

const cluster = useCluster();
const { must, until, call } = cluster;
const { podsWhen } = kitOf(cluster);

const hard = {
  pods: '5',
  services: '10',
  'services.nodeports': '1',
  'services.loadbalancers': '1',
  configmaps: '10',
  secrets: '10',
  replicationcontrollers: '10',
  resourcequotas: '1',
  'count/replicasets.apps': '5',
  cpu: '1',
  memory: '500Mi',
  'requests.ephemeral-storage': '50Gi',
};

/** A namespace with a quota. `used` resolves once the quota's usage matches the given values. */
async function quota(
  spec: object = { hard },
  name = 'quota',
): Promise<{ ns: string; used: (wanted: object) => Promise<void> }> {
  const ns = await cluster.namespace();
  await must(201, 'POST', core(ns, 'resourcequotas'), { metadata: { name }, spec });
  return { ns, used: (wanted) => counts(ns, name, wanted) };
}

async function counts(ns: string, name: string, wanted: object): Promise<void> {
  await until(`${core(ns, 'resourcequotas')}/${name}`, ({ body }) =>
    Object.entries(wanted).every(([resource, amount]) => body.status.used?.[resource] === amount),
  );
}

/** Checks that an object is counted after creation and released after deletion. */
async function lives(plural: string, object: object, resource: string, before = '0', path = core): Promise<void> {
  const { ns, used } = await quota();
  await used({ [resource]: before });
  const { metadata } = await must(201, 'POST', path(ns, plural), object);
  await used({ [resource]: String(Number(before) + 1) });
  await must(200, 'DELETE', `${path(ns, plural)}/${metadata.name}`);
  await used({ [resource]: before });
}

test('ResourceQuota should create a ResourceQuota and ensure its status is promptly calculated.', async () => {
  const { used } = await quota();
  await used({ resourcequotas: '1', pods: '0', services: '0', cpu: '0', memory: '0' });
});

test('ResourceQuota should create a ResourceQuota and capture the life of a configMap.', () =>
  // one holds the cluster's certificate
  lives('configmaps', { metadata: { name: 'settings' }, data: { a: 'b' } }, 'configmaps', '1'));

test('ResourceQuota should create a ResourceQuota and capture the life of a secret.', () =>
  lives('secrets', { metadata: { name: 'hidden' }, stringData: { a: 'b' } }, 'secrets'));

test('ResourceQuota should create a ResourceQuota and capture the life of a replication controller.', () =>
  lives(
    'replicationcontrollers',
    { metadata: { name: 'rc' }, spec: { replicas: 0, selector: { app: 'rc' }, template: template('rc') } },
    'replicationcontrollers',
  ));

test('ResourceQuota should create a ResourceQuota and capture the life of a replica set.', () =>
  lives('replicasets', set('rs', { replicas: 0 }), 'count/replicasets.apps', '0', apps));

test('ResourceQuota should create a ResourceQuota and capture the life of a service.', async () => {
  const { ns, used } = await quota();
  const service = (name: string, type: string) => ({ metadata: { name }, spec: { type, ports: [{ port: 80 }] } });
  const path = core(ns, 'services');
  await used({ services: '0' });
  await must(201, 'POST', path, service('inside', 'ClusterIP'));
  await must(201, 'POST', path, service('outside', 'NodePort'));
  const refused = await must(403, 'POST', path, service('balanced', 'LoadBalancer'));
  expect(refused.message).toContain(
    'exceeded quota: quota, requested: services.nodeports=1, used: services.nodeports=1',
  );
  await used({ services: '2', 'services.nodeports': '1', 'services.loadbalancers': '0' });
  for (const name of ['inside', 'outside']) await must(200, 'DELETE', `${path}/${name}`);
  await used({ services: '0', 'services.nodeports': '0' });
});

const requesting = (name: string, requests: object, more: object = {}) =>
  bare(name, { containers: [{ name: 'c', image: 'nginx', resources: { requests, ...more } }] });

test('ResourceQuota should create a ResourceQuota and capture the life of a pod.', async () => {
  const { ns, used } = await quota();
  const path = core(ns, 'pods');
  await used({ pods: '0', cpu: '0' });
  const requested = { cpu: '500m', memory: '252Mi', 'ephemeral-storage': '30Gi' };
  await must(201, 'POST', path, requesting('fits', requested));
  const counted = { pods: '1', cpu: '500m', memory: '252Mi', 'requests.ephemeral-storage': '30Gi' };
  await used(counted);
  const refused = await must(
    403,
    'POST',
    path,
    requesting('large', { ...requested, cpu: '600m', 'ephemeral-storage': '10Gi' }),
  );
  expect(refused.message).toBe(
    'pods "large" is forbidden: exceeded quota: quota, requested: cpu=600m,memory=252Mi, used: cpu=500m,memory=252Mi, limited: cpu=1,memory=500Mi',
  );
  const changed = { spec: { containers: [{ name: 'c', image: 'nginx', resources: { requests: { cpu: '100m' } } }] } };
  await must(422, 'PATCH', `${path}/fits`, changed, mergePatch);
  await used(counted);
  await must(200, 'DELETE', `${path}/fits`);
  await used({ pods: '0', cpu: '0', memory: '0', 'requests.ephemeral-storage': '0' });
});

test('ResourceQuota should be able to update and delete ResourceQuota.', async () => {
  const { ns, used } = await quota({ hard: { cpu: '1', memory: '500Mi' } }, 'changed').then(({ ns: space }) => ({
    ns: space,
    used: (wanted: object) => counts(space, 'changed', wanted),
  }));
  const one = `${core(ns, 'resourcequotas')}/changed`;
  await used({ cpu: '0' });
  const current = await must(200, 'GET', one);
  current.spec.hard = { cpu: '2', memory: '1Gi' };
  delete current.metadata.resourceVersion;
  expect((await must(200, 'PUT', one, current)).spec.hard).toEqual({ cpu: '2', memory: '1Gi' });
  await until(one, ({ body }) => body.status.hard.cpu === '2');
  await must(200, 'DELETE', one);
  await must(404, 'GET', one);
});

test('ResourceQuota should apply changes to a resourcequota status', async () => {
  const { ns, used } = await quota({ hard: { cpu: '500m', memory: '500Mi' } });
  const one = `${core(ns, 'resourcequotas')}/quota`;
  await used({ cpu: '0' });
  const status = { hard: { cpu: '750m', memory: '1Gi' } };
  expect((await must(200, 'PATCH', `${one}/status`, { status }, mergePatch)).status.hard).toEqual(status.hard);
  // A spec change overwrites the status again.
  await must(200, 'PATCH', one, { spec: { hard: { cpu: '600m' } } }, mergePatch);
  await until(one, ({ body }) => body.status.hard.cpu === '600m' && body.status.hard.memory === '500Mi');
});

/** Two quotas of one namespace, each of which counts the pods of its scope. */
async function scoped(scopes: [string, string], pods: Any[]): Promise<void> {
  const ns = await cluster.namespace();
  for (const scope of scopes)
    await must(201, 'POST', core(ns, 'resourcequotas'), {
      metadata: { name: scope.toLowerCase() },
      spec: { hard: { pods: '5' }, scopes: [scope] },
    });
  const both = (...wanted: string[]) =>
    Promise.all(scopes.map((scope, i) => counts(ns, scope.toLowerCase(), { pods: wanted[i] })));
  await both('0', '0');
  for (const [i, pod] of pods.entries()) {
    await must(201, 'POST', core(ns, 'pods'), pod);
    await both(i === 0 ? '1' : '0', i === 0 ? '0' : '1');
    await call('DELETE', `${core(ns, 'pods')}/${pod.metadata.name}?gracePeriodSeconds=0`);
    await podsWhen(ns, pod.metadata.name, (items) => items.length === 0);
    await both('0', '0');
  }
}

test('ResourceQuota should verify ResourceQuota with best effort scope.', () =>
  scoped(['BestEffort', 'NotBestEffort'], [bare('free'), requesting('paid', { cpu: '100m' })]));

test('ResourceQuota should verify ResourceQuota with terminating scopes.', () =>
  scoped(['Terminating', 'NotTerminating'], [bare('short', { activeDeadlineSeconds: 3600 }), bare('long')]));
