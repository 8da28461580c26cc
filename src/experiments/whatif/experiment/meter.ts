// Measures every column while a disruption unfolds. It is told of each change, and never lists the objects again. It
// knows no `World`, so it can also follow a real cluster.

import type { EndpointSlice, Node, Pod, ReplicaSet, Service } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import type { Network } from '../network/policies.ts';
import type { Disruption } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { Owners } from './owners.ts';
import { ServiceMeter } from './service-meter.ts';
import { type Measurement, Timeline } from './timeline.ts';
import { objectKey } from './workloads.ts';

/** The cluster before the disruption. */
export interface Snapshot {
  nodes: readonly Node[];
  pods: readonly Pod[];
  replicaSets: readonly ReplicaSet[];
  network: Network;
  endpointSlices: readonly EndpointSlice[];
  isServing(podUid: string): boolean;
}

export interface TrackedPod {
  pod: Pod;
  /** `keyOf` its workload. */
  readonly workload: string;
  readonly services: readonly ServiceMeter[];
  isServing: boolean;
  hasBeenReady: boolean;
  /** Its workload had no working pod before the disruption. */
  isFromBrokenWorkload: boolean;
}

interface WorkloadMeter {
  /** Pod UIDs. */
  working: Set<string>;
  timeline?: Timeline;
}

export class Meter {
  readonly #now: () => number;
  readonly #nodes: readonly Node[];
  readonly #owners: Owners;
  readonly #pods = new Map<string, TrackedPod>();
  readonly #workloads = new Map<string, WorkloadMeter>();
  readonly #services = new Map<string, ServiceMeter>();
  readonly #brokenWorkloads = new Set<string>();

