// Measures a replay's Service or workload with the experiments' own meter.
//
// An experiment sees every change at its exact time. This takes samples, so its durations are approximate, and more so
// during a fast-forward.

import { endpointSlices, nodes, pods, RestClient, replicaSets, services } from '../../../client/index.ts';
import { canServe } from '../../../cluster/availability.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { type Clock, sleep } from '../../../env/clock.ts';
import { monotonic } from '../../../lib/async/date-steps.ts';
import { Meter, type Snapshot } from '../../../whatif/experiment/meter.ts';
import type { Measurement } from '../../../whatif/experiment/timeline.ts';
import { keyOf } from '../../../whatif/scenario.ts';
import type { ReplayPlan } from './plan.ts';

type Target = Pick<Cluster, 'clock' | 'config' | 'fetch' | 'inspect' | 'processes' | 'trace'>;
type Objects = Pick<Snapshot, 'pods' | 'replicaSets' | 'endpointSlices'>;

export interface LiveState {
  /** Cluster seconds since the measurement began. */
  seconds: number;
  working: number;
  hasDeadTraffic: boolean;
  soFar: Measurement;
}

const sampleIntervalMs = 100;
/** A process that is killed or frozen during a request never responds. */
const responseTimeoutMs = 2000;
const measuredKinds = ['Pod', 'EndpointSlice'];

export class LiveOutcome {
  readonly #cluster: Target;
  readonly #plan: ReplayPlan;
  readonly #timers: Clock;
  readonly #client: RestClient;
  /** The UIDs of the pods that serve, by node. */
  readonly #serving = new Map<string, string[]>();
  #objects: Objects = { pods: [], replicaSets: [], endpointSlices: [] };
  #isStale = false;

  /** `timers` must also run while the cluster is paused. */
  constructor(cluster: Target, plan: ReplayPlan, timers: Clock) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#timers = timers;
    this.#client = new RestClient({ fetch: cluster.fetch, server: '', userAgent: 'whatif' });
  }

  /** Resolves once it knows the state before the disruption, and then reports until `signal` aborts. */
  async start(signal: AbortSignal, report: (state: LiveState) => void): Promise<void> {
    const { object, workloads } = this.#plan;
    const unsubscribe = this.#cluster.trace.subscribe((events) => {
      this.#isStale ||= events.some(
        ({ gate, subject }) => gate === 'committed' && measuredKinds.includes(subject?.kind ?? ''),
      );
    });
    signal.addEventListener('abort', unsubscribe);
    const [nodeList, serviceList] = await Promise.all([
      this.#client.list(nodes, '', { signal }),
      this.#client.list(services, object.namespace, { signal }),
    ]);
    this.#objects = await this.#list(signal);
    const serving = await this.#readServing();
    const before = { ...this.#objects, nodes: nodeList.items, services: serviceList.items };
    const columns = { services: object.kind === 'Service' ? [object] : [], workloads };
    const meter = new Meter(columns, { ...before, isServing: (uid) => serving.has(uid) }, () => this.#now());
    this.#follow(meter, signal, report).catch((error) => {
      if (!signal.aborted) throw error;
    });
  }

  async #follow(meter: Meter, signal: AbortSignal, report: (state: LiveState) => void): Promise<void> {
    const column = keyOf(this.#plan.object);
    const startTime = this.#now();
    while (!signal.aborted) {
      report({
        seconds: Math.round((this.#now() - startTime) / 1000),
        working: meter.working(column),
        hasDeadTraffic: meter.hasDeadTraffic(column),
        soFar: meter.peek(column),
      });
      await sleep(this.#timers, sampleIntervalMs, signal);
      await this.#sample(meter, signal);
    }
  }

  async #sample(meter: Meter, signal: AbortSignal): Promise<void> {
    const previous = this.#objects;
    if (this.#isStale && canServe(this.#cluster)) {
      this.#isStale = false;
      const listed = await this.#inTime(this.#list(signal));
      if (listed) this.#objects = listed;
      else this.#isStale = true;
    }
    // Read last, or a pod that has just become an endpoint would seem not to serve.
    const serving = await this.#readServing();

    const current = this.#objects;
    if (current !== previous) applyChanges(meter, previous, current);
    for (const uid of meter.pods.keys()) meter.setServing(uid, serving.has(uid));
    const lost = this.#nodes().filter(({ state }) => state !== 'running');
    const drained = this.#plan.disruptions.flatMap((each) => (each.type === 'drainNode' ? each.node : []));
    meter.setNodes(new Set(lost.map(({ name }) => name)), new Set(drained));
  }

  async #list(signal: AbortSignal): Promise<Objects> {
    const { namespace } = this.#plan.object;
    const [podList, sliceList] = await Promise.all([
      this.#client.list(pods, namespace, { signal }),
      this.#client.list(endpointSlices, namespace, { signal }),
    ]);
    // After the pods, so that it has the owner of each.
    const setList = await this.#client.list(replicaSets, namespace, { signal });
    return { pods: podList.items, endpointSlices: sliceList.items, replicaSets: setList.items };
  }

  async #readServing(): Promise<Set<string>> {
    const reads = this.#nodes().map(async ({ name, state }) => {
      if (state !== 'running') return void this.#serving.delete(name);
      const inspection = (await this.#inTime(this.#cluster.inspect(name))) as { serving?: string[] } | undefined;
      if (inspection?.serving) this.#serving.set(name, inspection.serving);
    });
    await Promise.all(reads);
    return new Set([...this.#serving.values()].flat());
  }

  /** Undefined if the request fails or takes too long. */
  #inTime<T>(request: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve) => {
      const cancel = this.#timers.after(responseTimeoutMs, () => resolve(undefined));
      void request.then(resolve, () => resolve(undefined)).finally(cancel);
    });
  }

  #nodes() {
    return this.#cluster.processes().filter(({ role }) => role === 'node');
  }

  #now(): number {
    return monotonic(this.#cluster.clock);
  }
}

function applyChanges(meter: Meter, previous: Objects, current: Objects): void {
  const uids = new Set([...current.pods, ...current.endpointSlices].map(({ metadata }) => metadata.uid));
  for (const { metadata } of previous.pods) if (!uids.has(metadata.uid)) meter.removePod(metadata.uid ?? '');
  for (const slice of previous.endpointSlices) if (!uids.has(slice.metadata.uid)) meter.setSlice(slice, true);
  for (const replicaSet of current.replicaSets) meter.setReplicaSet(replicaSet);
  for (const pod of current.pods) meter.setPod(pod);
  for (const slice of current.endpointSlices) meter.setSlice(slice, false);
}
