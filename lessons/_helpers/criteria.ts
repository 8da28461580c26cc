// Queries and assertions for marking criteria. Inside `criterion`, the first one that fails ends the check, and its
// message states what was found. Objects are in the task's namespace.

import { cleanPath, isWithin } from '../../src/base/files/path.ts';
import { isObject } from '../../src/base/lib/is-object.ts';
import { setDefaults } from '../../src/kubernetes/api/defaulting/index.ts';
import type * as api from '../../src/kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../src/kubernetes/api/helpers/phase.ts';
import { collectionPath } from '../../src/kubernetes/api/paths.ts';
import { compareQuantity } from '../../src/kubernetes/api/quantity.ts';
import { resources } from '../../src/kubernetes/api/resources.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../src/kubernetes/api/selection/labels.ts';
import { isControlledBy } from '../../src/kubernetes/client/controller/owner-references.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { parseDocuments } from '../../src/tools/kubectl/resource/documents.ts';
import { executes } from './executes.ts';

class Unmet extends Error {}

export function must(holds: unknown, found: string): asserts holds {
  if (!holds) throw new Unmet(found);
}

/** A check that passes unless an assertion fails. `values` are those that the seed chose. */
export const criterion =
  (assertions: (look: Look, values: Record<string, string>) => Promise<unknown>): Check =>
  async (look) => {
    try {
      await assertions(look, look.values);
      return true;
    } catch (error) {
      if (error instanceof Unmet) return error.message;
      throw error;
    }
  };

type Scalar = string | number | boolean | undefined;

function differs(what: string, found: Scalar, wanted: Scalar): string {
  const isUnset = found === undefined || found === '';
  const actual = isUnset ? 'not set' : found;
  return `${what} is ${actual}; expected ${wanted}.`;
}

export const same = (what: string, found: Scalar, wanted: Scalar): void =>
  must(found !== undefined && String(found) === String(wanted), differs(what, found, wanted));

/** 1Gi equals 1024Mi. */
export const sameQuantity = (what: string, found: string | number | undefined, wanted = ''): void =>
  must(found !== undefined && compareQuantity(found, wanted) === 0, differs(what, found, wanted));

export const sameImage = ({ name, image }: Pick<api.Container, 'name' | 'image'>, wanted: string | undefined): void =>
  same(`The image of the container ${name}`, image?.replace(/^(docker\.io\/)?(library\/)?/, ''), wanted);

/**
 * Asserts that a container runs a command, however it is quoted or split between `command` and `args`. Shell syntax
 * needs a shell. Options and a redirection of stderr may follow the command.
 */
export function runs(
  { name, command = [], args = [] }: api.Container,
  wanted: string,
  what = `The container ${name}`,
): void {
  const words = [...command, ...args];
  must(executes(words, wanted), `${what} has the command ${JSON.stringify(words)}, which does not run: ${wanted}`);
}

interface Kinds {
  ConfigMap: api.ConfigMap;
  CronJob: api.CronJob;
  DaemonSet: api.DaemonSet;
  Deployment: api.Deployment;
  EndpointSlice: api.EndpointSlice;
  HorizontalPodAutoscaler: api.V2HorizontalPodAutoscaler;
  Ingress: api.Ingress;
  Job: api.Job;
  LimitRange: api.LimitRange;
  NetworkPolicy: api.NetworkPolicy;
  PersistentVolumeClaim: api.PersistentVolumeClaim;
  Pod: api.Pod;
  PodDisruptionBudget: api.PodDisruptionBudget;
  ReplicaSet: api.ReplicaSet;
  ResourceQuota: api.ResourceQuota;
  Role: api.Role;
  Secret: api.Secret;
  Service: api.Service;
  ServiceAccount: api.ServiceAccount;
  StatefulSet: api.StatefulSet;
}

