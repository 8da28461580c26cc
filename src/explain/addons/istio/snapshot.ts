// The objects that the mesh's analyzers read, and lookups in them.

import {
  defaultMeshConfig,
  hasLabels,
  istioNamespace,
  istioResources,
  meshConfigMap,
  type ObjectLists,
  oldestFirst,
  parseMeshConfig,
  serviceHostname,
  servicePortProtocol,
  workloadOf,
} from '../../../addons/istio/api/index.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type {
  ConfigMap,
  Deployment,
  Namespace,
  Pod,
  Service,
  ServicePort,
} from '../../../kubernetes/api/generated/types.ts';
import type { Labels } from '../../../kubernetes/api/selection/labels.ts';
import type { Resource } from '../../../kubernetes/client/resources.ts';
import { type ClusterReader, find, type KubeObject, keyOf } from '../../cluster-reader.ts';
import type { ObjectKey } from '../../explanation.ts';
import { sameKey } from '../proxies/recorded.ts';

export const kindOf = ({ kind, group }: Resource): string => `${kind}.${group}`;

/** Computes a value once for each reader, whose view of the cluster never changes. */
export function perReader<T>(compute: (reader: ClusterReader) => T): typeof compute {
  const cache = new WeakMap<ClusterReader, T>();
  return (reader) => {
    if (!cache.has(reader)) cache.set(reader, compute(reader));
    return cache.get(reader) as T;
  };
}

function parseSettings(configMap: ConfigMap | undefined) {
  try {
    return { mesh: parseMeshConfig(configMap?.data?.[meshConfigMap.key]) };
  } catch (error) {
    return { mesh: defaultMeshConfig, meshError: messageOf(error) };
  }
}

export const readSnapshot = perReader(async (reader) => {
  const list = async <T extends KubeObject>(kind: string) =>
    (await reader.list<T>(kind)).map((each): T => ({ ...each, kind }));
  const [lists, allPods, services, namespaces, deployments, configMap] = await Promise.all([
    Promise.all(
      Object.entries(istioResources).map(
        async ([name, resource]) => [name, oldestFirst(await reader.list(kindOf(resource)))] as const,
      ),
    ),
    list<Pod>('Pod'),
    list<Service>('Service'),
    list<Namespace>('Namespace'),
    list<Deployment>('Deployment'),
    find<ConfigMap>(reader, { kind: 'ConfigMap', namespace: istioNamespace, name: meshConfigMap.name }),
  ]);
  const pods = allPods.filter(
    ({ metadata, status }) => !metadata.deletionTimestamp && !/Succeeded|Failed/.test(status?.phase ?? ''),
  );
  const templates = deployments
    .filter(({ spec }) => spec?.replicas !== 0)
    .map(({ metadata, spec }) => ({
      namespace: metadata.namespace ?? '',
      labels: spec?.template?.metadata?.labels ?? {},
    }));
  return {
    ...(Object.fromEntries(lists) as unknown as ObjectLists),
    ...parseSettings(configMap),
    reader,
    istioObjects: lists.flatMap(([, objects]) => objects),
    isInstalled: configMap !== undefined,
    pods,
    services,
    namespaces,
    deployments,
    /** Includes the pods that Deployments are about to create. */
    workloads: [...pods.map(workloadOf), ...templates],
  };
});

export type Snapshot = Awaited<ReturnType<typeof readSnapshot>>;

/** The object of a message. One that does not exist has only its name. */
export function objectAt({ istioObjects, pods, namespaces, deployments }: Snapshot, key: ObjectKey): KubeObject {
  const { kind, ...metadata } = key;
  const objects = [...istioObjects, ...pods, ...namespaces, ...deployments];
  return objects.find((each) => sameKey(keyOf(each), key)) ?? { kind, metadata };
}

export const serviceNamed = ({ services }: Snapshot, hostname: string): Service | undefined =>
  services.find((service) => serviceHostname(service) === hostname);

export const selects = (
  { metadata, spec }: Service,
  { namespace, labels }: { namespace?: string; labels?: Labels },
): boolean =>
  metadata.namespace === namespace && Object.keys(spec?.selector ?? {}).length > 0 && hasLabels(labels, spec.selector);

export const podsBehind = ({ pods }: Snapshot, service: Service, subset?: Labels): Pod[] =>
  pods.filter(({ metadata }) => selects(service, metadata) && hasLabels(metadata.labels, subset));

export const carriesHttp = (port: ServicePort): boolean => ['http', 'auto'].includes(servicePortProtocol(port));
