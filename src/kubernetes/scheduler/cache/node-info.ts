// A node with its pods and their aggregated requests. Upstream: pkg/scheduler/framework NodeInfo.
//
// Invariants: requested, nonZeroRequested and usedPorts always match `pods`. Adding or removing a pod costs O(its
// size), never O(pods). Every change to the node or its pods increments `generation`.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import { addResources, parseResources, podRequests, type Resources } from './resources.ts';

export interface PodInfo {
  pod: Pod;
  requests: Resources;
  nonZeroRequests: Resources;
}

/** Cached per pod object, because preemption dry runs add and remove the same pods repeatedly. */
const infos = new WeakMap<Pod, PodInfo>();

function infoOf(pod: Pod): PodInfo {
  return getOrInsert(infos, pod, () => ({
    pod,
    requests: podRequests(pod),
    nonZeroRequests: podRequests(pod, { nonZero: true }),
  }));
}

export class NodeInfo {
  generation = 0;
  /** The position in the cache's node list. */
  index = -1;
  /** Copied from the Node, since it is read on the hot path. */
  name = '';
  node: Node | undefined;
  pods = new Map<string, PodInfo>();
  /** Pods with any inter-pod affinity or anti-affinity. */
  podsWithAffinity = new Set<PodInfo>();
  /** Pods with required anti-affinity, against which incoming pods must be checked. */
  podsWithAntiAffinity = new Set<PodInfo>();
  requested: Resources = new Map();
  nonZeroRequested: Resources = new Map();
  allocatable: Resources = new Map();
  /** "ip|protocol|port" -> how many pods use it. */
  usedPorts = new Map<string, number>();
  /** Image name -> bytes. */
  images = new Map<string, number>();

  setNode(node: Node): void {
    this.generation++;
    this.node = node;
    this.name = node.metadata.name;
    this.allocatable = parseResources(node.status?.allocatable as Record<string, string> | undefined);
    this.images = new Map();
    for (const image of node.status?.images ?? []) {
      for (const name of image.names ?? []) this.images.set(name, image.sizeBytes ?? 0);
    }
  }

  addPod(pod: Pod): void {
    const uid = pod.metadata.uid ?? '';
    this.removePod(uid);
    this.generation++;
    const info = infoOf(pod);
    this.pods.set(uid, info);
    const { podAffinity, podAntiAffinity } = pod.spec.affinity ?? {};
    if (podAffinity || podAntiAffinity) this.podsWithAffinity.add(info);
    if ((podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).length > 0) {
      this.podsWithAntiAffinity.add(info);
    }
    addResources(this.requested, info.requests);
    addResources(this.nonZeroRequested, info.nonZeroRequests);
    for (const port of hostPorts(pod)) this.usedPorts.set(port, (this.usedPorts.get(port) ?? 0) + 1);
  }

  /** Returns whether the pod was on this node. */
  removePod(uid: string): boolean {
    const info = this.pods.get(uid);
    if (!info) return false;
    this.generation++;
    this.pods.delete(uid);
    this.podsWithAffinity.delete(info);
    this.podsWithAntiAffinity.delete(info);
    addResources(this.requested, info.requests, -1);
    addResources(this.nonZeroRequested, info.nonZeroRequests, -1);
    for (const port of hostPorts(info.pod)) {
      const left = (this.usedPorts.get(port) ?? 1) - 1;
      if (left > 0) this.usedPorts.set(port, left);
      else this.usedPorts.delete(port);
    }
    return true;
  }

  /** A copy for dry runs. */
  clone(): NodeInfo {
    const copy = new NodeInfo();
    copy.node = this.node;
    copy.name = this.name;
    copy.allocatable = this.allocatable;
    copy.images = this.images;
    copy.pods = new Map(this.pods);
    copy.podsWithAffinity = new Set(this.podsWithAffinity);
    copy.podsWithAntiAffinity = new Set(this.podsWithAntiAffinity);
    copy.requested = new Map(this.requested);
    copy.nonZeroRequested = new Map(this.nonZeroRequested);
    copy.usedPorts = new Map(this.usedPorts);
    return copy;
  }
}

/** The host ports a pod claims, as "ip|protocol|port". */
export function hostPorts(pod: Pod): string[] {
  const ports: string[] = [];
  const sidecars = (pod.spec.initContainers ?? []).filter((init) => init.restartPolicy === 'Always');
  for (const container of [...pod.spec.containers, ...sidecars]) {
    for (const port of container.ports ?? []) {
      if (port.hostPort) ports.push(`${port.hostIP || '0.0.0.0'}|${port.protocol ?? 'TCP'}|${port.hostPort}`);
    }
  }
  return ports;
}
