// Measures a replay's Service or workload with the experiments' own meter.
//
// An experiment sees every change at its exact time. This takes samples, so its durations are approximate, and more so
// during a fast-forward.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { canServe } from '../../../cluster/availability.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { Meter, type Snapshot } from '../../../experiments/whatif/experiment/meter.ts';
import { servingTime } from '../../../experiments/whatif/experiment/serving-time.ts';
import type { Measurement } from '../../../experiments/whatif/experiment/timeline.ts';
import { resourceOf, type Workload } from '../../../experiments/whatif/experiment/workloads.ts';
import type { Network } from '../../../experiments/whatif/network/policies.ts';
import { keyOf } from '../../../experiments/whatif/scenario.ts';
import {
  endpointSlices,
  networkPolicies,
  nodes,
  pods,
  RestClient,
  replicaSets,
  services,
} from '../../../kubernetes/client/index.ts';
import { type Commands, LiveActivity, type PendingWork } from './live-activity.ts';
import { LiveJudge } from './live-judge.ts';
import type { ReplayPlan } from './plan.ts';
import { nodeProcesses, servingOn } from './serving-pods.ts';

type Target = Pick<Cluster, 'clock' | 'config' | 'fetch' | 'inspect' | 'pendingWork' | 'processes' | 'trace'>;
type Objects = Pick<Snapshot, 'nodes' | 'pods' | 'replicaSets' | 'endpointSlices'> &
  Omit<Network, 'pods'> & {
    /** Those of the column's kind, if it is a workload. */
    workloads: readonly Workload[];
  };

export interface LiveState {
  /** Cluster seconds since the measurement began. */
  seconds: number;
  working: number;
  hasDeadTraffic: boolean;
  soFar: Measurement;
  /** With the verdict that an experiment would give if it ended now. */
  outcome: Measurement;
  /** Some workload's pods are being replaced without end. */
  hasCycle: boolean;
  /** How often a pod has begun or ceased to serve. */
  servingChanges: number;
  /** The pod that has just begun to serve. */
  startedPod?: string | undefined;
  /** Nothing more happens by itself. It becomes false again if the user changes something. */
  isFinished: boolean;
  /** The next date at which a pod may begin to serve or the replay may finish. No component acts at either. */
  nextTime: number;
}

const sampleIntervalMs = 100;
/** A process that is killed or frozen during a request never responds. */
const responseTimeoutMs = 2000;
/** Every later sample is compared with the first, so that one waits much longer. */
const firstResponseTimeoutMs = 30_000;
/** For how many cluster ms a pod counts as having just begun to serve. */
const justStartedMs = 1500;
/** How much later than its `servingTime` a pod may be seen to serve. */
const servingMarginMs = 3000;
const measuredKinds = ['Pod', 'EndpointSlice', 'Node', 'Service', 'NetworkPolicy'];

