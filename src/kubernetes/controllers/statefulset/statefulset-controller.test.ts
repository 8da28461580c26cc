import { describe, expect, test } from 'vitest';
import type { Pod, StatefulSet, StatefulSetSpec } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import {
  controllerRevisions,
  type Draft,
  events,
  persistentVolumeClaims,
  pods,
  statefulSets,
} from '../../client/index.ts';
import { ControllerCluster, type ControllerClusterOptions } from '../testing/controller-cluster.ts';

const db = (spec: Partial<StatefulSetSpec> = {}): Draft<StatefulSet> => ({
  metadata: { name: 'db', namespace: 'default' },
  spec: {
    replicas: 3,
    serviceName: 'db',
    selector: { matchLabels: { app: 'db' } },
    podManagementPolicy: 'OrderedReady',
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
    revisionHistoryLimit: 10,
    template: {
      metadata: { name: '', labels: { app: 'db' } },
      spec: { containers: [{ name: 'main', image: 'db:1' }], terminationGracePeriodSeconds: 1 },
    },
    ...spec,
  },
});
const dataClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', labels: { tier: 'gold' } },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};

async function start(spec: Partial<StatefulSetSpec> = {}, options: ControllerClusterOptions = {}) {
  const cluster = new ControllerCluster({ controllers: ['statefulset-controller'], ...options });
  await cluster.do(cluster.client.create(statefulSets, db(spec)));
  return cluster;
}

const imageOf = (pod: Pod) => pod.spec.containers[0]?.image;
const texts = async (cluster: ControllerCluster) =>
  (await cluster.list(pods)).map((pod) => `${pod.metadata.name} ${imageOf(pod)}`).sort();
/** Waits until the pods are ready with these images, by ordinal, and the status agrees. */
const settled = (cluster: ControllerCluster, images: string[], first = 0) =>
  cluster.until(async () => {
    const all = await cluster.list(pods);
    const { status } = await cluster.get(statefulSets, 'db');
    const wanted = images.map((image, i) => `db-${first + i} ${image}`).sort();
    return (
      all.every((pod) => isReady(pod) && !pod.metadata.deletionTimestamp) &&
      JSON.stringify(await texts(cluster)) === JSON.stringify(wanted) &&
      (status?.availableReplicas ?? 0) === images.length &&
      (status?.replicas ?? 0) === images.length
    );
  });
const setImage = (image: string) => (set: StatefulSet) => {
  set.spec.template.spec!.containers[0]!.image = image;
};
const scale = (replicas: number) => (set: StatefulSet) => {
  set.spec.replicas = replicas;
};
const messagesOf = async (cluster: ControllerCluster) =>
  (await cluster.list(events)).map(({ reason, message }) => `${reason} ${message}`);

