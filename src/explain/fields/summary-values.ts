// Explains each value in the inspector's summary, indexed by kind and label.

import { signalExitBase } from '../../base/lib/exit-codes.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type {
  ContainerStatus,
  CronJob,
  DaemonSet,
  Deployment,
  Job,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  Service,
  StatefulSet,
  V2HorizontalPodAutoscaler,
} from '../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../kubernetes/api/helpers/phase.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { quantityMilliValue } from '../../kubernetes/api/quantity.ts';
import { type ClusterReader, type KubeObject, keyOf, ownedBy } from '../cluster-reader.ts';
import { explain } from '../diagnose/diagnose.ts';
import { formatList } from '../explanation.ts';

type Meaning<T> = string | ((object: T, reader: ClusterReader) => string | Promise<string>);
type Meanings<T> = Readonly<Record<string, Meaning<T>>>;

/** Explains a value with the diagnosis of its object. */
const diagnosis = async (object: KubeObject, reader: ClusterReader) =>
  (await explain(reader, keyOf(object)))?.sentence ?? '';

const maxListedNames = 3;
const namesOf = (objects: readonly KubeObject[]) =>
  formatList(
    objects.map(({ metadata }) => metadata.name),
    maxListedNames,
  );

/** An owner's active pods: neither finished nor terminating. */
async function podsOf(owner: KubeObject, reader: ClusterReader): Promise<Pod[]> {
  const { namespace } = owner.metadata;
  const sets = owner.kind === 'Deployment' ? ownedBy(await reader.list('ReplicaSet', namespace), owner) : [owner];
  const pods = await reader.list<Pod>('Pod', namespace);
  return sets
    .flatMap((set) => ownedBy(pods, set))
    .filter((pod) => !pod.metadata.deletionTimestamp && !isPodTerminal(pod));
}

async function explainReady(owner: KubeObject, reader: ClusterReader): Promise<string> {
  const pods = await podsOf(owner, reader);
  const unready = pods.filter((pod) => !isReady(pod));
  const [first] = unready;
  if (pods.length === 0) return 'It has no active pods.';
  if (!first) {
    const all = pods.length === 1 ? 'Its pod is' : `All ${pods.length} of its pods are`;
    return `${all} ready: the containers run, and no readiness probe fails.`;
  }

  const { sentence = '' } = (await explain(reader, keyOf({ ...first, kind: 'Pod' }), { warnings: false })) ?? {};
  const share = `${unready.length} of its ${pluralize(pods.length, 'pod')}`;
  const verb = unready.length === 1 ? 'is' : 'are';
  return `${share} ${verb} not ready. ${first.metadata.name}: ${sentence}`;
}

async function explainCurrent(owner: KubeObject, reader: ClusterReader): Promise<string> {
  const pods = await podsOf(owner, reader);
  return `The pods that it owns, excluding finished and terminating ones: ${namesOf(pods) || 'there are none'}.`;
}

async function explainDesired(object: KubeObject, reader: ClusterReader): Promise<string> {
  const { kind, metadata } = object;
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  if (owner) return `${owner.kind} ${owner.name} manages spec.replicas and reverts other changes to it.`;

  const scalers = await reader.list<V2HorizontalPodAutoscaler>('HorizontalPodAutoscaler', metadata.namespace);
  const scaler = scalers.find(
    ({ spec }) => spec?.scaleTargetRef.kind === kind && spec?.scaleTargetRef.name === metadata.name,
  );
  return scaler
    ? `HorizontalPodAutoscaler ${scaler.metadata.name} sets spec.replicas, between ${scaler.spec?.minReplicas ?? 1} and ${scaler.spec?.maxReplicas}.`
    : 'This is spec.replicas, the desired number of pods. Its controller creates or deletes pods to match it.';
}