  constructor(columns: Pick<Scenario, 'workloads' | 'services'>, before: Snapshot, now: () => number) {
    this.#now = now;
    this.#nodes = before.nodes;
    this.#owners = new Owners(before.replicaSets);
    for (const workload of columns.workloads) this.#workloads.set(keyOf(workload), { working: new Set() });
    const services = new Map(before.network.services.map((service) => [objectKey('Service', service), service]));
    for (const key of columns.services.map(keyOf)) {
      const service = services.get(key);
      if (service) this.#services.set(key, new ServiceMeter(service, before.network, this.#pods));
      // A Service that admission refused never has a working pod.
      else this.#workloads.set(key, { working: new Set() });
    }
    for (const pod of before.pods) {
      this.setPod(pod);
      this.setServing(pod.metadata.uid!, before.isServing(pod.metadata.uid!));
    }

    for (const [key, workload] of this.#workloads) {
      workload.timeline = new Timeline(sampleOf(workload), now());
      if (workload.working.size === 0) this.#brokenWorkloads.add(key);
    }
    for (const pod of this.#pods.values()) pod.isFromBrokenWorkload = this.#brokenWorkloads.has(pod.workload);
    const slices = Map.groupBy(before.endpointSlices, serviceOf);
    for (const [key, service] of this.#services) service.start(slices.get(key) ?? [], before.nodes, now());
  }

  /** The pods that exist, by UID. */
  get pods(): ReadonlyMap<string, Readonly<TrackedPod>> {
    return this.#pods;
  }

  /** How many working pods a column has now. */
  working(column: string): number {
    return this.#workloads.get(column)?.working.size ?? this.#services.get(column)?.working ?? 0;
  }

  /** Whether a pod, which may be gone, is one of a workload's or is selected by a Service. */
  belongsTo(pod: Pod, column: string): boolean {
    return this.#services.get(column)?.selects(pod) ?? this.#owners.workloadOf(pod) === column;
  }

  /** To be scaled down to the desired number is no reduction. Call it before the disruptions. */
  expectScaling(disruptions: readonly Disruption[]): void {
    for (const { workload, replicas } of disruptions.filter((each) => each.type === 'scaleToMinimum')) {
      const measured = this.#workloads.get(keyOf(workload));
      if (!measured) continue;
      const { working, timeline } = measured;
      const surplus = Math.max(working.size - replicas, 0);
      timeline?.expectLoss(surplus);
      const services = new Set([...working].flatMap((uid) => this.#pods.get(uid)!.services));
      for (const service of services) service.expectLoss(surplus);
    }
  }

  /** Call it before the ReplicaSet's pods are set. */
  setReplicaSet(replicaSet: ReplicaSet): void {
    this.#owners.add(replicaSet);
  }

  setPod(pod: Pod): void {
    const tracked = this.#pods.get(pod.metadata.uid!) ?? this.#track(pod);
    tracked.pod = pod;
    if (tracked.hasBeenReady || !isReady(pod)) return;
    tracked.hasBeenReady = true;
    this.#count(tracked);
  }

  removePod(uid: string): void {
    this.setServing(uid, false);
    this.#pods.delete(uid);
  }

  setServing(uid: string, isServing: boolean): void {
    const tracked = this.#pods.get(uid);
    if (!tracked || tracked.isServing === isServing) return;
    tracked.isServing = isServing;
    this.#count(tracked);
  }

  setSlice(slice: EndpointSlice, isDeleted: boolean): void {
    this.#services.get(serviceOf(slice))?.setSlice(slice, isDeleted, this.#now());
  }

  /** Call it before the pods that only its new selector matches are set. */
  setService(service: Service): void {
    this.#services.get(objectKey('Service', service))?.setService(service, this.#now());
  }

  /** Call it when a Service or a NetworkPolicy may have been edited. */
  setNetwork(network: Network): void {
    for (const service of network.services) {
      this.#services.get(objectKey('Service', service))?.setNetwork(service, network, this.#now());
    }
  }

  /** A lost node's kube-proxy forwards nothing, and neither a lost nor a drained node has clients. */
  setNodes(lost: ReadonlySet<string>, drained: ReadonlySet<string>): void {
    const running = this.#nodes.filter(({ metadata }) => !lost.has(metadata.name));
    const withClients = new Set(running.map(({ metadata }) => metadata.name).filter((name) => !drained.has(name)));
    for (const service of this.#services.values()) service.setNodes(running, withClients, this.#now());
  }

  /** Whether a Service's traffic goes to a pod that does not serve, now. */
  hasDeadTraffic(column: string): boolean {
    return this.#services.get(column)?.hasDeadTraffic ?? false;
  }

  /** What has happened to a column so far. */
  peek(column: string): Measurement {
    const measured = this.#services.get(column) ?? this.#workloads.get(column)?.timeline;
    if (!measured) throw new Error(`${column} is not a column`);
    return measured.measure(this.#now());
  }

  #track(pod: Pod): TrackedPod {
    const workload = this.#owners.workloadOf(pod);
    const tracked = {
      pod,
      workload,
      services: [...this.#services.values()].filter((service) => service.selects(pod)),
      isServing: false,
      hasBeenReady: false,
      isFromBrokenWorkload: this.#brokenWorkloads.has(workload),
    };
    this.#pods.set(pod.metadata.uid!, tracked);
    return tracked;
  }

  #count(tracked: TrackedPod): void {
    const uid = tracked.pod.metadata.uid!;
    const isWorking = tracked.isServing && tracked.hasBeenReady;
    for (const service of tracked.services) service.setPod(uid, isWorking, this.#now());
    const workload = this.#workloads.get(tracked.workload);
    if (!workload) return;
    if (isWorking) workload.working.add(uid);
    else workload.working.delete(uid);
    workload.timeline?.record(sampleOf(workload), this.#now());
  }
}

const sampleOf = ({ working }: WorkloadMeter) => ({ working: working.size, candidates: working.size });

function serviceOf({ metadata }: EndpointSlice): string {
  const name = metadata.labels?.['kubernetes.io/service-name'] ?? '';
  return keyOf({ kind: 'Service', namespace: metadata.namespace, name });
}