describe('a StatefulSet', () => {
  test('creates pods in order, each with its name, index, hostname and PVC, and makes no writes once converged', async () => {
    const cluster = await start({ volumeClaimTemplates: [dataClaim] });
    const seen = new Set<string>();
    const done = await cluster.until(async () => {
      const all = await cluster.list(pods);
      for (const pod of all) seen.add(pod.metadata.name);
      // A pod exists only if all its predecessors are ready.
      for (const pod of all) {
        const ordinal = Number(pod.metadata.name.slice(3));
        for (let before = 0; before < ordinal; before++)
          expect(all.some((each) => each.metadata.name === `db-${before}` && isReady(each))).toBe(true);
      }
      return all.length === 3 && all.every(isReady);
    });
    expect(done).toBe(true);
    expect([...seen]).toEqual(['db-0', 'db-1', 'db-2']);
    const last = await cluster.get(pods, 'db-2');
    expect(last.spec).toMatchObject({
      hostname: 'db-2',
      subdomain: 'db',
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-2' } }],
    });
    const { updateRevision } = (await cluster.get(statefulSets, 'db')).status!;
    expect(last.metadata.labels).toEqual({
      app: 'db',
      'statefulset.kubernetes.io/pod-name': 'db-2',
      'apps.kubernetes.io/pod-index': '2',
      'controller-revision-hash': updateRevision,
    });
    const claim = await cluster.get(persistentVolumeClaims, 'data-db-0');
    expect(claim.metadata.labels).toEqual({ tier: 'gold', app: 'db' });
    expect(claim.metadata.ownerReferences ?? []).toEqual([]);
    const messages = await messagesOf(cluster);
    expect(messages).toContain('SuccessfulCreate create Claim data-db-0 Pod db-0 in StatefulSet db success');
    expect(messages).toContain('SuccessfulCreate create Pod db-0 in StatefulSet db successful');
    await cluster.run(20_000);
    expect((await cluster.get(statefulSets, 'db')).status).toMatchObject({
      replicas: 3,
      readyReplicas: 3,
      availableReplicas: 3,
      currentReplicas: 3,
      updatedReplicas: 3,
      currentRevision: updateRevision,
    });
    expect(cluster.errors).toEqual([]);
    const before = cluster.api.writes.length;
    await cluster.run(120_000);
    expect(cluster.api.writes.slice(before)).toEqual([]);
  });

  test('numbers pods from ordinals.start, scales down in reverse order, and retains PVCs', async () => {
    const cluster = await start({ volumeClaimTemplates: [dataClaim], ordinals: { start: 5 } });
    expect(await settled(cluster, ['db:1', 'db:1', 'db:1'], 5)).toBe(true);
    await cluster.change(statefulSets, 'db', scale(1));
    expect(await settled(cluster, ['db:1'], 5)).toBe(true);
    expect((await messagesOf(cluster)).filter((text) => text.startsWith('SuccessfulDelete'))).toEqual([
      'SuccessfulDelete delete Pod db-7 in StatefulSet db successful',
      'SuccessfulDelete delete Pod db-6 in StatefulSet db successful',
    ]);
    expect((await cluster.list(persistentVolumeClaims)).map(({ metadata }) => metadata.name)).toEqual([
      'data-db-5',
      'data-db-6',
      'data-db-7',
    ]);
  });

  test('updates one pod at a time in reverse order, stops at the partition, and rolls back', async () => {
    const cluster = await start({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 2 } } });
    await settled(cluster, ['db:1', 'db:1', 'db:1']);
    await cluster.change(statefulSets, 'db', setImage('db:2'));
    expect(await settled(cluster, ['db:1', 'db:1', 'db:2'])).toBe(true);
    await cluster.run(5000);
    const canary = (await cluster.get(statefulSets, 'db')).status!;
    expect(canary).toMatchObject({ currentReplicas: 2, updatedReplicas: 1 });
    expect(canary.currentRevision).not.toBe(canary.updateRevision);
    // A pod below the partition is recreated at the current revision.
    await cluster.do(cluster.client.delete(pods, { namespace: 'default', name: 'db-0' }));
    await cluster.run(2000);
    expect(await settled(cluster, ['db:1', 'db:1', 'db:2'])).toBe(true);

    await cluster.change(statefulSets, 'db', (set) => {
      set.spec.updateStrategy = { type: 'RollingUpdate', rollingUpdate: { partition: 0 } };
    });
    let fewest = 3;
    const done = await cluster.until(async () => {
      const all = await cluster.list(pods);
      fewest = Math.min(fewest, all.filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp).length);
      return all.length === 3 && all.every((pod) => imageOf(pod) === 'db:2' && isReady(pod));
    });
    expect(done).toBe(true);
    expect(fewest).toBe(2);
    await cluster.run(5000);
    expect((await cluster.get(statefulSets, 'db')).status?.currentRevision).toBe(canary.updateRevision);

    await cluster.change(statefulSets, 'db', setImage('db:1'));
    expect(await settled(cluster, ['db:1', 'db:1', 'db:1'])).toBe(true);
    const revisions = await cluster.list(controllerRevisions);
    expect(revisions.map(({ revision }) => revision).sort()).toEqual([2, 3]);
    expect((await cluster.get(statefulSets, 'db')).status?.updateRevision).toBe(canary.currentRevision);
  });

  test('a rollout that cannot succeed stops at its first pod, and needs that pod deleted after a rollback', async () => {
    const cluster = await start({}, { pods: { healthy: (pod) => imageOf(pod) !== 'db:broken' } });
    await settled(cluster, ['db:1', 'db:1', 'db:1']);
    await cluster.change(statefulSets, 'db', setImage('db:broken'));
    await cluster.run(60_000);
    expect(await texts(cluster)).toEqual(['db-0 db:1', 'db-1 db:1', 'db-2 db:broken']);
    await cluster.change(statefulSets, 'db', setImage('db:1'));
    await cluster.run(60_000);
    expect(await texts(cluster)).toEqual(['db-0 db:1', 'db-1 db:1', 'db-2 db:broken']);
    await cluster.do(cluster.client.delete(pods, { namespace: 'default', name: 'db-2' }));
    expect(await settled(cluster, ['db:1', 'db:1', 'db:1'])).toBe(true);
  });

  test('Parallel scales without waiting; maxUnavailable updates several pods at once', async () => {
    const cluster = await start({
      replicas: 5,
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0, maxUnavailable: '40%' } },
    });
    await cluster.run(900);
    expect(await cluster.list(pods)).toHaveLength(5);
    await settled(cluster, Array(5).fill('db:1'));
    await cluster.change(statefulSets, 'db', setImage('db:2'));
    let fewest = 5;
    const done = await cluster.until(async () => {
      const all = await cluster.list(pods);
      fewest = Math.min(fewest, all.filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp).length);
      return all.length === 5 && all.every((pod) => imageOf(pod) === 'db:2' && isReady(pod));
    });
    expect(done).toBe(true);
    expect(fewest).toBe(3);
  });

  test('respects OnDelete and minReadySeconds, recreates a finished pod, and adopts a matching orphan', async () => {
    const cluster = await start({ replicas: 2, updateStrategy: { type: 'OnDelete' }, minReadySeconds: 10 });
    await cluster.run(8000);
    expect(await texts(cluster)).toEqual(['db-0 db:1']);
    expect(await settled(cluster, ['db:1', 'db:1'])).toBe(true);
    await cluster.change(statefulSets, 'db', setImage('db:2'));
    await cluster.run(20_000);
    expect(await texts(cluster)).toEqual(['db-0 db:1', 'db-1 db:1']);
    const ended = await cluster.get(pods, 'db-1');
    await cluster.do(cluster.client.updateStatus(pods, { ...ended, status: { ...ended.status, phase: 'Succeeded' } }));
    expect(await settled(cluster, ['db:1', 'db:2'])).toBe(true);
    // An orphan is adopted and its identity labels are restored.
    await cluster.change(pods, 'db-0', (pod) => {
      pod.metadata.ownerReferences = [];
      pod.metadata.labels = { app: 'db' };
    });
    await cluster.run(3000);
    expect((await cluster.get(pods, 'db-0')).metadata).toMatchObject({
      labels: { 'apps.kubernetes.io/pod-index': '0' },
      ownerReferences: [{ kind: 'StatefulSet', controller: true }],
    });
  });

  test('the Delete retention policy removes PVCs on scale-down and when the set is deleted', async () => {
    const cluster = await ControllerCluster.served({
      controllers: [
        'statefulset-controller',
        'garbage-collector-controller',
        'persistentvolumeclaim-protection-controller',
        'serviceaccount-controller',
      ],
    });
    const policy = { whenScaled: 'Delete', whenDeleted: 'Delete' };
    const set = db({ replicas: 2, volumeClaimTemplates: [dataClaim], persistentVolumeClaimRetentionPolicy: policy });
    await cluster.do(cluster.client.create(statefulSets, set));
    expect(await settled(cluster, ['db:1', 'db:1'])).toBe(true);
    const claims = async () => (await cluster.list(persistentVolumeClaims)).map(({ metadata }) => metadata.name);
    await cluster.change(statefulSets, 'db', scale(1));
    expect(await cluster.until(async () => (await claims()).join() === 'data-db-0')).toBe(true);
    await cluster.change(statefulSets, 'db', scale(2));
    expect(await settled(cluster, ['db:1', 'db:1'])).toBe(true);
    expect(await claims()).toEqual(['data-db-0', 'data-db-1']);
    await cluster.do(cluster.client.delete(statefulSets, { namespace: 'default', name: 'db' }));
    expect(await cluster.until(async () => (await claims()).length + (await cluster.list(pods)).length === 0)).toBe(
      true,
    );
  });
});
