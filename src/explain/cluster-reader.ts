// The inputs of a diagnosis: API objects, containers' last log lines and process states. A ClusterReader reads each at
// most once, so that a diagnosis is consistent.

import type { Instant } from '../base/lib/async/date-steps.ts';
import { qualifiedKind } from '../base/lib/qualified-kind.ts';
import { shellQuote } from '../base/lib/shell-quote.ts';
import type { ConfigMap, CoreV1Event, Node, ObjectMeta, Pod } from '../kubernetes/api/generated/types.ts';
import { isEmulatedNode } from '../kubernetes/api/helpers/emulated-node.ts';
import { getControllerOf } from '../kubernetes/client/controller/owner-references.ts';
import type {
  ConnectionAttempt,
  ContainerStorage,
  ImageFiles,
  LocalImage,
  NodeConnectionAttempt,
  PathAccess,
  PodInspection,
} from '../kubernetes/cri/inspection.ts';
import type { NodeFiles } from '../kubernetes/cri/node-files.ts';
import type { ContainerRuntime } from '../kubernetes/cri/runtime.ts';
import type { NodeServicesReport } from '../kubernetes/kubelet/service/report.ts';
import type { RouterFaults } from '../nodes/network/underlay.ts';
import { formatList, namespaceFlag, type ObjectKey } from './explanation.ts';
import type { FaultState } from './faults/state.ts';
import type { Rules } from './rules/rule.ts';

export interface KubeObject {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
}

export interface Process {
  name: string;
  role: string;
  state: string;
  /** For a running node: the kind of machine. */
  runtime?: string;
  /** On etcd's processes: the members' names. */
  membership?: { voters: string[]; learners?: string[]; unstarted: string[] };
}

export interface StaticPodHost {
  name: string;
  files: Pick<NodeFiles, 'read'>;
  runtime: Pick<ContainerRuntime, 'listContainers' | 'logs'>;
}

/** A request of a page in the preview for an address that exists only inside the cluster. */
export interface PageMistake {
  /** What served the page. The name of an Ingress is its host. */
  site: ObjectKey;
  /** Cluster ms. */
  time: number;
  url: string;
  /** What the URL's host is. */
  host: 'serviceName' | 'clusterIP' | 'podIP';
}

export interface ClusterReader {
  readonly rules: Rules;
  readonly pageMistakes?: readonly PageMistake[];
  /** Cluster milliseconds. */
  readonly now: number;
  /** The same time, for measuring how much has elapsed. */
  readonly instant: Instant;
  /** When the clock was last slowed down because the computer was busy. */
  readonly slowedAt?: number | undefined;
  /** The processes of the cluster, where they are known. */
  readonly processes: readonly Process[];
  /** The faults that are injected now. */
  readonly faults: FaultState;
  /** The node that runs a process as a static pod, if one does. */
  readonly hostOf?: ((process: string) => Promise<StaticPodHost | undefined>) | undefined;
  /** The systemd services and packages of a node, if it reports them. It needs no API server. */
  readonly servicesOf?: ((node: string) => Promise<NodeServicesReport | undefined>) | undefined;
  /** The racks and the router between them, if the cluster has racks. */
  readonly underlay?: { racks: readonly { name: string; subnet: string }[]; faults: RouterFaults } | undefined;
  /** The ConfigMap with the state of the add-ons, if it can be read. */
  addonState(): Promise<ConfigMap | undefined>;
  /** All objects of a qualified kind ("Pod", "Route.serving.knative.dev"). Empty if they cannot be read. */
  list<T extends KubeObject>(kind: string, namespace?: string): Promise<readonly T[]>;
  /** The object as it was before its last write; undefined if that write created it, or etcd has compacted it. */
  previousVersion<T extends KubeObject>(object: T): Promise<T | undefined>;
  /** An object as it last was before its deletion began, between two revisions. It existed at `from`. */
  lastVersion<T extends KubeObject>(key: ObjectKey, from: number, to: number): Promise<T | undefined>;
  /** The kinds that could not be listed, so none of their objects is known to be missing. */
  readonly unread?: ReadonlySet<string>;
  /** The cluster is paused, so no node is read. */
  readonly isPaused?: boolean | undefined;
  /** The nodes to which a request timed out. */
  readonly silentNodes?: ReadonlySet<string>;
  /** The Docker nodes whose running pods a check tried to inspect. */
  readonly uninspectedNodes?: ReadonlySet<string>;
  /** Evidence from the node's kernel; undefined unless the pod is on a Linux or Docker node that responds. */
  inspect(pod: Pod): Promise<PodInspection | undefined>;
  /** This and the following five are undefined on Docker nodes too. */
  storage(pod: Pod): Promise<ContainerStorage[] | undefined>;
  files(pod: Pod): Promise<ImageFiles[] | undefined>;
  /** `path` is absolute, and has no characters that a URL must escape. */
  access(pod: Pod, container: string, path: string): Promise<PathAccess | undefined>;
  connections(pod: Pod): Promise<ConnectionAttempt[] | undefined>;
  /** The connection attempts of all pods on the pod's node. */
  nodeConnections(pod: Pod): Promise<NodeConnectionAttempt[] | undefined>;
  /** The built and loaded images that the pod's node can use. */
  localImages(pod: Pod): Promise<LocalImage[] | undefined>;
  /** The JSON at a path of the API server; undefined if the request fails. */
  get<T>(path: string): Promise<T | undefined>;
  /** The response headers for a path of the API server; undefined if the request fails. */
  head?(path: string, accept: string): Promise<Headers | undefined>;
  /** The response to an API server path that is proxied to the pod; undefined if the request fails. */
  readProxied(path: string, pod: Pod): Promise<string | undefined>;
}

