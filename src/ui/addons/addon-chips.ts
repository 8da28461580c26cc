// How the custom resources of add-ons appear in the cluster view.

import type { Chip } from '../common/chip.ts';
import { type KubeObject, keyOf } from '../state/kube.ts';

type Condition = { type: string; status: string; reason?: string | undefined };
type Status = Pick<Chip, 'note' | 'tone'>;

export interface AddonKind {
  /** The namespace of the add-on's controllers. The kind is watched while it exists. */
  systemNamespace: string;
  apiGroup: string;
  kind: string;
  resource: string;
  short: string;
  group: 'Workloads' | 'Network';
  /** The label that holds the object's name on its pods. */
  podLabel?: string;
  status(object: never, pods: number): Status;
}

/** `note` if the conditions of these types are all true, else the reason of the worst. */
export function statusOf(conditions: readonly Condition[] | undefined, types: readonly string[], note: string): Status {
  const relevant = conditions?.filter(({ type }) => types.includes(type)) ?? [];
  const worst = relevant.find(({ status }) => status === 'False') ?? relevant.find(({ status }) => status !== 'True');
  if (!worst && relevant.length > 0) return { note, tone: 'good' };
  return { note: worst?.reason || 'Pending', tone: worst?.status === 'False' ? 'failed' : 'short' };
}

export function addonChip(of: AddonKind, object: KubeObject, allPods: readonly KubeObject[]): Chip {
  const { namespace, name } = object.metadata;
  const kind = `${of.kind}.${of.apiGroup}`;
  const pods = allPods.filter(
    ({ metadata }) => of.podLabel && metadata.namespace === namespace && metadata.labels?.[of.podLabel] === name,
  );
  const livePods = pods.filter(({ metadata }) => !metadata.deletionTimestamp);
  const status = of.status(object as never, livePods.length);
  return { key: `${kind} ${keyOf(object)}`, kind, short: of.short, namespace, name, pods: pods.map(keyOf), ...status };
}
