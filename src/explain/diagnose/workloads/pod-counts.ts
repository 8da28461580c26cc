// Compares a workload's pods with its desired count, and passes on the diagnosis of the first that is not ready.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { type Explanation, formatDuration, joinSentences } from '../../explanation.ts';
import { field } from '../../observation.ts';
import { conditionOf } from '../conditions.ts';
import { isWarmingUp } from '../network/listeners.ts';
import { explainPod } from '../pods/pod.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { explainRefusal } from './pod-refusal.ts';

const maxCheckedPods = 10;

type Owner = KubeObject & { spec?: { minReadySeconds?: number } };

interface Counts {
  wanted: number;
  ready: number;
  /** The pods are the new ones of a rollout. */
  isRolling?: boolean;
  /** What follows from pods that are not ready. It goes between their count and the cause. */
  note?: string | undefined;
}

/** A pod's diagnosis as that of its owner. `intro` comes first, because the headline ends with the pod's cause. */
export const throughPod = (intro: string, pod: Pod, why: Explanation): Explanation => ({
  ...why,
  sentence: joinSentences(intro, `${pod.metadata.name}:`, why.sentence),
  about: why.about ?? keyOf(pod),
});

/** The wait for the last ready pod to count as available, if one does not yet. */
function explainMinReady(reader: ClusterReader, owner: Owner, pods: readonly Pod[]): Explanation | undefined {
  const seconds = owner.spec?.minReadySeconds ?? 0;
  const readySince = (pod: Pod) => Date.parse(conditionOf(pod, 'Ready')?.lastTransitionTime ?? '') || 0;
  const [latest] = pods.filter(isReady).sort((a, b) => readySince(b) - readySince(a));
  if (!latest || seconds === 0) return undefined;
  const leftMs = seconds * 1000 - elapsedSince(readySince(latest), reader.instant);
  if (leftMs <= 0) return undefined;
  return {
    state: 'waiting',
    sentence: `${latest.metadata.name} is ready, but counts as available only after minReadySeconds (${seconds}), in ${formatDuration(leftMs)}. A rollout waits for that.`,
    observations: [field(owner, 'spec.minReadySeconds', seconds)],
  };
}

async function explainReady(
  reader: ClusterReader,
  owner: Owner,
  pods: readonly Pod[],
  wanted: number,
): Promise<Explanation> {
  if (wanted === 0) return { state: 'ok', sentence: 'It is scaled to 0 replicas.' };
  const sentence = wanted === 1 ? 'Its pod is ready.' : `All of its ${wanted} pods are ready.`;
  for (const pod of pods) {
    if (await isWarmingUp(reader, pod)) {
      return {
        state: 'waiting',
        sentence: `${sentence} However, ${pod.metadata.name} ${startingSlowly}, and has no listening socket yet.`,
        about: keyOf(pod),
      };
    }
  }
  return explainMinReady(reader, owner, pods) ?? { state: 'ok', sentence };
}

/** `pods` are those of `owner` that are not being deleted. */
export async function explainPods(
  reader: ClusterReader,
  owner: Owner,
  pods: readonly Pod[],
  { wanted, ready: reported, isRolling, note }: Counts,
): Promise<Explanation> {
  // The controller's count lags behind the pods' own status.
  const ready = Math.max(reported, Math.min(wanted, pods.filter(isReady).length));
  if (ready >= wanted && pods.length >= wanted) return explainReady(reader, owner, pods, wanted);
  const unready = pods.filter((pod) => !isReady(pod));
  if (pods.length < wanted && unready.length === 0) {
    const symptom = `It has ${pods.length} of ${pluralize(wanted, 'pod')}, and the API server rejects new ones.`;
    const refusal = await explainRefusal(reader, owner, joinSentences(note, symptom));
    if (refusal) return refusal;
  }

  const what = isRolling ? 'new pod' : 'pod';
  // A rollout creates further pods only once these are ready.
  const total = isRolling && unready.length > 0 ? pods.length : wanted;
  const be = ready > 1 ? 'are' : 'is';
  const share =
    total === 1 ? `Its ${what} is not ready` : `${ready || 'None'} of its ${pluralize(total, what)} ${be} ready`;
  let first: Explanation | undefined;
  for (const pod of unready.slice(0, maxCheckedPods)) {
    const why = await explainPod(reader, pod);
    if (why.state === 'ok') continue;
    const diagnosis = throughPod(joinSentences(`${share}.`, note), pod, why);
    if (why.state === 'stuck') return diagnosis;
    first ??= diagnosis;
  }
  if (first) return first;

  const missing =
    wanted === 1 ? `Its ${what} has not been created yet.` : `${share}; the others have not been created yet.`;
  const minReady = explainMinReady(reader, owner, pods);
  return { ...minReady, state: 'waiting', sentence: joinSentences(missing, note, minReady?.sentence) };
}