const upToDate = 'The number of its pods that match the current pod template. A rollout replaces the others.';
const selects = 'Its label selector. It manages pods with all of these labels, unless another controller owns them.';
const image = 'The image in its template. Changing it starts a rollout: running pods are replaced, not changed.';

const replicaSet: Meanings<ReplicaSet> = {
  Desired: explainDesired,
  Current: explainCurrent,
  Ready: explainReady,
  Selector: selects,
};

function describeRestarts({ name, restartCount, lastState }: ContainerStatus): string {
  const times = restartCount === 1 ? 'once' : `${restartCount} times`;
  const restarts = `${name} was restarted ${times}`;
  const { reason, exitCode } = lastState?.terminated ?? {};
  if (reason === 'OOMKilled') return `${restarts}, most recently after running out of memory (OOMKilled)`;
  return exitCode === undefined ? restarts : `${restarts}, most recently after exit code ${exitCode}`;
}

const signalNames: Readonly<Record<number, string>> = { 9: 'SIGKILL', 15: 'SIGTERM' };

const pod: Meanings<Pod> = {
  Status: diagnosis,
  Message: diagnosis,
  Ready: async (object, reader) => {
    const unready = (object.status?.containerStatuses ?? []).filter((each) => !each.ready).map(({ name }) => name);
    if (isReady(object)) return 'Its containers run, and no readiness probe fails: Services can route traffic to it.';
    const cause = await diagnosis(object, reader);
    return unready.length > 0 ? `Not ready: ${formatList(unready)}. ${cause}` : cause;
  },
  Emulated:
    'These containers are built for amd64 and the node is 386, so QEMU translates their instructions. On a real amd64 node they run at full speed.',
  Restarts: ({ spec, status }) => {
    const restarted = (status?.containerStatuses ?? []).filter(({ restartCount }) => restartCount > 0);
    const descriptions = restarted.map(describeRestarts);
    return descriptions.length > 0
      ? `Container ${formatList(descriptions)}. The kubelet does that on the same node, since restartPolicy is ${spec.restartPolicy}.`
      : 'None of its containers has restarted. A replacement pod starts counting at 0.';
  },
  Node: (object, reader) =>
    object.spec.nodeName
      ? `It is bound to ${object.spec.nodeName} for its lifetime: pods are replaced, never moved.`
      : diagnosis(object, reader),
  'Pod IP': async ({ spec }, reader) => {
    if (spec.hostNetwork) return 'It has hostNetwork, so this is the IP address of its node.';
    const node = (await reader.list<Node>('Node')).find(({ metadata }) => metadata.name === spec.nodeName);
    const range = node?.spec?.podCIDR ? ` from the pod CIDR ${node.spec.podCIDR}` : '';
    return `Its node assigned it a free IP address${range}. A replacement pod gets a new one, which is why clients use Services.`;
  },
  Image: 'The container images in its spec.',
  Started: 'When the process of its first container was last started.',
  'Last exit': ({ status }) => {
    const { exitCode = 0, reason } = status?.containerStatuses?.[0]?.lastState?.terminated ?? {};
    if (reason === 'OOMKilled') {
      return 'The kernel killed it, because it reached a memory limit or the node ran out of memory.';
    }
    if (exitCode > signalExitBase) {
      const signal = exitCode - signalExitBase;
      const name = signalNames[signal] ? `, ${signalNames[signal]}` : '';
      return `Codes above 128 usually stand for a signal, here ${signal}${name}.`;
    }
    return exitCode === 0
      ? 'Exit code 0 means success. A program may also exit with it when the kubelet stops it.'
      : 'A non-zero exit code means failure. `kubectl logs --previous` may show why.';
  },
};

