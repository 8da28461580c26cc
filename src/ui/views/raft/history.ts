// The frames that the Raft view has recorded, and what the trace can tell about times when it was closed.

import type { TraceEvent } from '../../../base/trace/event.ts';
import type { EntrySummary } from '../../../cluster/cluster.ts';
import type { Past } from '../../state/connection.svelte.ts';
import { type Frame, type Member, unknownMember } from './frame.ts';

const maxFrames = 2000;
const maxSummaries = 10_000;
/** How long after a rewound time a frame may have been sampled, in ms. */
const tolerance = 1000;

export class RaftHistory {
  readonly frames: Frame[] = [];
  /** The number of the user's writes, which is the value of the last one. */
  writes = 0;
  /** By Raft's Log Matching property, index and term identify an entry on all members. */
  readonly #summaries = new Map<string, EntrySummary>();

  record(frame: Frame): void {
    if (this.frames.push(frame) > maxFrames) this.frames.shift();
  }

  /** The first frame that includes what had happened by `time`. */
  at(time: number): Frame | undefined {
    // All steps of a pause have the same time.
    return (
      this.frames.findLast((frame) => frame.time === time) ??
      this.frames.find((frame) => frame.time >= time && frame.time <= time + tolerance)
    );
  }

  readonly summaryOf = (index: number, term: number) => this.#summaries.get(`${index}/${term}`);

  addSummaries(summaries: readonly EntrySummary[]): void {
    for (const summary of summaries) this.#summaries.set(`${summary.index}/${summary.term}`, summary);
    for (const key of this.#summaries.keys()) {
      if (this.#summaries.size <= maxSummaries) break;
      this.#summaries.delete(key);
    }
  }
}

/**
 * Takes roles, terms and commit indexes from 'raft' events. Committed entries never change, so they come from the
 * current logs.
 */
export function frameFromTrace(
  events: readonly TraceEvent[],
  { time, processes, cutOff }: Pick<Past, 'time' | 'processes' | 'cutOff'>,
  current: Frame,
): Frame {
  const names = current.members.map(({ name }) => name);
  const terms = current.members.toSorted((a, b) => b.commit - a.commit)[0]?.terms ?? [];
  const members = names.flatMap((name): Member[] => {
    const event = events.findLast((each) => each.component === name && each.time <= time && each.detail);
    if (event?.gate !== 'raft') return [];
    const { role, term, leader, commit } = { ...unknownMember(name), ...event.detail };
    const state = processes.some((each) => each.name === name && each.state === 'running') ? 'running' : 'stopped';
    const cutFrom = names.filter((other) => cutOff.has(other) !== cutOff.has(name));
    return [{ ...unknownMember(name), state, role, term, leader, commit, lastIndex: commit, terms, cutFrom }];
  });
  const caption =
    members.length > 0
      ? 'From the trace. Timers, votes, match indexes and uncommitted entries were not recorded at this time.'
      : 'No Raft state was recorded at this time: it is before the last reload, or older than the trace.';
  return { time, members, messages: [], caption };
}
