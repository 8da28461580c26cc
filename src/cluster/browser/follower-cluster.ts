// A read-only view of a cluster that runs in another tab (the other end is share-cluster.ts).
//
// Invariants: its clock mirrors that tab's; no request is sent to a tab that is still starting, where it would be lost.

import { type Clock, sleep, timeoutSignal } from '../../env/clock.ts';
import type { Json } from '../../env/env.ts';
import { randomHex } from '../../env/random.ts';
import { wallNow } from '../../env/scaled-clock.ts';
import { systemRandom } from '../../env/system-random.ts';
import { connectToTab } from '../../env/worker/broadcast-link.ts';
import type { RaftRequest, RaftStatus } from '../../etcd/server/raft-debugger.ts';
import type { DateStep } from '../../lib/async/date-steps.ts';
import { linesOf } from '../../lib/async/lines.ts';
import { HttpClientLink } from '../../lib/http/http-link.ts';
import { Conductor } from '../../trace/conductor.ts';
import { TraceLog } from '../../trace/log.ts';
import type { Cluster, ClusterClock, Faults, ProcessStatus, TerminalSession } from '../cluster.ts';
import type { ClusterConfig } from '../config/config.ts';
import { channelName, readOnlyMessage, type SharedState } from './share-cluster.ts';

/** Timeout for the leader tab's responses. */
const timeoutMs = 5000;
const handOverTimeoutMs = 10_000;
const retryDelayMs = 100;

export class FollowerCluster implements Cluster {
  readonly config: ClusterConfig;
  readonly readOnly = true;
  readonly trace = new TraceLog();
  readonly conductor = new Conductor();
  readonly clock: ClusterClock;
  readonly faults: Faults;
  readonly #real: Clock;
  readonly #onProcesses = new Set<(processes: readonly ProcessStatus[]) => void>();
  readonly #onClock = new Set<() => void>();
  #link: Promise<HttpClientLink>;
  #connected!: (link: HttpClientLink) => void;
  #processes: readonly ProcessStatus[] = [];
  /** The leader's clock at our local time `at`. */
  #time: NonNullable<SharedState['clock']> & { now: number; at: number } = {
    now: 0,
    at: 0,
    rate: 1,
    paused: false,
    behind: 0,
    slowdown: 1,
  };
  #steps: readonly DateStep[] = [];
  #watching: AbortController | undefined;
  #stopped = false;

  /** `real`: the wall clock. */
  constructor(config: ClusterConfig, real: Clock) {
    this.config = config;
    this.#real = real;
    this.#time = { ...this.#time, now: real.now(), at: real.now() };
    this.#link = this.#unconnected();
    const refuse = () => {
      throw new Error(readOnlyMessage);
    };
    const time = () => this.#time;
    const steps = () => this.#steps;
    this.clock = {
      timeSync: {
        get steps() {
          return steps();
        },
        // Nothing here has timers in cluster time.
        onStep: () => () => {},
        realDate: wallNow,
      },
      now() {
        const { now, at, rate, paused, slowdown } = time();
        if (paused) return now;
        const realElapsed = real.now() - at;
        return now + (realElapsed * rate) / slowdown;
      },
      get rate() {
        return time().rate;
      },
      get paused() {
        return time().paused;
      },
      get behind() {
        return time().behind;
      },
      get slowdown() {
        return time().slowdown;
      },
      get slowedAt() {
        return time().slowedAt;
      },
      setRate: refuse,
      fastForward: async () => refuse(),
      subscribe: (callback) => {
        this.#onClock.add(callback);
        return () => this.#onClock.delete(callback);
      },
    };
    this.faults = {
      kill: refuse,
      start: refuse,
      cut: refuse,
      heal: refuse,
      cuts: [],
      setTrouble: refuse,
      setRequests: refuse,
      setRouter: refuse,
      router: {},
    };
    void this.#follow();
  }

  async fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return (await this.#link).fetch(`http://cluster${path}`, init);
  }

  /** Reports whether this tab is visible. The cluster runs while any of its tabs is. */
  setWatching(watching: boolean): void {
    if (watching === (this.#watching !== undefined)) return;
    this.#watching?.abort();
    this.#watching = watching ? new AbortController() : undefined;
    if (this.#watching) void this.#watch(this.#watching.signal);
  }

  /** Keeps a request open at whatever tab runs the cluster. */
  async #watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.#stopped) {
      try {
        await (await this.fetch('/drydock/watching', { signal })).text();
      } catch {
        // The leader tab closed, or this one is no longer visible.
      }
      await sleep(this.#real, retryDelayMs);
    }
  }

  /** Moves the cluster to this tab. Rejects if the other tab does not respond. */
  async takeOver(): Promise<void> {
    const { signal, cancel } = timeoutSignal(this.#real, handOverTimeoutMs);
    try {
      const link = await Promise.race([
        this.#link,
        new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
      ]);
      await link.fetch('http://cluster/drydock/hand-over', { method: 'POST', signal });
    } catch {
      throw new Error('the other tab is not responding: close it, and the cluster starts here');
    } finally {
      cancel();
    }
  }

  processes(): readonly ProcessStatus[] {
    return this.#processes;
  }

  onProcesses(callback: (processes: readonly ProcessStatus[]) => void): () => void {
    this.#onProcesses.add(callback);
    callback(this.#processes);
    return () => this.#onProcesses.delete(callback);
  }

  async debugRaft(member: string, request: RaftRequest): Promise<RaftStatus | undefined> {
    const query = new URLSearchParams({ member, summarize: String(request.summarize ?? '') });
    const response = await this.fetch(`/drydock/raft?${query}`);
    if (!response.ok) return undefined;
    return ((await response.json()) as RaftStatus | null) || undefined;
  }

  async inspect(process: string): Promise<Json | undefined> {
    const response = await this.fetch(`/drydock/inspect?process=${encodeURIComponent(process)}`);
    return ((await response.json()) as Json) ?? undefined;
  }

  nodeShell(): Promise<TerminalSession> {
    return Promise.reject(new Error(readOnlyMessage));
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    void this.#link.then((link) => link.close());
  }

  destroy(): Promise<void> {
    return Promise.reject(new Error(readOnlyMessage));
  }

  #unconnected(): Promise<HttpClientLink> {
    return new Promise((resolve) => {
      this.#connected = resolve;
    });
  }

  /** Follows whatever tab runs the cluster, and the next one after it. */
  async #follow(): Promise<void> {
    while (!this.#stopped) {
      const link = new HttpClientLink(connectToTab(channelName(this.config.name), randomHex(systemRandom, 16)));
      const { signal, cancel } = timeoutSignal(this.#real, timeoutMs);
      let connected = false;
      try {
        const response = await link.fetch('http://cluster/drydock/state', { signal });
        cancel();
        this.#connected(link);
        connected = true;
        if (response.body) for await (const line of linesOf(response.body)) this.#take(JSON.parse(line) as SharedState);
      } catch {
        // The leader tab has not started yet, or has closed.
      }
      cancel();
      link.close();
      // Callers that await a link keep waiting.
      if (connected) this.#link = this.#unconnected();
      if (!this.#stopped) await sleep(this.#real, retryDelayMs);
    }
  }

  #take({ now, clock, steps, events, processes }: SharedState): void {
    if (steps) this.#steps = steps;
    if (now !== undefined) this.#time = { ...this.#time, now, at: this.#real.now(), ...clock };
    if (clock) for (const subscriber of this.#onClock) subscriber();
    if (events) this.trace.append(events);
    if (!processes) return;
    this.#processes = processes;
    for (const subscriber of this.#onProcesses) subscriber(processes);
  }
}
