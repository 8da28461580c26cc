// The kinds of workload that can be columns of the table, and how to find their objects.

import type { LabelSelector, PersistentVolumeClaim, PodTemplateSpec } from '../../../kubernetes/api/generated/types.ts';
import {
  daemonSets,
  deployments,
  type KubernetesObject,
  pods,
  type Resource,
  replicaSets,
  replicationControllers,
  statefulSets,
} from '../../../kubernetes/client/index.ts';
import { keyOf, type ObjectName, type Scenario } from '../scenario.ts';

/** The fields that experiments read. Each kind has only some of them. */
export interface Workload extends KubernetesObject {
  spec?: {
    replicas?: number;
    minReadySeconds?: number;
    selector?: LabelSelector;
    template?: PodTemplateSpec;
    updateStrategy?: { type?: string };
    volumeClaimTemplates?: PersistentVolumeClaim[];
  };
  status?: {
    desiredNumberScheduled?: number;
  };
}

const resources: readonly Resource[] = [
  deployments,
  statefulSets,
  daemonSets,
  replicaSets,
  replicationControllers,
  pods,
];

export function resourceOf(kind: string): Resource<Workload> {
  const resource = resources.find((each) => each.kind === kind);
  if (!resource) throw new Error(`${kind} is not a kind of workload`);
  return resource as Resource<Workload>;
}

/** The key of an object whose kind may not be filled in. */
export const objectKey = (kind: string, { metadata }: KubernetesObject): string =>
  keyOf({ kind, namespace: metadata.namespace, name: metadata.name });

/** Returns a function that finds a workload's manifest in the scenario. */
export function manifestsOf({ objects }: Pick<Scenario, 'objects'>): (workload: ObjectName) => Workload | undefined {
  const byKey = new Map<string, Workload>();
  for (const object of objects) {
    const { name = '', namespace = 'default' } = object.metadata;
    byKey.set(keyOf({ kind: object.kind, namespace, name }), object as unknown as Workload);
  }
  return (workload) => byKey.get(keyOf(workload));
}
