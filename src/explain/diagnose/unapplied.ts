// Finds changes that have had no effect on healthy pods: a newer image, configuration or template, or a policy that
// misses them. Every object that stands for those pods, and every request that reaches them, reports the same.

import type { NetworkPolicy, Pod } from '../../kubernetes/api/generated/types.ts';
import { causesWithAddons } from '../addons/registry.ts';
import type { Cause } from '../causes/cause.ts';
import { type ClusterReader, keyOf } from '../cluster-reader.ts';
import { missedByPolicy } from './network/missed-policy.ts';
import { changedConfiguration } from './pods/changed-configuration.ts';
import { changedImage } from './pods/changed-images.ts';
import { outdatedPod } from './workloads/pod-replacement.ts';
import { workloadsOf } from './workloads/pod-template.ts';

const maxOwners = 4;

async function olderThanInputs(reader: ClusterReader, pod: Pod): Promise<(Cause | string | undefined)[]> {
  const outdated = await outdatedPod(reader, pod);
  if (!outdated) return [await changedImage(reader, pod), await changedConfiguration(reader, pod)];
  const owner = (await workloadsOf(reader, pod)).at(-1);
  // Report only owners that never replace the pod. A partition or a running Job keeps an outdated pod on purpose.
  const isKept =
    owner?.spec.paused || /^Replica/.test(owner?.kind ?? '') || owner?.spec.updateStrategy?.type === 'OnDelete';
  return isKept && outdated.blocker ? [{ ...outdated, subject: keyOf(pod) }] : [];
}

/** A string in the result is a fact, not a warning, because that change may have taken effect. */
export async function unappliedChanges(reader: ClusterReader, all: readonly Pod[]): Promise<(Cause | string)[]> {
  const pods = all
    .filter(({ status, metadata }) => status?.phase === 'Running' && !metadata.deletionTimestamp)
    .sort((a, b) => (a.metadata.creationTimestamp ?? '').localeCompare(b.metadata.creationTimestamp ?? ''));
  // The oldest pod of each owner stands for the others.
  const ownerOf = ({ metadata }: Pod) => metadata.ownerReferences?.[0]?.uid ?? metadata.uid;
  const isFirstOfOwner = (pod: Pod, index: number) =>
    pods.findIndex((each) => ownerOf(each) === ownerOf(pod)) === index;
  const oldest = pods.filter(isFirstOfOwner).slice(0, maxOwners);
  const found: (Cause | string | undefined)[] = [];
  for (const pod of oldest) found.push(...(await olderThanInputs(reader, pod)));
  if (pods.length === 0) return [];
  found.push(...(await causesWithAddons(reader, 'runningPods', pods)));
  for (const policy of await reader.list<NetworkPolicy>('NetworkPolicy')) {
    found.push(await missedByPolicy(reader, policy, policy.spec.podSelector?.matchLabels, oldest));
  }
  return found
    .filter((each) => each !== undefined)
    .map((each) => (typeof each === 'string' ? each : { unapplied: true, ...each }));
}
