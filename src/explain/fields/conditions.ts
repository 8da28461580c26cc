// Describes status conditions: "It is ready." for Ready=True.

import { emulatedCondition } from '../../kubernetes/api/emulation.ts';
import { slowStartCondition } from '../../kubernetes/api/slow-start.ts';

export interface Condition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
}

const sentences: Readonly<Record<string, readonly [ifTrue: string, ifFalse: string]>> = {
  AllContainersRestarting: ['A restart rule is restarting all its containers.', 'It is not restarting in place.'],
  Available: ['It is available.', 'It is not available.'],
  Complete: ['It is complete.', 'It is not complete.'],
  ContainersReady: ['All its containers are ready.', 'Not all of its containers are ready.'],
  DiskPressure: ['It is under disk pressure.', 'It has enough disk space.'],
  [emulatedCondition]: ['It runs under amd64 emulation.', 'It does not run under amd64 emulation.'],
  Failed: ['It has failed.', 'It has not failed.'],
  Initialized: ['It is initialized.', 'Its init containers have not completed.'],
  MemoryPressure: ['It is under memory pressure.', 'It has enough memory.'],
  NetworkUnavailable: ['Its network is unavailable.', 'Its network is available.'],
  PIDPressure: ['It is under PID pressure.', 'It has enough process IDs.'],
  PodReadyToStartContainers: ['Its sandbox and network are ready.', 'Its sandbox is not ready.'],
  PodScheduled: ['It is scheduled.', 'It is not scheduled.'],
  Ready: ['It is ready.', 'It is not ready.'],
  ReplicaFailure: ['Its pods could not be created or deleted.', 'Its pods can be created and deleted.'],
  [slowStartCondition]: ['It is starting slowly because its node is emulated.', 'Its slow start has ended.'],
  SuccessCriteriaMet: ['Enough of its pods have succeeded.', 'Too few of its pods have succeeded.'],
  Suspended: ['It is suspended.', 'It is not suspended.'],
};

/** A Deployment's rollout state, by the reason of its Progressing condition. */
const rollouts: Readonly<Record<string, string>> = {
  DeploymentPaused: 'Its rollout is paused.',
  NewReplicaSetAvailable: 'Its rollout is complete.',
  ProgressDeadlineExceeded: 'Its rollout is stuck: it exceeded its progress deadline.',
};

/** Conditions that are redundant while they are True. */
const minor = new Set([
  'ContainersReady',
  'Initialized',
  'PodReadyToStartContainers',
  'PodScheduled',
  'SuccessCriteriaMet',
]);

export const isMinor = ({ type, status }: Condition): boolean =>
  type === 'AllContainersRestarting' ? status === 'False' : minor.has(type) && status === 'True';

export function describeCondition({ type, status, reason = '' }: Condition): string {
  if (type === 'Progressing') {
    return rollouts[reason] ?? (status === 'False' ? 'Its rollout is stuck.' : 'Its rollout is in progress.');
  }
  const [ifTrue, ifFalse] = sentences[type] ?? [`Its condition ${type} is True.`, `Its condition ${type} is False.`];
  if (status === 'True') return ifTrue;
  if (status === 'False') return ifFalse;
  return type === 'Ready' ? 'Its readiness is unknown.' : `Its condition ${type} is Unknown.`;
}
