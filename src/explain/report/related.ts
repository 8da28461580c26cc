// Finds the objects that may have to do with a failure, by ownership, selectors and names, and ranks them by distance.

import { isObject } from '../../base/lib/is-object.ts';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import { managerName } from '../../kubernetes/api/addon-state.ts';
import type {
  CustomResourceDefinition,
  Pod,
  RoleBinding,
  ServiceAccount,
} from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import { getControllerOf } from '../../kubernetes/client/controller/owner-references.ts';
import { type ClusterReader, find, type KubeObject, keyOf, newest, ownedBy, ownersOf } from '../cluster-reader.ts';
import { peersOf } from '../diagnose/network/dial.ts';
import { servicesSelecting } from '../diagnose/network/service-selector.ts';
import { isSubject, roleKey } from '../diagnose/rbac.ts';
import { subjectOf } from '../evidence/subject.ts';
import type { ObjectKey } from '../explanation.ts';
import { manifestOf } from './manifest.ts';
import { logsOf } from './pods.ts';

export interface Related {
  object: KubeObject;
  /** 0 for what the diagnosis is about. */
  rank: number;
  /** It belongs to the cluster or an add-on, so its configuration is not the user's. */
  isInfrastructure?: boolean;
}

/** What each step from an object to a related one adds to the rank. */
const distance = { part: 1, context: 2, peer: 3 };
const maxRank = 8;
const maxObjects = 50;

const workloadKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob', 'ReplicationController', 'Pod'];
const peerKinds = ['Service', ...workloadKinds];
const referencedKinds = [
  ...['Service', 'ConfigMap', 'Secret', 'PersistentVolumeClaim', 'PersistentVolume', 'StorageClass'],
  ...['IngressClass', 'PriorityClass', ...workloadKinds],
];
const referringKinds = ['Ingress', 'HorizontalPodAutoscaler', 'PodDisruptionBudget'];
/** They affect a pod or a request without being named by it. */
const policyKinds = ['NetworkPolicy', 'ResourceQuota', 'LimitRange'];
const referenceField = /^(?:name|host|.*Name)$/;
/** The `name` of their items refers to nothing. */
const namedLists = new Set(['containers', 'initContainers', 'ports', 'env', 'volumes', 'volumeMounts']);

const idOf = (object: KubeObject) => JSON.stringify(keyOf(object));
const isNamespaced = (kind: string) => resources.find((each) => each.kind === kind)?.namespaced ?? true;

/** The values of the fields by which a manifest refers to other objects. */
function referencesIn(value: unknown, key = ''): string[] {
  if (typeof value === 'string') return referenceField.test(key) ? [value, value.split('.')[0] ?? ''] : [];
  if (Array.isArray(value)) return value.flatMap((each) => referencesIn(each, key));
  if (!isObject(value) || key === 'metadata' || key === 'status') return [];
  const fields = Object.entries(value).filter(([name]) => name !== 'name' || !namedLists.has(key));
  return fields.flatMap(([name, each]) => referencesIn(each, name));
}

/** The text of the fields that may name a host. */
function settingsIn(value: unknown, isSetting = false): string[] {
  if (typeof value === 'string') return isSetting ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  const settingField = /^(?:value|args|command|data|externalName|annotations)$/;
  return Object.entries(value).flatMap(([key, each]) => settingsIn(each, isSetting || settingField.test(key)));
}

const wordsIn = (texts: readonly string[]) => new Set(texts.join(' ').match(/[a-z\d][a-z\d-]*/g));

/** The newest pod that is not ready, or else the newest. */
function representative(pods: readonly Pod[]): Pod | undefined {
  const failing = pods.filter((pod) => !isReady(pod) && pod.status?.phase !== 'Succeeded');
  return newest(failing) ?? newest(pods);
}

class Search {
  readonly #reader: ClusterReader;
  readonly #queue: Related[] = [];
  readonly #manifests = new Map<string, object>();

