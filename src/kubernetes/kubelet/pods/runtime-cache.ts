// The pod lifecycle event generator (PLEG) and its cache of runtime state. Container events trigger a relist, and a
// periodic relist catches missed events. Upstream: pkg/kubelet/pleg (generic and evented) with the pod cache.
// Invariants: at most one relist runs at a time; `fresh` uses a relist that started after the call; each container
// state change is reported once.

import { type Cancel, sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import type { ContainerRuntime, ContainerStatus } from '../../cri/runtime.ts';
import type { LastCall } from '../runtime-service.ts';
import { containerNameLabel, groupByPod, podNameLabel, podNamespaceLabel, type RuntimePod } from './runtime-pod.ts';

const relistPeriodMs = 1000;
/** Applies while the event stream works, as in upstream's evented PLEG. */
const eventedRelistPeriodMs = 300_000;
const reconnectDelayMs = 1000;

export interface RuntimeCacheOptions {
  env: Env;
  runtime: ContainerRuntime;
  /** A pod's containers or sandboxes changed; `spanId` is that of the trace record about it. */
  onChange(podUid: string, spanId: string): void;
  /** The span that last started or stopped a container, if this kubelet did. */
  causeOf?(containerId: string): LastCall | undefined;
  /** Called when a relist fails or recovers. */
  onHealth(error: unknown): void;
}

export class RuntimeCache {
  private readonly options: RuntimeCacheOptions;
  private pods = new Map<string, RuntimePod>();
  private states = new Map<string, string>();
  private slowStarts = new Set<string>();
  private running: Promise<void> | undefined;
  private next: Promise<void> | undefined;
  private timer: Cancel | undefined;
  private stopped = false;
  private failing = false;
  private eventsFlow = false;

  constructor(options: RuntimeCacheOptions) {
    this.options = options;
  }

  /** The pod as last listed. */
  get(uid: string): RuntimePod | undefined {
    return this.pods.get(uid);
  }

  all(): RuntimePod[] {
    return [...this.pods.values()];
  }

  /** Relists and resolves with the pod. Rejects if the runtime is unavailable. */
  async fresh(uid: string): Promise<RuntimePod | undefined> {
    await this.relist();
    return this.pods.get(uid);
  }

  /** Concurrent callers share one relist, which starts after their calls. */
  relist(): Promise<void> {
    if (!this.running) {
      this.running = this.list().finally(() => {
        this.running = undefined;
      });
      return this.running;
    }
    if (!this.next) {
      const begin = () => {
        this.next = undefined;
        return this.relist();
      };
      this.next = this.running.then(begin, begin);
    }
    return this.next;
  }

  /** Follows the runtime's events until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.stop(), { once: true });
    this.schedule();
    while (!signal.aborted) {
      try {
        const events = this.options.runtime.events(signal);
        this.eventsFlow = true;
        for await (const _ of events) {
          if (signal.aborted) return;
          void this.relist().catch(() => {}); // reported through `onHealth`
        }
      } catch {
        // The event stream failed: relist frequently until it reconnects.
      }
      this.eventsFlow = false;
      if (signal.aborted) return;
      this.schedule();
      await sleep(this.options.env.clock, reconnectDelayMs, signal).catch(() => {});
    }
  }

  private stop(): void {
    this.stopped = true;
    this.timer?.();
  }

  private schedule(): void {
    this.timer?.();
    if (this.stopped) return;
    const { clock } = this.options.env;
    const isEvented = this.eventsFlow && !this.failing;
    const period = isEvented ? eventedRelistPeriodMs : relistPeriodMs;
    this.timer = (isEvented ? heartbeatClock(clock) : clock).after(period, () => {
      void this.relist()
        .catch(() => {}) // reported through `onHealth`
        .finally(() => this.schedule());
    });
  }

  private async list(): Promise<void> {
    const { runtime } = this.options;
    try {
      const [sandboxes, containers] = await Promise.all([runtime.listPodSandboxes(), runtime.listContainers()]);
      if (this.stopped) return;
      this.failing = false;
      const before = this.pods;
      this.pods = groupByPod(sandboxes, containers);
      this.options.onHealth(undefined);
      this.compare(before, containers);
    } catch (error) {
      this.failing = true;
      this.schedule();
      this.options.onHealth(error);
      throw error;
    }
  }

  private compare(before: Map<string, RuntimePod>, containers: ContainerStatus[]): void {
    // By pod UID: the span that traced the change, or '' if it was not traced.
    const changed = new Map<string, string>();
    const markChanged = (uid: string) => changed.set(uid, changed.get(uid) ?? '');
    const states = new Map<string, string>();
    for (const [uid, pod] of this.pods)
      for (const sandbox of pod.sandboxes) {
        states.set(sandbox.id, sandbox.state);
        if (this.states.get(sandbox.id) !== sandbox.state) markChanged(uid);
      }
    const slowStarts = new Set(containers.flatMap(({ id, slowSince }) => (slowSince === undefined ? [] : id)));
    for (const container of containers) {
      states.set(container.id, container.state);
      const old = this.states.get(container.id);
      const uid = container.labels['io.kubernetes.pod.uid'] ?? '';
      if (slowStarts.has(container.id) !== this.slowStarts.has(container.id)) markChanged(uid);
      if (old === container.state) continue;
      const ended = container.state === 'exited' && old !== undefined;
      const spanId = container.state === 'running' || ended ? this.record(container, uid) : '';
      changed.set(uid, spanId || (changed.get(uid) ?? ''));
    }
    for (const [uid, pod] of before)
      for (const { id } of [...pod.sandboxes, ...pod.containers]) if (!states.has(id)) markChanged(uid);
    this.states = states;
    this.slowStarts = slowStarts;
    for (const [uid, spanId] of changed) this.options.onChange(uid, spanId);
  }

  private record(container: ContainerStatus, uid: string): string {
    const { trace } = this.options.env;
    const context = trace.span();
    const cause = this.options.causeOf?.(container.id);
    const name = container.labels[containerNameLabel] ?? container.metadata.name;
    const running = container.state === 'running';
    trace.record({
      gate: 'container',
      context,
      subject: {
        apiVersion: 'v1',
        kind: 'Pod',
        namespace: container.labels[podNamespaceLabel],
        name: container.labels[podNameLabel] ?? '',
        uid,
      },
      ...(cause ? { causes: [{ spanId: cause.spanId }] } : {}),
      intents: [{ type: running ? 'containerStarted' : 'containerTerminated', container: name }],
      detail: running
        ? { container: name, id: container.id, pid: container.pid }
        : {
            container: name,
            id: container.id,
            exitCode: container.exitCode,
            reason: container.reason,
            ...(cause?.stopped && { stopped: true }),
          },
    });
    return context.spanId;
  }
}