/** A fact about the checks that Docker nodes have prevented so far, if any. */
export function uninspectedNote({ uninspectedNodes }: ClusterReader): string | undefined {
  if (!uninspectedNodes?.size) return undefined;
  const names = formatList([...uninspectedNodes].sort());
  return `Docker nodes do not report a pod's connections or files, so those on ${names} were not checked.`;
}

/** Whether a pod runs on one of the page's Linux nodes, which have no internet access. */
export async function hasNoEgress(reader: ClusterReader, pod: Pod): Promise<boolean> {
  return isEmulatedNode(await find<Node>(reader, { kind: 'Node', name: pod.spec.nodeName ?? '' }));
}

export const inspectContainer = async (reader: ClusterReader, pod: Pod, container: string) =>
  (await reader.inspect(pod))?.containers.find(({ name }) => name === container);

/** "NAME -n NAMESPACE", as arguments of a suggested command. */
export const argsOf = ({ metadata }: KubeObject): string =>
  `${shellQuote(metadata.name)}${namespaceFlag(metadata.namespace)}`;

/** Gets an object, if it exists. */
export async function find<T extends KubeObject>(
  reader: ClusterReader,
  { kind, namespace, name }: ObjectKey,
): Promise<T | undefined> {
  return (await reader.list<T>(kind, namespace)).find((each) => each.metadata.name === name);
}

/** When an Event was last seen, in cluster ms. */
export const timeOfEvent = ({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): number =>
  Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? '') || 0;

/** Events about an object, newest first. */
export async function eventsAbout(reader: ClusterReader, object: KubeObject): Promise<readonly CoreV1Event[]> {
  const events = await reader.list<CoreV1Event>('Event', object.metadata.namespace ?? 'default');
  return events
    .filter(({ involvedObject: about }) =>
      about.uid ? about.uid === object.metadata.uid : about.name === object.metadata.name && about.kind === object.kind,
    )
    .sort((a, b) => timeOfEvent(b) - timeOfEvent(a));
}

export const keyOf = (object: KubeObject): ObjectKey => ({
  kind: qualifiedKind(object),
  namespace: object.metadata.namespace,
  name: object.metadata.name,
});

/** Objects whose controller is `owner`. */
export const ownedBy = <T extends KubeObject>(objects: readonly T[], owner: KubeObject): T[] =>
  objects.filter((each) =>
    each.metadata.ownerReferences?.some(({ uid, controller }) => controller && uid === owner.metadata.uid),
  );

const maxOwnerDepth = 8;

/** The object's controller, that one's controller and so on, while they exist. A mirror pod's Node does not count. */
export async function ownersOf(
  reader: ClusterReader,
  object: KubeObject,
  depth = maxOwnerDepth,
): Promise<KubeObject[]> {
  const reference = getControllerOf(object.metadata);
  if (!reference || reference.kind === 'Node' || depth === 0) return [];
  const { apiVersion, kind, name, uid } = reference;
  const owner = await find(reader, { kind: qualifiedKind(reference), namespace: object.metadata.namespace, name });
  if (!owner || owner.metadata.uid !== uid) return [];
  return [{ ...owner, apiVersion, kind }, ...(await ownersOf(reader, owner, depth - 1))];
}

export const newest = <T extends KubeObject>(objects: readonly T[]): T | undefined =>
  objects.toSorted((a, b) => (b.metadata.creationTimestamp ?? '').localeCompare(a.metadata.creationTimestamp ?? ''))[0];

const ownedKinds: Record<string, string> = {
  Deployment: 'ReplicaSet',
  CronJob: 'Job',
  ReplicaSet: 'Pod',
  ReplicationController: 'Pod',
  StatefulSet: 'Pod',
  DaemonSet: 'Pod',
  Job: 'Pod',
};

/** The pods that a workload controls, directly or not, without those being deleted. */
export async function podsOf(reader: ClusterReader, object: KubeObject, kind = object.kind ?? ''): Promise<Pod[]> {
  if (kind === 'Pod') return object.metadata.deletionTimestamp ? [] : [object as Pod];
  const owned = ownedKinds[kind];
  const children = owned ? ownedBy(await reader.list(owned, object.metadata.namespace), object) : [];
  return (await Promise.all(children.map((child) => podsOf(reader, child, owned)))).flat();
}
