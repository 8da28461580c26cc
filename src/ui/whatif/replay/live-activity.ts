// Decides when a replay is over, by the rule that ended its experiment. That rule is told of each change, which this
// derives from samples.
//
// Samples can miss work, and a replay cuts retries short, so it cannot be as sure as its experiment that a state lasts.
// Invariant: it ends early only as its cell did, and waits at least as long for a recovery as the cell needed.

import { noticeMs } from '../../../base/env/heartbeat.ts';
import { Activity, isHealthy } from '../../../experiments/whatif/experiment/activity.ts';
import type { Injection } from '../../../experiments/whatif/experiment/disrupt.ts';
import { lossesOf } from '../../../experiments/whatif/experiment/losses.ts';
import type { Meter, TrackedPod } from '../../../experiments/whatif/experiment/meter.ts';
import type { Measurement } from '../../../experiments/whatif/experiment/timeline.ts';
import { horizonMs } from '../../../experiments/whatif/report.ts';
import { slotOf } from '../../../experiments/whatif/simulation/cycles.ts';
import type { LiveJudge } from './live-judge.ts';
import type { ReplayPlan } from './plan.ts';

export type Commands = Pick<
  Injection,
  'drainedNodes' | 'hasFailed' | 'isDraining' | 'isUpgradingNode' | 'isSubmitting' | 'refusedEvictions'
>;

export interface PendingWork {
  /** The ms until each timer that is not a heartbeat. */
  timers: readonly number[];
  mayHaveMore: boolean;
}

interface Options {
  plan: ReplayPlan;
  meter: Meter;
  judge: LiveJudge;
  /** The cluster's date. */
  now(): number;
  commands(): Commands | undefined;
}

type Tracked = Readonly<TrackedPod>;

/** How long a replay shows retries that are in vain. Its experiment has sat through them. */
const futileMs = 15_000;
/** Beside a cycle, which may create a hundred pods in that time. */
const futileCycleMs = 2000;
/** Probes, heartbeats and back-offs are in another phase than in the experiment. */
const recoveryMarginMs = 60_000;

function lasts({ verdict, staysDown, staysReduced = false }: Measurement): boolean {
  if (verdict === 'down') return staysDown;
  return verdict === 'reduced' ? staysReduced : verdict !== 'unaffected';
}

const endsAlike = (a: Measurement, b: Measurement) => a.verdict === b.verdict && lasts(a) === lasts(b);

const versionOf = ({ pod, isServing }: Tracked) => `${pod.metadata.resourceVersion} ${isServing}`;
const versionsOf = (meter: Meter) => new Map([...meter.pods.values()].map((each) => [each, versionOf(each)]));

export class LiveActivity {
  readonly #options: Options;
  readonly #activity: Activity;
  #pods: Map<Tracked, string>;
  #wasBusy = true;
  #hadCycle = false;
  #endTime: number;
  /** The last change before the end, once that has been reached. A heartbeat's request is work for a moment. */
  #endedAfter: number | undefined;

  /** Call it before the disruption. */
  constructor(options: Options) {
    const { plan, meter, now } = options;
    const losses = lossesOf(plan.disruptions, plan.nodes);
    this.#options = options;
    this.#pods = versionsOf(meter);
    this.#activity = new Activity({ now, losses, pods: meter.pods.values() });
    // The page's own timers are not among the cluster's pending work.
    if (losses.nodes.size > 0) this.#activity.quiescence.changed(noticeMs);
    this.#endTime = this.#activity.quiescence.deadline([]);
  }

  /** Call it after the meter has taken a sample, with the objects written since the last. */
  update(written: readonly { kind: string; name: string }[], work: PendingWork): void {
    const { meter, judge, now, commands } = this.#options;
    const { quiescence } = this.#activity;
    const pods = versionsOf(meter);
    for (const tracked of this.#pods.keys())
      if (!pods.has(tracked) && !this.#isInCycle(tracked)) this.#activity.podRemoved();
    for (const [tracked, version] of pods)
      if (this.#pods.get(tracked) !== version && !this.#isInCycle(tracked)) this.#activity.podChanged(tracked);
    this.#pods = pods;
    // Each pod of a cycle is charged to its quota for a moment.
    const hasCycle = judge.cycles.running().length > 0;
    for (const { kind, name } of written)
      if (!hasCycle || kind !== 'ResourceQuota') this.#activity.objectChanged(kind, name);
    if (commands()?.isUpgradingNode()) quiescence.progressed();
    if (this.#endedAfter === quiescence.lastChange && this.#hadCycle === hasCycle) return;
    this.#hadCycle = hasCycle;

    const isBusy = work.mayHaveMore || commands()?.isDraining() || work.timers.some((ms) => ms < horizonMs);
    // Processes are not sampled at one instant, so a message between two of them can hide from one sample.
    const deadline = quiescence.deadline(isBusy || this.#wasBusy ? [0, ...work.timers] : []);
    this.#wasBusy = isBusy;
    this.#endTime = this.#adjust(deadline);
    this.#endedAfter = this.#endTime <= now() ? quiescence.lastChange : undefined;
  }

  /** The date at which the replay is over, if nothing changes meanwhile. Undefined if the disruption is not complete. */
  endTime(): number | undefined {
    const { plan, judge, commands } = this.#options;
    // Without a disruption, only a cycle has a course that could end.
    if (plan.disruptions.length === 0 && !judge.hasCycle()) return Number.POSITIVE_INFINITY;
    return commands()?.isSubmitting() ? undefined : this.#endTime;
  }

  outcome(): Measurement {
    const { judge, commands } = this.#options;
    return judge.outcome(commands());
  }

  /** `deadline` is when an experiment would end. */
  #adjust(deadline: number): number {
    const { plan, judge, now } = this.#options;
    const { cell } = plan;
    const { lastChange } = this.#activity.quiescence;
    const outcome = this.outcome();
    if (!endsAlike(outcome, cell)) {
      if (lasts(cell) || !lasts(outcome)) return deadline;
      return Math.max(deadline, lastChange + (cell.downSeconds + cell.reducedSeconds) * 1000 + recoveryMarginMs);
    }
    if (lasts(cell) && judge.hasCycle()) return now();
    if (!this.#isFutile(outcome)) return deadline;
    return Math.min(deadline, lastChange + (judge.cycles.running().length > 0 ? futileCycleMs : futileMs));
  }

  #isInCycle({ pod }: Tracked): boolean {
    return this.#options.judge.cycles.isRunning(slotOf(pod));
  }

  /** Whether all is well, except for cycles, pods that will never work, or evictions that are refused. */
  #isFutile({ verdict }: Measurement): boolean {
    const { judge, commands } = this.#options;
    const unhealthy = [...this.#pods.keys()]
      .filter((each) => each.pod.status?.phase !== 'Succeeded' && !this.#isInCycle(each))
      .filter((each) => !isHealthy(each) || each.pod.metadata.deletionTimestamp);
    if (!unhealthy.every((each) => this.#activity.isHopeless(each) && !each.pod.metadata.deletionTimestamp))
      return false;
    const isDrainBlocked = verdict === 'stuck' && (commands()?.refusedEvictions().length ?? 0) > 0;
    return unhealthy.length > 0 || isDrainBlocked || judge.cycles.running().length > 0;
  }
}
