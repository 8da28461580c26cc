// Derives the cluster view's model from API objects: pod names, Service endpoints and node allocation.

import type { EndpointSlice, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { keyOf, type PodView, viewPod } from '../../state/kube.ts';

export interface PodBlock {
  key: string;
  uid: string;
  pod: Pod;
  view: PodView;
  /** The workload's name and the pod's unique suffix. */
  owner: string;
  rest: string;
}

export interface ServiceView {
  key: string;
  service: Service;
  endpoints: { pod: string; ready: boolean }[];
  ready: number;
}

/** Safe to cache, because objects are immutable. */
const blocks = new WeakMap<Pod, PodBlock>();

export function blockOf(pod: Pod): PodBlock {
  const known = blocks.get(pod);
  if (known) return known;
  const block = { key: keyOf(pod), uid: pod.metadata.uid ?? keyOf(pod), pod, view: viewPod(pod), ...nameOf(pod) };
  blocks.set(pod, block);
  return block;
}

const templateHashSuffix = /-[a-z0-9]{6,10}$/;
/** A CronJob names its Jobs after the minute they were due. */
const scheduledMinuteSuffix = /-\d{8}$/;

/** The workload's name and the pod's unique suffix. */
function nameOf(pod: Pod): { owner: string; rest: string } {
  const name = pod.metadata.name;
  const owner = pod.metadata.ownerReferences?.find((each) => each.controller);
  if (!owner) return { owner: name, rest: '' };
  const hash = pod.metadata.labels?.['pod-template-hash'];
  let base = owner.name;
  if (hash && base.endsWith(`-${hash}`)) base = base.slice(0, -hash.length - 1);
  else if (owner.kind === 'ReplicaSet') base = base.replace(templateHashSuffix, '');
  else if (owner.kind === 'Job') base = base.replace(scheduledMinuteSuffix, '');
  return { owner: base, rest: name.startsWith(`${owner.name}-`) ? name.slice(owner.name.length + 1) : '' };
}

export function serviceViews(services: readonly Service[], slices: readonly EndpointSlice[]): ServiceView[] {
  const byService = new Map<string, EndpointSlice[]>();
  for (const slice of slices) {
    const key = `${slice.metadata.namespace}/${slice.metadata.labels?.['kubernetes.io/service-name']}`;
    byService.set(key, [...(byService.get(key) ?? []), slice]);
  }
  return services.map((service) => {
    const endpoints = (byService.get(keyOf(service)) ?? [])
      .flatMap((slice) => slice.endpoints ?? [])
      .filter((endpoint) => endpoint.targetRef?.kind === 'Pod')
      .map((endpoint) => ({
        pod: `${endpoint.targetRef?.namespace ?? service.metadata.namespace}/${endpoint.targetRef?.name}`,
        ready: endpoint.conditions?.ready !== false,
      }));
    return { key: keyOf(service), service, endpoints, ready: endpoints.filter((endpoint) => endpoint.ready).length };
  });
}

const factors: Record<string, number> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
};

const quantityPattern = /^(?<number>[\d.]+(?:e\d+)?)(?<suffix>[a-zA-Z]*)$/;

/** A quantity as a plain number, good enough for a bar ("250m" 0.25, "64Mi" 67108864). */
export function amount(quantity: string | number | undefined): number {
  const { number = '0', suffix = '' } = quantityPattern.exec(String(quantity ?? '0'))?.groups ?? {};
  return Number(number) * (factors[suffix] ?? 1);
}

/** Resource requests, in cores and bytes. */
export interface ResourceRequests {
  cpu: number;
  memory: number;
}

const requests = new WeakMap<Pod, ResourceRequests>();

function requestsOf(pod: Pod): ResourceRequests {
  const known = requests.get(pod);
  if (known) return known;
  const sum = (resource: string) =>
    pod.spec.containers.reduce((total, { resources }) => total + amount(resources?.requests?.[resource]), 0);
  const requested = { cpu: sum('cpu'), memory: sum('memory') };
  requests.set(pod, requested);
  return requested;
}

/** Total pod requests by node name. */
export function requestsByNode(pods: Iterable<Pod>): ReadonlyMap<string, ResourceRequests> {
  const nodes = new Map<string, ResourceRequests>();
  for (const pod of pods) {
    const phase = pod.status?.phase;
    if (!pod.spec.nodeName || phase === 'Succeeded' || phase === 'Failed') continue;
    const { cpu, memory } = requestsOf(pod);
    const node = nodes.get(pod.spec.nodeName);
    if (node) {
      node.cpu += cpu;
      node.memory += memory;
    } else nodes.set(pod.spec.nodeName, { cpu, memory });
  }
  return nodes;
}

/** The requested fraction of an allocatable resource, from 0 to 1. */
export function shareOf(requested: number | undefined, allocatable: string | undefined): number {
  const all = amount(allocatable);
  return all === 0 ? 0 : Math.min(1, (requested ?? 0) / all);
}
