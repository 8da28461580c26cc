// The input of `whatif`: an application and its nodes, from a cluster or from files. It is plain data, so that it can
// be sent to a worker.

import type { Taint } from '../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';

export interface ObjectName {
  kind: string;
  namespace?: string;
  name: string;
}

/** Identifies an object in records and maps: "Deployment/default/web". */
export const keyOf = ({ kind, namespace = '', name }: ObjectName): string => `${kind}/${namespace}/${name}`;

export interface ScenarioNode {
  name: string;
  /** The zone is the label topology.kubernetes.io/zone. */
  labels: Record<string, string>;
  taints: Taint[];
  unschedulable: boolean;
  /** What is left for the application, after the requests of the pods that are not copied. `cpu` is in cores. */
  allocatable: { cpu: number; memoryBytes: number; pods: number };
  rack?: string;
  /** It runs an etcd member, so the control plane is lost with a majority of such nodes. */
  controlPlane?: boolean;
}

/** How long a workload's simulated pods take, in ms. */
export interface PodTiming {
  /** From scheduling until the containers run, including init containers. */
  launchMs: number;
  /** From then until they serve requests and pass their probes. */
  startupMs: number;
  /** From SIGTERM until they exit, if the grace period allows it. They serve no requests meanwhile. */
  shutdownMs: number;
}

/** What decides whether `kubectl apply` changes a workload's `spec.replicas`. */
export interface AppliedReplicas {
  /** In the manifest. Omitted if it lacks the field. */
  replicas?: number;
  /** Likewise in the manifest that was applied before it. */
  lastReplicas?: number;
}

/** How a workload's HorizontalPodAutoscaler is exercised. */
export interface Autoscaling {
  autoscaler: ObjectName;
  minReplicas: number;
  maxReplicas: number;
  /** What it is scaled up to. It is below `maxReplicas` if that is large. */
  highest: number;
  /** Its replicas while all autoscaled workloads are scaled up together. At most `highest`. */
  peak: number;
  /** Omitted if its manifest is not known. */
  applied?: AppliedReplicas;
}

/** Two autoscalers of one workload: the minimum of `higher` is above the maximum of `lower`. */
export interface BoundsConflict {
  higher: ObjectName;
  minReplicas: number;
  lower: ObjectName;
  maxReplicas: number;
}

export interface ScenarioWorkload extends ObjectName {
  namespace: string;
  timing: PodTiming;
  /** Where `timing.startupMs` comes from. `flag` includes an annotation of the pod template. */
  timingSource: 'observed' | 'flag' | 'default';
  /** A longer start-up time that is also tried, if nothing shows that `timing.startupMs` is long enough. */
  slowStartupMs?: number;
  /** The node of each pod in the learner's cluster. For a StatefulSet, by ordinal, and otherwise the ready ones first. */
  placement?: string[];
  /** Set if an autoscaler can change its replicas. */
  autoscaling?: Autoscaling;
}

/** A Job, a CronJob, or a Pod that runs to completion. Its pod template carries its run time. */
export interface ScenarioTask {
  object: KubeObject;
  /** A run is in progress when an experiment starts. */
  isRunning: boolean;
  /** The Jobs that have finished by then, and whose pods remain. */
  finishedRuns: number;
}

/** An object that is left out of the simulation. */
export interface NotModelled {
  object: ObjectName;
  reason: NotModelledReason;
  /** It could decide an outcome, so the result is at best inconclusive. Otherwise it cannot affect what is tested. */
  blocksVerdict: boolean;
}

