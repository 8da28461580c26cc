// Conformance: Deployments, ReplicaSets and ReplicationControllers. Our own tests of the same behaviours, named as the
// official ones.

import { describe, expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { plainCluster } from '../support/plain-cluster.ts';
import {
  type Any,
  allReady,
  apps,
  bare,
  conditionOf,
  core,
  isReady,
  kitOf,
  set,
  template,
  uids,
} from '../support/workloads.ts';

const cluster = useCluster({ ...plainCluster, hollowNodes: 2 });
const { must, until } = cluster;
const { podsWhen } = kitOf(cluster);

const owner = (object: Any) => object.metadata.ownerReferences?.find((reference: Any) => reference.controller);
const statusIs = (path: string, holds: (status: Any) => boolean) =>
  until(path, ({ body }) => body.status?.observedGeneration === body.metadata.generation && holds(body.status));

/** Scales through the subresource, by a PUT and by a patch. */
async function scales(ns: string, path: string, name: string): Promise<void> {
  await podsWhen(ns, name, allReady(1));
  const scale = await must(200, 'GET', `${path}/${name}/scale`);
  expect([scale.spec.replicas, scale.status.selector]).toEqual([1, `app=${name}`]);
  const { resourceVersion, ...metadata } = scale.metadata;
  await must(200, 'PUT', `${path}/${name}/scale`, { ...scale, metadata, spec: { replicas: 2 } });
  await podsWhen(ns, name, allReady(2));
  const patched = await must(200, 'PATCH', `${path}/${name}/scale`, { spec: { replicas: 4 } }, mergePatch);
  expect(patched.spec.replicas).toBe(4);
  await podsWhen(ns, name, allReady(4));
}

/** A condition set from outside stays when the controller counts again. */
async function keepsStatus(ns: string, path: string): Promise<void> {
  await must(201, 'POST', path, set('status', { replicas: 1 }));
  await podsWhen(ns, 'status', allReady(1));
  const condition = { type: 'StatusUpdate', status: 'True', reason: 'E2E', message: 'Set by a test' };
  const one = `${path}/status`;
  const current = await must(200, 'GET', `${one}/status`);
  const conditions = [...(current.status.conditions ?? []), condition];
  await must(200, 'PATCH', `${one}/status`, { status: { conditions } }, mergePatch);
  await must(200, 'PATCH', one, { spec: { replicas: 2 } }, mergePatch);
  const { body } = await statusIs(one, ({ readyReplicas }) => readyReplicas === 2);
  expect(conditionOf(body, 'StatusUpdate')).toMatchObject(condition);
}

/** A pod that was there first is adopted, and released when its label changes. */
async function adoptsAndReleases(ns: string, path: string, workload: object): Promise<void> {
  const orphan = await must(201, 'POST', core(ns, 'pods'), bare('pod'));
  const created = await must(201, 'POST', path, workload);
  const one = `${core(ns, 'pods')}/pod`;
  await until(one, ({ body }) => owner(body)?.uid === created.metadata.uid);
  expect(uids(await podsWhen(ns, 'pod', allReady(1)))).toEqual([orphan.metadata.uid]);
  await must(200, 'PATCH', one, { metadata: { labels: { app: 'free' } } }, mergePatch);
  await until(one, ({ body }) => owner(body) === undefined);
  expect(uids(await podsWhen(ns, 'pod', allReady(1)))).not.toContain(orphan.metadata.uid);
}

describe('Deployments', () => {
  test('Deployment Deployment should have a working scale subresource', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', apps(ns, 'deployments'), set('scaled'));
    await scales(ns, apps(ns, 'deployments'), 'scaled');
  });

  test('Deployment RecreateDeployment should delete old pods and create new ones', async () => {
    const ns = await cluster.namespace();
    const path = apps(ns, 'deployments');
    await must(201, 'POST', path, set('again', { replicas: 2, strategy: { type: 'Recreate' } }));
    await podsWhen(ns, 'again', allReady(2));
    const { metadata } = await must(200, 'GET', core(ns, 'pods'));
    const watching = await cluster.watch(`${core(ns, 'pods')}?watch=1&resourceVersion=${metadata.resourceVersion}`);
    await must(200, 'PATCH', `${path}/again`, { spec: { template: template('again', 'nginx:1.27') } }, mergePatch);
    const old = new Set<string>();
    for (let gone = 0, created = 0; created < 2;) {
      const { type, object } = await watching.next();
      if (object.spec.containers[0].image === 'nginx:1.26') old.add(object.metadata.name);
      else if (type === 'ADDED') created++;
      if (type === 'DELETED') gone++;
      // Never a new pod beside an old one.
      if (created > 0) expect([gone, old.size]).toEqual([2, 2]);
    }
    watching.stop();
    await podsWhen(ns, 'again', allReady(2, 'nginx:1.27'));
  });

  test('Deployment RollingUpdateDeployment should delete old pods and create new ones', async () => {
    const ns = await cluster.namespace();
    const { spec } = set('roll', { replicas: 1 });
    const old = { metadata: { name: 'roll', labels: { app: 'roll' } }, spec };
    const replicaSet = await must(201, 'POST', apps(ns, 'replicasets'), old);
    await podsWhen(ns, 'roll', allReady(1));
    const deployment = set('roll', { replicas: 1, template: template('roll', 'nginx:1.27') });
    await must(201, 'POST', apps(ns, 'deployments'), deployment);
    await podsWhen(ns, 'roll', allReady(1, 'nginx:1.27'));
    const { body } = await until(`${apps(ns, 'replicasets')}/roll`, (response) => response.body.status.replicas === 0);
    expect([body.metadata.uid, owner(body).name]).toEqual([replicaSet.metadata.uid, 'roll']);
  });

  test('Deployment deployment should delete old replica sets', async () => {
    const ns = await cluster.namespace();
    const path = apps(ns, 'deployments');
    await must(201, 'POST', path, set('tidy', { replicas: 1, revisionHistoryLimit: 0 }));
    await podsWhen(ns, 'tidy', allReady(1));
    await must(200, 'PATCH', `${path}/tidy`, { spec: { template: template('tidy', 'nginx:1.27') } }, mergePatch);
    await podsWhen(ns, 'tidy', allReady(1, 'nginx:1.27'));
    await until(apps(ns, 'replicasets'), ({ body }) => body.items.length === 1);
  });

  test('Deployment deployment should support proportional scaling', async () => {
    const ns = await cluster.namespace();
    const one = `${apps(ns, 'deployments')}/shares`;
    const rollingUpdate = { maxSurge: 3, maxUnavailable: 2 };
    await must(201, 'POST', apps(ns, 'deployments'), set('shares', { replicas: 10, strategy: { rollingUpdate } }));
    await podsWhen(ns, 'shares', allReady(10));
    const sizes = (...wanted: number[]) =>
      until(apps(ns, 'replicasets'), ({ body }) => {
        const [old, young] = body.items.toSorted((a: Any, b: Any) =>
          a.metadata.annotations['deployment.kubernetes.io/revision'].localeCompare(
            b.metadata.annotations['deployment.kubernetes.io/revision'],
          ),
        );
        return old?.spec.replicas === wanted[0] && young?.spec.replicas === wanted[1];
      });
    await must(200, 'PATCH', one, { spec: { template: template('shares', 'NO:IMAGE') } }, mergePatch);
    await sizes(8, 5);
    await must(200, 'PATCH', `${one}/scale`, { spec: { replicas: 30 } }, mergePatch);
    await sizes(20, 13);
  });

  test('Deployment deployment should support rollover', async () => {
    const ns = await cluster.namespace();
    const one = `${apps(ns, 'deployments')}/over`;
    const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
    await must(201, 'POST', apps(ns, 'deployments'), set('over', { replicas: 1, strategy }));
    await podsWhen(ns, 'over', allReady(1));
    await must(200, 'PATCH', one, { spec: { template: template('over', 'NO:IMAGE') } }, mergePatch);
    await podsWhen(ns, 'over', (pods) => pods.some((pod) => pod.spec.containers[0].image === 'NO:IMAGE'));
    await must(200, 'PATCH', one, { spec: { template: template('over', 'nginx:1.27') } }, mergePatch);
    await podsWhen(ns, 'over', allReady(1, 'nginx:1.27'));
    const { body } = await until(
      apps(ns, 'replicasets'),
      (response) => response.body.items.filter((item: Any) => item.spec.replicas > 0).length === 1,
    );
    expect(body.items).toHaveLength(3);
  });

  test('Deployment should run the lifecycle of a Deployment', async () => {
    const ns = await cluster.namespace();
    const path = apps(ns, 'deployments');
    const one = `${path}/life`;
    await must(201, 'POST', path, set('life', { replicas: 1 }));
    await statusIs(one, ({ readyReplicas }) => readyReplicas === 1);
    await must(
      200,
      'PATCH',
      one,
      { metadata: { labels: { seen: 'yes' } }, spec: { replicas: 2, template: template('life', 'nginx:1.27') } },
      mergePatch,
    );
    await statusIs(one, (status) => status.updatedReplicas === 2 && status.readyReplicas === 2);
    expect((await must(200, 'GET', '/apis/apps/v1/deployments?labelSelector=seen%3Dyes')).items).toHaveLength(1);
    const { body } = await until(
      one,
      (response) => conditionOf(response.body, 'Progressing')?.reason === 'NewReplicaSetAvailable',
    );
    body.spec.replicas = 1;
    delete body.metadata.resourceVersion;
    await must(200, 'PUT', one, body);
    await podsWhen(ns, 'life', allReady(1));
    await must(200, 'DELETE', `${path}?labelSelector=seen%3Dyes`);
    await podsWhen(ns, 'life', (pods) => pods.length === 0);
  });

  test('Deployment should validate Deployment Status endpoints', async () => {
    const ns = await cluster.namespace();
    await keepsStatus(ns, apps(ns, 'deployments'));
  });
});

