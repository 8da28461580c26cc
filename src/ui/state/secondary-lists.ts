// Kinds that the first render does not need. Their watches start after the pods have loaded.

import { type KubeObject, kinds } from './kube.ts';
import { LiveList } from './live-list.svelte.ts';

const secondaryKinds = [
  'StatefulSet',
  'DaemonSet',
  'Job',
  'CronJob',
  'ReplicationController',
  'HorizontalPodAutoscaler',
  'PodDisruptionBudget',
  'Ingress',
  'NetworkPolicy',
  'PersistentVolumeClaim',
  'PersistentVolume',
  'ConfigMap',
  'Secret',
] as const;

export type SecondaryLists = Readonly<Record<string, LiveList<KubeObject>>>;

export function createSecondaryLists(): SecondaryLists {
  return Object.fromEntries(
    secondaryKinds.map((kind) => {
      const { prefix = '', resource = '' } = kinds[kind] ?? {};
      const apiVersion = prefix.replace(/^\/apis?\//, '');
      return [kind, new LiveList(`${prefix}/${resource}`, apiVersion, kind)];
    }),
  );
}