export type NotModelledReason =
  /** It stands for a workload if it blocks the verdict. Otherwise it only observes, or refers to nothing tested. */
  | { type: 'customResource' }
  /** A custom resource that names or selects `target`, its pods or its kind. */
  | { type: 'refersToTested'; target: ObjectName }
  /** A custom resource that applies to a whole namespace, or to the cluster. */
  | { type: 'broadPolicy' }
  /** An EndpointSlice that Kubernetes' controllers do not manage. */
  | { type: 'addsEndpoints'; service: ObjectName }
  /** A CSINode or CSIStorageCapacity. */
  | { type: 'limitsVolumes' }
  /** A FlowSchema. */
  | { type: 'throttlesComponents' }
  /** A built-in kind for which there is no rule. */
  | { type: 'unknownEffect' }
  /** A task that has ended, or is suspended, and has no pods that matter. */
  | { type: 'runsToCompletion' }
  /** A Job that runs more than `limit` pods at once. */
  | { type: 'tooManyPods'; limit: number }
  /** It has the annotation helm.sh/hook. `hook` is its value, such as "test". */
  | { type: 'helmHook'; hook: string }
  /** A workload or Service whose owner does not create it again in the simulation, such as a custom resource. */
  | { type: 'ownedBy'; owner: ObjectName }
  /** A workload that an add-on installed. */
  | { type: 'addon'; addon: string }
  /** An APIService for a group that experiments write to. In earlier runs, also any admission webhook or policy. */
  | { type: 'apiExtension' }
  /** An admission webhook or policy, or an APIService, that can refuse or change nothing that experiments write. */
  | { type: 'affectsNoRequest' }
  /** A webhook that fails closed, and whose server is not simulated. Without `service`, it has a URL. */
  | { type: 'webhookServer'; webhook: string; service?: ObjectName }
  /** An admission policy whose decision depends on who makes the request. */
  | { type: 'policyIdentity'; variable: 'authorizer' | 'request.userInfo' }
  /** An admission policy whose params, of this kind, are not in the input or cannot be copied. */
  | { type: 'policyParams'; kind: string; isMissing?: boolean }
  /** The scheduler's ConfigMap, if it has extenders. The default configuration is used instead. */
  | { type: 'schedulerExtenders' }
  /** An Ingress or a Gateway API route without a Service among its backends. */
  | { type: 'ingress' }
  /** An Ingress or route whose backend is not in the input. It blocks the verdict if a tested Service may be meant. */
  | { type: 'missingBackend'; service: ObjectName }
  | { type: 'needsReferenceGrant'; service: ObjectName }
  /** An Ingress or route whose proxy can reach the pods of `workload` only if it runs in their namespace. */
  | { type: 'proxyMayBeDenied'; workload: ObjectName }
  /** A NetworkPolicy in a namespace without simulated pods. */
  | { type: 'networkPolicy' }
  /**
   * A HorizontalPodAutoscaler whose target is not simulated. With `missingTarget`, the input has no such object, and
   * `intended` is the workload that was probably meant.
   */
  | { type: 'autoscaler'; missingTarget?: ObjectName; intended?: ObjectName }
  /** An autoscaler whose target has `room` in a quota for fewer replicas than its maximum, but too many to simulate. */
  | { type: 'untriedQuota'; quota: ObjectName; room: number; maxReplicas: number }
  // Services, and PodDisruptionBudgets
  | { type: 'externalName' }
  | { type: 'noSelector' }
  /** It selects the pods of `task`, and of no workload. */
  | { type: 'selectsOnlyTask'; task: ObjectName }
  | { type: 'selectsNoModelledPods' }
  /** Likewise, but in kube-system, whose pods usually come with the cluster. */
  | { type: 'selectsSystemPods' }
  /** It would select the pods of `workload` if they also had `label`, which a program may set at run time. */
  | { type: 'selectsUnsetLabel'; workload: ObjectName; label: string }
  /** It also selects the pods of a workload that is not modelled. */
  | { type: 'selectsUnmodelledPods'; workload: ObjectName }
  // Workloads
  /** With `key`, the ConfigMap or Secret exists, but lacks that key. */
  | { type: 'missingDependency'; dependency: ObjectName; key?: string }
  /**
   * In the learner's cluster. `reason` is the container's, such as CrashLoopBackOff, and absent if it is running.
   * `pod` is absent if no pod has been created.
   */
  | { type: 'notReady'; pod?: string; reason?: string }
  /** In the learner's cluster, its pods show no error, but none with the same containers has been ready yet. */
  | { type: 'stillStarting' }
  | { type: 'customScheduler'; schedulerName: string }
  /** Such as nvidia.com/gpu or hugepages-2Mi. */
  | { type: 'extendedResource'; resource: string }
  /** Its pods claim devices through `resourceClaims`. */
  | { type: 'resourceClaims' }
  /** A scheduling or readiness gate, which only another controller opens. */
  | { type: 'gate'; field: 'schedulingGates' | 'readinessGates'; gate: string }
  /** Its pods cannot be deleted, and so hold up a drain, until another controller removes this finalizer. */
  | { type: 'finalizer'; finalizer: string }
  /** An inline disk, such as `iscsi`, whose attachment to a node is not simulated. */
  | { type: 'unsupportedVolume'; volume: string; volumeType: string }
  /** A default Linux kubelet rejects its pods because of this field of their spec. */
  | { type: 'needsSpecialNode'; field: 'os.name' | 'securityContext.sysctls' }
  /** It needs a label that the generated nodes lack. Node objects in the input can supply it. */
  | { type: 'needsNodeLabel'; label: string };

