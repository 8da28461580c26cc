// The parts of a report that are about many objects: Events, changes, inventories, nodes and the control plane.

import { attempt } from '../../base/lib/errors.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import { version } from '../../base/lib/version.ts';
import { isDockerNode } from '../../kubernetes/api/docker-nodes.ts';
import type { CoreV1Event, Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { isEmulatedNode, isHollowNode } from '../../kubernetes/api/helpers/emulated-node.ts';
import { humanDuration } from '../../kubernetes/api/human-duration.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import { columnsFor } from '../../kubernetes/api/tables/index.ts';
import { formatTime } from '../../kubernetes/api/time.ts';
import { type ClusterReader, type KubeObject, timeOfEvent } from '../cluster-reader.ts';
import { type Part, scopeFlag, table } from './part.ts';
import type { Related } from './related.ts';

const maxEvents = 30;
/** Normal Events are shown only for objects up to this rank. */
const maxRankForNormalEvents = 2;
/** These repeat what the status shows. */
const routineReason = /^(?:Scheduled|Pulling|Pulled|Created|Started|SuccessfulCreate|(?:External)?Provisioning)$/;
const maxRows = 20;

const inventoryKinds = [
  ...['Pod', 'Service', 'EndpointSlice', 'Deployment', 'StatefulSet', 'DaemonSet', 'CronJob', 'Job', 'Ingress'],
  ...['PersistentVolumeClaim', 'ConfigMap', 'Secret', 'ServiceAccount', 'Role', 'RoleBinding'],
];
const kindsWithLabels = ['Pod', 'Namespace'];
const uninformativeColumn = /^(?:Nominated Node|Readiness Gates|Containers|AddressType|Groups|Kernel-Version)$/;
const inEveryNamespace = new Set(['ConfigMap kube-root-ca.crt', 'ServiceAccount default']);

function kindOfNode(node: Node): string {
  if (isHollowNode(node)) return 'hollow node(s), which simulate containers';
  if (isEmulatedNode(node)) return 'emulated Linux node(s) without internet access';
  return isDockerNode(node) ? 'Docker node(s)' : 'other node(s)';
}

export function describeEnvironment(nodes: readonly Node[], now: number): string {
  const versions = new Set(nodes.map(({ status }) => status?.nodeInfo?.kubeletVersion).filter(Boolean));
  const kinds = [...Map.groupBy(nodes, kindOfNode)].map(([kind, { length }]) => {
    return `${length} ${kind.replace('(s)', length === 1 ? '' : 's')}`;
  });
  const kubernetes = versions.size > 0 ? [`Kubernetes ${[...versions].join(' and ')}`] : [];
  return `Environment: ${[`Drydock ${version}`, ...kubernetes, ...kinds].join('; ')}. Time: ${formatTime(now)}.`;
}

/** The Events of the related objects, and the warnings of those that they own, whose names start with theirs. */
export async function eventParts(reader: ClusterReader, related: readonly Related[]): Promise<Part[]> {
  const parts: Part[] = [];
  for (const [namespace, here] of Map.groupBy(related, ({ object }) => object.metadata.namespace ?? 'default')) {
    const isRelevant = ({ type, reason = '', involvedObject: { kind, name = '', uid } }: CoreV1Event) =>
      here.some(({ object: { kind: ownKind, metadata }, rank }) => {
        const isAboutIt = kind === ownKind && name === metadata.name && (kind !== 'Pod' || uid === metadata.uid);
        if (type !== 'Warning') return isAboutIt && rank <= maxRankForNormalEvents && !routineReason.test(reason);
        return isAboutIt || name.startsWith(`${metadata.name}-`);
      });
    const all = (await reader.list<CoreV1Event>('Event', namespace)).filter(isRelevant);
    const events = all.sort((a, b) => timeOfEvent(a) - timeOfEvent(b)).slice(-maxEvents);
    if (events.length === 0) continue;

    const lines = events.map((event) => {
      const { type, reason, involvedObject, message = '', series, count = series?.count ?? 1 } = event;
      const age = `${humanDuration(reader.now - timeOfEvent(event))} ago${count > 1 ? ` (x${count})` : ''}`;
      return `${age}  ${type}  ${reason}  ${involvedObject.kind}/${involvedObject.name}  ${message.trim()}`;
    });
    parts.push({
      section: 'Events',
      rank: (here[0]?.rank ?? 0) + 1,
      title: `The last ${pluralize(events.length, 'Event')} of these objects, without routine ones`,
      command: `kubectl events${scopeFlag(namespace)}`,
      isSummary: true,
      content: lines.join('\n'),
    });
  }
  return parts;
}

/** As `kubectl get -o wide` prints the objects of a kind. */
function listing(kind: string, objects: readonly KubeObject[], now: number): string {
  const { definitions, cells } = columnsFor(resources.find((each) => each.kind === kind)?.type ?? kind);
  const showsLabels = kindsWithLabels.includes(kind);
  const rows = objects.slice(0, maxRows).map((object) => {
    const [name, ...others] = attempt(() => cells(object, now)) ?? [object.metadata.name];
    const labels = Object.entries(object.metadata.labels ?? {}).map((label) => label.join('='));
    return [`${kind.toLowerCase()}/${name}`, ...others.map(String), ...(showsLabels ? [labels.join()] : [])];
  });
  const header = [...definitions.map(({ name }) => name), ...(showsLabels ? ['Labels'] : [])];
  const isShown = (_: string, column: number) => !uninformativeColumn.test(header[column] ?? '');
  const text = table([header.map((name) => name.toUpperCase()), ...rows].map((row) => row.filter(isShown)));
  return objects.length > maxRows ? `${text}\n(and ${objects.length - maxRows} more)` : text;
}

export async function inventoryPart(
  reader: ClusterReader,
  namespace: string | undefined,
  rank: number,
  kinds = inventoryKinds,
): Promise<Part[]> {
  const listings = new Map<string, string>();
  for (const kind of kinds) {
    const all = await reader.list(kind, namespace);
    const objects = all.filter(({ metadata }) => !inEveryNamespace.has(`${kind} ${metadata.name}`));
    if (objects.length > 0) listings.set(kind.toLowerCase(), listing(kind, objects, reader.now));
  }
  if (listings.size === 0) return [];
  const title = namespace ? `Namespace ${namespace}` : 'Cluster';
  const command = `kubectl get ${[...listings.keys()].join()}${scopeFlag(namespace)} -o wide --show-labels`;
  return [{ section: 'Overview', rank, title, command, content: [...listings.values()].join('\n\n') }];
}

/** What the scheduler knows about each node. */
export async function schedulingPart(reader: ClusterReader, rank: number): Promise<Part> {
  const pods = await reader.list<Pod>('Pod');
  const active = pods.filter(({ status }) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed');
  const describePod = ({ metadata, spec }: Pod) => {
    const requests = spec.containers.flatMap(({ resources }) => Object.entries(resources?.requests ?? {}));
    const hostPorts = spec.containers.flatMap(({ ports = [] }) => ports.flatMap(({ hostPort }) => hostPort ?? []));
    const needs = [...requests.map((request) => request.join('=')), ...hostPorts.map((port) => `hostPort=${port}`)];
    return [`${metadata.namespace}/${metadata.name}`, ...needs].join(' ');
  };
  const content = (await reader.list<Node>('Node')).map(({ metadata: { name, labels }, spec, status }) => ({
    name,
    labels,
    taints: spec?.taints,
    unschedulable: spec?.unschedulable,
    allocatable: status?.allocatable,
    podsAndRequests: active.filter((pod) => pod.spec.nodeName === name).map(describePod),
  }));
  return { section: 'Overview', rank, title: 'Nodes', command: 'kubectl describe nodes', isSummary: true, content };
}
