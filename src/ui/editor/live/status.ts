// An object's live status in a few words, from the object graph's summary.

import type { Pod } from '../../../api/generated/types.ts';
import { qualifiedKind, splitKind } from '../../../api/qualified-kind.ts';
import { type KubeObject, ownedBy, viewPod } from '../../state/kube.ts';
import { type Gauge, summarizeObject } from '../../views/objects/summary.ts';
import { reachable } from '../../views/objects/types.ts';

function describeGauge({ labels, desired, actual, ready, isMinimum }: Gauge): string {
  if (ready !== undefined)
    return ready > desired ? `${ready} ready, ${desired} desired` : `${ready} of ${desired} ready`;
  if (isMinimum) return `${actual} ${labels[1]}, needs ${desired}`;
  return `${actual} of ${desired} ${['actual', 'status'].includes(labels[1]) ? 'replicas' : labels[1]}`;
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
    return { text, tone: tone === 'failed' ? tone : tone === 'ready' || tone === 'ended' ? undefined : 'waiting' };
  }
  const owners = reachable([object.metadata.uid!], (uid) =>
    workloads.filter((each) => ownedBy(each, uid)).map(({ metadata }) => metadata.uid!),
  );
  const owned = pods.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => owners.has(uid)));
  const { badge, lines, gauge, problem } = summarizeObject({ kind, objects: [object] }, () => owned);
  // A rollout can be stuck while all desired pods are ready.
  const failure = gauge?.ready !== undefined && owned.map(viewPod).find(({ tone }) => tone === 'failed')?.word;
  const main = gauge ? describeGauge(gauge) : lines.find((line) => line !== splitKind(kind).group);
  const flag = ['paused', 'suspended', 'deleting'].find((each) => each === badge);
  const isWaiting = gauge?.ready !== undefined && gauge.ready < gauge.desired;
  return {
    text: [...new Set([main, flag, problem ?? failure])].filter(Boolean).join(', '),
    tone: problem || failure ? 'failed' : isWaiting ? 'waiting' : undefined,
  };
}
