// Turns a change to a pod's container into an edit of the workload that it comes from.

import type { Json } from '../../../base/env/env.ts';
import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import { type Edit, patchOf } from '../../causes/edit.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { specSourceOf } from '../workloads/pod-replacement.ts';
import { templateOf, type Workload, workloadsOf } from '../workloads/pod-template.ts';

/** Undefined unless a patch of a template reaches the pod by itself, and no controller or Helm would revert it. */
export async function editableWorkloadOf(reader: ClusterReader, pod: Pod): Promise<Workload | undefined> {
  const owner = (await workloadsOf(reader, pod)).at(-1);
  return owner && (await specSourceOf(reader, pod)).type === 'rollout' ? owner : undefined;
}

export async function containerEdit(
  reader: ClusterReader,
  pod: Pod,
  { name }: Container,
  fields: Record<string, Json>,
): Promise<Edit | undefined> {
  const owner = await editableWorkloadOf(reader, pod);
  if (!owner) return undefined;
  // The template lacks a container that a webhook injects.
  const lists = ['containers', 'initContainers'] as const;
  const list = lists.find((each) => templateOf(owner)?.[each]?.some((container) => container.name === name));
  return list && patchOf(keyOf(owner), { spec: { template: { spec: { [list]: [{ name, ...fields }] } } } });
}
