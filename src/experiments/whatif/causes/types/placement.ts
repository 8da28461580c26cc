// The causes that are where the scheduler put a workload's pods, or why it could not place one.

import type { ObjectName } from '../../scenario.ts';
import { objectText } from '../../text/names.ts';

/** What several pods were lost with. `nodes` is a pair of faults. */
export type FailureDomain = 'node' | 'nodes' | 'rack' | 'zone';

/** Why a workload's spreading rule did not separate its replicas. */
export type SpreadingFlaw =
  'missing' | 'preferred' | 'selectsOtherPods' | 'otherTopology' | 'allowsSkew' | 'appliedEarlier';

/** The rule for which the scheduler rejected a node. */
export type SchedulingRule =
  | 'requests'
  | 'podCount'
  | 'podAntiAffinity'
  | 'podAffinity'
  | 'topologySpread'
  | 'nodeTaintsPolicy'
  | 'topologyKey'
  | 'minDomains'
  | 'nodeAffinity'
  | 'taint'
  | 'hostPort';

const places: Record<FailureDomain, string> = {
  node: 'on one node',
  nodes: 'on the affected nodes',
  rack: 'in one rack',
  zone: 'in one zone',
};

const flaws: Record<SpreadingFlaw, string> = {
  missing: ', and no rule requires the scheduler to spread them.',
  preferred: ', because this rule is only a preference.',
  selectsOtherPods: ", because this selector does not match the workload's own pods.",
  otherTopology: ', which spreading by this label allows.',
  allowsSkew: ', which this maxSkew allows.',
  appliedEarlier: '. The scheduler applies this rule only when it places a pod, and never moves one.',
};

const rejections: Record<SchedulingRule, string> = {
  requests: 'too little of this resource was unreserved',
  podCount: 'they run as many pods as they may',
  podAntiAffinity: 'this rule keeps it away from the pods on the available ones',
  podAffinity: 'none that was available had a pod that this rule requires',
  topologySpread: 'those that could take it would violate this constraint',
  nodeTaintsPolicy: 'this constraint keeps a share of the pods for a lost, cordoned or tainted node',
  topologyKey: 'the available ones lack this label',
  minDomains: 'fewer domains than this were available',
  nodeAffinity: 'no available one matches this field',
  taint: 'the available ones have a taint that it does not tolerate',
  hostPort: 'its host port was in use on the available ones',
};

export const placementTypes = {
  fewNodes: () => 'A DaemonSet runs one pod on each matching node, and no other one was left.',
  notSpread: (cause: { domain: FailureDomain; flaw: SpreadingFlaw }) =>
    `All replicas were ${places[cause.domain]}${flaws[cause.flaw]}`,
  confinedToNodes: () => 'This field allows the pods only on the affected nodes.',
  drawnTogether: () => 'This affinity drew all replicas to the same place, so they were lost together.',
  sharedVolume: () =>
    'All replicas mount this volume, which only one node can use at a time, so they were lost together.',
  preempted: (cause: { by?: ObjectName }) =>
    `The scheduler preempted a pod to make room for ${cause.by ? objectText(cause.by) : 'a pod'}, which has a higher priority.`,
  unschedulable: (cause: { rule: SchedulingRule }) => `A new pod fitted on no node, because ${rejections[cause.rule]}.`,
  rejectedByPlugin: (cause: { plugin: string }) =>
    `A new pod fitted on no node: the scheduler's plugin ${cause.plugin} rejected the available ones. In a replay, the pod's FailedScheduling Event says why.`,
  noNodeLeft: () => 'No node was left for a new pod: all were lost or cordoned.',
  /** `object` is the task. */
  waitsForTask: (cause: { field?: string }) =>
    cause.field
      ? 'With this priority, its pods take the room of others, which have to wait until it has finished.'
      : 'A pod had to wait until this had finished, for its place on a node, its volume or its share of a quota.',
};
