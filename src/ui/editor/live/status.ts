// An object's live status in a few words, from the object graph's summary.

import { qualifiedKind, splitKind } from '../../../base/lib/qualified-kind.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { type KubeObject, ownedBy, viewPod } from '../../state/kube.ts';
import { type Gauge, summarizeObject } from '../../views/objects/summary.ts';
import { reachable } from '../../views/objects/types.ts';

function describeGauge({ labels, desired, actual, ready, isMinimum }: Gauge): string {
  if (ready !== undefined)
    return ready > desired ? `${ready} ready, ${desired} desired` : `${ready} of ${desired} ready`;
  const actualLabel = labels[1];
  if (isMinimum) return `${actual} ${actualLabel}, needs ${desired}`;
  const noun = ['actual', 'status'].includes(actualLabel) ? 'replicas' : actualLabel;
  return `${actual} of ${desired} ${noun}`;
}

interface Status {
  text: string;
  /** Undefined if the object is healthy. */
  tone: 'failed' | 'waiting' | undefined;
}

/** `workloads` are the objects through which it may own pods. */
export function liveStatus(object: KubeObject, workloads: readonly KubeObject[], pods: readonly Pod[]): Status {
  const kind = qualifiedKind(object);
  if (kind === 'Pod') {
    const { word, tone, readyContainers, containers } = viewPod(object as Pod);
    const text = word === 'Running' && readyContainers < containers ? 'Running, not ready' : word;
    if (tone === 'failed') return { text, tone };
    const isHealthy = tone === 'ready' || tone === 'ended';
    return { text, tone: isHealthy ? undefined : 'waiting' };
  }
  const owners = reachable([object.metadata.uid!], (uid) =>
    workloads.filter((each) => ownedBy(each, uid)).map(({ metadata }) => metadata.uid!),
  );
  const owned = pods.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => owners.has(uid)));
  const { badge, lines, gauge, problem } = summarizeObject({ kind, objects: [object] }, () => owned);
  // A rollout can be stuck while all desired pods are ready.
  const failedPod = gauge?.ready === undefined ? undefined : owned.map(viewPod).find(({ tone }) => tone === 'failed');
  const failure = failedPod?.word;
  const main = gauge ? describeGauge(gauge) : lines.find((line) => line !== splitKind(kind).group);
  const flag = ['paused', 'suspended', 'deleting'].find((each) => each === badge);
  const isWaiting = gauge?.ready !== undefined && gauge.ready < gauge.desired;
  const text = [...new Set([main, flag, problem ?? failure])].filter(Boolean).join(', ');
  if (problem || failure) return { text, tone: 'failed' };
  return { text, tone: isWaiting ? 'waiting' : undefined };
}
