// Creates a scenario's objects in a World, in an order that lets them settle.

import { collectionPath, objectPath } from '../../api/paths.ts';
import { findKind } from '../../api/resources.ts';
import { isAlreadyExists, nodes, RestClient } from '../../client/index.ts';
import { seededRandom, shuffled } from '../../env/random.ts';
import type { KubeObject } from '../../kubectl/object.ts';
import { messageOf } from '../../lib/errors.ts';
import type { ScenarioNode } from '../scenario.ts';
import { podSpecOf } from './objects.ts';
import type { World } from './world.ts';

/** Enough for the controllers to react: to give a namespace its ServiceAccount, or a quota its status. */
const reactionMs = 100;
const mergePatch = 'application/merge-patch+json';

export const clientOf = (world: World): RestClient =>
  new RestClient({ fetch: world.fetch, server: '', userAgent: 'whatif' });

/** Gives the registered Nodes their taints and cordons. */
export async function restrictNodes(world: World, scenarioNodes: readonly ScenarioNode[]): Promise<void> {
  const client = clientOf(world);
  for (const { name, taints, unschedulable } of scenarioNodes) {
    if (taints.length === 0 && !unschedulable) continue;
    await world.simulation.finish(client.patch(nodes, { name }, mergePatch, { spec: { taints, unschedulable } }));
  }
  await world.simulation.run(reactionMs);
}

/** Creates what pods depend on, in the given order, and then the workloads. Rejects if the API server refuses one. */
export async function createObjects(world: World, objects: readonly KubeObject[], seed: number): Promise<void> {
  const client = clientOf(world);
  const { simulation } = world;
  for (const object of objects.filter((each) => !podSpecOf(each))) await simulation.finish(create(client, object));
  await simulation.run(reactionMs);
  for (const workload of workloadsInOrder(objects, seed)) {
    await simulation.finish(create(client, workload));
    await simulation.run(reactionMs);
  }
}

/**
 * The order varies with the seed, because it affects placement. But a node gets its daemons first, and a pod with a
 * higher priority would only preempt those that came before it.
 */
function workloadsInOrder(objects: readonly KubeObject[], seed: number): KubeObject[] {
  const given = objects.filter(podSpecOf);
  const classes = objects.filter(({ kind }) => kind === 'PriorityClass');
  const priorityOf = (workload: KubeObject) => {
    const name = podSpecOf(workload)?.priorityClassName;
    if (name?.startsWith('system-')) return Number.MAX_SAFE_INTEGER;
    const found = classes.find((each) => (name ? each.metadata.name === name : each['globalDefault']));
    return Number(found?.['value'] ?? 0);
  };
  const isTiedToNodes = (workload: KubeObject) =>
    Number(workload.kind === 'DaemonSet' || Boolean(podSpecOf(workload)?.nodeName));
  const varied = seed === 1 ? given : shuffled(seededRandom(seed), given);
  return varied.sort((a, b) => isTiedToNodes(b) - isTiedToNodes(a) || priorityOf(b) - priorityOf(a));
}

async function create(client: RestClient, object: KubeObject): Promise<void> {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace = 'default' } = metadata;
  try {
    const resource = findKind(apiVersion, kind);
    if (!resource) throw new Error(`${apiVersion} has no such kind`);
    const post = () => client.request('POST', collectionPath(resource, namespace), { body: object });
    await post().catch(async (error) => {
      // Every cluster has some objects from the start, such as the ServiceAccount default.
      if (!isAlreadyExists(error)) throw error;
      const path = objectPath(resource, namespace, name);
      if (kind !== 'StorageClass') return client.request('PATCH', path, { body: object, contentType: mergePatch });
      // Most of its fields are immutable.
      await client.request('DELETE', path);
      return post();
    });
  } catch (error) {
    throw new Error(`cannot create ${kind} ${name} in the simulation: ${messageOf(error)}`, { cause: error });
  }
}
