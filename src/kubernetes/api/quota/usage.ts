// ResourceQuota evaluators: the `hard` resource names of each kind, and an object's usage of them
// (pkg/quota/v1/evaluator/core, apiserver/pkg/quota/v1/generic). Shared by admission, which charges, and by the
// controller, which recounts.

import type { PersistentVolumeClaim, Pod, ResourceV1ResourceClaim, Service } from '../generated/types.ts';
import { compareQuantity, parseQuantity, type Quantity, quantityOf, quantityValue, subQuantity } from '../quantity.ts';
import type { GroupResource } from '../status.ts';
import { parseTime } from '../time.ts';
import { type Amounts, addTo, podAmounts } from './pod-resources.ts';

/** Amounts by the names that a quota's `hard` uses. */
export type Usage = Amounts;

const one = quantityOf(1);
const zero = quantityOf(0);
const core = (resource: string): GroupResource => ({ group: '', resource });

// Maps names in a quota's `hard` to the core resource that they count. The object counts among them predate the
// count/<plural>.<group> syntax.
const countedResourceByName: Record<string, string> = {
  pods: 'pods',
  cpu: 'pods',
  memory: 'pods',
  'ephemeral-storage': 'pods',
  'requests.cpu': 'pods',
  'requests.memory': 'pods',
  'requests.ephemeral-storage': 'pods',
  'limits.cpu': 'pods',
  'limits.memory': 'pods',
  'limits.ephemeral-storage': 'pods',
  services: 'services',
  'services.nodeports': 'services',
  'services.loadbalancers': 'services',
  persistentvolumeclaims: 'persistentvolumeclaims',
  'requests.storage': 'persistentvolumeclaims',
  configmaps: 'configmaps',
  secrets: 'secrets',
  replicationcontrollers: 'replicationcontrollers',
  resourcequotas: 'resourcequotas',
};
const storageClassName = /\.storageclass\.storage\.k8s\.io\/(persistentvolumeclaims|requests\.storage)$/;

const deviceClassSuffix = '.deviceclass.resource.k8s.io/devices';
const deviceClaims: GroupResource = { group: 'resource.k8s.io', resource: 'resourceclaims' };
const maxDevicesPerClaim = 32;

// Kinds that are never counted: those that are not stored, and events.
const uncounted = new Set(['bindings', 'componentstatuses', 'events', 'events.events.k8s.io']);

/** Whether the name has a domain outside Kubernetes, like "example.com/gpu". */
const isExtended = (name: string): boolean => name.includes('/') && !name.includes('kubernetes.io/');

const countName = ({ group, resource }: GroupResource): string => `count/${resource}${group && `.${group}`}`;

/** The kind that a name of `hard` counts, or undefined if there is none. */
export function countedKind(name: string): GroupResource | undefined {
  if (name.startsWith('count/')) {
    const [resource = '', ...group] = name.slice('count/'.length).split('.');
    const kind = { group: group.join('.'), resource };
    return resource === '' || uncounted.has(countName(kind).slice('count/'.length)) ? undefined : kind;
  }
  if (Object.hasOwn(countedResourceByName, name)) return core(countedResourceByName[name] as string);
  if (storageClassName.test(name)) return core('persistentvolumeclaims');
  if (name.endsWith(deviceClassSuffix)) return deviceClaims;
  if (/^(requests\.)?hugepages-/.test(name)) return core('pods');
  return name.startsWith('requests.') && isExtended(name) ? core('pods') : undefined;
}

/** Those of `names` that count objects of a kind. */
export const namesOf = ({ group, resource }: GroupResource, names: readonly string[]): string[] =>
  names.filter((name) => {
    const kind = countedKind(name);
    return kind?.resource === resource && kind.group === group;
  });

/** What one object uses at cluster time `now` (ms). */
export function usageOf(kind: GroupResource, object: object, now: number): Usage {
  const usage: Usage = new Map([[countName(kind), one]]);
  if (countName(kind) === countName(deviceClaims)) deviceUsage(usage, object as ResourceV1ResourceClaim);
  if (kind.group !== '') return usage;
  switch (kind.resource) {
    case 'pods':
      podUsage(usage, object as Pod, now);
      break;
    case 'services':
      serviceUsage(usage, object as Service);
      break;
    case 'persistentvolumeclaims':
      claimUsage(usage, object as PersistentVolumeClaim);
      break;
    default:
      if (countedResourceByName[kind.resource] === kind.resource) usage.set(kind.resource, one);
  }
  return usage;
}

