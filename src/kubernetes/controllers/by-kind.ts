// The controllers that act on each kind, for simulations that start only those which they need.

export const volumeControllers = [
  'disk-driver-controller',
  'local-path-controller',
  'persistentvolume-attach-detach-controller',
  'persistentvolume-binder-controller',
  'persistentvolume-protection-controller',
  'persistentvolumeclaim-protection-controller',
];

export const controllersByKind: Readonly<Record<string, readonly string[]>> = {
  DaemonSet: ['daemonset-controller'],
  Deployment: ['deployment-controller', 'replicaset-controller'],
  HorizontalPodAutoscaler: ['horizontal-pod-autoscaler-controller'],
  PersistentVolume: volumeControllers,
  PersistentVolumeClaim: volumeControllers,
  PodDisruptionBudget: ['disruption-controller'],
  ReplicaSet: ['replicaset-controller'],
  ReplicationController: ['replicationcontroller-controller'],
  ResourceQuota: ['resourcequota-controller'],
  StatefulSet: ['statefulset-controller'],
};
