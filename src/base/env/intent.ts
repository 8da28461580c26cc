// What a component is about to do, or did, as recorded in the trace. trace/intent-text.ts turns it into words.
//
// An intent is about its record's subject, unless it names another object. A `message` or `purpose` is for display
// only: nothing may decide by it.

export type Intent =
  | ServerIntent
  | ControllerIntent
  | SchedulerIntent
  | SyncPodIntent
  | NodeIntent
  | ElectionIntent
  | EtcdIntent
  | ProcessIntent;

type ServerIntent =
  { type: 'request'; method: string; path: string } | { type: 'write'; verb: string; subresource?: string };

/** Free text from a user's program or an assignment's scenario, which is shown as it is. */
type TextIntent = { type: 'text'; text: string };

export type DeleteReason =
  | 'DeviceTainted'
  | 'DomainMappingDeleted'
  | 'NodeDeleted'
  | 'NodeOutOfService'
  | 'RetentionEnded'
  | 'RevisionLimit'
  | 'TagRemoved'
  | 'TokenExpired'
  | 'TooManyTerminatedPods'
  | 'TTLExpired'
  | 'Unscheduled';

/** A `name` may be a key: "default/web". */
export type ControllerIntent =
  | TextIntent
  | AddonIntent
  // Any kind
  | { type: 'create'; kind: string; name?: string; purpose?: string }
  | { type: 'update'; kind: string; name: string; purpose?: string }
  | { type: 'delete'; kind: string; name: string; reason?: DeleteReason; limit?: number }
  | { type: 'updateStatus' | 'protect' | 'unprotect' }
  // Workloads. A Job's `reason` is that of its condition.
  | { type: 'createPods'; count: number }
  | { type: 'deletePods'; count: number; reason?: string; message?: string }
  | { type: 'createReplicaSet'; name: string; replicas: number }
  | { type: 'reuseReplicaSet'; name: string; revision: string }
  | { type: 'recordDesiredReplicas'; name: string }
  | { type: 'scale'; kind: string; name: string; replicas: number; direction?: 'up' | 'down'; message?: string }
  | { type: 'finishJob'; condition: string }
  | { type: 'syncEndpointSlices'; create: number; update: number; remove: number }
  // Garbage collection
  | { type: 'collect'; propagationPolicy: string; owner: 'deleted' | 'deleting' }
  | { type: 'removeDanglingOwners' | 'orphanDependents' | 'finishDeletion' | 'deleteContents' }
  // Nodes. A taint is "key:effect".
  | { type: 'markNodeUnknown' | 'removeTaints' | 'evict' }
  | { type: 'taint'; taints: string[] }
  | { type: 'assignPodCIDR'; cidr: string }
  | { type: 'setCacheTTL'; seconds: number }
  // Storage
  | { type: 'assignStorageClass'; name: string }
  | { type: 'requestVolume'; provisioner: string }
  | { type: 'bindVolume'; volume: string; namespace: string; claim: string }
  | { type: 'resizeVolume'; name: string; storage: string }
  | { type: 'attach' | 'detach'; node: string }
  | { type: 'copyDisk'; handle: string }
  | { type: 'failProvisioning' | 'releaseVolume' | 'deleteDisk' | 'useSnapshot' | 'deleteSnapshot' }
  // Devices
  | { type: 'reserveClaim'; pod: string }
  | { type: 'unreserveClaim' | 'deallocateClaim' | 'deleteClaim' }
  // Authentication, quota and storage versions
  | { type: 'approveCSR'; subresource: string }
  | { type: 'rejectCSR'; message: string }
  | { type: 'signCSR' | 'signClusterInfo' | 'aggregateRules' }
  | { type: 'updateQuota'; used: string[] }
  | { type: 'migrate'; resource: string }
  // A scheduler that a user wrote, which runs as a controller
  | { type: 'assignNode'; node: string }
  | { type: 'findNoNode' };

/** A route's status under one parent, with its first false condition. */
export type RouteOutcome = { parent: string; failed?: { type: string; reason: string } };

type AddonIntent =
  | { type: 'installAddon' | 'removeAddon'; name: string }
  // Gateway API
  | { type: 'setClassFinalizer'; inUse: boolean }
  | { type: 'configureGateway'; listeners: number; routes: number; endpoints: number }
  | { type: 'reportGateway'; addresses: string[]; routes: number }
  | { type: 'reportGatewayFailure'; condition: string; reason: string }
  | { type: 'releaseGateway' }
  | { type: 'reportRoute'; outcomes: RouteOutcome[] }
  // Knative Serving
  | { type: 'markReady'; status: string }
  | { type: 'updateMetadata'; kind: string; name: string }
  | { type: 'setRoutingState'; state: string }
  | { type: 'updateGateway'; part: 'endpoints' | 'routes' }
  // Istio. `pods` is the key of a single pod, or else a count.
  | { type: 'pushProxyConfig'; parts: string[]; pods: string | number }
  | { type: 'prepareProxyConfig'; pods: string | number };

type SchedulerIntent =
  { type: 'findNode' | 'unschedulable' | 'retryScheduling' } | { type: 'bind' | 'preempt'; node: string };

export type StopReason =
  'LivenessProbe' | 'StartupProbe' | 'SpecChanged' | 'Resize' | 'RestartAllContainers' | 'Unknown';

/** A kubelet's plan for a pod. */
type SyncPodIntent =
  | { type: 'stopOldSandbox' | 'createSandbox' | 'stopPod' | 'retrySync' }
  | { type: 'start'; container: string }
  | { type: 'stop'; container: string; reason: StopReason; message: string }
  | { type: 'stopAll'; containers: string[] };

/** The CRI calls that change something, by their names in the CRI. */
export type RuntimeCall =
  | { type: 'RunPodSandbox' | 'StopPodSandbox' | 'RemovePodSandbox' | 'RemoveContainer' }
  | { type: 'CreateContainer' | 'StartContainer' | 'StopContainer' | 'UpdateContainerResources'; container: string }
  | { type: 'PullImage'; image: string };

type NodeIntent =
  | RuntimeCall
  | { type: 'pullFailed'; image: string }
  | { type: 'startFailed' | 'containerStarted' | 'containerTerminated'; container: string }
  | { type: 'probe'; probe: string; container: string; verdict: string }
  | { type: 'syncServiceRules'; mode: string }
  | { type: 'syncPolicyRules' };

export type ElectionIntent = { type: 'startLeading' | 'stopLeading'; identity: string };

type EtcdIntent =
  | { type: 'changeRole'; role: string; term: number }
  | { type: 'reportDamage' | 'rewriteDisk' | 'stopMember'; message: string }
  | { type: 'sendRaftMessage'; messageType: string; to: string }
  | { type: 'raftMessageFate'; messageType: string; fate: 'dropped' | 'delivered' };

/** What happened to a process, to the router, or to a user's requests. */
export type ProcessIntent =
  | { type: 'starting' | 'running' | 'killed' | 'absent' | 'healed' | 'frozen' | 'diskFull' | 'dataReplaced' }
  | { type: 'failed'; message: string }
  | { type: 'cut' | 'reconnected'; peer: string }
  | { type: 'latency'; ms: number }
  | { type: 'loss'; percent: number }
  | { type: 'skew'; seconds: number }
  | { type: 'routerFaults'; blockedUdpPorts?: number[]; mtu?: number }
  | {
      type: 'requestFault';
      fault: 'error' | 'lostResponse' | 'conflict' | 'stalledWatch';
      code?: number;
      verbs?: readonly string[];
      resource?: string;
      times?: number;
    };
