// Finds pods that still use an old version of a ConfigMap or Secret. Environment variables and subPath mounts are read
// once at container start; other mounted files are updated within a minute.

import { rfc3339 } from '../../base/env/clock.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { Pod } from '../../kubernetes/api/generated/types.ts';
import { stuckOn } from '../causes/ranking.ts';
import { type ClusterReader, type KubeObject, keyOf } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';
import { field, locatedAt } from '../observation.ts';
import { changeCauses } from './pods/change-causes.ts';
import { restartPods } from './workloads/pod-replacement.ts';

type Kind = 'ConfigMap' | 'Secret';
/** 'pull': as an imagePullSecret, which is read on every pull. */
export type ConfigurationUse = 'env' | 'subPath' | 'files' | 'unmounted' | 'pull';

/** How a pod's containers read a ConfigMap or Secret; undefined if they do not. */
export function howRead(
  { spec }: Pod,
  kind: Kind,
  name: string,
  containers = [...spec.containers, ...(spec.initContainers ?? [])],
): ConfigurationUse | undefined {
  const hasName = (source: { name?: string } | undefined) => source?.name === name;
  const inEnv = containers.some(
    ({ env = [], envFrom = [] }) =>
      env.some(({ valueFrom }) => hasName(kind === 'Secret' ? valueFrom?.secretKeyRef : valueFrom?.configMapKeyRef)) ||
      envFrom.some((each) => hasName(kind === 'Secret' ? each.secretRef : each.configMapRef)),
  );
  if (inEnv) return 'env';
  const volumes = (spec.volumes ?? []).filter(({ secret, configMap, projected }) =>
    kind === 'Secret'
      ? secret?.secretName === name || projected?.sources?.some((source) => hasName(source.secret))
      : hasName(configMap) || projected?.sources?.some((source) => hasName(source.configMap)),
  );
  const mounts = containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .filter((mount) => volumes.some((volume) => volume.name === mount.name));
  if (mounts.length > 0) return mounts.some(({ subPath }) => subPath) ? 'subPath' : 'files';
  if (kind === 'Secret' && spec.imagePullSecrets?.some(hasName)) return 'pull';
  return volumes.length > 0 ? 'unmounted' : undefined;
}

const dataField = /"f:(?:data|binaryData|stringData)"/;

/** When a manager of the object's data last wrote to it. */
export function changedAt({ metadata }: KubeObject): number {
  const writes = (metadata.managedFields ?? []).filter(
    ({ fieldsV1 }) => !fieldsV1 || dataField.test(JSON.stringify(fieldsV1)),
  );
  const times = [metadata.creationTimestamp, ...writes.map(({ time }) => time)];
  return Math.max(...times.map((time) => Date.parse(time ?? '') || 0));
}

/** When the pod's oldest running container started; Infinity if none is running. */
const startedAt = ({ status }: Pod): number =>
  Math.min(
    ...(status?.containerStatuses ?? []).map(({ state }) => Date.parse(state?.running?.startedAt ?? '') || Infinity),
  );

export async function explainConfiguration(reader: ClusterReader, object: KubeObject): Promise<Explanation> {
  const { name, namespace } = object.metadata;
  const kind = object.kind as Kind;
  const pods = await reader.list<Pod>('Pod', namespace);
  const readers = pods.map((pod) => ({ pod, how: howRead(pod, kind, name) })).filter(({ how }) => how !== undefined);
  if (readers.length === 0) return { state: 'ok', sentence: 'No pod currently uses it.' };

  const changed = changedAt(object);
  const old = readers.filter(
    ({ pod, how }) =>
      (how === 'env' || how === 'subPath') && !pod.metadata.deletionTimestamp && startedAt(pod) < changed,
  );
  const [first] = old;
  if (!first) {
    let sentence = `${pluralize(readers.length, 'pod reads', 'pods read')} it.`;
    if (readers.some(({ how }) => how === 'files')) sentence += ' A change reaches mounted files within a minute.';
    return { state: 'ok', sentence };
  }

  const { pod, how } = first;
  const container = pod.spec.containers.find((each) => howRead(pod, kind, name, [each])) ?? pod.spec.containers[0]!;
  const start = field(
    pod,
    `status.containerStatuses[${container.name}].state.running.startedAt`,
    rfc3339(startedAt(pod)),
  );
  const stalePods = old.map((each) => each.pod);
  const stale = changeCauses.configurationUnapplied({
    ...locatedAt(start, { type: 'change', object: keyOf(object), path: 'data', time: changed }),
    source: keyOf(object),
    name: container.name,
    use: how!,
    restart: await restartPods(reader, stalePods),
  });
  return {
    ...stuckOn(stale),
    sentence: `It is newer than ${pluralize(old.length, 'pod that reads', 'pods that read')} it.`,
    about: keyOf(pod),
  };
}
