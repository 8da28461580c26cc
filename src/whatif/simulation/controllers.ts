// Chooses the controllers that can affect a scenario. Each one lists and watches its resources in every experiment.

import type { PodSpec } from '../../api/generated/types.ts';
import type { KubeObject } from '../../kubectl/object.ts';
import { podSpecOf } from './objects.ts';

const always = [
  'endpointslice-controller',
  'node-ipam-controller',
  'node-lifecycle-controller',
  'pod-garbage-collector-controller',
  'taint-eviction-controller',
];

/** These only create the objects that a new cluster or namespace has. */
export const setUpControllers = [
  'disk-driver-controller',
  'root-ca-certificate-publisher-controller',
  'serviceaccount-controller',
];

const volumeControllers = [
  'disk-driver-controller',
  'local-path-controller',
  'persistentvolume-attach-detach-controller',
  'persistentvolume-binder-controller',
  'persistentvolume-protection-controller',
  'persistentvolumeclaim-protection-controller',
];

const byKind: Record<string, string[]> = {
  DaemonSet: ['daemonset-controller'],
  Deployment: ['deployment-controller', 'replicaset-controller'],
  DeviceTaintRule: ['device-taint-eviction-controller'],
  Endpoints: ['endpointslice-mirroring-controller'],
  Job: ['job-controller'],
  PersistentVolume: volumeControllers,
  PersistentVolumeClaim: volumeControllers,
  PodDisruptionBudget: ['disruption-controller'],
  ReplicaSet: ['replicaset-controller'],
  ReplicationController: ['replicationcontroller-controller'],
  ResourceQuota: ['resourcequota-controller'],
  StatefulSet: ['statefulset-controller'],
};

export function controllersFor(objects: readonly KubeObject[]): string[] {
  const needed = objects.flatMap((object) => [
    ...(byKind[object.kind] ?? []),
    ...(object.spec?.['volumeClaimTemplates'] ? volumeControllers : []),
    ...forPodClaims(podSpecOf(object)),
  ]);
  return [...new Set([...always, ...needed])];
}

/** Claims that a pod owns are the only dependents that an experiment leaves to the garbage collector. */
function forPodClaims(spec: PodSpec | undefined): string[] {
  const needed: string[] = [];
  if (spec?.volumes?.some(({ ephemeral }) => ephemeral))
    needed.push(...volumeControllers, 'ephemeral-volume-controller', 'garbage-collector-controller');
  if (spec?.resourceClaims?.length) needed.push('resourceclaim-controller', 'garbage-collector-controller');
  return needed;
}
