// An object's manifest and status, without what the reader of a report does not need.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { stripDefaults } from '../../kubernetes/api/defaulting/strip-defaults.ts';
import type { Container, Pod, PodSpec, PodTemplateSpec } from '../../kubernetes/api/generated/types.ts';
import { groupVersion, resources } from '../../kubernetes/api/resources.ts';
import type { KubeObject } from '../cluster-reader.ts';

type Fields = Record<string, unknown>;
export type Manifest = Fields & { apiVersion: string; kind: string; metadata: Fields; spec?: Fields; status?: unknown };

const metadataNoise = ['managedFields', 'uid', 'resourceVersion', 'generation', 'generateName', 'ownerReferences'];
const annotationNoise = /last-applied|^(?:pv|volume|control-plane)\.[\w.]*kubernetes\.io\/(?!selected-node)/;
const statusNoise = new Set(
  `observedGeneration lastProbeTime lastHeartbeatTime lastUpdateTime containerID imageID volumeMounts user resources
  allocatedResources started hostIPs podIPs images daemonEndpoints capacity machineID systemUUID bootID features
  runtimeHandlers terminatingReplicas uncountedTerminatedPods collisionCount`.split(/\s+/),
);
const serviceNoise = ['clusterIPs', 'ipFamilies', 'ipFamilyPolicy'];
/** Their defaults, such as `targetPort` and `policyTypes`, are often the mistake. */
const kindsWithDefaults = new Set(['Service', 'NetworkPolicy']);
/** Stripping defaults takes quadratic time. */
const maxLengthToStrip = 20_000;
const tokenVolume = /^kube-api-access-/;
const defaultToleration = /^node\.kubernetes\.io\/(?:not-ready|unreachable)$/;
const defaultTolerationSeconds = 300;

const isEmpty = (value: unknown) =>
  value === undefined || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);

function filtered(fields: object, keep: (key: string, value: unknown) => boolean): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([key, value]) => keep(key, value)));
}

function cleanStatus(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(cleanStatus);
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([key, each]) => [key, cleanStatus(each)]);
  return filtered(Object.fromEntries(entries), (key, each) => !statusNoise.has(key) && !isEmpty(each));
}

/** Removes, in place, what admission adds to every pod, and the conditions that say nothing new. */
function cleanPod({ spec, status }: Pod): void {
  const isOwn = ({ name }: { name: string }) => !tokenVolume.test(name);
  const orUnset = <T>(items: T[] | undefined) => (items?.length ? items : undefined);
  spec.volumes = orUnset(spec.volumes?.filter(isOwn));
  for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
    container.volumeMounts = orUnset(container.volumeMounts?.filter(isOwn));
  }
  spec.tolerations = orUnset(
    spec.tolerations?.filter(
      ({ key = '', tolerationSeconds }) =>
        !defaultToleration.test(key) || tolerationSeconds !== defaultTolerationSeconds,
    ),
  );
  if (spec.priority === 0) Object.assign(spec, { priority: undefined, preemptionPolicy: undefined });
  if (status)
    status.conditions = status.conditions?.filter(({ type, message }) => message && type !== 'ContainersReady');
}

const copyOf = <T>(value: T): T => JSON.parse(JSON.stringify(value));

export function manifestOf(object: KubeObject): Manifest {
  const { kind = '', metadata } = object;
  const builtIn = resources.find((each) => each.kind === kind);
  const apiVersion = object.apiVersion ?? (builtIn ? groupVersion(builtIn) : '');
  const annotations = filtered(metadata.annotations ?? {}, (name) => !annotationNoise.test(name));
  const isKept = (key: string, value: unknown) => !metadataNoise.includes(key) && !isEmpty(value);
  const draft = copyOf({ ...object, apiVersion, kind, metadata: filtered({ ...metadata, annotations }, isKept) });
  if (kind === 'Pod') cleanPod(draft as unknown as Pod);

  const { status, ...manifest }: Manifest = copyOf(draft);
  if (kind === 'Service' && manifest.spec)
    manifest.spec = filtered(manifest.spec, (key) => !serviceNoise.includes(key));
  if (!kindsWithDefaults.has(kind) && JSON.stringify(manifest).length <= maxLengthToStrip) stripDefaults(manifest);
  const shownStatus = cleanStatus(status);
  return isEmpty(shownStatus) ? manifest : { ...manifest, status: shownStatus };
}

interface Workload {
  spec?: { template?: PodTemplateSpec; jobTemplate?: Workload };
}

export function podTemplateOf(object: object): PodSpec | undefined {
  const { spec } = object as Workload;
  return (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
}

/** A pod's manifest, with only the fields and containers of its spec that differ from the template. */
export function withoutTemplate(pod: Manifest, template: PodSpec): Manifest {
  const isInTemplate = (container: Container) => template.containers?.some((each) => deepEqual(each, container));
  const containers = ((pod.spec?.containers ?? []) as Container[]).filter((each) => !isInTemplate(each));
  const differs = (key: string, value: unknown) => !isEmpty(value) && !deepEqual(value, template[key as keyof PodSpec]);
  return { ...pod, spec: filtered({ ...pod.spec, containers }, differs) };
}