  constructor(reader: ClusterReader) {
    this.#reader = reader;
  }

  add(objects: readonly (KubeObject | undefined)[], rank: number): void {
    if (rank <= maxRank)
      for (const object of objects.slice(0, maxObjects)) if (object) this.#queue.push({ object, rank });
  }

  /** Adds the Services and workloads that the texts name, in the namespace or in one that they name. */
  async addNamed(texts: readonly string[], namespace: string, rank: number): Promise<void> {
    const words = wordsIn(texts);
    const namespaces = (await this.#reader.list('Namespace')).map(({ metadata }) => metadata.name);
    for (const each of new Set([namespace, ...namespaces.filter((name) => words.has(name))])) {
      const candidates = await this.#list(peerKinds, each);
      const named = candidates.filter(({ metadata }) => words.has(metadata.name) && metadata.name !== 'kubernetes');
      this.add(named, rank);
    }
  }

  async run(): Promise<Related[]> {
    const found = new Map<string, Related>();
    while (found.size < maxObjects) {
      const next = this.#queue.sort((a, b) => a.rank - b.rank).shift();
      if (!next) break;
      if (found.has(idOf(next.object))) continue;
      const isInfrastructure = await this.#isInfrastructure(next.object, [...found.values()][0]?.object);
      found.set(idOf(next.object), { ...next, isInfrastructure });
      if (!isInfrastructure) await this.#expand(next);
      // A request to an add-on's proxy may have matched none of the rules that were meant for it.
      const isProxy = next.rank === 0 && next.object.kind === 'Service' && (await this.#isOfAddon(next.object));
      if (isProxy) this.add(await this.#reader.list('Ingress'), distance.context);
    }
    return [...found.values()];
  }

  async #isOfAddon({ metadata }: KubeObject): Promise<boolean> {
    const namespace = await find(this.#reader, { kind: 'Namespace', name: metadata.namespace ?? '' });
    return namespace?.metadata.managedFields?.some(({ manager }) => manager === managerName) ?? false;
  }

  async #isInfrastructure(object: KubeObject, subject: KubeObject | undefined): Promise<boolean> {
    const { namespace } = object.metadata;
    if (!subject || !namespace || namespace === subject.metadata.namespace) return false;
    return namespace === 'kube-system' || this.#isOfAddon(object);
  }

  async #list(kinds: readonly string[], namespace: string | undefined): Promise<KubeObject[]> {
    const inScope = kinds.filter((kind) => namespace || !isNamespaced(kind));
    const lists = inScope.map((kind) => this.#reader.list(kind, isNamespaced(kind) ? namespace : undefined));
    return (await Promise.all(lists)).flat();
  }

  /** The custom resources that users wrote, as opposed to controllers. */
  async #customResources(namespace: string): Promise<KubeObject[]> {
    const definitions = await this.#reader.list<CustomResourceDefinition>('CustomResourceDefinition');
    const kinds = definitions
      .filter(({ spec }) => spec.scope === 'Namespaced')
      .map(({ spec }) => `${spec.names.kind}.${spec.group}`);
    return (await this.#list(kinds, namespace)).filter(({ metadata }) => !getControllerOf(metadata));
  }

  /** A Secret's data is no reference, and must not decide what the report shows. */
  #manifest(object: KubeObject): object {
    if (object.kind === 'Secret') return {};
    const manifest = this.#manifests.get(idOf(object)) ?? manifestOf(object);
    this.#manifests.set(idOf(object), manifest);
    return manifest;
  }

  async #expand({ object, rank }: Related): Promise<void> {
    const reader = this.#reader;
    const kind = qualifiedKind(object);
    const { name, namespace } = object.metadata;

    const owners = await ownersOf(reader, object);
    // A ReplicaSet only repeats its Deployment.
    this.add(
      owners.filter((owner, i) => owner.kind !== 'ReplicaSet' || i === owners.length - 1),
      rank + distance.part,
    );
    const { pods } = await subjectOf(reader, kind, object);
    this.add([representative(pods)], rank + distance.part);
    if (kind === 'CronJob')
      this.add([newest(ownedBy(await reader.list('Job', namespace), object))], rank + distance.part);
    if (kind === 'Pod') await this.#expandPod(object as Pod, rank);
    if (kind === 'ServiceAccount') this.add(await this.#bindingsOf(object), rank + distance.part);
    if (kind.endsWith('RoleBinding'))
      this.add([await find(reader, roleKey(object as RoleBinding))], rank + distance.part);

    const manifest = this.#manifest(object);
    const references = new Set(referencesIn(manifest));
    const referenced = (await this.#list(referencedKinds, namespace)).filter(({ metadata }) =>
      references.has(metadata.name),
    );
    this.add(referenced, rank + distance.part);
    if (!namespace) return;

    await this.addNamed(settingsIn(manifest), namespace, rank + distance.peer);
    const custom = await this.#customResources(namespace);
    const refersToIt = (other: KubeObject) => referencesIn(other).includes(name);
    this.add([...(await this.#list(referringKinds, namespace)), ...custom].filter(refersToIt), rank + distance.context);
    this.add(await this.#list(policyKinds, namespace), rank + distance.peer);
    this.add(custom, rank + distance.peer + distance.context);
    if (rank === 0 && !workloadKinds.includes(kind)) await this.#addUsers(object, namespace);
  }

  /** The workloads that mount, read or call an object. */
  async #addUsers({ kind, metadata: { name } }: KubeObject, namespace: string): Promise<void> {
    const uses = (pod: Pod) =>
      kind === 'Service' ? wordsIn(settingsIn(pod.spec)).has(name) : referencesIn(pod).includes(name);
    const users = (await this.#reader.list<Pod>('Pod', namespace)).filter(uses);
    this.add([representative(users)], distance.context);
  }

  async #expandPod(pod: Pod, rank: number): Promise<void> {
    const reader = this.#reader;
    const { namespace = 'default' } = pod.metadata;
    this.add(await servicesSelecting(reader, [pod]), rank + distance.context);
    this.add([representative(await peersOf(reader, pod))], rank + distance.peer);
    const logs = await logsOf(reader, pod);
    await this.addNamed(
      logs.map(({ text }) => text),
      namespace,
      rank + distance.peer,
    );

    const name = pod.spec.serviceAccountName ?? 'default';
    const account = await find<ServiceAccount>(reader, { kind: 'ServiceAccount', namespace, name });
    if (account && (name !== 'default' || account.imagePullSecrets || (await this.#bindingsOf(account)).length > 0)) {
      this.add([account], rank + distance.context);
    }
  }

  /** Includes those for an account of the same name in another namespace, which is a common mistake. */
  async #bindingsOf({ metadata: { name, namespace } }: KubeObject): Promise<RoleBinding[]> {
    const bindings = (await this.#list(['RoleBinding', 'ClusterRoleBinding'], namespace)) as RoleBinding[];
    const user = `system:serviceaccount:${namespace}:${name}`;
    const groups = [`system:serviceaccounts:${namespace}`];
    return bindings.filter(({ metadata, subjects = [] }) =>
      subjects.some((subject) => subject.name === name || isSubject(subject, metadata.namespace, user, groups)),
    );
  }
}

/**
 * Most relevant first.
 * @param subjects what the diagnosis is about
 * @param mentioned the other objects that it mentions
 */
export async function relatedObjects(
  reader: ClusterReader,
  subjects: readonly ObjectKey[],
  mentioned: readonly ObjectKey[],
): Promise<Related[]> {
  const search = new Search(reader);
  const findAll = (keys: readonly ObjectKey[]) => Promise.all(keys.map((key) => find(reader, key)));
  search.add(await findAll(subjects), 0);
  search.add(await findAll(mentioned), distance.part);
  return search.run();
}
