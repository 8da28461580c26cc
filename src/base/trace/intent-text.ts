// The words for intents, which the timeline shows and a lesson's `happened` conditions match.

import type { ControllerIntent, DeleteReason, Intent, RouteOutcome } from '../env/intent.ts';
import type { ObjectReference, TraceRecord } from '../env/trace.ts';
import { pluralize } from '../lib/pluralize.ts';
import { describeRouterFaults } from './router-faults.ts';

/** "create 2 Pods, delete 1 Pod". Undefined if the record has no `intents`, as a watch event does not. */
export function describeIntents({ intents, subject }: Pick<TraceRecord, 'intents' | 'subject'>): string | undefined {
  if (!intents) return undefined;
  const separator = intents[0]?.type === 'pushProxyConfig' ? ', and ' : ', ';
  return intents.map((intent) => describeIntent(intent, subject)).join(separator) || 'nothing';
}

const keyOf = ({ namespace, name }: ObjectReference) => (namespace ? `${namespace}/${name}` : name);
const suffix = (separator: string, text: string | undefined) => (text ? `${separator}${text}` : '');
const noSubject = { kind: '', name: '' };

function describeIntent(intent: Intent, subject: ObjectReference = noSubject): string {
  switch (intent.type) {
    case 'text':
      return intent.text;
    // API server
    case 'request':
      return `${intent.method} ${intent.path}`;
    case 'write':
      return `${intent.verb} ${subject.kind}${suffix('/', intent.subresource)} ${keyOf(subject)}`;
    case 'syncEndpointSlices':
      return `EndpointSlices: create ${intent.create}, update ${intent.update}, delete ${intent.remove}`;
    // Scheduler
    case 'findNode':
      return 'find a node for it';
    case 'unschedulable':
      return 'wait: no node fits';
    case 'retryScheduling':
      return 'retry later';
    case 'bind':
      return `bind to ${intent.node}`;
    case 'preempt':
      return `preempt pods on ${intent.node}`;
    // Kubelet
    case 'stopOldSandbox':
      return 'stop the old sandbox';
    case 'createSandbox':
      return 'create the sandbox';
    case 'stopPod':
      return 'stop the pod';
    case 'retrySync':
      return 'try again later';
    case 'start':
      return `start ${intent.container}`;
    case 'stop':
      return `stop ${intent.container} (${intent.message})`;
    case 'stopAll':
      return `stop ${intent.containers.join(', ')}`;
    case 'RunPodSandbox':
      return 'start the pod sandbox';
    case 'StopPodSandbox':
      return 'stop the pod sandbox';
    case 'RemovePodSandbox':
      return 'remove the pod sandbox';
    case 'CreateContainer':
      return `create container ${intent.container}`;
    case 'StartContainer':
      return `start container ${intent.container}`;
    case 'StopContainer':
      return `stop container ${intent.container}`;
    case 'UpdateContainerResources':
      return `resize container ${intent.container}`;
    case 'RemoveContainer':
      return 'remove a terminated container';
    case 'PullImage':
      return `pull image ${intent.image}`;
    case 'pullFailed':
      return `fail to pull image ${intent.image}`;
    case 'startFailed':
      return `fail to start container ${intent.container}`;
    case 'containerStarted':
      return `container ${intent.container} runs`;
    case 'containerTerminated':
      return `container ${intent.container} terminated`;
    case 'probe':
      return `${intent.probe} probe of ${intent.container}: ${intent.verdict}`;
    // kube-proxy
    case 'syncServiceRules':
      return `write the ${intent.mode} rules of kube-proxy`;
    case 'syncPolicyRules':
      return 'replace the nftables rules of the network policies';
    // Leader election and etcd
    case 'startLeading':
      return `${intent.identity} became leader`;
    case 'stopLeading':
      return `${intent.identity} stopped leading`;
    case 'changeRole':
      return `become ${intent.role} in term ${intent.term}`;
    case 'reportDamage':
      return `report a damaged disk: ${intent.message}`;
    case 'rewriteDisk':
      return `rewrite its data on disk: ${intent.message}`;
    case 'stopMember':
      return `stop: ${intent.message}`;
    case 'sendRaftMessage':
      return `${intent.messageType} to ${intent.to}`;
    case 'raftMessageFate':
      return `${intent.messageType} ${intent.fate}`;
    // Processes
    case 'starting':
      return 'starts';
    case 'running':
      return 'runs';
    case 'killed':
      return 'was killed';
    case 'absent':
      return 'is not set up';
    case 'failed':
      return `failed: ${intent.message}`;
    case 'cut':
      return `cut off from ${intent.peer}`;
    case 'reconnected':
      return `reconnected to ${intent.peer}`;
    case 'healed':
      return 'had its faults cleared';
    case 'frozen':
      return 'is frozen';
    case 'latency':
      return `has ${intent.ms} ms of network latency`;
    case 'loss':
      return `loses ${intent.percent} % of its messages`;
    case 'skew':
      return `has a clock skew of ${intent.seconds} s`;
    case 'diskFull':
      return 'has a full disk';
    case 'dataReplaced':
      return 'has a different data directory';
    case 'routerFaults':
      return describeRouterFaults(intent).join(' and ');
    case 'requestFault': {
      const { fault, verbs, resource, times } = intent;
      const request = `${verbs?.join('/') ?? 'API'} request`;
      const requests = times ? pluralize(times, request) : `${request}s`;
      return `gets ${requestFaults[fault]} for ${requests}${suffix(' on ', resource)}`;
    }
    default:
      return phraseOf(intent, subject).join(' ');
  }
}

