// Creates a scenario's objects in a World, in an order that lets them settle.

import { seededRandom, shuffled } from '../../../base/env/random.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { collectionPath, objectPath } from '../../../kubernetes/api/paths.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { isReservedLabel } from '../../../kubernetes/apiserver/admission/plugins/node-restriction.ts';
import { labelPrefix as podSecurityPrefix } from '../../../kubernetes/apiserver/admission/plugins/pod-security-policy.ts';
import { isAlreadyExists, nodes, RestClient } from '../../../kubernetes/client/index.ts';
import { at, groupVersion, type KubeObject } from '../../../tools/kubectl/object.ts';
import { admissionKinds } from '../input/admission.ts';
import { definitionOf, expressionsOf, policyKinds } from '../input/admission-policies.ts';
import { hasKind, objectKey } from '../input/workloads.ts';
import type { Variant } from '../report.ts';
import type { Scenario, ScenarioNode } from '../scenario.ts';
import { admissionOrder } from './admission-order.ts';
import { forHollowNodes, podSpecOf } from './objects.ts';
import { refusedKey } from './refusals.ts';
import type { World } from './world.ts';

/** Enough for the controllers to react: to give a namespace its ServiceAccount, or a quota its status. */
const reactionMs = 100;
const mergePatch = 'application/merge-patch+json';

export const clientOf = (world: World): RestClient =>
  new RestClient({ fetch: world.fetch, server: '', userAgent: 'whatif' });

/** Gives the registered Nodes their taints, cordons and reserved labels. Rejects if one has not registered. */
export async function completeNodes(world: World, scenarioNodes: readonly ScenarioNode[]): Promise<void> {
  const client = clientOf(world);
  for (const { name, labels, taints, unschedulable } of scenarioNodes) {
    const reserved = Object.fromEntries(Object.entries(labels).filter(([key]) => isReservedLabel(key)));
    const patch = { metadata: { labels: reserved }, spec: { taints, unschedulable } };
    await world.simulation.finish(client.patch(nodes, { name }, mergePatch, patch));
  }
  await world.simulation.run(reactionMs);
}

export const wasRefused = (world: World, object: KubeObject): boolean =>
  world.refusals().some((refusal) => refusedKey(refusal) === objectKey(object));

/** An object that a policy refuses is left out. */
async function createAll(world: World, batch: readonly KubeObject[], all: readonly KubeObject[]): Promise<void> {
  if (batch.length === 0) return;
  const client = clientOf(world);
  for (const object of batch) {
    await world.simulation.finish(create(client, object, all)).catch((error) => {
      if (!wasRefused(world, object)) throw error;
    });
    if (hasKind(object, 'CustomResourceDefinition')) await world.simulation.run(reactionMs);
  }
  await world.simulation.run(reactionMs);
}

/** Creates what pods depend on, in the given order, and then the workloads. Rejects if one is invalid. */
export async function createObjects(world: World, scenario: Scenario, variant: Variant): Promise<void> {
  const objects = adapted(scenario.objects, scenario);
  const supporting = objects.filter((each) => !podSpecOf(each) && !hasKind(each, ...admissionKinds));
  const workloads = workloadsInOrder(objects, variant);
  const add = (batch: readonly KubeObject[]) => createAll(world, batch, objects);
  const order = admissionOrder(scenario);
  const { early } = order;

  // A bare pod of a cluster has been admitted, perhaps before the policies that would now refuse it.
  const admitted = scenario.source === 'cluster' ? workloads.filter(({ kind }) => kind === 'Pod') : [];
  if (admitted.length > 0) {
    await add(supporting.filter((each) => !isPolicy(each)).map(withoutPodSecurity));
    await add(admitted);
    await add([...supporting.filter((each) => isPolicy(each) || each.kind === 'Namespace'), ...early]);
  } else if (early.length > 0) {
    const comesLater = (each: KubeObject) => isPolicy(each) || hasKind(each, 'Service', 'PersistentVolumeClaim');
    await add([...supporting.filter((each) => !comesLater(each)), ...early]);
    await add(supporting.filter(comesLater));
  } else await add(supporting);
  const skipped = new Set([...admitted.map(objectKey), ...order.last.map(objectKey)]);
  for (const workload of workloads) if (!skipped.has(objectKey(workload))) await add([workload]);
}

/** Creates what had to wait for the pods. True if that included workloads. */
export async function completeAdmission(world: World, scenario: Scenario): Promise<boolean> {
  const { late, last } = admissionOrder(scenario);
  await createAll(world, late, scenario.objects);
  await createAll(world, adapted(last, scenario), scenario.objects);
  return last.length > 0;
}

function adapted(objects: readonly KubeObject[], scenario: Scenario): KubeObject[] {
  const keepsTokens = scenario.objects.some(readsAutomount);
  return objects.map((object) => forHollowNodes(object, { keepsTokens }));
}

const readsAutomount = (object: KubeObject) =>
  hasKind(object, ...policyKinds) &&
  expressionsOf(object).some((text) => text.includes('automountServiceAccountToken'));

const isPolicy = ({ kind }: KubeObject) => kind === 'LimitRange' || kind === 'ResourceQuota';

function withoutPodSecurity(object: KubeObject): KubeObject {
  if (object.kind !== 'Namespace') return object;
  const labels = Object.entries(object.metadata.labels ?? {}).filter(([key]) => !key.startsWith(podSecurityPrefix));
  return { ...object, metadata: { ...object.metadata, labels: Object.fromEntries(labels) } };
}

/**
 * The order varies with the seed, because it affects placement. But a node gets its daemons first, and a pod with a
 * higher priority would only preempt those that came before it. Packed workloads come last, when the pods that their
 * spread constraints count are elsewhere.
 */
function workloadsInOrder(objects: readonly KubeObject[], { seed, packing }: Variant): KubeObject[] {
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
  const isPacked = (workload: KubeObject) => Number(packing?.workloads.includes(objectKey(workload)) ?? false);
  const varied = seed === 1 ? given : shuffled(seededRandom(seed), given);
  return varied.sort(
    (a, b) => isTiedToNodes(b) - isTiedToNodes(a) || priorityOf(b) - priorityOf(a) || isPacked(a) - isPacked(b),
  );
}

/** The resource of a custom kind, such as that of a policy's params. */
function customResourceOf(object: KubeObject, all: readonly KubeObject[]) {
  const definition = definitionOf(object, all);
  if (!definition) return undefined;
  const plural = String(at(definition, 'spec', 'names', 'plural'));
  return { ...groupVersion(object.apiVersion), plural, namespaced: at(definition, 'spec', 'scope') === 'Namespaced' };
}

async function create(client: RestClient, object: KubeObject, all: readonly KubeObject[]): Promise<void> {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace = 'default' } = metadata;
  try {
    const resource = findKind(apiVersion, kind) ?? customResourceOf(object, all);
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
