// Measures one Service, port by port. A change to a pod costs one step for each port, and a change to an EndpointSlice
// one for each of the Service's endpoints.

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { EndpointSlice, Node, Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { selectorFromSet, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import type { Network } from '../network/policies.ts';
import { isReachable } from '../network/reachability.ts';
import { endpointsInUse } from './endpoints-in-use.ts';
import { type Measurement, type Sample, Timeline, worstOf } from './timeline.ts';

export interface EndpointPod {
  readonly pod: Pod;
  readonly isServing: boolean;
  /** Its workload did not work before the disruption, so the traffic that it drops is not the disruption's doing. */
  readonly isFromBrokenWorkload: boolean;
}

/** The endpoints in use, as pod UIDs. */
interface Port {
  name: string;
  all: ReadonlySet<string>;
  serving: Set<string>;
  dead: Set<string>;
}

export class ServiceMeter {
  #service: Service;
  #network: Network;
  readonly #pods: ReadonlyMap<string, EndpointPod>;
  readonly #slices = new Map<string, EndpointSlice>();
  readonly #ports = new Map<string, Port>();
  readonly #timelines = new Map<string, Timeline>();
  /** The UIDs of the working pods that the selector matches. */
  readonly #candidates = new Set<string>();
  /** Whether requests get through, by port name and pod UID. */
  readonly #reachable = new Map<string, boolean>();
  /** The ports that worked before the disruption. The others are not judged, so they have no dead traffic either. */
  readonly #judgedPorts = new Set<string>();
  #runningNodes: readonly Node[] = [];
  /** Under internalTrafficPolicy Local: the nodes whose clients could use the Service before the disruption. */
  #servedNodes: readonly Node[] = [];
  /** Those of them that have clients now. */
  #localNodes: readonly Node[] = [];

  /** `pods` is by UID, and its owner keeps it up to date. */
  constructor(service: Service, network: Network, pods: ReadonlyMap<string, EndpointPod>) {
    this.#service = service;
    this.#network = network;
    this.#pods = pods;
  }

  selects({ metadata }: Pod): boolean {
    const { metadata: own, spec } = this.#service;
    if (!spec?.selector || metadata.namespace !== own.namespace) return false;
    return selectorMatches(selectorFromSet(spec.selector), metadata.labels);
  }

  /** The working endpoints of the port that has the fewest. */
  get working(): number {
    return Math.min(...[...this.#ports.values()].map(({ serving }) => serving.size));
  }

  get hasDeadTraffic(): boolean {
    return [...this.#ports.values()].some(({ dead }) => dead.size > 0);
  }

  /** Takes the present state as the one before the disruption. Nothing is recorded until then. */
  start(slices: readonly EndpointSlice[], nodes: readonly Node[], now: number): void {
    for (const slice of slices) this.#slices.set(slice.metadata.name, slice);
    this.#runningNodes = nodes;
    this.#selectEndpoints();
    for (const [name, port] of this.#ports) {
      if (port.serving.size > 0) this.#judgedPorts.add(name);
      for (const uid of port.all) this.#classify(uid, port);
    }
    if (this.#service.spec?.internalTrafficPolicy === 'Local') {
      const served = this.#nodesOf([...this.#ports.values()].flatMap(({ serving }) => [...serving]));
      this.#servedNodes = nodes.filter(({ metadata }) => served.has(metadata.name));
      this.#localNodes = this.#servedNodes;
    }
    for (const [name, port] of this.#ports) this.#timelines.set(name, new Timeline(this.#sampleOf(port), now));
  }

  expectLoss(pods: number): void {
    for (const timeline of this.#timelines.values()) timeline.expectLoss(pods);
  }

  setSlice(slice: EndpointSlice, isDeleted: boolean, now: number): void {
    if (isDeleted) this.#slices.delete(slice.metadata.name);
    else this.#slices.set(slice.metadata.name, slice);
    this.#selectEndpoints();
    this.#record(now);
  }

  setNetwork(service: Service, network: Network, now: number): void {
    this.#network = network;
    this.setService(service, now);
  }

  setService(service: Service, now: number): void {
    this.#service = service;
    for (const uid of this.#candidates) if (!this.selects(this.#pods.get(uid)!.pod)) this.#candidates.delete(uid);
    this.#reachable.clear();
    this.#ports.clear();
    this.#selectEndpoints();
    this.#record(now);
  }

  /** `withClients` are the running nodes that are not being drained. */
  setNodes(running: readonly Node[], withClients: ReadonlySet<string>, now: number): void {
    this.#runningNodes = running;
    this.#localNodes = this.#servedNodes.filter(({ metadata }) => withClients.has(metadata.name));
    this.#selectEndpoints();
    this.#record(now);
  }

  /** Call it when a selected pod starts or stops serving or working. */
  setPod(uid: string, isWorking: boolean, now: number): void {
    if (isWorking) this.#candidates.add(uid);
    else this.#candidates.delete(uid);
    for (const port of this.#ports.values()) if (port.all.has(uid)) this.#classify(uid, port);
    this.#record(now);
  }

  /** The worst port. One that had no endpoint from the start is unaffected. */
  measure(now: number): Measurement {
    return worstOf([...this.#timelines.values()].map((timeline) => timeline.measure(now)));
  }

  #selectEndpoints(): void {
    for (const [name, all] of endpointsInUse(this.#service, [...this.#slices.values()], this.#runningNodes)) {
      const port: Port = { name, all, serving: new Set(), dead: new Set() };
      for (const uid of all) this.#classify(uid, port);
      this.#ports.set(name, port);
    }
  }

  #classify(uid: string, { name, serving, dead }: Port): void {
    const pod = this.#pods.get(uid);
    serving.delete(uid);
    dead.delete(uid);
    if (pod && !this.#reaches(name, pod.pod)) {
      if (this.#judgedPorts.has(name)) dead.add(uid);
    } else if (pod?.isServing) serving.add(uid);
    else if (!pod?.isFromBrokenWorkload) dead.add(uid);
  }

  #reaches(port: string, pod: Pod): boolean {
    const key = `${port}/${pod.metadata.uid}`;
    return getOrInsert(this.#reachable, key, () => isReachable(this.#network, this.#service, port, pod));
  }

  #record(now: number): void {
    for (const [name, port] of this.#ports) this.#timelines.get(name)?.record(this.#sampleOf(port), now);
  }

  #sampleOf({ serving, dead }: Port): Sample {
    const served = this.#localNodes.length > 0 ? this.#nodesOf(serving) : undefined;
    return {
      working: serving.size,
      candidates: this.#candidates.size,
      hasDeadTraffic: dead.size > 0,
      strandsClients: this.#localNodes.some(({ metadata }) => !served?.has(metadata.name)),
    };
  }

  #nodesOf(uids: Iterable<string>): Set<string | undefined> {
    return new Set(Array.from(uids, (uid) => this.#pods.get(uid)?.pod.spec.nodeName));
  }
}