describe('ReplicaSets', () => {
  test('ReplicaSet Replace and Patch tests', async () => {
    const ns = await cluster.namespace();
    const one = `${apps(ns, 'replicasets')}/changed`;
    await must(201, 'POST', apps(ns, 'replicasets'), set('changed', { replicas: 1 }));
    await podsWhen(ns, 'changed', allReady(1));
    const { body } = await statusIs(one, ({ readyReplicas }) => readyReplicas === 1);
    body.spec.replicas = 2;
    await must(200, 'PUT', one, body);
    await podsWhen(ns, 'changed', allReady(2));
    const patch = { spec: { replicas: 3, template: template('changed', 'nginx:1.27') } };
    await must(200, 'PATCH', one, patch, mergePatch);
    const pods = await podsWhen(ns, 'changed', allReady(3));
    // Only pods made from now on have the new template.
    expect(pods.map(({ spec }) => spec.containers[0].image).sort()).toEqual(['nginx:1.26', 'nginx:1.26', 'nginx:1.27']);
  });

  test('ReplicaSet Replicaset should have a working scale subresource', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', apps(ns, 'replicasets'), set('scaled'));
    await scales(ns, apps(ns, 'replicasets'), 'scaled');
  });

  test('ReplicaSet should adopt matching pods on creation and release no longer matching pods', async () => {
    const ns = await cluster.namespace();
    await adoptsAndReleases(ns, apps(ns, 'replicasets'), set('pod', { replicas: 1 }));
  });

  test('ReplicaSet should list and delete a collection of ReplicaSets', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', apps(ns, 'replicasets'), set('many', { replicas: 3 }));
    await podsWhen(ns, 'many', allReady(3));
    expect((await must(200, 'GET', '/apis/apps/v1/replicasets?labelSelector=e2e%3Dmany')).items).toHaveLength(1);
    await must(200, 'DELETE', `${apps(ns, 'replicasets')}?labelSelector=e2e%3Dmany`);
    await podsWhen(ns, 'many', (pods) => pods.length === 0);
  });

  test('ReplicaSet should validate Replicaset Status endpoints', async () => {
    const ns = await cluster.namespace();
    await keepsStatus(ns, apps(ns, 'replicasets'));
  });
});

