// The object graph's nodes and edges.

import type { Relation } from '../../../tools/manifests/rules/reference.ts';
import type { KubeObject, ObjectKey } from '../../state/kube.ts';

/** Objects by qualified kind. A kind that is absent has not been loaded, so nothing of it is known to be missing. */
export type Objects = ReadonlyMap<string, readonly KubeObject[]>;

export interface GraphNode extends ObjectKey {
  id: string;
  /** A group is drawn as a box of members. The last three types have no objects. */
  type: 'object' | 'group' | 'missing' | 'unloaded' | 'planned';
  /** One object, the EndpointSlices of one Service, or the members of a group. */
  objects: KubeObject[];
  /** The controller of a group of pods. */
  owner?: KubeObject;
  /** Why references to this node are broken. */
  problem?: string;
}

export interface GraphEdge {
  from: string;
  to: string;
  type: Relation;
  /** 'idle': has no effect at present. 'reserved': not drawn, but holds the layout for pods that may appear. */
  state: 'ok' | 'broken' | 'idle' | 'reserved';
}

export interface ObjectGraph {
  nodes: GraphNode[];
  edges: GraphEdge[];
}

/** "Deployment default/web". */
export const idOf = ({ kind, namespace, name }: ObjectKey): string => `${kind} ${namespace ?? ''}/${name}`;

/** The node that shows an object. */
export const findNode = ({ nodes }: ObjectGraph, key: ObjectKey): GraphNode | undefined =>
  nodes.find(
    (node) =>
      node.kind === key.kind &&
      (node.namespace ?? '') === (key.namespace ?? '') &&
      (node.id === idOf(key) || node.objects.some(({ metadata }) => metadata.name === key.name)),
  );

/** The IDs that are reachable from `start`, including those. */
export function reachable(start: Iterable<string>, next: (id: string) => Iterable<string> | undefined): Set<string> {
  const found = new Set(start);
  for (const id of found) for (const other of next(id) ?? []) found.add(other);
  return found;
}
