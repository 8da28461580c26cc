// The index for rewinding: the time of each revision, marks and process states. Objects are read from etcd's
// history.
// Invariants: entries ascend by revision and by time; none is older than `span` or etcd's last compaction.

import type { ProcessFaults } from '../env/process-faults.ts';
import type { ObjectReference } from '../env/trace.ts';
import { dateBefore, type Instant } from '../lib/async/date-steps.ts';
import { partitionPoint } from '../lib/binary-search.ts';
import type { TraceEvent } from './event.ts';
import { intentOf, isNodeStatus } from './intents.ts';

/** A revision and its commit time. */
export interface Moment {
  time: number;
  revision: number;
  /** Whether the change is user-visible, unlike a Lease renewal or an Event's count. */
  visible: boolean;
}

/** A point on the timeline that a user may rewind to. */
export interface Mark {
  time: number;
  kind: 'you' | 'fault' | 'warning' | 'bookmark';
  text: string;
  /** For a user's write: its verb and object. */
  wrote?: { verb: string; object: ObjectReference };
  /** Only for a command of the user. Programs and a lesson's set-up have the user's credentials too. */
  sent?: { command: string; revision: number; fieldManager?: string };
}

/** The state of the processes from a given time on. Its field names are part of the stored format. */
export interface ProcessStates {
  time: number;
  /** Names of processes that were not running. */
  down: readonly string[];
  /** Names of the processes and racks that were partitioned from most others. */
  cut: readonly string[];
  /** The network partitions: `a` and `b` could not reach each other. */
  cuts?: readonly { a: string; b: string }[];
  /** The injected process faults, by process name. */
  troubles?: Readonly<Record<string, ProcessFaults>>;
  router?: { blockedUdpPorts?: number[]; mtu?: number };
  /** The etcd leader. */
  leader?: string | undefined;
  term?: number | undefined;
}

export interface StoredHistory {
  /** A sample of times and revisions. */
  moments: [time: number, revision: number, visible: 0 | 1][];
  marks: Mark[];
  /** Each change in the state of the processes, oldest first. */
  surroundings: ProcessStates[];
}

/** The stored history up to a revision. */
export function historyUntil(
  stored: Partial<StoredHistory>,
  { revision, time }: Omit<Moment, 'visible'>,
): StoredHistory {
  const { moments = [], marks = [], surroundings: processStates = [] } = stored;
  return {
    moments: moments.filter(([, momentRevision]) => momentRevision <= revision),
    marks: marks.filter((mark) => mark.time <= time),
    surroundings: processStates.filter((each) => each.time <= time),
  };
}

/** How far back the history reaches, in cluster ms. */
export const span = 3_600_000;
const maxObservationLagMs = 2000;
const microsecond = 0.001;
const maxMarks = 400;
const maxStoredMoments = 1500;

/** Whether a commit is of a kind that an idle cluster also makes: a Lease, an Event or a Node's status. */
function isBackgroundWrite(event: TraceEvent): boolean {
  const kind = event.subject?.kind;
  return kind === 'Lease' || kind === 'Event' || isNodeStatus(event);
}

export class History {
  #moments: Moment[] = [];
  #marks: Mark[] = [];
  #processStates: ProcessStates[] = [];
  #compacted = 0;
  /** The newest stored moment, until a later commit shows whether etcd was restored between the visits. */
  #lastStored: Moment | undefined;