describe('ReplicationControllers', () => {
  const controller = (name: string, replicas = 1) => ({
    metadata: { name, labels: { e2e: name } },
    spec: { replicas, selector: { app: name }, template: template(name) },
  });

  test('ReplicationController should adopt matching pods on creation', async () => {
    const ns = await cluster.namespace();
    await adoptsAndReleases(ns, core(ns, 'replicationcontrollers'), controller('pod'));
  });

  test('ReplicationController should release no longer matching pods', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', core(ns, 'replicationcontrollers'), controller('freed'));
    const [pod] = await podsWhen(ns, 'freed', allReady(1));
    const one = `${core(ns, 'pods')}/${pod.metadata.name}`;
    await must(200, 'PATCH', one, { metadata: { labels: { app: 'free' } } }, mergePatch);
    await until(one, ({ body }) => owner(body) === undefined);
    await podsWhen(ns, 'freed', allReady(1));
  });

  test('ReplicationController should get and update a ReplicationController scale', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', core(ns, 'replicationcontrollers'), controller('scaled'));
    await scales(ns, core(ns, 'replicationcontrollers'), 'scaled');
  });

  test('ReplicationController should surface a failure condition on a common issue like exceeded quota', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'replicationcontrollers')}/condition-test`;
    await must(201, 'POST', core(ns, 'resourcequotas'), { metadata: { name: 'two' }, spec: { hard: { pods: '2' } } });
    await until(`${core(ns, 'resourcequotas')}/two`, ({ body }) => body.status.hard?.pods === '2');
    await must(201, 'POST', core(ns, 'replicationcontrollers'), controller('condition-test', 3));
    const { body } = await until(one, (response) => conditionOf(response.body, 'ReplicaFailure')?.status === 'True');
    expect(conditionOf(body, 'ReplicaFailure')).toMatchObject({
      reason: 'FailedCreate',
      message: expect.stringContaining('exceeded quota: two, requested: pods=1, used: pods=2, limited: pods=2'),
    });
    await must(200, 'PATCH', one, { spec: { replicas: 2 } }, mergePatch);
    await until(one, (response) => conditionOf(response.body, 'ReplicaFailure') === undefined);
  });

  test('ReplicationController should test the lifecycle of a ReplicationController', async () => {
    const ns = await cluster.namespace();
    const path = core(ns, 'replicationcontrollers');
    const one = `${path}/life`;
    await must(201, 'POST', path, controller('life'));
    await until(one, ({ body }) => body.status.readyReplicas === 1);
    await must(200, 'PATCH', one, { metadata: { labels: { seen: 'yes' } } }, mergePatch);
    // The controller recomputes a status that was overwritten with wrong values.
    await must(200, 'PATCH', `${one}/status`, { status: { readyReplicas: 0, availableReplicas: 0 } }, mergePatch);
    await until(one, ({ body }) => body.status.readyReplicas === 1 && body.status.availableReplicas === 1);
    expect((await must(200, 'GET', '/api/v1/replicationcontrollers?labelSelector=seen%3Dyes')).items).toHaveLength(1);
    const current = await must(200, 'GET', one);
    current.spec.replicas = 2;
    delete current.metadata.resourceVersion;
    await must(200, 'PUT', one, current);
    expect((await podsWhen(ns, 'life', allReady(2))).every(isReady)).toBe(true);
    await must(200, 'DELETE', `${path}?labelSelector=seen%3Dyes`);
    await until(one, ({ code }) => code === 404);
    // Of this old kind the pods stay, unless the client says otherwise.
    await podsWhen(ns, 'life', allReady(2));
  });
});
