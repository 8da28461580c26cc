// Rewind: maintains the index of the last hour (trace/history.ts) and shows a past revision in the whole page.
// Invariants: the live cluster is never changed; everything shown is from one revision; while the user drags, only
// the latest position is loaded.

import { untrack } from 'svelte';
import { isSystemNamespace } from '../../addons/system-namespaces.ts';
import { dateBefore } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { isYours, type TraceEvent } from '../../base/trace/event.ts';
import { History, type Mark, type StoredHistory, span } from '../../base/trace/history.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf } from '../../base/trace/intents.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { processChangeOf } from '../../base/trace/process-change.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { readStored, writeStored } from '../../cluster/storage/index.ts';
import { fetchAt } from '../../kubernetes/client/rest/at-revision.ts';
import { ActionError } from '../state/action-error.svelte.ts';
import type { Past } from '../state/connection.svelte.ts';
import type { Features } from '../state/features.ts';
import type { KubeObject } from '../state/kube.ts';
import { Expired, type LiveList } from '../state/live-list.svelte.ts';
import { later, repeat } from '../state/page-time.ts';
import { withDisplayNames } from '../timeline/components.ts';
import { convertMark, markOf } from './marks.ts';

type Dependencies = Pick<
  Features,
  'clock' | 'connection' | 'diagnostics' | 'dialogs' | 'faults' | 'files' | 'lists' | 'traffic'
>;

/** The shortest time that the scrubber spans, ms. */
const minSpan = 60_000;
const updateInterval = 2000;
const saveInterval = 10_000;
/** Identical faults within this many ms get one mark. */
const duplicateWindow = 1000;
/** How long an error is shown whose cause the page cannot follow, in ms. */
const errorDuration = 8000;

type Position = Pick<Past, 'time' | 'revision' | 'frame'>;

function describeFault(event: TraceEvent): string | undefined {
  // A partition cuts many links, but gets one mark per process.
  const link = intentOf(event, 'cut', 'reconnected');
  if (!link) return describeIntents(event);
  return link.type === 'cut' ? 'cut off' : 'reconnected';
}

export class Rewind {
  marks = $state.raw<readonly Mark[]>([]);
  /** The start of the causal log. Earlier visits can be viewed but not replayed. */
  traceStart = Number.POSITIVE_INFINITY;
  /** The viewed revision is being forked into a sandbox. */
  opening = $state(false);
  history = new History();
  readonly #page: Dependencies;
  readonly #error: ActionError;
  #cancelExpiry = () => {};
  /** The earliest viewable time, in cluster ms. */
  #oldest = $state<number | undefined>();
  #wanted: Position | undefined;
  #reading: Promise<void> | undefined;
  /** Warnings already marked, while their Events exist. */
  #warned = new Set<string>();
  /** Killed, and not yet seen to run again. */
  #killed = new Set<string>();

