// Finds the pods whose failures concern an object.

import type { LabelSelector, Pod, RoleBinding, Service } from '../../kubernetes/api/generated/types.ts';
import { matches } from '../../kubernetes/api/selection/requirement.ts';
import { type ClusterReader, find, type KubeObject, newest, ownersOf, podsOf } from '../cluster-reader.ts';
import { selectedPods } from '../diagnose/network/service-selector.ts';
import type { Subject } from './evidence.ts';

interface Reference {
  name?: string;
  namespace?: string;
  host?: string;
}

const backendFields = ['service', 'backendRefs', 'destination'];
const maxSampledPods = 4;

/** Only the kinds of custom resources are qualified with their API group. */
const isCustomKind = (kind: string) => kind.includes('.');

/** The values of the fields by which Ingresses, routes and meshes name a Service. */
function backendsIn(value: unknown): Reference[] {
  if (typeof value !== 'object' || !value) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    backendFields.includes(key) ? [each].flat().filter(Boolean) : backendsIn(each),
  );
}

/** The Services that an object is or routes to. */
export async function servicesOf(
  reader: ClusterReader,
  { kind, object }: Pick<Subject, 'kind' | 'object'>,
): Promise<Service[]> {
  if (kind === 'Service') return [object as Service];
  const { spec } = object as { spec?: Reference };
  const mayRoute = kind === 'Ingress' || isCustomKind(kind);
  if (!spec || !mayRoute) return [];

  const backends: Reference[] = [...backendsIn(spec), { host: spec.host }];
  const found = await Promise.all(
    backends.map((backend) => {
      const [name = '', hostNamespace] = String(backend.host ?? backend.name).split('.');
      const namespace = hostNamespace ?? backend.namespace ?? object.metadata.namespace;
      return find<Service>(reader, { kind: 'Service', namespace, name });
    }),
  );
  return [...new Set(found)].filter((each) => each !== undefined);
}

/** The bindings that an RBAC object is or appears in. */
export async function bindingsOf(reader: ClusterReader, { kind, object }: Pick<Subject, 'kind' | 'object'>) {
  if (kind === 'RoleBinding' || kind === 'ClusterRoleBinding') return [object as RoleBinding];
  if (kind !== 'Role' && kind !== 'ClusterRole') return [];
  return [
    ...(await reader.list<RoleBinding>('RoleBinding', object.metadata.namespace)),
    ...(await reader.list<RoleBinding>('ClusterRoleBinding')),
  ].filter(({ roleRef }) => roleRef.kind === kind && roleRef.name === object.metadata.name);
}

/** The pods that an object owns, directly or not, including those being deleted. */
export async function controlledBy(reader: ClusterReader, owner: KubeObject): Promise<Pod[]> {
  const found: Pod[] = [];
  for (const pod of await reader.list<Pod>('Pod', owner.metadata.namespace)) {
    const owners = await ownersOf(reader, pod);
    if (owners.some(({ metadata }) => metadata.uid === owner.metadata.uid)) found.push(pod);
  }
  return found;
}

interface Selecting {
  podSelector?: LabelSelector;
  selector?: LabelSelector;
}

async function podsFor(reader: ClusterReader, kind: string, object: KubeObject): Promise<readonly Pod[]> {
  const { namespace, name } = object.metadata;
  const services = await servicesOf(reader, { kind, object });
  if (services.length > 0) return (await Promise.all(services.map((each) => selectedPods(reader, each)))).flat();
  if (kind === 'Namespace') return reader.list<Pod>('Pod', name);
  if (!namespace || (kind !== 'NetworkPolicy' && !isCustomKind(kind))) return podsOf(reader, object, kind);

  const { podSelector, selector } = (object as { spec?: Selecting }).spec ?? {};
  if (podSelector ?? selector?.matchLabels) {
    const pods = await reader.list<Pod>('Pod', namespace);
    return pods.filter(({ metadata }) => matches(podSelector ?? selector, metadata.labels));
  }

  // A custom resource without pods of its own, such as a route, stands for those of its controller.
  for (const owner of [object, ...(await ownersOf(reader, object)).slice(0, 1)]) {
    const pods = await controlledBy(reader, owner);
    if (pods.length > 0) return pods;
  }
  return [];
}

/** Pods are sorted newest first, and those being deleted are left out. */
export async function subjectOf(reader: ClusterReader, kind: string, object: KubeObject): Promise<Subject> {
  const pods = [...new Set(await podsFor(reader, kind, object))]
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .sort((a, b) => (b.metadata.creationTimestamp ?? '').localeCompare(a.metadata.creationTimestamp ?? ''));
  return { kind, object, pods };
}

/** The pods whose logs and records are read. Of finished ones, only the newest counts. */
export const podSample = ({ pods }: Subject): Pod[] =>
  pods.filter(({ status }, i) => i === 0 || status?.phase === 'Running').slice(0, maxSampledPods);

/** Cluster ms; Infinity for a pod that is not ready. */
export function readySince({ status }: Pod): number {
  const ready = status?.conditions?.find((each) => each.type === 'Ready' && each.status === 'True');
  return ready ? Date.parse(ready.lastTransitionTime ?? '') || 0 : Infinity;
}

/** The pod that has an IP address or, among finished pods, had it last. */
export async function podAt(reader: ClusterReader, address: string): Promise<Pod | undefined> {
  return newest(
    (await reader.list<Pod>('Pod')).filter(({ spec, status }) => status?.podIP === address && !spec.hostNetwork),
  );
}