const requestFaults = {
  error: 'an error',
  lostResponse: 'no response',
  conflict: 'a conflict',
  stalledWatch: 'no events',
};

const deleteReasons: Readonly<Record<DeleteReason, string>> = {
  DeviceTainted: 'one of its devices is tainted',
  DomainMappingDeleted: 'its DomainMapping was deleted',
  NodeDeleted: 'its node no longer exists',
  NodeOutOfService: 'its node is out of service',
  RetentionEnded: 'its retention period has ended',
  RevisionLimit: 'max-non-active-revisions is',
  TagRemoved: 'its tag was removed',
  TokenExpired: 'its token has expired',
  TooManyTerminatedPods: 'there are too many terminated pods',
  TTLExpired: 'its TTL expired',
  Unscheduled: 'it is being deleted and has no node',
};

function describeOutcome({ parent, failed }: RouteOutcome): string {
  if (failed?.type === 'Accepted') return `rejected by ${parent} (${failed.reason})`;
  if (failed) return `accepted by ${parent}, with an unresolved reference (${failed.reason})`;
  return `accepted by ${parent}`;
}

const describeProxies = (pods: string | number) =>
  typeof pods === 'string' ? `the proxy of Pod ${pods}` : `${pods} proxies`;

/**
 * A controller's action, with the verb apart so that a narration can put it in the past tense.
 * @param it how to refer to the subject where the phrase does not name it
 */
