// Judges a replay's column as an experiment would if it ended now. The cell's verdict plays no part in that.

import type { Clock } from '../../../base/env/clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { silentTrace } from '../../../base/env/trace.ts';
import { DesiredState } from '../../../experiments/whatif/experiment/desired-state.ts';
import { cyclesOf, judge, judgeAtStart, unevictedPods } from '../../../experiments/whatif/experiment/judge.ts';
import { lossesOf } from '../../../experiments/whatif/experiment/losses.ts';
import type { Meter } from '../../../experiments/whatif/experiment/meter.ts';
import { rolledOutBy } from '../../../experiments/whatif/experiment/releases.ts';
import type { Measurement } from '../../../experiments/whatif/experiment/timeline.ts';
import { keyOf } from '../../../experiments/whatif/scenario.ts';
import { CycleDetector, minTurns } from '../../../experiments/whatif/simulation/cycles.ts';
import {
  type KubernetesObject,
  pods,
  type Resource,
  type RestClient,
  SharedInformer,
} from '../../../kubernetes/client/index.ts';
import type { Commands } from './live-activity.ts';
import { type ReplayPlan, showsCycle } from './plan.ts';

export class LiveJudge {
  readonly cycles: CycleDetector;
  readonly #plan: ReplayPlan;
  readonly #meter: Meter;
  readonly #desired: DesiredState;

  /** Call it before the disruption. `workloads` has the current objects of the column's kind. */
  constructor(plan: ReplayPlan, meter: Meter, workloads: () => readonly KubernetesObject[]) {
    const { object, disruptions, nodes } = plan;
    this.#plan = plan;
    this.#meter = meter;
    // The experiment has ruled out chance, so a few turns are enough to show its cycle.
    this.cycles = new CycleDetector({ maxTurns: showsCycle(plan) ? minTurns : undefined });
    const all = <T extends KubernetesObject>(_: Resource<T>) => workloads() as readonly T[];
    const judged = object.kind === 'Service' || plan.awaitsNodes ? [] : [object];
    this.#desired = new DesiredState({ all }, meter, judged, disruptions, lossesOf(disruptions, nodes).nodes);
  }

  /** The pods of a fast cycle come and go between two samples, so they are watched. */
  watchPods(client: RestClient, clock: Clock, signal: AbortSignal): Promise<void> {
    const informer = new SharedInformer({ client, resource: pods, clock, random: systemRandom, trace: silentTrace() });
    informer.addHandler({
      onAddOrUpdate: (pod) => this.cycles.observe('Pod', pod),
      onDelete: (pod) => this.cycles.observe('Pod', pod, true),
    });
    return informer.run(signal);
  }

  /** Whether the column's own pods are in a cycle. */
  hasCycle(): boolean {
    return cyclesOf(this.#plan.object, { meter: this.#meter, cycles: this.cycles.running() }).length > 0;
  }

  outcome(commands: Commands | undefined): Measurement {
    const { object, disruptions } = this.#plan;
    const meter = this.#meter;
    const unevicted = unevictedPods(meter, commands?.refusedEvictions() ?? []);
    const stuck = new Set([...this.#desired.stuck(), ...(commands?.hasFailed() ? this.#heldUp(commands) : [])]);
    const ending = { meter, stuck, scaledDown: this.#desired.scaledDown(), unevicted, cycles: this.cycles.running() };
    if (disruptions.length > 0) return judge(object, ending);
    const isUnserved = object.kind === 'Service' && meter.working(keyOf(object)) === 0;
    return judgeAtStart(object, ending, isUnserved ? 0 : undefined);
  }

  /** The workloads whose drain or rollout cannot go on, because admission has refused its command. */
  #heldUp(commands: Commands): string[] {
    const undrained = [...this.#meter.pods.values()].filter(({ pod }) =>
      commands.drainedNodes().has(pod.spec.nodeName ?? ''),
    );
    const rollouts = rolledOutBy(this.#plan.disruptions).map(keyOf);
    return [...undrained.map(({ workload }) => workload), ...rollouts];
  }
}
