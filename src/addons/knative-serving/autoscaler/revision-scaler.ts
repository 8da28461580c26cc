// The autoscaling loop of one Revision: samples the load every second, decides every two, and requests a reconcile only
// when the plan changes. It stops while the Revision is idle at zero pods. Upstream:
// pkg/autoscaler/scaling/multiscaler.go.

import { type Cancel, every } from '../../../base/env/clock.ts';
import { instantOf, monotonic, skippedMs } from '../../../base/lib/async/date-steps.ts';
import type { AutoscalerReport, AutoscalerSample } from '../api/autoscaler-report.ts';
import { conditionOf } from '../api/conditions.ts';
import { labelKeys } from '../api/names.ts';
import type { Stat } from '../queue/protocol.ts';
import { Collector, type CollectorOptions } from './collector.ts';
import { Decider, type Decision } from './decider.ts';
import { isReachable, planScale, type ScalePlan, type ScaleTarget } from './scale-plan.ts';

const historyLength = 300;
const sampleIntervalMs = 1000;
const samplesPerDecision = 2;
/** The request rate that is recorded while requests are in flight but none has arrived. */
const minActiveRps = 0.001;

interface ScalerOptions extends CollectorOptions {
  enqueue(): void;
  log(line: string): void;
}

export class RevisionScaler {
  readonly collector: Collector;
  decision: Decision | undefined;
  readonly #options: ScalerOptions;
  readonly #history: AutoscalerSample[] = [];
  readonly #restartedAt: number | undefined;
  #target: ScaleTarget;
  #decider = new Decider();
  #inFlight = 0;
  /** The summary of the plan that was last reconciled. */
  #reconciled = '';
  #cancelTicks: Cancel | undefined;

  constructor(options: ScalerOptions, target: ScaleTarget) {
    this.#options = options;
    this.#target = target;
    this.collector = new Collector(options);
    const active = conditionOf(target.pa, 'Active');
    if (active && active.status !== 'False') this.#restartedAt = options.clusterClock.now();
    this.#start();
  }

  /** Takes the latest cached state, and returns the plan to carry out. */
  update(target: ScaleTarget): ScalePlan {
    this.#target = target;
    if (!this.#cancelTicks && target.replicas > 0) this.#start();
    const plan = this.#plan();
    this.#reconciled = this.#summarize(plan);
    return plan;
  }

  /** Takes an activator's report. If the last decision was for no pods, traffic triggers a new one at once. */
  receive(activator: string, stat: Stat): void {
    this.collector.report(activator, stat);
    if (stat.concurrency > 0 && !this.decision?.pods) this.#start();
  }

  report(since: number): AutoscalerReport {
    const { pa, settings } = this.#target;
    const { mode, adjustment, blocker } = this.#plan();
    return {
      namespace: pa.metadata.namespace ?? '',
      revision: pa.metadata.name,
      service: pa.metadata.labels?.[labelKeys.service],
      metric: settings.metric === 'rps' ? 'rps' : 'concurrency',
      mode,
      arithmetic: this.decision?.arithmetic,
      capacity: settings.capacity,
      target: settings.target,
      adjustment,
      blocker,
      history: this.#history.filter(({ time }) => time > since),
    };
  }

  stop(): void {
    this.#cancelTicks?.();
    this.#cancelTicks = undefined;
  }

  #start(): void {
    this.stop();
    let ticks = 0;
    const tick = () => {
      this.#sample();
      if (ticks++ % samplesPerDecision === 0) this.#decide();
    };
    this.#cancelTicks = every(this.#options.clusterClock, sampleIntervalMs, tick);
    tick();
  }

  #sample(): void {
    const { sks, settings, readyPods } = this.#target;
    const behindActivator = conditionOf(sks, 'ActivatorEndpointsPopulated')?.status === 'True';
    const alwaysBehindActivator = behindActivator && settings.targetBurstCapacity < 0;
    this.collector.scrape(alwaysBehindActivator ? [] : readyPods, behindActivator);
    const stat = this.collector.sample();
    this.#inFlight = stat?.concurrency ?? 0;
    if (!stat) return;
    // A request that is still waiting needs a pod, even if it arrived before the window began.
    const rps = stat.rps || Math.min(stat.concurrency, minActiveRps);
    const load = settings.metric === 'rps' ? rps : stat.concurrency;
    this.#decider.record(monotonic(this.#options.clusterClock), load, settings);
  }

  #decide(): void {
    const { pa, settings, readyPods, replicas } = this.#target;
    const time = this.#options.clusterClock.now();
    const ready = readyPods.length;
    const wasPanicking = this.decision?.panicking ?? false;
    this.decision = this.#decider.decide(monotonic(this.#options.clusterClock), settings, ready, isReachable(pa));
    const blocker = this.decision?.blocker;
    // The decider uses monotonic time, but `until` is reported as a date.
    if (blocker?.until) blocker.until += skippedMs(this.#options.clusterClock.timeSync?.steps);
    const { stable = 0, panic = 0, panicking = false } = this.decision ?? {};
    if (panicking !== wasPanicking) this.#options.log(panicking ? 'entering panic mode' : 'leaving panic mode');

    const plan = this.#plan();
    const { desired } = plan;
    this.#history.push({
      time,
      inFlight: this.#inFlight,
      stable,
      panic,
      target: settings.target,
      desired,
      ready,
      panicking,
    });
    if (this.#history.length > historyLength) this.#history.shift();
    if (this.#summarize(plan) !== this.#reconciled) this.#options.enqueue();
    if (desired + replicas + ready === 0) {
      this.stop();
      this.#decider = new Decider();
    }
  }

  #plan(): ScalePlan {
    return planScale(this.#target, this.decision, instantOf(this.#options.clusterClock), this.#restartedAt);
  }

  #summarize({ desired, replicas, mode, active }: ScalePlan): string {
    return [desired, replicas, mode, active.reason, !this.collector.error].join();
  }
}
