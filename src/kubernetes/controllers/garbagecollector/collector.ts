// Implements cascading deletion: background, foreground and orphan. Upstream: pkg/controller/garbagecollector
// garbagecollector.go attemptToDeleteItem, attemptToOrphanWorker.
// Invariants: owners are confirmed absent by a live read, unless their kind was deleted with them; deletes have a UID
// precondition, so a new object with the same name is safe.

import type { ObjectMeta, OwnerReference } from '../../api/generated/types.ts';
import {
  type DiscoveredResource,
  ignoreNotFound,
  type KubernetesObject,
  type ReconcileContext,
  type Resource,
  type RestClient,
  resourceForKind,
} from '../../client/index.ts';
import type { GraphNode } from './graph.ts';

/** "absent": the object does not exist, and the caller removes it from the graph. */
export type Outcome = 'absent' | 'done' | 'wait';

export class Collector {
  readonly #client: RestClient;
  readonly #resources: () => readonly DiscoveredResource[];

  constructor(client: RestClient, resources: () => readonly DiscoveredResource[]) {
    this.#client = client;
    this.#resources = resources;
  }

  /** Throws if the API server does not serve the node's kind, as when its CRD is deleted or not yet installed. */
  resourceOf(node: GraphNode): Resource {
    const resource = node.resource ?? resourceForKind(this.#resources(), node.apiVersion, node.kind);
    if (!resource) throw new Error(`no matches for kind "${node.kind}" in version "${node.apiVersion}"`);
    return resource;
  }

  /** Deletes the object if its owners are gone, or advances its foreground deletion. */
  async attemptToDelete(node: GraphNode, context: ReconcileContext): Promise<Outcome> {
    if (node.beingDeleted && !node.deletingDependents) return 'done';
    const resource = this.resourceOf(node);
    const live = await this.#read(resource, node.namespace, node.name, context);
    if (live?.metadata.uid !== node.uid) return 'absent';
    if (node.deletingDependents) return this.#processForeground(node, resource, live, context);
    const owners = live.metadata.ownerReferences ?? [];
    if (owners.length === 0 || live.metadata.deletionTimestamp) return 'done';
    const solid: OwnerReference[] = [];
    const dangling: OwnerReference[] = [];
    const waiting: OwnerReference[] = [];
    for (const owner of owners) {
      const state = await this.#ownerState(node, owner, context);
      if (state === 'solid') solid.push(owner);
      else if (state === 'dangling') dangling.push(owner);
      else waiting.push(owner);
    }
    if (solid.length > 0) {
      if (solid.length === owners.length) return 'done';
      await context.plan({
        subject: subjectOf(node),
        saw: { owners: owners.length, gone: dangling.length + waiting.length },
        intent: { type: 'removeDanglingOwners' },
      });
      await this.#setOwners(resource, live, solid, context);
      return 'done';
    }
    const foreground = waiting.length > 0 && node.dependents.size > 0;
    const propagationPolicy = foreground ? 'Foreground' : policyOf(live.metadata);
    await context.plan({
      subject: subjectOf(node),
      saw: { owners: owners.map((owner) => `${owner.kind} ${owner.name}`), absent: dangling.length },
      intent: { type: 'collect', propagationPolicy, owner: waiting.length > 0 ? 'deleting' : 'deleted' },
    });
    if (foreground) await this.#unblock(node, context);
    const { uid, resourceVersion } = live.metadata;
    const options = { propagationPolicy, preconditions: { uid, resourceVersion } };
    await this.#client.delete(resource, keyFor(node), options, { trace: context.trace }).catch(ignoreNotFound);
    return 'done';
  }

  /** Removes the owner reference from every dependent, then removes the owner's orphan finalizer. */
  async orphan(node: GraphNode, context: ReconcileContext): Promise<Outcome> {
    const resource = this.resourceOf(node);
    await context.plan({
      subject: subjectOf(node),
      saw: { dependents: node.dependents.size },
      intent: { type: 'orphanDependents' },
    });
    for (const dependent of node.dependents) {
      const of = this.resourceOf(dependent);
      const live = await this.#read(of, dependent.namespace, dependent.name, context);
      if (live?.metadata.uid !== dependent.uid) continue;
      const left = (live.metadata.ownerReferences ?? []).filter((owner) => owner.uid !== node.uid);
      await this.#setOwners(of, live, left, context);
    }
    const live = await this.#read(resource, node.namespace, node.name, context);
    if (live?.metadata.uid !== node.uid) return 'absent';
    await this.#removeFinalizer(resource, live, 'orphan', context);
    return 'done';
  }

  async #processForeground(
    node: GraphNode,
    resource: Resource,
    live: KubernetesObject,
    context: ReconcileContext,
  ): Promise<Outcome> {
    const blocking = [...node.dependents].filter((dependent) =>
      dependent.owners.some((owner) => owner.uid === node.uid && owner.blockOwnerDeletion),
    );
    if (blocking.length > 0) return 'wait';
    await context.plan({ subject: subjectOf(node), saw: { blocking: 0 }, intent: { type: 'finishDeletion' } });
    await this.#removeFinalizer(resource, live, 'foregroundDeletion', context);
    return 'done';
  }