const node: Meanings<Node> = {
  Status: diagnosis,
  'Internal IP': 'The IP address at which other nodes and the API server reach it.',
  'Pod CIDR':
    'Its pod CIDR: the subnet for its pods, assigned by the node IPAM controller. Every other node has a route to it.',
  Allocatable: async ({ metadata, status }, reader) => {
    const pods = (await reader.list<Pod>('Pod')).filter(
      (each) => each.spec.nodeName === metadata.name && !isPodTerminal(each),
    );
    const containers = pods.flatMap(({ spec }) => spec.containers);

    function percentRequested(resource: string): number {
      let requestedMilli = 0;
      for (const { resources } of containers) {
        requestedMilli += quantityMilliValue(resources?.requests?.[resource] ?? 0);
      }
      const requested = requestedMilli / 1000;
      const allocatableMilli = quantityMilliValue(status?.allocatable?.[resource] ?? 0) || 1;
      return Math.round((100 * 1000 * requested) / allocatableMilli);
    }

    const meaning = 'The resources allocatable to pods. The scheduler counts requests, not actual usage.';
    const requests = `${percentRequested('cpu')} % of the CPU and ${percentRequested('memory')} % of the memory`;
    return `${meaning} The containers of its ${pluralize(pods.length, 'pod')} request ${requests}.`;
  },
  Kernel: 'The kernel version that its kubelet reports. All containers on it share this one kernel.',
  'OS image':
    'The operating system that its kubelet reports. Containers have their own root file system and may use another distribution.',
  Runtime: 'The container runtime, which starts and stops containers for the kubelet.',
  Kubelet: 'The version of Kubernetes on this node.',
  Taints: 'Pods without a matching toleration are not scheduled here (NoSchedule), or are also evicted (NoExecute).',
};

const service: Meanings<Service> = {
  Type: ({ spec }) => {
    switch (spec?.type) {
      case 'NodePort':
        return 'It has a ClusterIP and a port on every node.';
      case 'LoadBalancer':
        return 'It has a ClusterIP and a port on every node, and requests an external IP address from a load balancer.';
      case 'ExternalName':
        return `It is a DNS alias (CNAME) for ${spec.externalName}.`;
      default:
        return 'It can be reached from inside the cluster only.';
    }
  },
  'Cluster IP': ({ spec }) =>
    spec?.clusterIP === 'None'
      ? 'It is headless: its DNS name resolves to the IP addresses of its ready pods.'
      : "Its ClusterIP is a stable virtual IP address. On every node, kube-proxy's rules translate it to the IP address of a ready pod.",
  Ports: "Traffic to the Service's port (the first number) is forwarded to a pod's targetPort (the second).",
  Selector: diagnosis,
};

