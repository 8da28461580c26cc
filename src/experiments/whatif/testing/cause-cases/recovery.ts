// Cases whose weakness is slow recovery: tolerations, StatefulSets, volumes or a lost control plane.

import type { PodSpec } from '../../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../../tools/kubectl/object.ts';
import {
  claim,
  claimSpec,
  deployment,
  node,
  object,
  service,
  statefulSet,
  type WorkloadOptions,
} from '../scenarios.ts';
import {
  antiAffinity,
  type CauseCase,
  deadTraffic,
  drain,
  honorTaints,
  hostname,
  impatient,
  inPod,
  lose,
  mountsData,
  named,
  on,
  recreate,
  rollout,
  slowStart,
  spread,
  unreachable,
  volumeMounts,
  web,
  withData,
} from './case.ts';

const ownData = (spec: object = {}): WorkloadOptions => ({
  container: { volumeMounts },
  spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec(spec) }] },
});

const localVolume = object('v1', 'PersistentVolume', 'disk', {
  spec: {
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    local: { path: '/mnt/disk' },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostname, operator: 'In', values: ['node-1'] }] }] },
    },
  },
});
const withControlPlanes = (count: number) => [1, 2, 3].map((n) => node(`node-${n}`, { controlPlane: n <= count }));
const recreatedWithData = { pod: { ...mountsData, ...impatient }, spec: recreate };

/** The drained pod's replacement ends the outage, long before the lost pod is evicted. */
function briefOutage(title: string, workload: KubeObject): CauseCase {
  return {
    title: `an outage that is over before ${title} matters`,
    objects: [workload, service('web')],
    options: on(1, 2),
    disruptions: [...lose, { type: 'drainNode', node: 'node-2' }],
    column: 'Service/web',
    causes: [{ type: 'tooFewReplicas' }, deadTraffic],
  };
}

const apart = (pod: Partial<PodSpec> = {}): WorkloadOptions => ({
  replicas: 2,
  pod: { ...spread(honorTaints), ...pod },
});