/** The objects of a kind that match the selector, except terminating ones. */
export async function all<K extends keyof Kinds>(look: Look, kind: K, selector: api.LabelSelector = {}) {
  const resource = resources.find((each) => each.kind === kind && each.verbs.includes('list'))!;
  return (await look.list<Kinds[K]>(collectionPath(resource, look.values.ns))).filter(
    ({ metadata }) =>
      !metadata.deletionTimestamp && selectorMatches(labelSelectorAsSelector(selector), metadata.labels),
  );
}

export async function read<K extends keyof Kinds>(look: Look, kind: K, name: string | undefined): Promise<Kinds[K]> {
  const objects = await all(look, kind);
  const object = objects.find(({ metadata }) => metadata.name === name);
  const others = objects.map(({ metadata }) => metadata.name).join(', ');
  const hint = others ? ` Found: ${others}.` : '';
  must(object, `There is no ${kind} named ${name} in the namespace ${look.values.ns}.${hint}`);
  return object;
}

/**
 * Asserts that an object is the one that the set-up created. The set-up lists the UIDs in the namespace's annotation
 * `original-uids`. The annotation can be missing if an earlier release did the set-up, or if the namespace was
 * recreated. In that case, an object from start/ must still have the field manager that applied it.
 */
export async function notRecreated(look: Look, kind: string, metadata: api.ObjectMeta): Promise<void> {
  const { name, uid = '', managedFields = [] } = metadata;
  const namespace = await look.get<api.Namespace>(`/api/v1/namespaces/${look.values.ns}`);
  const uids = namespace?.metadata.annotations?.['original-uids']?.split(' ');
  const isOriginal = uids
    ? uids.includes(uid)
    : managedFields.some(({ manager }) => manager === 'lesson') || !given(look, kind as keyof Kinds, name);
  must(isOriginal, `The ${kind} ${name} was deleted and created again.`);
}

/** An object that was not recreated. */
export async function original<K extends keyof Kinds>(look: Look, kind: K, name: string | undefined) {
  const object = await read(look, kind, name);
  await notRecreated(look, kind, object.metadata);
  return object;
}

/** The objects of a kind in a manifest, with their defaults. */
export function objectsIn<K extends keyof Kinds>(manifest: string, kind: K, source = 'the manifest'): Kinds[K][] {
  const objects = (parseDocuments(manifest, source) as unknown[])
    .flatMap((each) => (isObject(each) && each['items'] ? each['items'] : each))
    .filter((each) => isObject(each) && each['kind'] === kind) as Kinds[K][];
  for (const object of objects) setDefaults(kind, object);
  return objects;
}

/** The task's own files whose paths begin with `prefix`, with its values filled in. */
export const taskFiles = ({ templateFiles, values }: Look, prefix: string) =>
  [...(templateFiles ?? [])]
    .filter(([path]) => path.startsWith(prefix))
    .map(([path, text]) => ({ path, text: text.replace(/@\{(.+?)\}/g, (_, name: string) => values[name] ?? '') }));

/** An object as the manifests in start/ define it. */
export const given = <K extends keyof Kinds>(look: Look, kind: K, name: string | undefined) =>
  taskFiles(look, 'start/')
    .filter(({ path }) => path.endsWith('.yaml'))
    .flatMap(({ path, text }) => objectsIn(text, kind, path))
    .find(({ metadata }) => metadata.name === name);

/** The pod spec of a Deployment, and the container that it was set up with, or else its first. */
export async function templateOf(look: Look, deployment: string | undefined) {
  const pod = (await read(look, 'Deployment', deployment)).spec.template.spec!;
  // A patch that misspells the container's name inserts another one before it.
  const initial = pod.containers.length > 1 ? given(look, 'Deployment', deployment) : undefined;
  const name = initial?.spec.template.spec?.containers[0]?.name;
  return { pod, container: pod.containers.find((each) => each.name === name) ?? pod.containers[0]! };
}

/** Whether no node can match without the label. Affinity terms are alternatives, so each must require it. */
export function requiresLabel({ nodeSelector, affinity }: api.PodSpec, key: string, value: string): boolean {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const requires = (each: api.NodeSelectorRequirement) =>
    each.key === key && each.operator === 'In' && each.values?.every((one) => one === value);
  if (nodeSelector?.[key] === value) return true;
  return terms?.every(({ matchExpressions }) => matchExpressions?.some(requires)) ?? false;
}