/** False for a terminal pod, or one past its deletion grace period (its node may be lost). */
function usesResources(pod: Pod, now: number): boolean {
  if (pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed') return false;
  return now <= (countedUntil(pod) ?? now);
}

/** The date after which a terminating pod no longer counts, even if it still exists. */
export function countedUntil({ metadata }: Pick<Pod, 'metadata'>): number | undefined {
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return undefined;
  return (parseTime(deletionTimestamp) ?? 0) + deletionGracePeriodSeconds * 1000;
}

function podUsage(usage: Usage, pod: Pod, now: number): void {
  if (!usesResources(pod, now)) return;
  usage.set('pods', one);
  for (const [name, quantity] of podAmounts(pod, 'requests')) {
    const isCompute = countedResourceByName[name] === 'pods' && name !== 'pods';
    const isHugePages = name.startsWith('hugepages-');
    if (isCompute || isHugePages) usage.set(name, quantity);
    if (isCompute || isHugePages || isExtended(name)) usage.set(`requests.${name}`, quantity);
  }
  for (const [name, quantity] of podAmounts(pod, 'limits'))
    if (countedResourceByName[`limits.${name}`] === 'pods') usage.set(`limits.${name}`, quantity);
}

function serviceUsage(usage: Usage, { spec }: Service): void {
  const ports = spec?.ports ?? [];
  const isLoadBalancer = spec?.type === 'LoadBalancer';
  const onlyExplicitNodePorts = isLoadBalancer && spec.allocateLoadBalancerNodePorts === false;
  const nodePorts = onlyExplicitNodePorts ? ports.filter(({ nodePort }) => nodePort) : ports;
  usage.set('services', one);
  usage.set('services.nodeports', isLoadBalancer || spec?.type === 'NodePort' ? quantityOf(nodePorts.length) : zero);
  usage.set('services.loadbalancers', isLoadBalancer ? one : zero);
}

function claimUsage(usage: Usage, { metadata, spec, status }: PersistentVolumeClaim): void {
  usage.set('persistentvolumeclaims', one);
  const storageClass = metadata.annotations?.['volume.beta.kubernetes.io/storage-class'] ?? spec?.storageClassName;
  const ofClass = (name: string) => `${storageClass}.storageclass.storage.k8s.io/${name}`;
  if (storageClass) usage.set(ofClass('persistentvolumeclaims'), one);
  const requested = spec?.resources?.requests?.['storage'];
  if (requested === undefined) return;
  const allocated = status?.allocatedResources?.['storage'];
  const larger = allocated !== undefined && compareQuantity(allocated, requested) > 0 ? allocated : requested;
  const size = wholeBytes(parseQuantity(larger));
  usage.set('requests.storage', size);
  if (storageClass) usage.set(ofClass('requests.storage'), size);
}

/** Counts devices by class, using the largest of a request's alternatives. */
function deviceUsage(usage: Usage, { spec }: ResourceV1ResourceClaim): void {
  for (const { exactly, firstAvailable = [] } of spec.devices?.requests ?? []) {
    const maxByClass = new Map<string, number>();
    for (const { deviceClassName, allocationMode, count = 1 } of exactly ? [exactly] : firstAvailable) {
      const devices = allocationMode === 'All' ? maxDevicesPerClaim : count;
      maxByClass.set(deviceClassName, Math.max(devices, maxByClass.get(deviceClassName) ?? 0));
    }
    for (const [name, devices] of maxByClass) addTo(usage, `${name}${deviceClassSuffix}`, quantityOf(devices));
  }
}

const wholeBytes = (quantity: Quantity): Quantity =>
  quantity.nanos % 1_000_000_000n === 0n ? quantity : quantityOf(quantityValue(quantity), quantity.format);

/** The usage by which `now` exceeds `before`. */
export function increase(now: Usage, before: Usage): Usage {
  const out: Usage = new Map();
  for (const [name, quantity] of now) {
    const more = subQuantity(quantity, before.get(name) ?? zero);
    if (more.nanos > 0n) out.set(name, more);
  }
  return out;
}

/** Whether two usages are the same amounts. */
export const sameUsage = (a: Usage, b: Usage): boolean =>
  a.size === b.size && [...a].every(([name, quantity]) => b.get(name)?.nanos === quantity.nanos);

/** Sums the objects' usage of the given names. Unused names are 0. */
export function totalUsage(
  kind: GroupResource,
  objects: Iterable<object>,
  names: readonly string[],
  now: number,
): Usage {
  const total: Usage = new Map(names.map((name) => [name, zero]));
  for (const object of objects)
    for (const [name, quantity] of usageOf(kind, object, now)) if (total.has(name)) addTo(total, name, quantity);
  return total;
}

const mustBeSpecified = ['cpu', 'limits.cpu', 'limits.memory', 'memory', 'requests.cpu', 'requests.memory'];

/**
 * The quota-limited resources that containers fail to specify: "limits.cpu for: a,b; memory for: c". Empty if there are
 * none, or the pod has pod-level resources.
 */
export function unspecifiedResources({ spec }: Pod, names: readonly string[]): string {
  if (Object.keys({ ...spec.resources?.requests, ...spec.resources?.limits }).length > 0) return '';
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  return mustBeSpecified
    .filter((key) => names.includes(key))
    .flatMap((key) => {
      const field = key.startsWith('limits.') ? 'limits' : 'requests';
      const name = key.replace(/^(requests|limits)\./, '');
      const omitting = containers.filter(({ resources }) => resources?.[field]?.[name] === undefined);
      if (omitting.length === 0) return [];
      const containerNames = omitting.map((container) => container.name).sort();
      return [`${key} for: ${containerNames.join(',')}`];
    })
    .join('; ');
}