export const recoveryCases: CauseCase[] = [
  briefOutage('tolerationSeconds', deployment('web', apart())),
  briefOutage('a toleration without a limit', deployment('web', apart({ tolerations: [unreachable] }))),
  briefOutage('a pod that fits nowhere', deployment('web', { replicas: 2, pod: antiAffinity })),
  {
    ...briefOutage('a StatefulSet', statefulSet('web', { ...apart(), spec: { podManagementPolicy: 'Parallel' } })),
    hasNoEdit: true,
  },
  {
    title: 'the default tolerationSeconds',
    objects: web(),
    options: on(1),
    disruptions: lose,
    column: 'Service/web',
    causes: [{ type: 'singleReplica' }, { type: 'evictionDelay', seconds: 300, isDefault: true }, deadTraffic],
  },
  {
    title: 'a toleration of everything',
    objects: web({ replicas: 2, pod: { tolerations: [{ operator: 'Exists' }] } }),
    options: on(1, 2),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [{ type: 'neverEvicted', field: inPod('tolerations[0]') }],
  },
  {
    title: 'a StatefulSet on a lost node',
    objects: [statefulSet('web', { replicas: 2, pod: impatient })],
    options: on(1, 2),
    disruptions: lose,
    column: 'StatefulSet/web',
    causes: [{ type: 'statefulPodOnLostNode' }],
    hasNoEdit: true,
  },
  {
    title: "a StatefulSet's new pod on a node that is lost but still Ready",
    objects: [statefulSet('web', { pod: impatient })],
    options: { nodes: 2, ...on(2) },
    disruptions: [...lose, { type: 'drainNode', node: 'node-2' }],
    column: 'StatefulSet/web',
    causes: [{ type: 'statefulPodOnLostNode' }, { type: 'noNodeLeft' }, { type: 'singleReplica', keepsData: true }],
    hasNoEdit: true,
  },
  {
    title: 'OrderedReady',
    objects: [statefulSet('web', { replicas: 3 })],
    options: { ...on(1, 2, 1), ...slowStart },
    disruptions: drain,
    column: 'StatefulSet/web',
    causes: [{ type: 'orderedReady', value: 'OrderedReady' }],
    hasNoEdit: true,
  },
  {
    title: 'a volume that is attached to a lost node',
    objects: [claim('data'), ...withData(recreatedWithData)],
    options: on(1),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [
      { type: 'volumeOnLostNode', object: named('PersistentVolumeClaim', 'data'), value: ['ReadWriteOnce'] },
      { type: 'singleReplica', hasSingleNodeVolume: true, keepsData: true },
    ],
    hasNoEdit: true,
  },
  {
    title: 'a ReadWriteOncePod volume on a lost node',
    objects: [claim('data', { accessModes: ['ReadWriteOncePod'] }), ...withData(recreatedWithData)],
    options: on(1),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [{ type: 'volumeOnLostNode', isPodGone: false }, { type: 'singleReplica' }],
    hasNoEdit: true,
  },
  {
    title: 'a volume on a lost node whose pod needs no grace period',
    objects: [claim('data'), ...withData({ pod: { ...mountsData, ...impatient, terminationGracePeriodSeconds: 0 } })],
    options: on(1),
    disruptions: lose,
    column: 'Deployment/web',
    causes: [{ type: 'singleReplica' }, { type: 'volumeOnLostNode', isPodGone: true }],
    hasNoEdit: true,
  },
  {
    title: 'a ReadWriteOncePod volume that a drained pod releases',
    objects: [claim('data', { accessModes: ['ReadWriteOncePod'] }), ...withData()],
    options: { ...on(1), timing: { shutdownMs: 20_000 } },
    disruptions: drain,
    column: 'Deployment/web',
    causes: [{ type: 'singleReplica' }, { type: 'slowTermination' }],
    hasNoEdit: true,
  },
  {
    title: 'two replicas with one ReadWriteOncePod volume',
    objects: [claim('data', { accessModes: ['ReadWriteOncePod'] }), ...withData({ replicas: 2 })],
    disruptions: [],
    column: 'Deployment/web',
    causes: [{ type: 'volumeHeldByOtherPod', value: ['ReadWriteOncePod'] }],
    hasNoEdit: true,
  },
  {
    title: "the loss of etcd's quorum",
    objects: web({ replicas: 2, pod: impatient }),
    options: { nodes: withControlPlanes(1), ...on(1, 2) },
    disruptions: lose,
    column: 'Service/web',
    causes: [{ type: 'quorumLost' }],
    hasNoEdit: true,
  },
  {
    title: 'a node that is lost while the control plane is down',
    objects: web({ replicas: 2, pod: impatient }),
    options: on(1, 2),
    disruptions: [...lose, { type: 'loseControlPlane' }],
    column: 'Service/web',
    causes: [{ type: 'controlPlaneDown' }],
    hasNoEdit: true,
  },
  {
    title: 'a volume that the old pod holds in a rolling update',
    objects: [claim('data'), ...withData({ pod: { ...mountsData, ...antiAffinity } })],
    disruptions: rollout(),
    column: 'Deployment/web',
    causes: [{ type: 'volumeHeldByOldPod', claim: 'data', defaultValue: 'RollingUpdate' }],
  },
  {
    title: 'a local volume',
    objects: [localVolume, claim('data', { storageClassName: '' }), ...withData()],
    disruptions: drain,
    column: 'Deployment/web',
    causes: [
      { type: 'volumeNodeAffinity', object: { name: 'disk' }, field: 'spec.nodeAffinity' },
      { type: 'singleReplica' },
    ],
    hasNoEdit: true,
  },
  {
    title: "a StatefulSet's claim that nothing provisions",
    objects: [statefulSet('web', ownData({ storageClassName: '' }))],
    disruptions: [],
    column: 'StatefulSet/web',
    causes: [{ type: 'unboundClaim', field: 'spec.volumeClaimTemplates[0].spec.storageClassName' }],
    hasNoEdit: true,
  },
];
