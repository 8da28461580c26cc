// Finds the commits through which a trace event became visible in the API.

import { pushTo } from '../../base/lib/maps.ts';
import type { EventAt, TraceEvent } from '../../base/trace/event.ts';
import { errorOf } from '../../base/trace/fields.ts';
import { intentOf } from '../../base/trace/intents.ts';
import type { TraceLog } from '../../base/trace/log.ts';

/** The window around a container's change in which its kubelet reports it, in cluster ms. Clocks differ slightly. */
const reporting = { before: 50, after: 10_000 };

export const revisionOf = ({ subject }: TraceEvent): number => Number(subject?.resourceVersion ?? 0);

const podKey = ({ subject }: TraceEvent) => `${subject?.namespace}/${subject?.name}`;

/** The states in which a pod's status shows what happened to a container. */
function statesAfter(event: TraceEvent): string[] {
  if (intentOf(event, 'containerStarted')) return ['running', 'ready', 'terminated'];
  if (intentOf(event, 'containerTerminated')) return ['terminated', 'waiting'];
  const { probe, verdict } = intentOf(event, 'probe') ?? {};
  if (probe !== 'readiness') return [];
  return verdict === 'success' ? ['ready'] : ['running'];
}

type Commit = EventAt<'committed'>;

export class CommitIndex {
  readonly #log: TraceLog;
  readonly #commits: Commit[];
  readonly #byPod = new Map<string, Commit[]>();

  constructor(log: TraceLog) {
    this.#log = log;
    this.#commits = log.events({ gates: ['committed'] }).sort((a, b) => revisionOf(a) - revisionOf(b));
    for (const commit of this.#commits) {
      if (commit.subject?.kind !== 'Pod') continue;
      pushTo(this.#byPod, podKey(commit), commit);
    }
  }

  /** The newest revision at a time, or 0 if the log has none. */
  revisionAt(time: number): number {
    const commit = this.#commits.findLast((each) => each.time <= time);
    return commit ? revisionOf(commit) : 0;
  }

  /** The commits that carry out a decision or report an observation. */
  effectsOf(event: TraceEvent): TraceEvent[] {
    switch (event.gate) {
      case 'committed':
        return [event];
      case 'reconcile':
      case 'schedule':
      case 'bind': {
        const all = this.#log
          .cameOf(event.spanId)
          .filter(({ gate, subject }) => gate === 'committed' && subject?.kind !== 'Event');
        // A controller updates its own object's status afterwards, when others are already reacting.
        const onOthers = all.filter(({ subject }) => subject?.kind !== event.subject?.kind);
        return onOthers.length > 0 ? onOthers : all;
      }
      case 'container':
      case 'probe':
        return this.#report(event, (commit) => {
          const state = commit.detail.containers?.[event.detail.container];
          return state !== undefined && statesAfter(event).includes(state);
        });
      default:
        return errorOf(event) ? this.#report(event, ({ time }) => time > event.time) : [];
    }
  }

  #report(event: TraceEvent, shows: (commit: Commit) => boolean): TraceEvent[] {
    const isNear = ({ time }: TraceEvent) =>
      time >= event.time - reporting.before && time <= event.time + reporting.after;
    const commit = this.#byPod.get(podKey(event))?.find((each) => isNear(each) && shows(each));
    return commit ? [commit] : [];
  }
}