  constructor(page: Dependencies) {
    this.#page = page;
    this.#error = new ActionError(page.diagnostics);
    // Tracks the current cluster for the lifetime of the page.
    $effect.root(() => {
      $effect(() => {
        const { cluster } = page.connection;
        if (cluster) return untrack(() => this.#follow(cluster));
      });
      $effect(() => {
        if (page.connection.isDetached) untrack(() => this.now());
      });
      // Record faults immediately: replaying a session depends on their order relative to writes.
      $effect(() => {
        void [page.faults.cuts, page.faults.troubles, page.faults.router];
        untrack(() => this.#updateHistory());
      });
    });
  }

  /** Why the last request failed, as long as that holds. */
  get errorMessage(): string {
    return this.#error.message;
  }

  /** Shows an error until the next request or the end of the current outage. Without an outage, it expires. */
  report(message: string, { expires = true } = {}): void {
    this.#cancelExpiry();
    this.#error.message = message;
    if (message && expires && !this.#page.diagnostics.apiOutage)
      this.#cancelExpiry = later(errorDuration, () => this.report(''));
  }

  /** The start of the scrubber's range, in cluster ms. */
  get from(): number {
    const now = this.#page.clock.instant;
    if (!now.date) return now.date;
    const earliestViewable = Math.max(this.#oldest ?? now.date, dateBefore(span, now));
    return Math.min(earliestViewable, dateBefore(minSpan, now));
  }

  #follow(cluster: Cluster): () => void {
    const page = this.#page;
    this.now();
    const stored = readStored<Partial<StoredHistory> | null>('rewind', null);
    this.history = new History({ ...stored, marks: stored?.marks?.map(convertMark) });
    this.traceStart = Number.POSITIVE_INFINITY;
    this.#record(cluster.trace.events(), cluster.trace);
    const ends = [
      cluster.trace.subscribe((events) => this.#record(events, cluster.trace)),
      page.lists.events.subscribe(() => this.#readWarnings()),
      repeat(updateInterval, () => this.#updateHistory()),
      repeat(saveInterval, () => this.#save()),
    ];
    this.#updateHistory();
    return () => {
      for (const end of ends) end();
    };
  }

  #save(): void {
    if (!this.#page.connection.readOnly) writeStored('rewind', this.history.toStored());
  }

  #record(events: readonly TraceEvent[], log: TraceLog): void {
    this.history.recordCommits(events);
    this.traceStart = Math.min(this.traceStart, events[0]?.time ?? this.traceStart);
    for (const event of events) {
      if (isYours(event)) this.history.mark(markOf(event, log));
      else if (event.gate === 'process') this.#readFault(event);
    }
    this.#showMarks();
  }

  #readFault(event: TraceEvent): void {
    const { component, time } = event;
    const change = processChangeOf(event);
    if (change === 'absent') {
      this.#killed.delete(component);
      return;
    }
    const began = change === 'starts' || change === 'runs';
    if (began) {
      const wasKilled = this.#killed.delete(component);
      if (!wasKilled) return;
    }
    if (change === 'stops') this.#killed.add(component);

    const what = began ? 'starts again' : describeFault(event);
    const text = withDisplayNames(`${component} ${what}`);
    if (this.history.marks.findLast((mark) => mark.text === text && Math.abs(time - mark.time) < duplicateWindow))
      return;
    this.history.mark({ time, kind: 'fault', text });
  }

  #readWarnings(): void {
    const before = this.#warned;
    this.#warned = new Set();
    for (const event of this.#page.lists.events.now.values()) {
      if (event.type !== 'Warning') continue;
      const { uid = '', namespace = '' } = event.metadata;
      const about = event.involvedObject;
      const time = Date.parse(event.firstTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp ?? '');
      this.#warned.add(uid);
      if (before.has(uid) || Number.isNaN(time) || isSystemNamespace(namespace)) continue;
      const text = `${about.kind} ${about.name}: ${event.reason}`;
      // recorded in an earlier visit
      if (this.history.marks.some((mark) => mark.time === time && mark.text === text)) continue;
      this.history.mark({ time, kind: 'warning', text });
    }
  }

  /** Updates the history available to the scrubber. */
  #updateHistory(): void {
    const page = this.#page;
    const now = page.clock.timeNow;
    if (!now) return;
    const members = Object.values(page.connection.etcdNow);
    const { history } = this;
    const compactedRevision = Math.max(0, ...members.map(({ compactRevision = 0 }) => compactRevision));
    history.prune(page.clock.instant, compactedRevision);
    const [leader] = Object.entries(page.connection.etcdNow)
      .map(([name, { role, term }]) => ({ name, role, term }))
      .filter(({ role }) => role === 'leader')
      .sort((a, b) => (b.term ?? 0) - (a.term ?? 0));
    history.recordProcessStates({
      time: page.connection.cluster?.clock.now() ?? now,
      down: page.connection.processesNow
        .filter(({ state }) => state === 'killed' || state === 'failed')
        .map(({ name }) => name),
      cut: [...page.faults.away],
      cuts: page.faults.cuts.map(({ a, b }) => ({ a, b })),
      troubles: Object.fromEntries(page.faults.troubles),
      router: page.faults.router,
      leader: leader?.name,
      term: leader?.term,
    });
    this.#oldest = history.oldest?.time;
    this.#showMarks();
  }

  #showMarks(): void {
    const { marks } = this.history;
    if (this.marks.length !== marks.length || this.marks.at(-1) !== marks.at(-1)) this.marks = [...marks];
  }

  /** Puts a bookmark at the viewed time. */
  bookmark(text: string): void {
    const { past, cluster } = this.#page.connection;
    const { timeNow } = this.#page.clock;
    this.history.mark({ time: past?.time ?? cluster?.clock.now() ?? timeNow, kind: 'bookmark', text });
    this.marks = [...this.history.marks];
    this.#save();
  }

  unmark(mark: Mark): void {
    this.history.unmark(mark);
    this.marks = [...this.history.marks];
    this.#save();
  }

  /** Shows the cluster at a time, or live if that time is not in the past. */
  look(time: number): void {
    if (time >= this.#page.clock.timeNow) this.now();
    else this.visit({ time });
  }

  /** Shows the cluster at a mark, even one from the current second. */
  visit(mark: Pick<Mark, 'time'> & Partial<Mark>): void {
    const time = mark.kind === 'fault' ? this.history.observedAt(mark.time) : mark.time;
    const moment = this.history.at(time) ?? this.history.oldest;
    if (moment) void this.show({ ...moment, time: Math.max(time, moment.time) });
  }

  /** Goes to the nearest change before or after what is displayed. */
  step(direction: -1 | 1): void {
    const { past } = this.#page.connection;
    if (!past && direction === 1) return;
    const next = this.history.step(past?.revision ?? Number.POSITIVE_INFINITY, direction);
    if (next) void this.show(next);
    else if (direction === 1) this.now();
  }

  now(): void {
    this.#wanted = undefined;
    this.report('');
    for (const list of this.#page.lists.all) list.past = undefined;
    this.#page.connection.past = undefined;
    this.#page.traffic.still = false;
  }

  /** Offers the viewed revision as a new sandbox. */
  async open(): Promise<void> {
    const page = this.#page;
    if (!page.connection.past) return;
    this.opening = true;
    await page.files.flush();
    try {
      page.dialogs.offeredFile = await page.connection.cluster?.storage?.saveAt(page.connection.past);
    } catch (error) {
      this.report(`The cluster cannot be forked from this revision: ${messageOf(error)}.`);
    } finally {
      this.opening = false;
    }
  }

  /** Resolves when the page shows this position or a later request, or has failed to read it. */
  show(position: Position): Promise<void> {
    const { connection, diagnostics } = this.#page;
    const outage = diagnostics.apiOutage;
    // The request would time out, or else rewind the page by surprise when the outage ends.
    if (outage && position.revision !== connection.past?.revision) {
      this.#wanted = undefined;
      this.report(`Cannot rewind now: ${outage.text}. The history is read from etcd, through the API server.`);
      return Promise.resolve();
    }
    this.#wanted = position;
    this.#reading ??= this.#read();
    return this.#reading;
  }

  async #read(): Promise<void> {
    try {
      while (this.#wanted) {
        const wanted = this.#wanted;
        await this.#load(wanted);
        const isLatestRequest = this.#wanted === wanted;
        if (isLatestRequest) break;
      }
    } finally {
      this.#reading = undefined;
    }
  }

  async #load(wanted: Position): Promise<void> {
    const page = this.#page;
    const { cluster, past } = page.connection;
    if (!cluster) return;
    if (past?.revision === wanted.revision) {
      page.connection.past = this.#pastAt(wanted, cluster);
      this.report('');
      return;
    }
    const fetch = fetchAt((path, init) => cluster.fetch(path, init), wanted);
    try {
      const lists: readonly LiveList<KubeObject>[] = page.lists.all as never;
      const read = await Promise.all(lists.map((list) => list.read(fetch)));
      // The user may have returned to the present meanwhile.
      if (!this.#wanted || page.connection.cluster !== cluster) return;
      for (const [i, list] of lists.entries()) list.past = read[i]?.items;
      page.connection.past = this.#pastAt(wanted, cluster);
      page.traffic.still = true;
      this.report('');
    } catch (error) {
      if (this.#wanted !== wanted) return;
      const message =
        error instanceof Expired
          ? 'etcd has compacted this revision. It keeps up to an hour of history, and less under heavy load.'
          : `This revision cannot be read: ${messageOf(error)}.`;
      // In a replay, it is the caption of its scene.
      this.report(message, { expires: !wanted.frame });
    }
  }

  #pastAt({ time, revision, frame }: Position, cluster: Cluster): Past {
    const page = this.#page;
    const around = this.history.processStatesAt(time);
    const down = new Set(around?.down);
    return {
      time,
      revision,
      frame,
      processes: page.connection.processesNow.map(({ message: _, ...process }) => {
        if (down.has(process.name)) return { ...process, state: 'killed' };
        return { ...process, state: process.state === 'absent' ? 'absent' : 'running' };
      }),
      etcd: Object.fromEntries(
        page.connection.processesNow
          .filter(({ name, role, state }) => role === 'etcd' && state !== 'absent' && !down.has(name))
          .map(({ name }) => [
            name,
            { role: name === around?.leader ? 'leader' : 'follower', term: around?.term, revision },
          ]),
      ),
      cutOff: new Set(around?.cut),
      router: around?.router,
      fetch: fetchAt((path, init) => cluster.fetch(path, init), { revision, time }),
    };
  }
}

const instances = new WeakMap<Features['connection'], Rewind>();

/** The workspace's single Rewind instance. */
export function rewindOf(page: Dependencies): Rewind {
  return getOrInsert(instances, page.connection, () => new Rewind(page));
}
