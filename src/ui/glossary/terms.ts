// The glossary, and a matcher that finds its terms in text. Capitalized terms match only as written; the others
// also match with an initial capital.

import { uiAddons } from '../addons/registry.ts';

/** Basic terms, which get a tooltip in titles and labels but not in sentences. */
const everyday: Readonly<Record<string, string>> = {
  'API server':
    'The front end of the control plane (kube-apiserver). kubectl, controllers and kubelets all read, write and watch objects through its HTTP API.',
  cluster: 'A set of nodes that run containers, and the control plane that manages them.',
  container: 'A process started from an image, isolated by Linux namespaces and limited by cgroups.',
  'controller manager':
    'The control plane component that runs the built-in controllers. With several instances, leader election keeps one active.',
  Deployment:
    'Declares a pod template and a number of replicas. It manages ReplicaSets, and a change to the template starts a rollout.',
  etcd: 'The consistent key-value store that holds all API objects. Its members replicate every write with Raft.',
  event: 'An API object that reports something that happened to another object. By default it expires after an hour.',
  image: "A container's root file system and default command, packaged under a name such as `nginx:1.27`.",
  kubelet: 'The agent on each node. It runs the containers of the pods assigned to the node and reports their status.',
  namespace: 'A scope for object names, access control and quotas. Two namespaces can each have a `web`.',
  node: 'A machine that runs pods.',
  pod: 'The smallest deployable unit: one or more containers that run on the same node and share an IP address and volumes.',
  scheduler:
    'The control plane component that assigns pods to nodes. It filters out unsuitable nodes, then scores the rest.',
  Service: 'A stable DNS name, usually with a virtual IP address, for a changing set of pods.',
};