/** Asserts that all replicas of a Deployment are updated and available, and returns its pods. */
export async function rolledOut(look: Look, name: string | undefined, replicas?: Scalar): Promise<api.Pod[]> {
  const deployment = await read(look, 'Deployment', name);
  const { metadata, spec, status = {} } = deployment;
  if (replicas !== undefined) same(`The number of replicas of ${name}`, spec.replicas, replicas);
  must(spec.replicas, `The Deployment ${name} is scaled to zero.`);
  const { observedGeneration, replicas: total = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  must(
    observedGeneration === metadata.generation &&
      [total, updatedReplicas, availableReplicas].every((each) => each === spec.replicas),
    `The Deployment ${name} is not rolled out: it has ${total} of ${spec.replicas} pods, ${updatedReplicas} updated and ${availableReplicas} available.`,
  );
  // The selector can also match test pods, evicted pods and those of another Deployment.
  const sets = (await all(look, 'ReplicaSet')).filter((set) => isControlledBy(set.metadata, deployment));
  return (await all(look, 'Pod', spec.selector)).filter(
    (pod) => !isPodTerminal(pod) && sets.some((set) => isControlledBy(pod.metadata, set)),
  );
}

/** The mount at a path of a container, and its volume. */
export function mountAt(pod: api.PodSpec, { name, volumeMounts = [] }: api.Container, path: string | undefined) {
  const mount = volumeMounts.find(({ mountPath }) => cleanPath(mountPath) === path);
  const volume = pod.volumes?.find((each) => each.name === mount?.name);
  const paths = volumeMounts.map(({ mountPath }) => mountPath).join(', ');
  const hint = paths ? ` It mounts ${paths}.` : '';
  must(mount && volume, `The container ${name} mounts nothing at ${path}.${hint}`);
  return { mount, volume };
}

/** The innermost mount that contains a path of a container, its volume, and the relative path in that volume. */
export function locate(pod: api.PodSpec, container: api.Container, path = '') {
  const target = cleanPath(path);
  const paths = (container.volumeMounts ?? []).map(({ mountPath }) => cleanPath(mountPath));
  const innermost = paths.sort().findLast((each) => isWithin(target, each)) ?? target;
  const { mount, volume } = mountAt(pod, container, innermost);
  const subPath = mount.subPath || mount.subPathExpr || '';
  const belowMount = target.slice(innermost.length);
  const inVolume = cleanPath(`/${subPath}/${belowMount}`).slice(1);
  return { mount, volume, inVolume };
}

/** Asserts that `reader` sees at its path what `writer` writes at its own, and returns the volume. */
export function sharedVolume(pod: api.PodSpec, writer: api.Container, from: string, reader: api.Container, to: string) {
  const written = locate(pod, writer, from);
  const place = ({ volume, inVolume }: typeof written) =>
    inVolume ? `${volume.name} with the subPath ${inVolume}` : volume.name;
  same(`The volume of ${reader.name} at ${to}`, place(locate(pod, reader, to)), place(written));
  must(!written.mount.readOnly, `${writer.name} mounts the volume read-only.`);
  return written.volume;
}

/** Asserts that all of a container's mounts of the volume at a path are read-only. */
export function mountsReadOnly(pod: api.PodSpec, container: api.Container, path: string | undefined): void {
  const { volume } = locate(pod, container, path);
  for (const { name, mountPath, readOnly } of container.volumeMounts ?? []) {
    if (name === volume.name) same(`readOnly of the mount at ${mountPath}`, readOnly, true);
  }
}

export const keyIn = (kind: string, name: string | undefined, key: string | undefined): string =>
  `the key ${key} of the ${kind} ${name}`;

/**
 * Finds the key of a ConfigMap or Secret that a container sees as a file. It follows `items`, `subPath` and projected
 * volumes. If a volume projects several objects, the one named `owner` is tried first.
 */
export function fileAt(
  pod: api.PodSpec,
  container: api.Container,
  directory: string | undefined,
  file: string,
  owner?: string,
) {
  const path = `${directory}/${file}`;
  const { volume, inVolume } = locate(pod, container, path);
  must(inVolume, `${path} is a directory, because its mount has no subPath.`);
  const { configMap, secret, projected } = volume;
  const sources = projected?.sources ?? [{ configMap, secret: secret && { ...secret, name: secret.secretName } }];
  const owned = sources.filter((each) => (each.configMap ?? each.secret)?.name === owner);
  for (const each of [...owned, ...sources]) {
    const { name, items } = each.configMap ?? each.secret ?? {};
    const item = items?.length
      ? items.find((one) => cleanPath(one.path) === inVolume)
      : { key: inVolume, mode: undefined };
    if (!name || !item) continue;
    const kind = each.configMap ? 'ConfigMap' : 'Secret';
    return {
      kind,
      name,
      key: item.key,
      source: keyIn(kind, name, item.key),
      mode: item.mode ?? (projected ?? configMap ?? secret)?.defaultMode,
    };
  }
  throw new Unmet(`The volume ${volume.name} does not provide ${path} from a ConfigMap or Secret.`);
}

/** Where an environment variable comes from. Undefined if it is not set. */
export async function referenceOf(look: Look, { env = [], envFrom = [] }: api.Container, variable: string | undefined) {
  const entry = env.findLast(({ name }) => name === variable);
  const { configMapKeyRef, secretKeyRef } = entry?.valueFrom ?? {};
  const reference = configMapKeyRef ?? secretKeyRef;
  if (reference) return { kind: secretKeyRef ? 'Secret' : 'ConfigMap', name: reference.name, key: reference.key };
  if (entry) return { kind: 'Pod' };
  for (const { prefix = '', configMapRef, secretRef } of envFrom.toReversed()) {
    const kind = secretRef ? 'Secret' : 'ConfigMap';
    const name = (secretRef ?? configMapRef)?.name;
    const { data } = await read(look, kind, name);
    const key = Object.keys(data ?? {}).find((each) => prefix + each === variable);
    if (key) return { kind, name, key };
  }
  return undefined;
}

/** Describes where an environment variable comes from. */
export async function sourceOf(look: Look, container: api.Container, variable: string | undefined) {
  const reference = await referenceOf(look, container, variable);
  if (!reference) return undefined;
  return reference.kind === 'Pod' ? 'the pod spec' : keyIn(reference.kind, reference.name, reference.key);
}

/** The effective requests. A missing request defaults to the limit in a pod, but stays unset in a template. */
export const requestsOf = ({ resources }: api.Container) => ({ ...resources?.limits, ...resources?.requests });

export const literalOf = ({ env }: api.Container, variable: string): string | undefined =>
  env?.findLast(({ name }) => name === variable)?.value;

/** A port's number, whether it is given by number or by name. */
export const portNumber = ({ ports }: api.Container, port: string | number | undefined) =>
  typeof port === 'string' ? (ports?.find(({ name }) => name === port)?.containerPort ?? port) : port;

/** Asserts that a probe sends a plain HTTP request to this path and port of its own pod. */
export function probesHttp(
  container: api.Container,
  probe: 'livenessProbe' | 'readinessProbe',
  path: string,
  port: number,
): void {
  const request = container[probe]?.httpGet;
  same(`${probe}.httpGet.path`, request?.path?.replace(/^\/?/, '/'), path);
  same(`${probe}.httpGet.port`, portNumber(container, request?.port), port);
  same(`${probe}.httpGet.scheme`, request?.scheme, 'HTTP');
  must(!request?.host, `${probe} connects to ${request?.host} instead of the pod's IP address.`);
}

/** The trimmed text of a file in the task's directory. */
export async function saved(look: Look, name: string): Promise<string> {
  const path = `${look.values.ns}/${name}`;
  const text = (await look.file(path))?.trim();
  must(text, `~/${path} is missing or empty.`);
  return text;
}
