// The causes in how pods are updated, probed, evicted and replaced.

import type { ObjectName } from '../../scenario.ts';

function lostVolumeText(isPodGone: boolean): string {
  const delay = isPodGone
    ? 'It is detached from the lost node only 6 minutes after the old pod is deleted.'
    : 'The old pod stays Terminating on the lost node and never releases it, so the replacement cannot start.';
  return `Only one node can use this volume at a time. ${delay} To release it, an administrator must give the Node the taint node.kubernetes.io/out-of-service.`;
}

export const lifecycleTypes = {
  recreate: (cause: { hasSingleNodeVolume: boolean }) =>
    cause.hasSingleNodeVolume
      ? 'Recreate stops all old pods before it starts a new one, as a volume that only one node can use at a time requires.'
      : 'Recreate stops all old pods before it starts a new one.',
  maxUnavailable: (cause: { object: ObjectName }) =>
    cause.object.kind === 'StatefulSet'
      ? 'This lets a rolling update stop several pods at once. Kubernetes v1.36 does so only with the feature gate MaxUnavailableStatefulSet.'
      : 'This lets a rolling update stop old pods before new ones are ready.',
  rolloutDeadlock: (_: { keepsData?: boolean }) =>
    'The new pod cannot start while the old ones run, and this value lets no old pod stop first.',
  noReadinessProbe: () =>
    'Without a readiness probe, a new pod counts as ready before it serves. It gets traffic, and a rollout moves on.',
  livenessKills: () =>
    'This probe fails while the container is still starting, so the kubelet restarts it again and again.',
  lateProbe: () => 'The new pod could serve long before this probe let it become ready.',
  slowTermination: () =>
    'The replacement had to wait while the old pod, which no longer served, took its time to exit. A program that exits on SIGTERM does not use up the grace period.',
  evictionDelay: (cause: { seconds: number; isDefault: boolean }) =>
    `A pod on an unreachable node is evicted, and so replaced, only after its tolerationSeconds: ${cause.seconds} s${cause.isDefault ? ' by default' : ''}.`,
  neverEvicted: () =>
    'This toleration has no tolerationSeconds, so a pod on an unreachable node is never evicted or replaced.',
  statefulPodOnLostNode: () =>
    'By design, a StatefulSet does not replace a pod on an unreachable node, because the pod might still be running. ' +
    'An administrator confirms that the machine is off, then deletes the Node or gives it the taint node.kubernetes.io/out-of-service. ' +
    'If that is your plan, pass --accept=statefulset/NAME to whatif: its Services are still judged.',
  orderedReady: () => 'With OrderedReady, a StatefulSet creates no pod while one with a lower ordinal is not ready.',
  volumeOnLostNode: (cause: { isPodGone: boolean }) => lostVolumeText(cause.isPodGone),
  volumeHeldByOldPod: (cause: { claim: string }) =>
    `The new pod waits for PersistentVolumeClaim ${cause.claim}, which the old pod holds until the new one is ready. Only stopping the old pod first, as the strategy Recreate does, ends this deadlock, at the price of downtime in each rollout.`,
  volumeHeldByOtherPod: () => 'A pod waits for this volume, which another pod holds and cannot share with it.',
  volumeNodeAffinity: () => "The volume's node affinity matches no available node, so its pod cannot move.",
  unboundClaim: () =>
    'No PersistentVolume matches this claim and no StorageClass provisions one, so its pod cannot be scheduled.',
  quorumLost: () =>
    'etcd lost its quorum with these nodes, so no pod is replaced and no endpoint is removed. A quorum needs a majority of the control plane nodes.',
  controlPlaneDown: () =>
    'No pod is replaced, and no endpoint is removed, while the control plane is down. No field of the application changes this.',
};
