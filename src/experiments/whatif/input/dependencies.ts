// The objects without which a pod is not admitted or does not start, and placeholders for missing ones.

import type { PodSpec } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { allContainers, claimTemplatesOf, nameOf, templateOf } from './workloads.ts';

export interface Dependency extends ObjectName {
  /** The keys that are read from a ConfigMap or Secret. */
  keys: string[];
}

interface Reference {
  name?: string | undefined;
  optional?: boolean | undefined;
  key?: string;
  items?: { key: string }[] | undefined;
}

/** Stands for every value of a ConfigMap or Secret. It is valid base64, and not empty, as `subPathExpr` requires. */
const blankValue = 'blank000';

const apiVersions: Record<string, string> = { PriorityClass: 'scheduling.k8s.io/v1', RuntimeClass: 'node.k8s.io/v1' };

/** Every cluster has these. */
function isAlwaysPresent({ kind, name }: ObjectName): boolean {
  if (kind === 'PriorityClass') return name === 'system-cluster-critical' || name === 'system-node-critical';
  return (kind === 'ServiceAccount' && name === 'default') || (kind === 'ConfigMap' && name === 'kube-root-ca.crt');
}

function* namespacedReferences(spec: PodSpec): Iterable<[kind: string, reference: Reference | undefined]> {
  yield ['ServiceAccount', { name: spec.serviceAccountName || spec.serviceAccount }];
  for (const { env = [], envFrom = [] } of allContainers(spec)) {
    for (const { valueFrom } of env) {
      yield ['ConfigMap', valueFrom?.configMapKeyRef];
      yield ['Secret', valueFrom?.secretKeyRef];
    }
    for (const { configMapRef, secretRef } of envFrom) {
      yield ['ConfigMap', configMapRef];
      yield ['Secret', secretRef];
    }
  }
  for (const { configMap, secret, projected, persistentVolumeClaim } of spec.volumes ?? []) {
    yield ['ConfigMap', configMap];
    yield ['Secret', { ...secret, name: secret?.secretName }];
    yield ['PersistentVolumeClaim', { name: persistentVolumeClaim?.claimName }];
    for (const source of projected?.sources ?? []) {
      yield ['ConfigMap', source.configMap];
      yield ['Secret', source.secret];
    }
  }
}

/** A StatefulSet's claim template replaces the pod template's volume of the same name. */
function effectiveSpec(workload: KubeObject): PodSpec {
  const { spec } = templateOf(workload);
  const replaced = claimTemplatesOf(workload).map(({ metadata }) => metadata?.name);
  return { ...spec, volumes: (spec.volumes ?? []).filter(({ name }) => !replaced.includes(name)) };
}

/** One entry for each object, with the keys of all references to it. */
export function mergeDependencies(dependencies: readonly Dependency[]): Dependency[] {
  const merged = new Map<string, Dependency>();
  for (const dependency of dependencies) {
    const earlierKeys = merged.get(keyOf(dependency))?.keys ?? [];
    merged.set(keyOf(dependency), { ...dependency, keys: [...new Set([...earlierKeys, ...dependency.keys])] });
  }
  return [...merged.values()];
}

export function dependenciesOf(workload: KubeObject): Dependency[] {
  const { namespace = 'default' } = workload.metadata;
  const spec = effectiveSpec(workload);
  const found: Dependency[] = [];
  for (const [kind, reference] of namespacedReferences(spec)) {
    if (!reference?.name || reference.optional) continue;
    const keys = reference.key ? [reference.key] : (reference.items ?? []).map(({ key }) => key);
    found.push({ kind, namespace, name: reference.name, keys });
  }
  if (spec.priorityClassName) found.push({ kind: 'PriorityClass', name: spec.priorityClassName, keys: [] });
  if (spec.runtimeClassName) found.push({ kind: 'RuntimeClass', name: spec.runtimeClassName, keys: [] });
  return mergeDependencies(found).filter((dependency) => !isAlwaysPresent(dependency));
}

export const dependencyName = ({ keys: _, ...name }: Dependency): ObjectName => name;

/** A PVC has none, because its access mode decides the outcome. */
export const hasPlaceholder = ({ kind }: ObjectName): boolean => kind !== 'PersistentVolumeClaim';

export function placeholderFor({ kind, namespace, name, keys }: Dependency): KubeObject {
  return {
    apiVersion: apiVersions[kind] ?? 'v1',
    kind,
    metadata: { name, ...(namespace && { namespace }) },
    ...(keys.length > 0 && { data: Object.fromEntries(keys.map((key) => [key, blankValue])) }),
    ...(kind === 'PriorityClass' && { value: 0 }),
    ...(kind === 'RuntimeClass' && { handler: 'runc' }),
  };
}

export const namespaceObject = (name: string): KubeObject => placeholderFor({ kind: 'Namespace', name, keys: [] });

/** The keys of a ConfigMap or Secret. */
export function keysOf(object: KubeObject): string[] {
  const keys = ['data', 'stringData', 'binaryData'].flatMap((field) => Object.keys(object[field] ?? {}));
  // The control plane fills these in.
  return object['type'] === 'kubernetes.io/service-account-token' ? [...keys, 'token', 'ca.crt', 'namespace'] : keys;
}

/** A ConfigMap or Secret with only its keys. Simulated containers read no values, and a run is stored. */
export const withoutValues = (object: KubeObject): KubeObject =>
  placeholderFor({ ...nameOf(object), keys: keysOf(object) });
