// Groups related trace events into actions, such as three pods starting or one container restarting repeatedly.
// action-text.ts describes them.

import { isYours, type TraceEvent, type UnplacedEvent } from '../../base/trace/event.ts';
import { errorOf, observationsOf, userOf } from '../../base/trace/fields.ts';
import { intentOf, intentsOf, isElected, isWriteOf } from '../../base/trace/intents.ts';
import { exitedContainers, isForDeletedPod, terminationReason } from './kubelet.ts';
import { ownerNameOf } from './names.ts';

interface ActionMatch {
  /** Events of one key belong to one action. */
  key: string;
  /** If set, the action must already have an event about the same object that passes this test. */
  after?: (other: UnplacedEvent) => boolean;
}

export interface Action {
  key: string;
  events: readonly TraceEvent[];
}

const isByKubelet = (event: UnplacedEvent) => userOf(event)?.startsWith('system:node:');

/** Cluster ms by which a controller's event may precede the trace of the user's write that caused it. */
const headStartMs = 100;
/** The time by which events are sorted, in cluster ms. */
export const sortTime = (event: UnplacedEvent): number => event.time - (isYours(event) ? headStartMs : 0);

/** Whether an action is retried until its cause is fixed. */
export const isFailing = (key: string): boolean => /^(end|wait|unstarted) /.test(key);
/** Whether an action continues however long ago its last event was. */
export const isRetried = (key: string): boolean => isFailing(key) || /^(same|once) /.test(key);
/** Whether each event counts as a repetition. A one-time action may take several reconciles. */
export const isCounted = (key: string): boolean => key.startsWith('same ');

/** Whether a kubelet starts a container that has ended, as opposed to the container that follows it. */
export const isRestart = (event: UnplacedEvent): boolean =>
  intentsOf(event, 'start').some(({ container }) => exitedContainers(event).includes(container));

export const isStartFailure = (event: UnplacedEvent): boolean => intentOf(event, 'startFailed') !== undefined;

/** Matches an action only if it already has an event about the same object. */
const forSameObject = ({ key }: ActionMatch): ActionMatch => ({ key, after: () => true });

/** The actions an event may belong to, most likely first. It joins one in progress, or else starts the last. */
export function candidateActions(event: UnplacedEvent): readonly ActionMatch[] {
  const { gate, component, intents = [], subject } = event;
  const [intent] = intents;
  const { kind = '', name = '' } = subject ?? {};
  const owner = `${subject?.namespace} ${ownerNameOf(subject)}`;
  const start = { key: `start ${owner}` };
  const end = { key: `end ${owner}` };
  const stop = { key: `stop ${owner}` };
  const unstarted = { key: `unstarted ${owner}` };
  const restart = { ...end, after: isRestart };

  switch (intent?.type) {
    case 'write':
      if (gate !== 'committed' || !isByKubelet(event)) break;
      if (isWriteOf(event, 'delete', 'Pod')) return [stop];
      if (isWriteOf(event, 'create', 'Node')) return [{ key: 'join' }];
      break;
    case 'createPods':
    case 'deletePods':
      if (intents.length > 1 || 'message' in intent) break;
      return [{ key: `${intent.type === 'createPods' ? 'create' : 'delete'} pods ${kind} ${owner}` }];
    case 'scale':
      if (intent.kind === 'ReplicaSet') return [{ key: `scale ${owner}` }];
      break;
    case 'syncEndpointSlices':
      return [{ key: `slices ${owner}` }];
    case 'evict':
      return [{ key: `evict ${observationsOf(event)['node']}` }];
    case 'collect':
      return [{ key: `orphan ${kind} ${owner}` }];
    case 'taint':
    case 'removeTaints':
      return [{ key: `taint ${JSON.stringify(intent)}` }];
    case 'unschedulable':
      return [{ key: `wait ${owner}` }];
    case 'bind':
      if (gate === 'bind') return [{ key: `place ${owner}` }];
      break;
    case 'containerStarted':
      return [restart, start];
    case 'containerTerminated':
      return [forSameObject(stop), end];
    case 'probe':
      return [{ key: `probe ${owner} ${intent.probe} ${intent.verdict}` }];
    case 'syncServiceRules':
    case 'syncPolicyRules':
      return [{ key: `sync ${intent.type}` }];
    case 'changeRole':
      return [{ key: 'elect' }];
    case 'cut':
      return [{ key: 'cut' }];
    case 'reconnected':
      return [{ key: 'heal' }];
    case 'starting':
    case 'running':
      return [{ key: 'process started' }];
  }

  switch (gate) {
    case 'sync pod':
      if (intent?.type === 'retrySync') break;
      if (isForDeletedPod(event) || terminationReason(event)) return [stop];
      if (!intentOf(event, 'start')) return [forSameObject(end), stop];
      if (intentsOf(event, 'stop').some(({ reason }) => reason === 'SpecChanged' || reason === 'Resize')) break;
      return isRestart(event) ? [{ ...unstarted, after: isStartFailure }, end] : [forSameObject(unstarted), start];
    case 'runtime':
      return errorOf(event) ? [unstarted] : [forSameObject(unstarted), restart, start];
    case 'process':
      return [{ key: `process ${component} ${JSON.stringify(intents)}` }];
    case 'raft':
      if (!intent) return [{ key: 'elect' }];
  }

  // Identical events form one action. 'same' counts them as repetitions, and 'once' does not.
  const prefix = intentOf(event, 'deleteDisk', 'deleteContents', 'finishDeletion') ? 'once' : 'same';
  return [{ key: `${prefix} ${component} ${gate} ${JSON.stringify(intents)} ${kind} ${owner} ${name}` }];
}

/** Finds the action that an event belongs to. `actions` are ordered newest first. */
export function findAction<T extends Action>(event: UnplacedEvent, actions: readonly T[]): T | undefined {
  for (const match of candidateActions(event)) {
    const action = actions.find((each) => canJoin(event, each, match));
    if (action) return action;
  }
  return undefined;
}

function canJoin({ subject }: UnplacedEvent, action: Action, { key, after }: ActionMatch): boolean {
  if (action.key !== key) return false;
  // An election ends with its result, which the next campaign must not replace.
  if (key === 'elect' && action.events.some(isElected)) return false;
  if (!after) return true;

  const isSameObject = (other: UnplacedEvent) =>
    other.subject?.namespace === subject?.namespace && other.subject?.name === subject?.name;
  return action.events.some((other) => after(other) && isSameObject(other));
}