const special: Readonly<Record<string, string>> = {
  'add-on': 'Software that extends a cluster, typically with CRDs and controllers that run as pods.',
  'admission control':
    'The stage after authentication and authorization in which the API server may modify or reject a write.',
  affinity:
    'A required or preferred scheduling rule that places a pod on nodes with certain labels, or near or away from other pods.',
  appliedIndex: 'The index of the last Raft log entry that this member has applied to its key-value store.',
  backoff: 'A delay before a retry that grows after each failure, usually exponentially.',
  canary: 'A new version that is tried on a small share of the traffic or replicas before it replaces the old one.',
  capacity:
    'The total resources of a node or the size of a volume. The part of a node that pods can request is called allocatable.',
  'circuit breaker':
    'Stops requests that are likely to fail, by limiting connections or by ejecting failing endpoints.',
  claim: 'Usually short for PersistentVolumeClaim (PVC), a request for storage.',
  ClusterIP: 'The virtual IP address of a Service inside the cluster. Also the default Service type.',
  'cold start': 'The delay of a request that has to wait for a new pod to start.',
  commitIndex:
    'The index of the last Raft log entry known to be committed: stored by a quorum, so that it survives a change of leader.',
  ConfigMap:
    'Non-confidential configuration that pods read as files or environment variables, separate from the image.',
  condition:
    "An entry in an object's status, such as `Ready`, that is True, False or Unknown, with a reason and a transition time.",
  'control loop':
    'A loop that observes the current state, compares it with the desired state and acts to reduce the difference.',
  'control plane':
    'The components that manage the cluster: the API server, etcd, the scheduler and the controller manager.',
  controller: 'A control loop that watches API objects and reconciles their current state with their desired state.',
  cordoned: 'Marked unschedulable. Pods already on the node keep running.',
  CrashLoopBackOff:
    'The container keeps exiting, and the kubelet is waiting to restart it. The delay doubles each time, up to five minutes.',
  CRD: 'A CustomResourceDefinition adds a resource type to the API server. A controller gives objects of that type their effect.',
  CronJob: 'Creates Jobs on a repeating schedule, written in cron format.',
  'current state': 'What actually exists and runs in the cluster. Objects report it in their status.',
  'custom resource': 'An object whose type was added to the API, usually by a CustomResourceDefinition.',
  DaemonSet: 'Runs one pod on every eligible node, typically an agent for logging, networking or storage.',
  'data plane': 'The components that carry application traffic, such as proxies. A control plane configures them.',
  declarative: 'Describing the desired state instead of the steps to reach it, as with `kubectl apply`.',
  'desired state':
    'What you declare should exist, in the spec of an object. Controllers work continuously to make the current state match it.',
  'distributed tracing': 'Following a request through several services as a tree of timed operations, called spans.',
  DNAT: "Destination network address translation: rewriting a packet's destination, such as a ClusterIP to a pod's IP address.",
  drain: 'To cordon a node and evict its pods, respecting PodDisruptionBudgets, usually before maintenance.',
  endpoint: 'The IP address and port of a pod behind a Service.',
  EndpointSlice: 'An object that lists the endpoints of a Service and whether each is ready.',
  evicted: 'Terminated to remove it from its node, for example because of resource pressure, a taint or a drain.',
  'fault injection': 'Causing delays or failures on purpose, to test how a system copes.',
  finalizer:
    "A key in an object's metadata that blocks its deletion until a controller has cleaned up and removed the key.",
  follower: "A Raft member that replicates the leader's log. If the leader's heartbeats stop, it starts an election.",
  'garbage collector': 'The controller that deletes objects whose owners no longer exist.',
  generation:
    'A counter of changes to the spec. A controller reports the last one that it processed as `observedGeneration`.',
  'grace period': 'The time that a pod gets to shut down before its containers are killed: 30 seconds by default.',
  headless: 'A Service with `clusterIP: None`. Its DNS name resolves directly to the IP addresses of its pods.',
  heartbeat: 'A periodic message that shows that a component is alive, such as a kubelet renewing its Lease.',
  hollow: 'A hollow node runs a kubelet but no Linux. It simulates most containers.',
  HorizontalPodAutoscaler:
    "Adjusts a workload's replicas to keep a metric, such as CPU utilization, near a target. Abbreviated HPA.",
  informer: "A component's local cache of API objects, kept up to date by a watch.",
  Ingress:
    'Rules that route external HTTP and HTTPS requests to Services by host and path. An ingress controller implements them.',
  'init container': "A container that must run to completion before the pod's main containers start.",
  Job: 'Runs pods until a specified number of them complete successfully.',
  'kube-proxy':
    'The component on each node that implements Services, with rules that forward their traffic to ready pods.',
  label: 'A key-value pair on an object, such as `app=web`. Selectors find objects by them.',
  leader:
    'The elected instance of a replicated component. In etcd it orders all writes; among schedulers or controller managers it is the only active one.',
  'leader election':
    'How replicas choose one leader and replace it when it fails. etcd members vote; schedulers and controller managers compete for a Lease.',
  Lease: 'An object that its holder must renew before it expires. It is used for leader election and node heartbeats.',
  linearizable: 'A linearizable read reflects every write that completed before it began. In etcd it needs a quorum.',
  majority: 'More than half of the members. In Raft, a majority forms a quorum.',
  mTLS: 'Mutual TLS: an encrypted connection on which both client and server prove their identity with a certificate.',
  'network partition': 'A fault in which processes keep running but some cannot reach the others.',
  NetworkPolicy:
    'Specifies the traffic allowed to and from the pods that it selects. A pod that no policy selects allows all traffic.',
  'node selector': 'Labels that a node must have for the pod to be scheduled on it.',
  NodePort: 'A Service type that also exposes the Service on the same port of every node.',
  NotReady:
    "The node's kubelet reports a problem or has stopped sending heartbeats. The node is tainted to keep new pods off.",
  OOMKilled: "The kernel's out-of-memory killer terminated the container, usually because it reached its memory limit.",
  'optimistic concurrency':
    'Preventing lost updates without locks: a write fails if the resourceVersion has changed since the client read the object.',
  'outlier detection': "A proxy's temporary ejection of an endpoint from load balancing after repeated errors.",
  owner:
    "An object listed in another's `ownerReferences`. By default, deleting it makes the garbage collector delete its dependents.",
  PersistentVolume: 'A piece of storage whose lifecycle is independent of any pod. Abbreviated PV.',
  PersistentVolumeClaim:
    'A request for storage of a given size, access mode and class. It is bound to one matching PersistentVolume.',
  'pod CIDR': 'The subnet from which a node assigns IP addresses to its pods.',
  PodDisruptionBudget:
    'Limits how many pods of an application voluntary evictions, such as a drain, may take down at once. It cannot prevent crashes.',
  preemption: 'The scheduler deleting lower-priority pods to make room for a pending pod.',
  priority:
    "A pod's importance, set by its PriorityClass. Higher-priority pods are scheduled first and may preempt lower-priority ones.",
  PVC: 'Short for PersistentVolumeClaim: a request for storage that is bound to a PersistentVolume.',
  quorum:
    'The majority of etcd members needed to elect a leader or commit a write: 2 of 3, or 3 of 5. Any two quorums overlap, which prevents conflicting decisions.',
  Raft: 'The consensus algorithm of etcd. An elected leader replicates a log, and commits entries once a quorum has stored them.',
  RBAC: 'Role-based access control. Roles list permissions, and bindings grant them to users, groups and ServiceAccounts.',
  'readiness probe':
    "The kubelet's periodic check of whether a container can serve requests. While it fails, Services send no traffic to the pod.",
  'liveness probe':
    "The kubelet's periodic check of whether a container is healthy. After repeated failures it is killed, and restarted if its restart policy allows.",
  reconcile: 'To compare the current state with the desired state and act to bring them closer.',
  replica: 'One of several pods created from the same template.',
  ReplicaSet:
    'Maintains a specified number of identical pods. A Deployment has one for each revision of its pod template.',
  requests:
    'In a pod spec, the CPU and memory reserved for a container: the scheduler counts these, not actual usage. In networking, the messages that clients send to a server.',
  resourceVersion:
    'Identifies the stored version of an object. An update with an outdated one is rejected with a conflict.',
  'response flag':
    "A code in a proxy's access log that says why it failed or delayed a request, such as UT for a timeout.",
  revision:
    'In etcd, a counter that every write increments. In a rollout, a numbered version of the pod template. In Knative, an immutable snapshot of a template, with its own pods.',
  'rolling update': 'A rollout that replaces pods a few at a time, so that the application stays available.',
  rollout: "The replacement of a workload's pods after its pod template changes.",
  Secret: 'Holds sensitive data such as passwords. Its values are base64-encoded, which is not encryption.',
  selector: 'A query that matches objects by their labels. Services and ReplicaSets use one to find their pods.',
  'service mesh': 'Centrally configured proxies that route, secure and measure the calls between services.',
  ServiceAccount: 'The identity with which a pod authenticates to the API server.',
  sidecar: 'A helper container that runs alongside the main container of a pod.',
  SNAT: "Source network address translation, or masquerading: rewriting a packet's source, usually to the node's IP address.",
  spec: 'The part of an object that declares its desired state.',
  'SPIFFE ID': "The identity in a workload's certificate, such as `spiffe://cluster.local/ns/shop/sa/checkout`.",
  'startup probe':
    "The kubelet's check that a container has started. Liveness and readiness probes wait until it succeeds.",
  StatefulSet: 'Manages pods with stable names and their own persistent storage: `db-0`, `db-1`.',
  status: 'The part of an object that reports its current state, as last observed by the cluster.',
  StorageClass: 'A type of storage, with the provisioner that creates its PersistentVolumes on demand.',
  taint: 'A key, value and effect on a node that repels pods without a matching toleration.',
  template: 'The pod specification from which a workload creates its replicas.',
  term: 'A numbered period in Raft that begins with an election and has at most one leader.',
  'token bucket': 'A rate limit in which each request takes a token from a bucket that is refilled at a fixed rate.',
  toleration: 'Allows a pod to be scheduled, or to stay, on a node with a matching taint.',
  'veth pair': "Two linked virtual Ethernet interfaces that connect a pod's network namespace to its node.",
  watch: 'A request that stays open: the API server sends each change as it happens.',
  'work queue': 'The deduplicated keys of the objects that a controller still has to reconcile.',
  ...Object.fromEntries(uiAddons.flatMap(({ terms = {} }) => Object.entries(terms))),
};

