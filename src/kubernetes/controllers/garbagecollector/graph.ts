// The graph of owners and dependents. Upstream: pkg/controller/garbagecollector graph.go, graph_builder.go.
// Invariants: one node per UID; an owner that is referenced but not observed is a virtual node, until it is observed or
// confirmed absent; edges always match the last observed owner references.

import type { OwnerReference } from '../../api/generated/types.ts';
import type { KubernetesObject, Resource } from '../../client/index.ts';

export interface GraphNode {
  readonly uid: string;
  /** Undefined for a virtual node whose kind the server does not know. */
  resource: Resource | undefined;
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  owners: readonly OwnerReference[];
  readonly dependents: Set<GraphNode>;
  /** The UIDs of owners that were removed from the graph. */
  absentOwners?: string[];
  /** Referenced by a dependent, but not yet observed. */
  virtual: boolean;
  beingDeleted: boolean;
  /** Waits in foreground deletion until its blocking dependents are gone. */
  deletingDependents: boolean;
}

/** The nodes to process after a graph change. */
export interface Consequences {
  attemptToDelete: Set<GraphNode>;
  attemptToOrphan: Set<GraphNode>;
  /** Dependents with a cross-namespace owner reference. */
  misplaced: [dependent: GraphNode, owner: OwnerReference][];
}

const nothing = (): Consequences => ({ attemptToDelete: new Set(), attemptToOrphan: new Set(), misplaced: [] });

export class OwnershipGraph {
  readonly #nodes = new Map<string, GraphNode>();

  get(uid: string): GraphNode | undefined {
    return this.#nodes.get(uid);
  }

  nodes(): Iterable<GraphNode> {
    return this.#nodes.values();
  }

  observe(resource: Resource, object: KubernetesObject): Consequences {
    const found = nothing();
    const {
      uid = '',
      namespace = '',
      name,
      ownerReferences = [],
      finalizers = [],
      deletionTimestamp,
    } = object.metadata;
    const { apiVersion = '', kind = '' } = object;
    let node = this.#nodes.get(uid);
    if (!node) {
      node = {
        uid,
        resource,
        apiVersion,
        kind,
        namespace,
        name,
        owners: [],
        dependents: new Set(),
        virtual: false,
        beingDeleted: false,
        deletingDependents: false,
      };
      this.#nodes.set(uid, node);
    } else if (node.virtual) {
      // Cross-namespace owner references are invalid: for those dependents the owner counts as absent.
      for (const dependent of node.dependents) {
        found.attemptToDelete.add(dependent);
        const reference = dependent.owners.find((owner) => owner.uid === uid);
        if (reference && namespace !== '' && namespace !== dependent.namespace)
          found.misplaced.push([dependent, reference]);
      }
    }
    Object.assign(node, { resource, apiVersion, kind, namespace, name, virtual: false });
    this.#relink(node, ownerReferences, found);
    if (deletionTimestamp === undefined) return found;
    node.beingDeleted = true;
    if (finalizers.includes('orphan')) found.attemptToOrphan.add(node);
    if (finalizers.includes('foregroundDeletion')) {
      node.deletingDependents = true;
      for (const dependent of node.dependents) found.attemptToDelete.add(dependent);
      found.attemptToDelete.add(node);
    }
    return found;
  }

  /** Removes an object that was deleted or confirmed absent. */
  remove(uid: string): Consequences {
    const found = nothing();
    const node = this.#nodes.get(uid);
    if (!node) return found;
    this.#nodes.delete(uid);
    for (const { uid: ownerUid } of node.owners) {
      const owner = this.#nodes.get(ownerUid);
      owner?.dependents.delete(node);
      if (owner?.deletingDependents) found.attemptToDelete.add(owner);
      if (owner?.virtual && owner.dependents.size === 0) this.#nodes.delete(ownerUid);
    }
    for (const dependent of node.dependents) {
      dependent.absentOwners = [...(dependent.absentOwners ?? []), uid];
      found.attemptToDelete.add(dependent);
    }
    return found;
  }

  #relink(node: GraphNode, owners: readonly OwnerReference[], found: Consequences): void {
    const before = new Map(node.owners.map((owner) => [owner.uid, owner]));
    const after = new Map(owners.map((owner) => [owner.uid, owner]));
    node.owners = owners;
    for (const [uid, old] of before) {
      const current = after.get(uid);
      const unblocked = old.blockOwnerDeletion && !current?.blockOwnerDeletion;
      const owner = this.#nodes.get(uid);
      if (!current) {
        owner?.dependents.delete(node);
        // It may have lost its last owner, or the owner no longer exists.
        if (owners.length > 0) found.attemptToDelete.add(node);
      }
      if (unblocked && owner?.deletingDependents) found.attemptToDelete.add(owner);
    }
    for (const [uid, reference] of after) {
      if (before.has(uid)) continue;
      let owner = this.#nodes.get(uid);
      if (!owner) {
        owner = {
          uid,
          resource: undefined,
          apiVersion: reference.apiVersion,
          kind: reference.kind,
          name: reference.name,
          namespace: node.namespace,
          owners: [],
          dependents: new Set(),
          virtual: true,
          beingDeleted: false,
          deletingDependents: false,
        };
        this.#nodes.set(uid, owner);
        // Queue the virtual owner to check whether it exists.
        found.attemptToDelete.add(owner);
      } else if (!owner.virtual && owner.namespace !== '' && owner.namespace !== node.namespace) {
        found.attemptToDelete.add(node);
        found.misplaced.push([node, reference]);
      }
      owner.dependents.add(node);
      if (owner.deletingDependents) found.attemptToDelete.add(node);
    }
  }
}
