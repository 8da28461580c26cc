// Cases without faults. A single rule keeps each pod off its only candidate node, so the outcome does not depend on how
// the program scores nodes.

import { namespaces, serviceAccounts } from '../../../kubernetes/client/index.ts';
import { forbidRebinding } from './checker.ts';
import type { Case } from './driver.ts';

const small = { cpu: 100, memory: 128 };

export const selectorsAndTaints: Case = async (driver) => {
  const { cell } = driver;
  const east = { disk: 'ssd', zone: 'east' };
  const west = { disk: 'hdd', zone: 'west' };
  driver.node({ labels: east });
  driver.node({ labels: west, taints: ['dedicated', 'maintenance'] });
  await driver.round(async () => {
    await cell.createPod('default-scheduler-pod', { ...small, scheduler: 'default-scheduler' });
    await cell.createPod('batch-scheduler-pod', { ...small, scheduler: 'batch-scheduler' });
    await cell.createPod('east-hdd', { ...small, nodeSelector: { ...east, disk: 'hdd' } });
    await cell.createPod('east-ssd', { ...small, nodeSelector: east, tolerates: ['dedicated'] });
    await cell.createPod('tolerates-both', { ...small, nodeSelector: west, tolerates: ['maintenance', 'dedicated'] });
    for (const key of ['dedicated', 'maintenance'])
      await cell.createPod(`tolerates-${key}`, { ...small, nodeSelector: west, tolerates: [key] });
  });
  // A new pod reuses a name, as in a StatefulSet.
  await driver.round(async () => {
    await driver.deletePod('tolerates-both');
    await driver.deletePod('east-ssd');
    await cell.createPod('tolerates-both', { ...small, nodeSelector: east, tolerates: ['dedicated', 'maintenance'] });
  });
};

export const exactFit: Case = async (driver) => {
  const { world, cell } = driver;
  const node = driver.node({ cpu: 8000, memory: 16_384 });
  driver.closeOtherNodes();
  const refuseAbove = async (cpu: number, memory: number, then?: () => Promise<void>) => {
    await driver.round(async () => {
      await cell.createPod('too-much-cpu', { ...small, cpu: cpu + 1 });
      await cell.createPod('too-much-memory', { ...small, memory: memory + 1 });
      await then?.();
    });
    for (const name of ['too-much-cpu', 'too-much-memory']) await driver.deletePod(name);
  };
  await refuseAbove(node.cpu, node.memory);

  const quarter = { cpu: node.cpu / 4, memory: node.memory / 4 };
  const namespace = 'kube-system';
  await driver.round(() => cell.createPod('db', quarter));
  await driver.setPhase('db', 'Running');
  await world.client.create(serviceAccounts, { metadata: { name: 'default', namespace } });
  await cell.createPod('monitoring', { ...quarter, namespace, scheduler: 'default-scheduler' });
  await driver.bind('monitoring', node, namespace);
  // The pods that do not fit must not hold up a later one.
  await refuseAbove(node.cpu / 2, node.memory / 2, async () => {
    await world.sleep(15_000);
    await cell.createPod('exact-fit', { cpu: node.cpu / 2, memory: node.memory / 2 });
  });

  // The wait outlasts a limited number of retries, and takes the work queue's backoff beyond the deadline.
  const gracePeriodSeconds = 340;
  await driver.deletePod('db', gracePeriodSeconds);
  await driver.round(async () => {
    await cell.createPod('next', quarter);
    await world.sleep(gracePeriodSeconds * 1000);
    await driver.deletePod('db');
  });
};

/** Three pods with the same name fill a node. A list, which is sorted by namespace, has the newest in the middle. */
export const sameNames: Case = async (driver) => {
  const { world, cell } = driver;
  driver.node({ cpu: 3000 });
  driver.closeOtherNodes();
  for (const namespace of ['batch', 'staging']) {
    await world.client.create(namespaces, { metadata: { name: namespace }, spec: {} });
    await world.client.create(serviceAccounts, { metadata: { name: 'default', namespace } });
    world.replicas.namespaces.push(namespace);
  }
  for (const [namespace, cpu] of Object.entries({ batch: 1500, staging: 1000, default: 500 }))
    await driver.round(() => cell.createPod('db', { ...small, cpu, namespace }));
  await driver.round(() => cell.createPod('api', small));
};

/** The pods exist before the program starts, and each fills a node, so every binding races with the cache. */
export const backlog: Case = async (driver) => {
  const { world, cell } = driver;
  const large = { cpu: 3000, memory: 6144 };
  for (const node of cell.machines.values()) cell.update(node, large);
  // Its name sorts first, so the program sees it while other nodes still have room.
  await cell.createPod('db', large);
  await driver.bind('db', driver.node({}));
  forbidRebinding(world, 'db');
  for (let i = 1; i <= cell.machines.size; i++) await cell.createPod(`pod-${i}`, large);
  await driver.round();
};

/** Each field of a node keeps a pod off it and then admits the pod, first on an idle node and then on one in use. */
export const nodeChanges: Case = async (driver) => {
  const { cell } = driver;
  const obstacles = [{ cordoned: true }, { taints: ['maintenance'] }, { labels: { pool: 'spare' } }];
  const pools = obstacles.map((obstacle, i) => {
    const open = { labels: { pool: `pool-${i + 1}` }, taints: [], cordoned: false };
    return { obstacle, open, node: driver.node(open) };
  });
  for (const app of ['api', 'frontend']) {
    for (const { node, obstacle } of pools) cell.update(node, obstacle);
    await driver.round(async () => {
      for (const { open } of pools)
        await cell.createPod(`${app}-${open.labels.pool}`, { ...small, nodeSelector: open.labels });
    });
    await driver.round(() => {
      for (const { node, open } of pools) cell.update(node, open);
    });
  }
};