export const glossary: Readonly<Record<string, string>> = { ...everyday, ...special };

/** Matches any of the words or its plural, except inside a path or a dotted or hyphenated name. */
const patternFor = (words: readonly string[]) => {
  const longestFirst = [...words].sort((a, b) => b.length - a.length);
  const patterns = longestFirst.map((word) =>
    /^[a-z]/.test(word) ? `[${word[0]?.toUpperCase()}${word[0]}]${word.slice(1)}` : word,
  );
  return new RegExp(`(?<![\\w/.-])(?:${patterns.join('|')})(?=s?(?![\\w/-]))s?`, 'g');
};
const anyWord = patternFor(Object.keys(glossary));
const specialWord = patternFor(Object.keys(special));

/** The definition of a term in any inflection ("Leaders"), or undefined. */
export function explanationOf(word: string): string | undefined {
  const lower = (text: string) => (text[0] ?? '').toLowerCase() + text.slice(1);
  const forms = [word, lower(word), word.replace(/s$/, ''), lower(word.replace(/s$/, ''))];
  return forms.map((form) => glossary[form]).find(Boolean);
}

export interface Piece {
  text: string;
  explained: boolean;
}

/** Splits text at the first use of each glossary term. `all` includes everyday words. */
export function piecesOf(text: string, all = false): Piece[] {
  const pieces: Piece[] = [];
  const seen = new Set<string>();
  let at = 0;
  for (const { 0: word, index } of text.matchAll(all ? anyWord : specialWord)) {
    const explanation = explanationOf(word);
    if (!explanation || seen.has(explanation)) continue;
    seen.add(explanation);
    if (index > at) pieces.push({ text: text.slice(at, index), explained: false });
    pieces.push({ text: word, explained: true });
    at = index + word.length;
  }
  if (at < text.length) pieces.push({ text: text.slice(at), explained: false });
  return pieces;
}
