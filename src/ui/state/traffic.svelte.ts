// Turns trace events into traffic animations in the cluster view.
//
// At most `maxSignals` signals are in flight; the rest appear only in the timeline. Heartbeats (Leases, Events, Raft)
// and startup traffic only highlight their link until the next pulse. On an idle cluster, animating them cost half a
// core, and a frame per change 3% of one. While the page is throttled, all traffic is drawn that way.

import type { TraceEvent } from '../../base/trace/event.ts';
import type { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf } from '../../base/trace/intents.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { batchUpdate, countTraceEvents, isThrottled, later } from './page-time.ts';

export interface Signal {
  id: number;
  from: string;
  to: string;
  tone: 'write' | 'store' | 'watch' | 'raft';
}

interface Found extends Omit<Signal, 'id'> {
  heartbeat: boolean;
}

const maxSignals = 24;
/** Travel time in ms. A signal lives slightly longer, because it starts on the next frame. */
export const travelTime = 650;
const nextFrameMs = 20;
/** How long a process's last action is shown, in ms. */
const flashTime = 900;
/** Gates too frequent to highlight. */
const quiet: ReadonlySet<string> = new Set(['request', 'write', 'dequeue']);

export class Traffic {
  signals = $state.raw<readonly Signal[]>([]);
  /** Links (`linkKey`) that carried a heartbeat between the last two pulses. */
  beats = $state.raw<ReadonlySet<string>>(new Set());
  /** Recently active processes and their last action. */
  active = $state.raw<ReadonlyMap<string, string>>(new Map());
  /** Suppresses live traffic while rewound. */
  still = false;
  #activeLinks = new Set<string>();
  readonly #activities = new Map<string, { what: string; cancel: () => void }>();
  readonly #waiting = new Map<string, Found>();
  #nextId = 1;
  /** Loaded after the first paint. Until then, or if that fails, a step is shown by its gate. */
  #describe: typeof describeIntents | undefined;

  /** Draws new trace events until the returned function is called. */
  follow(
    log: TraceLog,
    store: () => { leader: string | undefined; members: readonly string[] },
    hasStarted: () => boolean,
  ): () => void {
    void import('../../base/trace/intent-text.ts').then((words) => {
      this.#describe = words.describeIntents;
    });
    return log.subscribe((events) => {
      countTraceEvents(events.length);
      if (!this.still && document.visibilityState !== 'hidden')
        this.draw(events.slice(-maxSignals), log, store(), !hasStarted() || isThrottled());
    });
  }

  /** Draws live or replayed events. */
  draw(
    events: readonly TraceEvent[],
    log: TraceLog,
    store: { leader: string | undefined; members: readonly string[] },
    asBeats = false,
  ): void {
    const found: Found[] = [];
    for (const event of events) this.#read(event, log, store, found);
    if (!asBeats) this.#send(found.filter(({ heartbeat }) => !heartbeat));
    for (const { heartbeat, from, to } of found) if (heartbeat || asBeats) this.#activeLinks.add(linkKey(from, to));
  }

  #read(
    event: TraceEvent,
    log: TraceLog,
    store: { leader: string | undefined; members: readonly string[] },
    found: Found[],
  ): void {
    const heartbeat = isHeartbeat(event);
    if (event.gate === 'committed') {
      const writer = event.parentSpanId ? log.span(event.parentSpanId)[0]?.component : undefined;
      if (writer && writer !== event.component)
        found.push({ from: writer, to: event.component, tone: 'write', heartbeat });
      if (store.leader) found.push({ from: event.component, to: store.leader, tone: 'store', heartbeat });
    } else if (event.gate === 'watch event') {
      found.push({ from: apiServer, to: event.component, tone: 'watch', heartbeat });
    } else if (event.gate === 'raft send') {
      const to = event.detail.to;
      const isRaftHeartbeat = event.detail.type === 'heartbeat' || event.detail.type === 'heartbeatResp';
      if (to) found.push({ from: event.component, to, tone: 'raft', heartbeat: isRaftHeartbeat });
    } else if (!heartbeat && isWorthHighlighting(event)) {
      this.#flash(event.component, this.#describe?.(event) ?? event.gate);
    }
  }

  #flash(process: string, what: string): void {
    this.#activities.get(process)?.cancel();
    const cancel = later(flashTime, () => {
      this.#activities.delete(process);
      batchUpdate(this.#showActive);
    });
    this.#activities.set(process, { what, cancel });
    batchUpdate(this.#showActive);
  }

  readonly #showActive = () => {
    this.active = new Map([...this.#activities].map(([process, { what }]) => [process, what]));
  };

  #send(found: readonly Found[]): void {
    // Simultaneous signals on one link would overlap.
    for (const each of found) this.#waiting.set(`${each.from} ${each.to}`, each);
    if (found.length > 0) batchUpdate(this.#launchWaiting);
  }

  readonly #launchWaiting = () => {
    const chosen = [...this.#waiting.values()].slice(0, maxSignals - this.signals.length);
    this.#waiting.clear();
    if (chosen.length === 0) return;
    const sent = chosen.map(({ from, to, tone }) => ({ from, to, tone, id: this.#nextId++ }));
    this.signals = [...this.signals, ...sent];
    const arrive = () => {
      this.signals = this.signals.filter((signal) => !sent.includes(signal));
    };
    later(travelTime + nextFrameMs, () => batchUpdate(arrive));
  };

  /** Whether there is nothing to see but heartbeats. */
  get isCalm(): boolean {
    return this.signals.length === 0 && this.active.size === 0;
  }

  /** Shows the heartbeats since the last pulse. */
  pulse(): void {
    if (this.#activeLinks.size === 0 && this.beats.size === 0) return;
    this.beats = this.#activeLinks;
    this.#activeLinks = new Set();
  }
}

/** The same for both directions. */
export function linkKey(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}

function isWorthHighlighting(event: TraceEvent): boolean {
  if (event.gate === 'raft') return Boolean(intentOf(event, 'changeRole'));
  return !quiet.has(event.gate);
}

/** Leases and Events are constant background traffic. */
function isHeartbeat(event: TraceEvent): boolean {
  const kind = event.subject?.kind;
  return kind === 'Lease' || kind === 'Event' || event.gate === 'raft send';
}

/** Records do not say which API server a client is connected to, so its traffic is drawn to the first. */
const apiServer = 'kube-apiserver-1';
