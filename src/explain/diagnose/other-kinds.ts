// Diagnoses Namespaces, PersistentVolumes and PodDisruptionBudgets.

import type { Namespace, PersistentVolume, PodDisruptionBudget } from '../../api/generated/types.ts';
import { resources } from '../../api/resources.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { type Explanation, type Fix, namespaceFlag, sentence } from '../explanation.ts';
import { explainDeletion } from './deletion.ts';

/** The fix for the first built-in object that blocks a namespace, among the resources that its condition lists. */
async function unblock(reader: ClusterReader, namespace: string, remaining = ''): Promise<Fix | undefined> {
  for (const { kind, plural, group } of resources) {
    if (remaining.includes(` ${plural}.${group} has `)) {
      for (const object of await reader.list(kind, namespace)) {
        const fix = explainDeletion(object)?.fix;
        if (fix) return fix;
      }
    }
  }
  return undefined;
}

export async function explainNamespace(reader: ClusterReader, { metadata, status }: Namespace): Promise<Explanation> {
  if (!metadata.deletionTimestamp) return { state: 'ok', sentence: 'It is Active.' };
  const conditions = status?.conditions?.filter((each) => each.status === 'True') ?? [];
  const finalizersRemaining = conditions.find(({ type }) => type === 'NamespaceFinalizersRemaining');
  const content = conditions.find(({ type }) => type === 'NamespaceContentRemaining');
  const failure = conditions.find(({ type }) => type.endsWith('Failure'));
  if (finalizersRemaining) {
    return {
      state: 'stuck',
      sentence: `It is Terminating, blocked by objects in it that have finalizers: ${sentence(finalizersRemaining.message ?? '')}`,
      fix: (await unblock(reader, metadata.name, content?.message)) ?? {
        text: 'If the responsible controller no longer runs, remove the finalizers yourself.',
      },
      facts: content?.message ? [content.message] : [],
    };
  }
  if (failure) {
    return {
      state: 'stuck',
      sentence: `It is Terminating, but some of its objects cannot be deleted: ${sentence(failure.message ?? '')}`,
    };
  }

  const remaining = content?.message ? ` ${sentence(content.message)}` : '';
  return { state: 'waiting', sentence: `It is Terminating: its objects are being deleted first.${remaining}` };
}

export function explainVolume(volume: PersistentVolume): Explanation {
  const deletion = explainDeletion(volume);
  if (deletion) return deletion;
  const claim = volume.spec?.claimRef;
  const phase = volume.status?.phase;
  if (phase === 'Bound') {
    return { state: 'ok', sentence: `It is bound to the PVC \`${claim?.namespace}/${claim?.name}\`.` };
  }
  if (phase === 'Released') {
    return {
      state: 'stuck',
      sentence: `It is Released: its PVC \`${claim?.name}\` was deleted, and its reclaim policy is ${volume.spec?.persistentVolumeReclaimPolicy}. No other PVC can bind to it while it has a claimRef.`,
      fix: {
        text: 'Delete the volume, or remove its claimRef to make it Available.',
        command: `kubectl patch pv ${volume.metadata.name} -p '{"spec":{"claimRef":null}}'`,
      },
    };
  }
  if (phase === 'Failed') {
    return { state: 'stuck', sentence: `It could not be reclaimed: ${sentence(volume.status?.message ?? '')}` };
  }
  return { state: 'ok', sentence: 'It is Available: no PVC is bound to it.' };
}

export function explainBudget(budget: PodDisruptionBudget): Explanation {
  const {
    disruptionsAllowed = 0,
    currentHealthy = 0,
    desiredHealthy = 0,
    expectedPods = 0,
    observedGeneration,
  } = budget.status ?? {};
  if (observedGeneration === undefined) {
    return { state: 'waiting', sentence: 'The disruption controller has not computed its status yet.' };
  }
  if (expectedPods === 0) {
    return {
      state: 'stuck',
      sentence:
        currentHealthy > 0
          ? 'It allows no evictions, because its controller cannot determine the expected number of pods.'
          : 'It counts no pods. Likely cause: its selector matches none.',
      fix: {
        text: currentHealthy > 0 ? 'Set minAvailable to a number.' : "Make the selector match the pods' labels.",
        command: `kubectl get pods${namespaceFlag(budget.metadata.namespace)} --show-labels`,
      },
    };
  }
  if (disruptionsAllowed > 0) {
    return {
      state: 'ok',
      sentence: `${pluralize(disruptionsAllowed, 'pod')} may be evicted now: ${currentHealthy} are healthy, ${desiredHealthy} must be.`,
    };
  }
  const be = currentHealthy === 1 ? 'is' : 'are';
  return {
    state: 'stuck',
    sentence: `No pod may be evicted now, so \`kubectl drain\` waits: ${currentHealthy} of ${pluralize(expectedPods, 'pod')} ${be} healthy, and ${desiredHealthy} must stay so.`,
    fix: {
      text:
        currentHealthy < expectedPods
          ? 'Fix the pods that are not healthy, or run more of them.'
          : 'Run more pods, lower minAvailable or raise maxUnavailable.',
    },
  };
}