/** A simplification that applies to an object that is modelled. */
export type Assumption = { object: ObjectName } & (
  | { type: 'noReadinessProbe' }
  /** A Service or a probe uses this port, such as "9090/TCP", although its pods declare only others. */
  | { type: 'listensOnPort'; port: string }
  /** Its NetworkPolicies admit only clients that are not in the input. */
  | { type: 'clientsElsewhere' }
  /** A task has just begun a run of this length at each disruption. */
  | { type: 'taskRuns'; runMs: number }
  /** It has this many replicas unless a row scales it. With `minimumOf`, that is its autoscaler's minimum. */
  | { type: 'fixedReplicas'; replicas: number; minimumOf?: ObjectName }
  /** It has no replicas of its own, and gets the `minimum` in the `field` of a custom resource, but at least one. */
  | { type: 'customScaler'; replicas: number; scaler: ObjectName; field: string; minimum: number }
  /** It is scaled up only to `replicas`, or as far as a quota allows. */
  | { type: 'limitedScaling'; replicas: number; maxReplicas: number }
  /** It is not stuck if the generated nodes have no room for its maximum. */
  | { type: 'nodesAreAdded' }
  /** Its autoscaler cannot compute a utilization, because `container` does not request `resource`. */
  | { type: 'autoscalerLacksRequest'; container: string; resource: string }
  /** Several autoscalers have it as their target, so none acts on metrics, and it has no rows for scaling. */
  | { type: 'ambiguousAutoscalers'; autoscalers: string[]; conflict?: BoundsConflict }
  /** A ConfigMap, Secret, ServiceAccount, PriorityClass (with priority 0) or RuntimeClass that is not in the input. */
  | { type: 'dependencyExists'; dependency: ObjectName }
  /** Its volumes are disks that attach to one node at a time. `storageClass` is absent if none is named. */
  | { type: 'networkDisk'; storageClass?: string }
  /** Its volumes are file shares that all nodes can mount at once. */
  | { type: 'sharedVolume'; storageClass?: string }
  /** An inline volume, such as `nfs` or `csi`, can be mounted on every node. */
  | { type: 'volumeOnEveryNode'; volume: string; volumeType: string }
  /** A webhook configuration whose servers are simulated. They allow every request unchanged. */
  | { type: 'webhookAllows' }
  /** A webhook configuration of an add-on, which matches the application and is taken to be available. */
  | { type: 'addonWebhook' }
  /** It has a matching webhook that fails open, and whose server is not simulated. */
  | { type: 'webhookFailsOpen' }
  /** A Namespace that is not in the input, although a policy or webhook selects namespaces by label. */
  | { type: 'namespaceWithoutLabels' }
  /** It has `imagePullPolicy: Never`, and every node is taken to have the image. */
  | { type: 'imageOnEveryNode' }
  /** A paused Deployment is resumed, or a rollout in progress is complete: all pods have the current template. */
  | { type: 'rolloutComplete' }
  /** Its update strategy replaces no pod, so it has no rows for rollouts. */
  | { type: 'onDelete' }
  /** A rollout of this StatefulSet replaces only so many pods. With none, it has no rows for rollouts. */
  | { type: 'partition'; partition: number; replaced: number }
  /** It is placed by zone and `--zones` was not given, so the generated nodes are spread over this many. */
  | { type: 'zones'; zones: number }
  /** The size of every generated node, if pods request resources. `object` is the first node. */
  | { type: 'nodeSize'; cpu: number; memoryBytes: number }
  /** The cluster has Linux and Docker nodes, between which its scheduler chooses by image. `object` is a Docker node. */
  | { type: 'mixedRuntimes' }
  /** The Node is not Ready now, and is left out of the simulation. */
  | { type: 'nodeDown' }
);

export interface Scenario {
  source: 'cluster' | 'files';
  nodes: ScenarioNode[];
  /** What the simulation creates, in order. Pod templates already carry their timing. */
  objects: KubeObject[];
  /** The columns of the table, with `services`. Each is among `objects`. */
  workloads: ScenarioWorkload[];
  services: ObjectName[];
  /** They are started after `objects`, and are neither among them nor columns. */
  tasks?: ScenarioTask[];
  notModelled: NotModelled[];
  assumptions: Assumption[];
}
