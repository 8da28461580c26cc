// Decides when a replay is over, by the rule that ended its experiment. That rule is told of each change, which this
// derives from samples.

import type { Node } from '../../../api/generated/types.ts';
import { Activity } from '../../../whatif/experiment/activity.ts';
import type { Injection } from '../../../whatif/experiment/disrupt.ts';
import { lossesOf } from '../../../whatif/experiment/losses.ts';
import type { Meter, TrackedPod } from '../../../whatif/experiment/meter.ts';
import { keyOf } from '../../../whatif/scenario.ts';
import { objectsOf, type ReplayPlan } from './plan.ts';

export type Commands = Pick<Injection, 'isDraining' | 'isSubmitting'>;

interface Options {
  plan: ReplayPlan;
  meter: Meter;
  nodes: readonly Node[];
  /** The cluster's date, which is compared with the objects' timestamps. */
  now(): number;
  commands(): Commands | undefined;
}

type Tracked = Readonly<TrackedPod>;

const versionOf = ({ pod, isServing }: Tracked) => `${pod.metadata.resourceVersion} ${isServing}`;
const versionsOf = (meter: Meter) => new Map([...meter.pods.values()].map((each) => [each, versionOf(each)]));

export class LiveActivity {
  readonly #options: Options;
  readonly #activity: Activity;
  #pods: Map<Tracked, string>;
  #nodes: readonly Node[];

  /** Call it before the disruption. */
  constructor(options: Options) {
    const { plan, meter, nodes, now, commands } = options;
    this.#options = options;
    this.#pods = versionsOf(meter);
    this.#nodes = nodes;
    const objects = objectsOf(plan.state);
    const hasQuota = [...objects.values()].some(({ kind }) => kind === 'ResourceQuota');
    const column = keyOf(plan.object);
    const workingBefore = meter.working(column);
    this.#activity = new Activity({
      now,
      losses: lossesOf(plan.disruptions, plan.nodes),
      nodes,
      pods: meter.pods.values(),
      minReadySecondsOf: (workload) => Number(objects.get(workload)?.spec?.['minReadySeconds'] ?? 0),
      isDraining: () => commands()?.isDraining() ?? false,
      awaitsQuota: () => hasQuota && meter.working(column) < workingBefore,
    });
  }

  /** Call it after the meter has taken a sample. */
  update(nodes: readonly Node[]): void {
    const pods = versionsOf(this.#options.meter);
    for (const tracked of this.#pods.keys()) if (!pods.has(tracked)) this.#activity.podRemoved(tracked);
    for (const [tracked, version] of pods) if (this.#pods.get(tracked) !== version) this.#activity.podChanged(tracked);
    this.#pods = pods;

    const known = new Set(this.#nodes.map(({ metadata }) => metadata.resourceVersion));
    for (const node of nodes) if (!known.has(node.metadata.resourceVersion)) this.#activity.nodeChanged(node);
    this.#nodes = nodes;
  }

  volumeChanged(): void {
    this.#activity.volumeChanged();
  }

  /** The date at which the replay is over, if nothing changes meanwhile. Undefined if the disruption is not complete. */
  endTime(): number | undefined {
    return this.#options.commands()?.isSubmitting() ? undefined : this.#activity.deadline();
  }
}
