// The causes of "never settles". A cycle is driven by two fields, and `drivesCycle` has the second.

import type { PodEnd } from '../../simulation/cycles.ts';

/** Who does what to each pod of a cycle. */
export interface CycleStep {
  /** A component, the kind of the pod's controller, or `nodeName`. */
  actor: string;
  action: 'create' | 'bind' | 'run' | 'delete' | 'preempt' | 'reject' | 'stop' | 'release';
  /** With `bind`. */
  node?: string;
  /** The kubelet's, such as OutOfcpu. */
  reason?: string;
}

function stepText({ actor, action, node, reason }: CycleStep): string {
  const subject = `the ${actor === 'taint-eviction-controller' ? 'taint eviction controller' : actor}`;
  const because = reason ? ` (${reason})` : '';
  switch (action) {
    case 'create':
      return `${subject} creates a pod`;
    case 'bind':
      return actor === 'nodeName'
        ? `nodeName binds it to ${node} without the scheduler`
        : `${subject} binds it to ${node}`;
    case 'run':
      return 'it becomes ready';
    case 'release':
      return `${subject} releases it, because its labels do not match the selector`;
    default:
      return `${subject} ${action}s it${because}`;
  }
}

const podEnds: Record<PodEnd, string> = {
  taint: 'This NoExecute taint evicts each new pod, at once or when its toleration expires.',
  rejected: 'The node cannot meet this, so its kubelet rejects each new pod.',
  failed: 'This makes the kubelet end each new pod.',
  preempted: 'Pods with this higher priority preempt each new pod.',
  released: 'This changes the labels of each new pod, so its controller does not count it.',
  deleted: 'This changes each new pod, so its controller takes it for outdated.',
};

export const cycleTypes = {
  cycle: (cause: { steps: CycleStep[] }) => `This repeats without end: ${cause.steps.map(stepText).join(', then ')}.`,
  drivesCycle: (cause: { end: PodEnd }) => podEnds[cause.end],
  overrun: (cause: { writes: number }) =>
    `This was still changing when the simulation had used its budget of ${cause.writes.toLocaleString('en')} writes, so no column could be judged.`,
};