const byKind = {
  Pod: pod,
  Node: node,
  Service: service,
  ReplicaSet: replicaSet,
  ReplicationController: replicaSet,
  Deployment: {
    ...replicaSet,
    'Up to date': upToDate,
    Available: ({ spec }) =>
      spec?.minReadySeconds
        ? `The number of pods that have been ready for its minReadySeconds, ${spec.minReadySeconds} s. It sets the pace of a rollout.`
        : 'The number of ready pods, since it has no minReadySeconds. It sets the pace of a rollout.',
    Strategy: ({ spec }) => {
      const { maxSurge, maxUnavailable } = spec?.strategy?.rollingUpdate ?? {};
      return spec?.strategy?.type === 'Recreate'
        ? 'All old pods are stopped before the first new one is created.'
        : `Old pods are replaced gradually: at most ${maxSurge} above the desired replicas (maxSurge), and at most ${maxUnavailable} unavailable (maxUnavailable).`;
    },
    Image: image,
  } satisfies Meanings<Deployment>,
  StatefulSet: {
    Desired: explainDesired,
    Current: explainCurrent,
    Ready: explainReady,
    'Up to date': upToDate,
    Selector: selects,
    Image: image,
  } satisfies Meanings<StatefulSet>,
  DaemonSet: {
    Desired: async (_, reader) => {
      const nodes = await reader.list('Node');
      return `One pod for each node that its selector, affinity and tolerations allow, of ${pluralize(nodes.length, 'node')}.`;
    },
    Current: explainCurrent,
    Ready: explainReady,
    'Up to date': upToDate,
    Selector: selects,
    Image: image,
  } satisfies Meanings<DaemonSet>,
  Job: {
    Succeeded: ({ spec }) =>
      spec?.completions === undefined
        ? 'The number of its pods that succeeded. It is complete once one has succeeded and all have terminated.'
        : `The number of its pods that succeeded. It is complete at ${spec.completions} (spec.completions).`,
    Running: ({ spec }) => `The number of its active pods: at most ${spec?.parallelism ?? 1} (spec.parallelism).`,
    Failed: ({ spec }) =>
      `The number of its failed pods. The Job fails after more than ${spec?.backoffLimit ?? 6} failures (spec.backoffLimit).`,
  } satisfies Meanings<Job>,
  CronJob: {
    Schedule: diagnosis,
    Running: ({ spec }) =>
      `The number of its active Jobs. Its concurrencyPolicy, ${spec?.concurrencyPolicy}, decides whether they may overlap.`,
    'Last schedule': 'When it last scheduled a Job, in cluster time.',
  } satisfies Meanings<CronJob>,
  HorizontalPodAutoscaler: {
    Desired: diagnosis,
    Current: 'The number of replicas that it last observed on its target.',
    'Replica range': 'Its minReplicas and maxReplicas: whatever the metrics are, it stays within them.',
  } satisfies Meanings<V2HorizontalPodAutoscaler>,
  PodDisruptionBudget: {
    'Allowed disruptions': diagnosis,
    Ready: 'The number of selected pods that are ready and not being evicted.',
    'Desired healthy': ({ spec }) => {
      const { minAvailable, maxUnavailable } = spec ?? {};
      const budget =
        minAvailable === undefined ? `maxUnavailable of ${maxUnavailable}` : `minAvailable of ${minAvailable}`;
      return `The number of pods that must stay ready, given its ${budget}.`;
    },
  } satisfies Meanings<PodDisruptionBudget>,
  PersistentVolumeClaim: {
    Status: diagnosis,
    Requested: 'The minimum capacity that it requests.',
    Capacity: 'The capacity of its volume, which may exceed the request.',
    Volume: 'The PersistentVolume that it is bound to. The binding is exclusive and lasts as long as the PVC.',
    StorageClass:
      'Its StorageClass. If no PersistentVolume of that class matches, the provisioner of the class creates one.',
  } satisfies Meanings<PersistentVolumeClaim>,
  Lease: {
    Holder:
      'The current holder. In leader election this is the leader, and the other candidates stay on standby while it renews the Lease.',
    Duration: 'If the Lease is not renewed for this long, it expires and another candidate may acquire it.',
    Renewed: 'When its holder last renewed it.',
    Transitions: 'The number of times that its holder has changed.',
  },
  EndpointSlice: {
    Addresses:
      'The IP addresses of the pods that its Service selects, ready or not. kube-proxy routes traffic to the ready ones.',
    Ports: 'The pod ports that the targetPorts of its Service resolve to.',
  },
};

const commonMeanings: Meanings<KubeObject> = {
  Labels: 'Key-value pairs that label selectors match.',
  Age: ({ metadata }) => `It was created at ${metadata.creationTimestamp}, in cluster time.`,
  'Deletion timestamp': diagnosis,
  'Resource version':
    'Its resourceVersion: the etcd revision of its last change. An update with an outdated resourceVersion is rejected with a conflict (optimistic concurrency).',
};

/** What a value of an object's summary means; undefined for a name that its kind does not have. */
export async function explainSummaryValue(
  reader: ClusterReader,
  object: KubeObject,
  name: string,
): Promise<string | undefined> {
  const own = (byKind as Record<string, Meanings<never> | undefined>)[object.kind ?? ''];
  const meaning = own?.[name] ?? commonMeanings[name];
  return typeof meaning === 'function' ? meaning(object as never, reader) : meaning;
}
