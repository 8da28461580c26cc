// The course of a replay in its own sandbox: it prepares the cluster, pauses it, and injects the disruption on request.

import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { randomHex } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { formatTraceparent } from '../../../base/env/trace.ts';
import type { ConductorState } from '../../../base/trace/conductor.ts';
import type { TraceEvent } from '../../../base/trace/event.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { currentSandbox, keepSandbox } from '../../../cluster/storage/index.ts';
import { type Injection, injectDisruptions } from '../../../experiments/whatif/experiment/disrupt.ts';
import type { RefusedEviction } from '../../../experiments/whatif/experiment/evictions.ts';
import { sentenceOf } from '../../sandboxes/format.ts';
import { leaveFor } from '../../sandboxes/sandboxes.svelte.ts';
import type { Features } from '../../state/features.ts';
import { pageHostOf } from '../page-host.ts';
import { isFileEdit, isObjectEdit, isPendingEdit } from './edits.ts';
import { LiveOutcome, type LiveState } from './live-outcome.ts';
import { type ReplayPlan, startsInCycle } from './plan.ts';
import { apiServerStarted, prepareReplay, type Readiness, untilQuiet } from './prepare.ts';
import { createReplaySandbox, disposeOfReplaysBefore } from './replay-sandbox.ts';
import { skipWait } from './skip.ts';
import { type ReplayProgress, storeProgress } from './stored-replay.ts';

type Dependencies = Pick<Features, 'breakpoints' | 'clock' | 'connection' | 'files' | 'layout' | 'stepping'>;

/**
 * `running`: the disruption was injected, or the cell has none. `interrupted`: a reload or a move to another tab has
 * ended its faults.
 */
export type Stage = 'preparing' | 'ready' | 'running' | 'interrupted';

export class ReplaySession {
  stage = $state<Stage>('preparing');
  readiness = $state.raw<Readiness>();
  live = $state.raw<LiveState>();
  /** An eviction that holds up a drain. */
  refusedEviction = $state.raw<RefusedEviction>();
  /** The cluster is not as in the experiment, so the outcome may differ. */
  differs = $state(false);
  /** The disruption or a new sandbox is on its way. */
  isBusy = $state(false);
  /** It is on its way to the next step, or only skips a wait in a running cluster. */
  skipping = $state<'toStep' | 'wait'>();
  /** A request of the user waits, because the cluster is paused. */
  hasPendingEdit = $state(false);
  error = $state('');
  /** The cluster is paused because the replay is ready, and not at the user's request. */
  #isInitialPause = false;
  readonly #plan: ReplayPlan;
  readonly #page: Dependencies;
  readonly #progress: ReplayProgress;
  /** The traces of the disruption's requests, which are not edits. */
  readonly #ownTraces = new Set<string>();
  #injection: Injection | undefined;
  #attached: { cluster: Cluster; signal: AbortSignal } | undefined;

  constructor(plan: ReplayPlan, progress: ReplayProgress, page: Dependencies) {
    this.#plan = plan;
    this.#page = page;
    this.#progress = progress;
    this.differs = progress.isChanged;
    if (progress.isInjected) this.stage = 'interrupted';
  }

  get isFinished(): boolean {
    return this.live?.isFinished === true;
  }

