// Classifies trace events for stepping, breakpoints, the timeline and the sequence diagram.

import type { ControllerIntent, Intent, ProcessIntent } from '../env/intent.ts';
import type { UnplacedEvent } from './event.ts';

/**
 * 'main': a change that a user would notice. 'setup': what every node is given when it joins. 'detail': part of a main
 * step, or a result of one. 'heartbeat': periodic activity.
 */
export type Significance = 'main' | 'setup' | 'detail' | 'heartbeat';

function significance(intent: Intent, gate: UnplacedEvent['gate']): Significance {
  switch (intent.type) {
    case 'sendRaftMessage':
    case 'raftMessageFate':
      return 'heartbeat';
    case 'changeRole':
      return intent.role === 'follower' ? 'heartbeat' : 'main';
    case 'assignPodCIDR':
    case 'setCacheTTL':
      return 'setup';
    case 'bind':
      // The scheduler records it twice: when it chooses the node, and when it binds.
      return gate === 'bind' ? 'main' : 'detail';
    case 'request':
    case 'write':
    case 'updateStatus':
    case 'findNode':
    case 'preempt':
    case 'retryScheduling':
    case 'RunPodSandbox':
    case 'StopPodSandbox':
    case 'RemovePodSandbox':
    case 'CreateContainer':
    case 'StartContainer':
    case 'StopContainer':
    case 'UpdateContainerResources':
    case 'RemoveContainer':
    case 'starting':
      return 'detail';
    case 'unschedulable':
    case 'stopOldSandbox':
    case 'createSandbox':
    case 'start':
    case 'stop':
    case 'stopAll':
    case 'stopPod':
    case 'retrySync':
    case 'PullImage':
    case 'pullFailed':
    case 'startFailed':
    case 'containerStarted':
    case 'containerTerminated':
    case 'probe':
    case 'syncServiceRules':
    case 'syncPolicyRules':
    case 'startLeading':
    case 'stopLeading':
    case 'reportDamage':
    case 'rewriteDisk':
    case 'stopMember':
      return 'main';
    default:
      intent satisfies ControllerIntent | ProcessIntent;
      return 'main';
  }
}

/** An event's significance is that of its first intent. An event without one is a detail. */
export const significanceOf = ({ intents, gate }: UnplacedEvent): Significance =>
  intents?.[0] ? significance(intents[0], gate) : 'detail';

/** Whether stepping stops here by default: at a decision that changes the cluster, or at the user's own write. */
export function isDecision(event: UnplacedEvent): boolean {
  switch (event.gate) {
    case 'schedule':
    case 'sync proxy':
    case 'raft send':
      return true;
    case 'reconcile':
    case 'sync pod':
      return significanceOf(event) !== 'detail';
    case 'write':
      return event.detail.user === 'kubernetes-admin';
    default:
      return false;
  }
}