export function phraseOf(
  intent: Exclude<ControllerIntent, { type: 'text' | 'syncEndpointSlices' }>,
  subject: ObjectReference = noSubject,
  it = 'it',
): [verb: string, rest: string] {
  const object = `${subject.kind} ${keyOf(subject)}`;
  const named = `${subject.kind} ${subject.name}`;
  switch (intent.type) {
    case 'create':
    case 'update': {
      const { type, kind, name, purpose } = intent;
      const target = name ? `${kind} ${name}` : `a ${kind}`;
      return [type, `${target}${suffix(' ', purpose)}`];
    }
    case 'delete': {
      const { kind, name, reason, limit } = intent;
      const explanation = reason ? deleteReasons[reason] : undefined;
      return ['delete', `${kind} ${name}${suffix(': ', explanation)}${suffix(' ', limit?.toString())}`];
    }
    case 'updateStatus':
      return ['update', 'status'];
    case 'protect':
      return ['protect', object];
    case 'unprotect':
      return ['remove', `the protection finalizer from ${object}`];
    // Workloads
    case 'createPods':
      return ['create', pluralize(intent.count, 'Pod')];
    case 'deletePods':
      return ['delete', `${pluralize(intent.count, 'Pod')}${suffix(': ', intent.message)}`];
    case 'createReplicaSet':
      return ['create', `ReplicaSet ${intent.name} with ${pluralize(intent.replicas, 'replica')}`];
    case 'reuseReplicaSet':
      return ['update', `ReplicaSet ${intent.name} to revision ${intent.revision}`];
    case 'recordDesiredReplicas':
      return ['record', `the desired replicas on ReplicaSet ${intent.name}`];
    case 'scale': {
      const { direction, kind, name, replicas, message } = intent;
      const target = direction ? `${direction} ${kind} ${name}` : `${kind} ${name}`;
      return ['scale', `${target} to ${replicas}${suffix(': ', message)}`];
    }
    case 'finishJob':
      return ['mark', `${object} ${intent.condition}`];
    // Garbage collection
    case 'collect': {
      const owner = intent.owner === 'deleted' ? 'was deleted' : 'is being deleted in the foreground';
      return ['delete', `${object} (${intent.propagationPolicy}): its owner ${owner}`];
    }
    case 'removeDanglingOwners':
      return ['remove', `dangling owner references from ${object}`];
    case 'orphanDependents':
      return ['orphan', `the dependents of ${object}`];
    case 'finishDeletion':
      return ['finish', `deleting ${object}`];
    case 'deleteContents':
      return ['delete', `all content of ${object}`];
    // Nodes
    case 'markNodeUnknown':
      return ['mark', `${object} Unknown`];
    case 'taint':
      return ['taint', `${object}: ${intent.taints.join(', ')}`];
    case 'removeTaints':
      return ['taint', `${object}: none`];
    case 'evict':
      return ['delete', object];
    case 'assignPodCIDR':
      return ['assign', `${object} the pod CIDR ${intent.cidr}`];
    case 'setCacheTTL':
      return ['set', `the ConfigMap and Secret cache TTL of ${object} to ${intent.seconds} s`];
    // Storage
    case 'assignStorageClass':
      return ['assign', `${it} the default StorageClass ${intent.name}`];
    case 'requestVolume':
      return ['request', `a volume from ${intent.provisioner}`];
    case 'bindVolume':
      return [
        'bind',
        `PersistentVolume ${intent.volume} and PersistentVolumeClaim ${intent.namespace}/${intent.claim}`,
      ];
    case 'resizeVolume':
      return ['resize', `${intent.name} to ${intent.storage}`];
    case 'attach':
      return ['attach', `${it} to ${intent.node}`];
    case 'detach':
      return ['detach', `${it} from ${intent.node}`];
    case 'copyDisk':
      return ['copy', `the disk ${intent.handle}`];
    case 'failProvisioning':
      return ['report', 'a provisioning failure'];
    case 'releaseVolume':
    case 'releaseGateway':
      return ['release', named];
    case 'deleteDisk':
      return ['delete', 'the disk'];
    case 'useSnapshot':
      return ['use', it];
    case 'deleteSnapshot':
      return ['delete', 'the snapshot'];
    // Devices
    case 'reserveClaim':
      return ['reserve', `${it} for Pod ${intent.pod}`];
    case 'unreserveClaim':
      return ['remove', 'the reservations of terminated pods'];
    case 'deallocateClaim':
      return ['deallocate', 'its devices'];
    case 'deleteClaim':
      return ['delete', `${it}: its pod has terminated`];
    // Authentication, quota and storage versions
    case 'approveCSR':
      return ['approve', `${object}: its requester may create certificatesigningrequests/${intent.subresource}`];
    case 'rejectCSR':
      return ['reject', `${object}: ${intent.message}`];
    case 'signCSR':
      return ['sign', object];
    case 'signClusterInfo':
      return ['sign', `${object} with the current bootstrap tokens`];
    case 'aggregateRules':
      return ['update', `the aggregated rules of ${object}`];
    case 'updateQuota':
      return ['update', `the usage of ${object}: ${intent.used.join(', ')}`];
    case 'migrate':
      return ['migrate', `all ${intent.resource} to the current storage version`];
    // Users' schedulers
    case 'assignNode':
      return ['assign', `${it} to ${intent.node}`];
    case 'findNoNode':
      return ['find', 'no node'];
    // Add-ons
    case 'installAddon':
      return ['create', `the objects of add-on ${intent.name}`];
    case 'removeAddon':
      return ['delete', `the objects of add-on ${intent.name}`];
    case 'setClassFinalizer':
      return intent.inUse
        ? ['protect', `${named} from deletion while in use`]
        : ['remove', `the finalizer of ${named}, which no Gateway uses`];
    case 'configureGateway': {
      const parts = `${pluralize(intent.listeners, 'listener')}, ${pluralize(intent.routes, 'route')}`;
      return ['configure', `the proxy of ${named} with ${parts} and ${pluralize(intent.endpoints, 'endpoint')}`];
    }
    case 'reportGateway': {
      const routes = pluralize(intent.routes, 'attached route');
      return ['report', `${named} as programmed at ${intent.addresses.join(', ')}, with ${routes}`];
    }
    case 'reportGatewayFailure':
      return ['report', `${named} as not ${intent.condition.toLowerCase()} (${intent.reason})`];
    case 'reportRoute':
      return ['mark', `${named} as ${intent.outcomes.map(describeOutcome).join(' and ') || 'detached'}`];
    case 'markReady':
      return ['mark', `${named} Ready=${intent.status}`];
    case 'updateMetadata':
      return ['update', `the labels and annotations of ${intent.kind} ${intent.name}`];
    case 'setRoutingState':
      return ['set', `the routing state of ${named} to ${intent.state}`];
    case 'updateGateway':
      return ['update', `the gateway's ${intent.part}`];
    case 'pushProxyConfig':
      return ['push', `${new Intl.ListFormat('en-GB').format(intent.parts)} to ${describeProxies(intent.pods)}`];
    case 'prepareProxyConfig':
      return ['prepare', `the configuration for ${describeProxies(intent.pods)}`];
  }
}