  constructor(stored?: Partial<StoredHistory>) {
    this.#moments = (stored?.moments ?? []).map(([time, revision, visible]) => ({
      time,
      revision,
      visible: visible === 1,
    }));
    this.#lastStored = this.newest;
    this.#marks = [...(stored?.marks ?? [])];
    this.#processStates = [...(stored?.surroundings ?? [])];
  }

  get marks(): readonly Mark[] {
    return this.#marks;
  }

  get processStates(): readonly ProcessStates[] {
    return this.#processStates;
  }

  get oldest(): Moment | undefined {
    return this.#moments[0];
  }

  get newest(): Moment | undefined {
    return this.#moments.at(-1);
  }

  /** Indexes the revisions committed in a batch of events. */
  recordCommits(events: readonly TraceEvent[]): void {
    for (const event of events) {
      // After a restore, earlier revisions are meaningless.
      if (intentOf(event, 'dataReplaced')) {
        this.#moments = [];
        this.#compacted = 0;
      }
      if (event.gate !== 'committed') continue;
      const revision = Number(event.subject?.resourceVersion);
      if (Number.isNaN(revision) || revision <= this.#compacted) continue;

      if (this.#lastStored && event.time > this.#lastStored.time) {
        if (revision < this.#lastStored.revision) this.#moments = [];
        this.#lastStored = undefined;
      }
      this.#insert({ time: event.time, revision, visible: !isBackgroundWrite(event) });
    }
  }

  /** Inserts in order, because each API server reports in its own batches. */
  #insert(moment: Moment): void {
    let at = this.#moments.length;
    while (at > 0 && (this.#moments[at - 1] as Moment).revision > moment.revision) at--;
    const before = this.#moments[at - 1];
    if (before?.revision === moment.revision) {
      before.visible ||= moment.visible;
      return;
    }
    // Server clocks differ slightly, so etcd's order takes precedence.
    const low = before?.time ?? 0;
    const high = this.#moments[at]?.time ?? Number.POSITIVE_INFINITY;
    this.#moments.splice(at, 0, { ...moment, time: Math.min(high, Math.max(low, moment.time)) });
  }

  /** Adds a mark unless it exists: a follower tab receives stored events again. */
  mark(mark: Mark): void {
    if (this.#marks.some(({ time, text }) => time === mark.time && text === mark.text)) return;
    this.#marks.push(mark);
    this.#marks.sort((a, b) => a.time - b.time);
    if (this.#marks.length <= maxMarks) return;
    // Evict warnings first and bookmarks last.
    const warning = this.#marks.findIndex(({ kind }) => kind === 'warning');
    const evicted = warning >= 0 ? warning : this.#marks.findIndex(({ kind }) => kind !== 'bookmark');
    this.#marks.splice(Math.max(0, evicted), 1);
  }

  unmark(mark: Mark): void {
    this.#marks = this.#marks.filter((each) => each !== mark);
  }

  /** Records the state of the processes if it changed. */
  recordProcessStates(states: ProcessStates): void {
    const last = this.#processStates.at(-1);
    if (last && JSON.stringify({ ...last, time: 0 }) === JSON.stringify({ ...states, time: 0 })) return;
    this.#processStates.push(states);
  }

  /** The state of the processes at a time, if known. */
  processStatesAt(time: number): ProcessStates | undefined {
    return this.#processStates.findLast((each) => each.time <= time);
  }

  /** When the page recorded the states that follow a fault, which is a moment after the fault's own time. */
  observedAt(time: number): number {
    const observed = this.#processStates.find((each) => each.time >= time && each.time - time < maxObservationLagMs);
    return observed?.time ?? time;
  }

  /** The newest revision at a time; undefined before the first that is known. */
  at(time: number): Moment | undefined {
    return this.#moments[partitionPoint(this.#moments, (moment) => moment.time <= time) - 1];
  }

  /** The newest revision committed before an event at `time`. */
  before(time: number): Moment | undefined {
    return this.at(time - microsecond);
  }

  /** The nearest visible change before (-1) or after (1) a revision. */
  step(revision: number, direction: -1 | 1): Moment | undefined {
    return direction === 1
      ? this.#moments.find((each) => each.visible && each.revision > revision)
      : this.#moments.findLast((each) => each.visible && each.revision < revision);
  }

  /** Drops entries that are over an hour old, or that etcd has compacted. */
  prune(now: Instant, compactRevision: number): void {
    this.#compacted = Math.max(this.#compacted, compactRevision);
    const from = dateBefore(span, now);
    const first = this.#moments.findIndex(({ time, revision }) => time >= from && revision >= this.#compacted);
    if (first > 0) this.#moments.splice(0, first);
    else if (first < 0) this.#moments = this.#moments.slice(-1);
    this.#marks = this.#marks.filter(({ time }) => time >= from);
    const known = this.#processStates.findLastIndex(({ time }) => time <= from);
    if (known > 0) this.#processStates.splice(0, known);
  }

  /** The history to store for the next visit, sampled evenly. */
  toStored(): StoredHistory {
    // Counting from the end keeps the newest revision.
    const every = Math.ceil(this.#moments.length / maxStoredMoments);
    const moments = this.#moments.filter((_, i) => (this.#moments.length - 1 - i) % every === 0);
    return {
      moments: moments.map(({ time, revision, visible }) => [time, revision, visible ? 1 : 0]),
      marks: this.#marks,
      surroundings: this.#processStates,
    };
  }
}