  /** "solid": the owner exists. "dangling": it is gone. "waiting": it is in foreground deletion. */
  async #ownerState(
    node: GraphNode,
    owner: OwnerReference,
    context: ReconcileContext,
  ): Promise<'solid' | 'dangling' | 'waiting'> {
    const resource = resourceForKind(this.#resources(), owner.apiVersion, owner.kind);
    if (!resource && node.absentOwners?.includes(owner.uid)) return 'dangling';
    if (!resource) throw new Error(`no matches for kind "${owner.kind}" in version "${owner.apiVersion}"`);
    // A cluster-scoped object's namespaced owner cannot be resolved, so the object is never collected.
    if (resource.namespaced && node.namespace === '') return 'solid';
    const live = await this.#read(resource, resource.namespaced ? node.namespace : '', owner.name, context);
    if (live?.metadata.uid !== owner.uid) return 'dangling';
    const { deletionTimestamp, finalizers = [] } = live.metadata;
    const waits = deletionTimestamp !== undefined && finalizers.includes('foregroundDeletion');
    return waits ? 'waiting' : 'solid';
  }

  /** Keeps dependents that are themselves in foreground deletion from blocking this deletion. */
  async #unblock(node: GraphNode, context: ReconcileContext): Promise<void> {
    for (const dependent of node.dependents) {
      if (!dependent.deletingDependents) continue;
      const resource = this.resourceOf(dependent);
      const live = await this.#read(resource, dependent.namespace, dependent.name, context);
      if (live?.metadata.uid !== dependent.uid) continue;
      const owners = (live.metadata.ownerReferences ?? []).map((owner) => ({ ...owner, blockOwnerDeletion: false }));
      await this.#setOwners(resource, live, owners, context);
    }
  }

  async #read(
    resource: Resource,
    namespace: string,
    name: string,
    { trace }: ReconcileContext,
  ): Promise<KubernetesObject | undefined> {
    return await this.#client.get(resource, { namespace, name }, { trace }).catch(ignoreNotFound);
  }

  #setOwners(resource: Resource, live: KubernetesObject, owners: OwnerReference[], context: ReconcileContext) {
    return this.#patchMetadata(resource, live, { ownerReferences: owners.length > 0 ? owners : null }, context);
  }

  async #removeFinalizer(resource: Resource, live: KubernetesObject, finalizer: string, context: ReconcileContext) {
    const { finalizers = [] } = live.metadata;
    if (!finalizers.includes(finalizer)) return;
    await this.#patchMetadata(resource, live, { finalizers: finalizers.filter((each) => each !== finalizer) }, context);
  }

  async #patchMetadata(resource: Resource, live: KubernetesObject, fields: object, { trace }: ReconcileContext) {
    const { uid, resourceVersion } = live.metadata;
    const patch = { metadata: { uid, resourceVersion, ...fields } };
    await this.#client
      .patch(resource, live.metadata, 'application/merge-patch+json', patch, { trace })
      .catch(ignoreNotFound);
  }
}

function policyOf({ finalizers = [] }: ObjectMeta): string {
  if (finalizers.includes('orphan')) return 'Orphan';
  return finalizers.includes('foregroundDeletion') ? 'Foreground' : 'Background';
}

function keyFor(node: GraphNode): { namespace: string; name: string } {
  return { namespace: node.namespace, name: node.name };
}

function subjectOf({ apiVersion, kind, namespace, name, uid }: GraphNode) {
  return { apiVersion, kind, namespace, name, uid };
}