  /** A cycle always has a next step, and is best understood by taking it. */
  get canAdvance(): boolean {
    return !this.isFinished || (this.live?.hasCycle === true && this.#page.stepping.conductor.paused);
  }

  /** Runs the replay on this tab's own cluster, until the returned function is called. */
  follow(cluster: Cluster): () => void {
    const ending = new AbortController();
    const { signal } = ending;
    this.#attached = { cluster, signal };
    this.live = undefined;
    this.#injection = undefined;
    // The terminal works before this code has loaded.
    this.#noteWrites(cluster.trace.events({ gates: ['committed'] }));
    const { tree } = this.#page.files;
    const disposers = [
      cluster.trace.subscribe((events) => this.#noteWrites(events)),
      cluster.conductor.subscribe((state) => this.#followPause(cluster, state)),
      tree.subscribe((paths) => {
        if (paths.some((path) => isFileEdit(tree, path))) keepSandbox(currentSandbox.id);
      }),
    ];
    void disposeOfReplaysBefore(currentSandbox);
    this.stage = this.#progress.isInjected ? 'interrupted' : 'preparing';
    if (this.stage === 'preparing') void this.#report(this.#prepare(cluster, signal), signal);
    return () => {
      ending.abort();
      this.#attached = undefined;
      for (const dispose of disposers) dispose();
    };
  }

  /** `step` leaves the cluster paused at the first thing that happens. */
  async inject(mode: 'step' | 'run'): Promise<void> {
    if (!this.#attached || this.stage !== 'ready' || this.isBusy) return;
    const { cluster, signal } = this.#attached;
    const { disruptions, nodes } = this.#plan;
    this.isBusy = true;
    this.#isInitialPause = false;
    if (mode === 'step') cluster.conductor.pause();
    // The disruption is worth seeing even if it cannot be measured, as when its Service was deleted.
    await this.#report(this.#measure(cluster, signal), signal);
    this.isBusy = false;
    if (signal.aborted) return;
    this.#store({ isInjected: true });
    this.stage = 'running';
    if (mode === 'run') cluster.conductor.resume();
    const { faults, clock } = cluster;
    const target = { faults, clock, processes: () => cluster.processes(), fetch: this.#ownFetch(cluster) };
    this.#injection = injectDisruptions(target, disruptions, { nodes, signal });
    await this.#report(this.#injection.done, signal);
  }

  /** Runs the pending step or, if there is none, skips the wait for one. */
  async advance(): Promise<void> {
    const { breakpoints, clock } = this.#page;
    if (!this.#attached || this.skipping || clock.forwarding || !this.canAdvance) return;
    const { cluster, signal } = this.#attached;
    const { conductor } = cluster;
    const awaitsPause = conductor.state.paused;
    if (awaitsPause && conductor.step()) return;

    this.skipping = awaitsPause ? 'toStep' : 'wait';
    if (awaitsPause) breakpoints.runTo({}, 'a component is about to act');
    const fastForward = (milliseconds: number) => clock.fastForward(milliseconds);
    const live = () => this.live;
    await this.#report(skipWait(cluster, { timers: dilatedClock, signal, live, fastForward, awaitsPause }), signal);
    if (awaitsPause && !signal.aborted) conductor.pause();
    this.skipping = undefined;
  }

  /** Replaces this tab's sandbox with a new one, which has the experiment's objects and the current files. */
  async startOver(): Promise<void> {
    if (this.isBusy) return;
    this.isBusy = true;
    this.error = '';
    try {
      await this.#page.files.flush();
      const sandbox = await createReplaySandbox(this.#plan, await pageHostOf(this.#page).lastRun(), { isRepeat: true });
      await leaveFor(this.#page, sandbox.id, '', { replace: true });
    } catch (error) {
      this.error = sentenceOf(error);
      this.isBusy = false;
    }
  }

  async #prepare(cluster: Cluster, signal: AbortSignal): Promise<void> {
    if (startsInCycle(this.#plan)) {
      await apiServerStarted(cluster, signal);
      this.stage = 'running';
      return this.#measure(cluster, signal);
    }
    const isAsInExperiment = await prepareReplay(cluster, this.#plan.state, {
      signal,
      onProgress: (readiness) => {
        this.readiness = readiness;
      },
    });
    this.differs ||= !isAsInExperiment;
    if (this.#plan.disruptions.length === 0) {
      this.stage = 'running';
      return this.#measure(cluster, signal);
    }
    await untilQuiet(cluster, dilatedClock, signal);
    this.#isInitialPause = !cluster.conductor.state.paused;
    cluster.conductor.pause();
    this.stage = 'ready';
  }

  #measure(cluster: Cluster, signal: AbortSignal): Promise<void> {
    const report = (live: LiveState) => {
      // Nothing else would keep a cycle from filling the sandbox with pods.
      if (live.isFinished && live.hasCycle && !this.isFinished) cluster.conductor.pause();
      this.live = live;
      this.refusedEviction = this.#injection?.refusedEvictions()[0];
    };
    return new LiveOutcome(cluster, this.#plan, dilatedClock).start(signal, report, () => this.#injection);
  }

  /** The user did not ask for the initial pause, so it gives way to their first edit. */
  #followPause({ conductor }: Cluster, { paused, waiting }: ConductorState): void {
    this.#isInitialPause &&= paused;
    const hasEdit = waiting.some(({ event }) => isPendingEdit(event) && !this.#ownTraces.has(event.traceId));
    this.hasPendingEdit = hasEdit && !this.#isInitialPause;
    // The conductor is still notifying its other subscribers.
    if (hasEdit && this.#isInitialPause) queueMicrotask(() => conductor.resume());
  }

  #ownFetch(cluster: Cluster): Cluster['fetch'] {
    return (path, init) => {
      const context = { traceId: randomHex(systemRandom, 32), spanId: randomHex(systemRandom, 16) };
      const headers = new Headers(init?.headers);
      headers.set('traceparent', formatTraceparent(context));
      if ((init?.method ?? 'GET') !== 'GET') this.#ownTraces.add(context.traceId);
      return cluster.fetch(path, { ...init, headers });
    };
  }

  #noteWrites(events: readonly TraceEvent[]): void {
    if (this.#progress.isChanged) return;
    if (!events.some((event) => isObjectEdit(event) && !this.#ownTraces.has(event.traceId))) return;
    keepSandbox(currentSandbox.id);
    this.#store({ isChanged: true });
    this.differs = true;
  }

  #store(change: Partial<ReplayProgress>): void {
    storeProgress(Object.assign(this.#progress, change));
  }

  async #report(work: Promise<void>, signal: AbortSignal): Promise<void> {
    await work.catch((error) => {
      if (!signal.aborted) this.error = sentenceOf(error);
    });
  }
}