export class LiveOutcome {
  readonly #cluster: Target;
  readonly #plan: ReplayPlan;
  readonly #timers: Clock;
  readonly #client: RestClient;
  /** The UIDs of the pods that serve, by node. */
  readonly #serving = new Map<string, string[]>();
  #objects: Objects = {
    nodes: [],
    pods: [],
    replicaSets: [],
    endpointSlices: [],
    services: [],
    networkPolicies: [],
    workloads: [],
  };
  /** The pods of all namespaces before the disruption. As in an experiment, they stand for the Service's clients. */
  #clients: Network['pods'] = [];
  #isStale = false;
  #written: { kind: string; name: string }[] = [];
  #servingChanges = 0;
  #lastStart: { pod: string; time: number } | undefined;

  /** `timers` must also run while the cluster is paused. */
  constructor(cluster: Target, plan: ReplayPlan, timers: Clock) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#timers = timers;
    this.#client = new RestClient({ fetch: cluster.fetch, server: '', userAgent: 'whatif' });
  }

  /**
   * Resolves once it knows the state before the disruption, and then reports until `signal` aborts. `commands` are the
   * disruption's, once it has been injected.
   */
  async start(
    signal: AbortSignal,
    report: (state: LiveState) => void,
    commands: () => Commands | undefined,
  ): Promise<void> {
    const plan = this.#plan;
    const { object, workloads } = plan;
    const unsubscribe = this.#cluster.trace.subscribe((events) => {
      const written = events.flatMap(({ gate, subject }) => (gate === 'committed' && subject ? subject : []));
      this.#isStale ||= written.some(({ kind }) => kind === object.kind || measuredKinds.includes(kind));
      this.#written.push(...written);
    });
    signal.addEventListener('abort', unsubscribe);
    this.#clients = (await this.#client.list(pods, '', { signal })).items;
    this.#objects = await this.#list(signal);
    const serving = await this.#readServing(firstResponseTimeoutMs);
    const before = { ...this.#objects, network: this.#network(), isServing: (uid: string) => serving.has(uid) };
    const columns = { services: object.kind === 'Service' ? [object] : [], workloads };
    const startTime = this.#now();
    const meter = new Meter(columns, before, () => this.#now());
    meter.expectScaling(plan.disruptions);
    const now = () => this.#cluster.clock.now();
    const judge = new LiveJudge(plan, meter, () => this.#objects.workloads);
    const activity = new LiveActivity({ plan, meter, judge, now, commands });
    const follow = async () => {
      while (!signal.aborted) {
        report(this.#stateOf(meter, judge, activity, startTime));
        await sleep(this.#timers, sampleIntervalMs, signal);
        // Read first, so that the sample has the effects of any work that ends meanwhile.
        const work = await this.#pendingWork();
        await this.#sample(meter, commands(), signal);
        this.#followSpecs(judge);
        activity.update(this.#written.splice(0), work);
      }
    };
    this.#followSpecs(judge);
    Promise.all([follow(), judge.watchPods(this.#client, this.#timers, signal)]).catch((error) => {
      if (!signal.aborted) throw error;
    });
  }

  #followSpecs({ cycles }: LiveJudge): void {
    const { nodes, replicaSets, workloads } = this.#objects;
    const { kind } = this.#plan.object;
    for (const node of nodes) cycles.observe('Node', node);
    for (const replicaSet of replicaSets) cycles.observe('ReplicaSet', replicaSet);
    if (kind !== 'Pod') for (const workload of workloads) cycles.observe(kind, workload);
  }

  #stateOf(meter: Meter, judge: LiveJudge, activity: LiveActivity, startTime: number): LiveState {
    const column = keyOf(this.#plan.object);
    const soFar = meter.peek(column);
    const endTime = activity.endTime();
    const date = this.#cluster.clock.now();
    const hasCycle = judge.cycles.running().length > 0;
    // No sample keeps up with a fast cycle.
    const isBehind = this.#isStale && canServe(this.#cluster) && !hasCycle;
    const starting = [...meter.pods.values()].filter(({ isServing }) => !isServing);
    const servingTimes = starting.flatMap(({ pod }) => servingTime(pod) ?? []);
    const upcoming = servingTimes.filter((time) => time + servingMarginMs > date);
    const start = this.#lastStart;
    return {
      seconds: Math.round((this.#now() - startTime) / 1000),
      working: meter.working(column),
      hasDeadTraffic: meter.hasDeadTraffic(column),
      soFar,
      outcome: activity.outcome(),
      hasCycle,
      servingChanges: this.#servingChanges,
      startedPod: start && this.#now() - start.time < justStartedMs ? start.pod : undefined,
      isFinished: endTime !== undefined && endTime <= date && !isBehind,
      nextTime: Math.min(endTime ?? date, ...upcoming),
    };
  }

  async #sample(meter: Meter, commands: Commands | undefined, signal: AbortSignal): Promise<void> {
    const previous = this.#objects;
    if (this.#isStale && canServe(this.#cluster)) {
      this.#isStale = false;
      const listed = await this.#inTime(this.#list(signal), responseTimeoutMs);
      if (listed) this.#objects = listed;
      else this.#isStale = true;
    }
    // Read last, or a pod that has just become an endpoint would seem not to serve.
    const serving = await this.#readServing(responseTimeoutMs);

    const current = this.#objects;
    if (current !== previous) {
      // A new pod is matched with the Services' selectors once, so those come first.
      meter.setNetwork(this.#network());
      applyChanges(meter, previous, current);
    }
    for (const [uid, { pod, isServing }] of meter.pods) {
      if (isServing === serving.has(uid)) continue;
      this.#servingChanges++;
      this.#lastStart = isServing ? undefined : { pod: pod.metadata.name, time: this.#now() };
      meter.setServing(uid, !isServing);
    }
    const lost = nodeProcesses(this.#cluster).filter(({ state }) => state !== 'running');
    meter.setNodes(new Set(lost.map(({ name }) => name)), commands?.drainedNodes() ?? new Set());
  }

  #network(): Network {
    return { ...this.#objects, pods: this.#clients };
  }

  async #list(signal: AbortSignal): Promise<Objects> {
    const { kind, namespace } = this.#plan.object;
    const [nodeList, podList, sliceList, serviceList, policyList] = await Promise.all([
      this.#client.list(nodes, '', { signal }),
      this.#client.list(pods, namespace, { signal }),
      this.#client.list(endpointSlices, namespace, { signal }),
      this.#client.list(services, '', { signal }),
      this.#client.list(networkPolicies, '', { signal }),
    ]);
    // After the pods, so that it has the owner of each.
    const setList = await this.#client.list(replicaSets, namespace, { signal });
    const workloadList =
      kind === 'Service' ? undefined : await this.#client.list(resourceOf(kind), namespace, { signal });
    return {
      workloads: workloadList?.items ?? [],
      nodes: nodeList.items,
      pods: podList.items,
      endpointSlices: sliceList.items,
      replicaSets: setList.items,
      services: serviceList.items,
      networkPolicies: policyList.items,
    };
  }

  async #readServing(timeoutMs: number): Promise<Set<string>> {
    const reads = nodeProcesses(this.#cluster).map(async ({ name, state }) => {
      if (state !== 'running') return void this.#serving.delete(name);
      const uids = await this.#inTime(servingOn(this.#cluster, name), timeoutMs);
      if (uids) this.#serving.set(name, uids);
    });
    await Promise.all(reads);
    return new Set([...this.#serving.values()].flat());
  }

  async #pendingWork(): Promise<PendingWork> {
    const request = this.#cluster.pendingWork?.();
    const timers = request && (await this.#inTime(request, responseTimeoutMs));
    // A component that is held at a gate has work, but no timer.
    return { timers: timers ?? [], mayHaveMore: !timers || this.#cluster.clock.paused };
  }

  /** Undefined if the request fails or takes too long. */
  #inTime<T>(request: Promise<T>, timeoutMs: number): Promise<T | undefined> {
    return new Promise((resolve) => {
      const cancel = this.#timers.after(timeoutMs, () => resolve(undefined));
      void request.then(resolve, () => resolve(undefined)).finally(cancel);
    });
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
