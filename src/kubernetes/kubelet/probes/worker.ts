// Runs one probe of one container periodically. Upstream: pkg/kubelet/prober worker.go.
// Invariants: a new container gets the initial verdict (liveness: success, readiness: failure, startup: unknown); a
// verdict changes only after failureThreshold or successThreshold consecutive results; after a failed liveness or
// startup verdict the worker pauses until the container is replaced. On an emulated node, a failure counts only if it
// is due in container time.

import type { Cancel, Clock } from '../../../base/env/clock.ts';
import { Poll } from '../../../base/env/heartbeat.ts';
import { monotonic, since } from '../../../base/lib/async/date-steps.ts';
import type { Container, Pod, Probe } from '../../api/generated/types.ts';
import { allContainersCouldRestart, shouldRestart } from '../../api/validation/pods/restart-rules.ts';
import type { ContainerClock } from '../../cri/container-clock.ts';
import { ProbeClock } from '../../cri/probe-clock.ts';
import type { ContainerRuntime, ContainerStatus } from '../../cri/runtime.ts';
import type { ProbeVerdict } from '../pods/compute-actions.ts';
import type { ProbeResult } from './prober.ts';

const defaultPeriodSeconds = 10;
const defaultFailureThreshold = 3;

export type ProbeKind = 'liveness' | 'readiness' | 'startup';

export interface ProbeWorkerOptions {
  kind: ProbeKind;
  pod: () => Pod;
  container: Container;
  probe: Probe;
  /** The machine's clock. */
  clock: Clock;
  /** The clock that container timestamps use. */
  clusterClock: Clock;
  /** The newest container of that name. */
  status(): ContainerStatus | undefined;
  /** Whether the container has passed its startup probe. */
  started(containerId: string): boolean;
  /** Resolves when the runtime has finished starting the container. */
  pendingStart?(containerId: string): Promise<void> | undefined;
  containerClock?(containerId: string): Promise<ContainerClock | undefined> | undefined;
  probeOnce(containerId: string, deadline?: AbortSignal): Promise<ProbeResult>;
  onProbeChange?: ContainerRuntime['onProbeChange'];
  onAllowanceExceeded?(): void;
  onResult(containerId: string, result: ProbeResult): void;
  onVerdict(containerId: string, verdict: ProbeVerdict): void;
}

const initialVerdict: Record<ProbeKind, ProbeVerdict> = {
  liveness: 'success',
  readiness: 'failure',
  startup: 'unknown',
};

/** The minimum delay before a probe that failed too early is repeated. */
const minRetryMs = 1000;
/**
 * A real kubelet notices a new container some time after its start, by when a quick program is listening. The first
 * readiness probe is therefore due after `dueMs` of container time. Until then it is repeated after `retryMs`, or
 * after `ageShare` of the container's age, since probes take CPU time from a slow start.
 */
const firstReadinessProbe = { dueMs: 100, retryMs: 200, ageShare: 0.25 };

export class ProbeWorker {
  private readonly options: ProbeWorkerOptions;
  private readonly timer: Poll;
  /** When the timer is due, in monotonic time. */
  private dueAt = 0;
  /** Set while the runtime reports what may change the last result. */
  private unsubscribe: Cancel | undefined;
  /** Whether the last probe changed its own input, as by writing a file. */
  private hasSideEffect = false;
  private hasErrored = false;
  private stopped = false;
  private probing = false;
  private containerId = '';
  private verdict: ProbeVerdict;
  private lastResult: 'success' | 'failure' | '' = '';
  private consecutiveResults = 0;
  private onHold = false;
  /** When the container was first seen running, on the machine's clock. */
  private seenAt = 0;
  private hasSucceeded = false;
  /** On an emulated node, from the container's first probe. */
  private probeClock: ProbeClock | undefined;

  constructor(options: ProbeWorkerOptions) {
    this.options = options;
    this.timer = new Poll(options.clock, () => void this.run());
    this.verdict = initialVerdict[options.kind];
    this.adoptReportedVerdict();
    this.schedule(0);
  }

  /** A kubelet restart does not change whether a running container is started or ready. */
  private adoptReportedVerdict(): void {
    const { kind, pod, status } = this.options;
    const id = status()?.id;
    const { containerStatuses = [], initContainerStatuses = [] } = pod().status ?? {};
    const reported = [...containerStatuses, ...initContainerStatuses].find(({ containerID }) =>
      containerID?.endsWith(`://${id}`),
    );
    if (!id || !reported) return;
    this.containerId = id;
    if (kind === 'readiness' ? reported.ready : reported.started) this.verdict = 'success';
    this.hasSucceeded = reported.ready;
  }

  /** Undefined if the worker is probing a different container. */
  verdictOf(containerId: string): ProbeVerdict | undefined {
    return this.containerId === containerId ? this.verdict : undefined;
  }

  /** Probes now instead of at the next period (a container just started, or passed its startup probe). */
  trigger(): void {
    if (this.stopped || this.probing) return;
    const status = this.options.status();
    if (status?.id === this.containerId && status.state === 'running') {
      // As upstream, a ready container waits for its period. Extra liveness or startup probes would use up
      // failureThreshold and get a container killed while it starts.
      const waitsForPeriod =
        this.options.kind === 'readiness' ? this.verdict === 'success' : this.lastResult === 'failure';
      if (waitsForPeriod) return;
    }
    this.schedule(0);
  }

  stop(): void {
    this.stopped = true;
    this.probeClock?.reset();
    this.timer.cancel();
    this.unsubscribe?.();
  }

  /** Without `idleKind`, the probe is work. */
  private schedule(milliseconds: number, idleKind?: 'heartbeat' | 'background'): void {
    if (this.stopped) return;
    this.dueAt = monotonic(this.options.clock) + milliseconds;
    this.timer.setPending(idleKind === undefined);
    this.timer.schedule(milliseconds, idleKind);
  }

  private async run(): Promise<void> {
    const { clock } = this.options;
    const mayHaveSkipped = clock.heartbeats?.onSkip !== undefined;
    const lateMs = mayHaveSkipped ? Math.max(0, monotonic(clock) - this.dueAt) : 0;
    this.probing = true;
    const next = await this.doProbe().catch(() => this.period());
    this.probing = false;
    if (next === undefined) return;
    const idleKind = next === this.period() ? this.idleKind() : undefined;
    // The probes that a skip left out would have kept this rhythm.
    this.schedule(idleKind === 'heartbeat' ? next - (Math.floor(lateMs) % next) : next, idleKind);
  }

  /** What kind of timer the next probe is until its input changes. Undefined if it is work anyway. */
  private idleKind(): 'heartbeat' | 'background' | undefined {
    const repeatsVerdict = this.verdict === this.lastResult;
    if (repeatsVerdict && this.verdict === 'success' && !this.hasErrored)
      return this.hasSideEffect ? 'background' : 'heartbeat';
    // Each failure is counted in an Event. A program of which the runtime knows nothing may recover at any time.
    return (repeatsVerdict || this.hasErrored) && this.unsubscribe ? 'background' : undefined;
  }

  private watchInput(containerId: string): void {
    this.unsubscribe?.();
    this.hasSideEffect = false;
    this.unsubscribe = this.options.onProbeChange?.(containerId, (changed) => {
      if (changed === 'files' && !this.options.probe.exec) return;
      if (this.probing) this.hasSideEffect = true;
      else this.timer.setPending(true);
    });
  }

  private period(): number {
    return (this.options.probe.periodSeconds ?? defaultPeriodSeconds) * 1000;
  }

  /** Resolves with the delay until the next probe, or undefined to wait for `trigger`. */
  private async doProbe(): Promise<number | undefined> {
    const { kind, probe, container, clock, clusterClock } = this.options;
    const pod = this.options.pod();
    const status = this.options.status();
    if (!status) return undefined;
    if (status.id !== this.containerId) {
      this.containerId = status.id;
      this.consecutiveResults = 0;
      this.lastResult = '';
      this.hasErrored = false;
      this.onHold = false;
      this.seenAt = 0;
      this.hasSucceeded = false;
      this.probeClock = undefined;
      this.verdict = initialVerdict[kind];
    }
    if (this.onHold) return undefined;
    // Nothing to probe yet. Starting the container triggers this worker.
    if (status.state === 'created') return undefined;
    if (status.state === 'running') this.seenAt ||= clock.now();
    else {
      if (status.state === 'exited') this.verdict = 'failure';
      else this.set('failure');
      const mayRestart = allContainersCouldRestart(pod.spec) || shouldRestart(container, pod.spec, status.exitCode);
      if (status.state === 'exited' && !mayRestart) this.stop();
      return undefined;
    }
    if (pod.metadata.deletionTimestamp !== undefined && kind !== 'readiness') {
      this.verdict = 'success';
      this.stop();
      return undefined;
    }
    const age = clock === clusterClock ? since(clock, status.startedAt) : since(clock, this.seenAt);
    const initialDelay = (probe.initialDelaySeconds ?? 0) * 1000;
    if (age < initialDelay) return initialDelay - age;
    // A startup probe runs only until the container has started, and the other probes only after that.
    const hasStarted = this.options.started(status.id);
    const isActive = kind === 'startup' ? !hasStarted : hasStarted;
    if (!isActive) return undefined;

    const { result, earlyBy } = await this.attempt(status.id, initialDelay);
    if (this.stopped || this.containerId !== status.id || this.options.status()?.id !== status.id) return 0;
    if (earlyBy > 0) {
      const isFirst = kind === 'readiness' && initialDelay === 0 && this.lastResult === '';
      const { retryMs, ageShare } = firstReadinessProbe;
      const delay = isFirst ? Math.max(retryMs, age * ageShare) : Math.max(earlyBy, minRetryMs);
      return Math.min(delay, this.period());
    }
    this.options.onResult(status.id, result);
    this.hasErrored = result.verdict === 'error';
    if (result.verdict === 'error') return this.period();
    if (result.verdict === this.lastResult) this.consecutiveResults++;
    else {
      this.lastResult = result.verdict;
      this.consecutiveResults = 1;
    }
    const threshold =
      result.verdict === 'failure'
        ? (probe.failureThreshold ?? defaultFailureThreshold)
        : (probe.successThreshold ?? 1);
    if (this.consecutiveResults < threshold) return this.period();
    this.set(result.verdict);
    if (kind !== 'readiness' && result.verdict === 'failure') {
      // The container will be killed; wait for its replacement.
      this.onHold = true;
      this.consecutiveResults = 0;
      return undefined;
    }
    return this.period();
  }

  /** Probes once. `earlyBy` is positive for a failure that a real node would not have seen yet. */
  private async attempt(id: string, initialDelay: number): Promise<{ result: ProbeResult; earlyBy: number }> {
    const { kind, probe, probeOnce, onAllowanceExceeded } = this.options;
    await this.options.pendingStart?.(id);
    this.watchInput(id);
    const loading = !this.probeClock && this.options.containerClock?.(id);
    const containerClock = loading && (await loading);
    const firstDue = kind === 'readiness' ? Math.max(initialDelay, firstReadinessProbe.dueMs) : initialDelay;
    if (containerClock) this.probeClock = new ProbeClock(containerClock, firstDue, () => onAllowanceExceeded?.());
    const { probeClock } = this;
    if (!probeClock) return { result: await probeOnce(id), earlyBy: 0 };

    const result = await probeClock.withTimeout((probe.timeoutSeconds ?? 1) * 1000, (deadline) =>
      probeOnce(id, deadline),
    );
    if (result.verdict === 'success') {
      this.hasSucceeded = true;
      probeClock.reset();
    }
    // A pod that has been ready must leave its Services on time, however busy it is.
    const counts = result.verdict !== 'failure' || this.stopped || (kind === 'readiness' && this.hasSucceeded);
    return { result, earlyBy: counts ? 0 : await probeClock.earlyBy(this.period(), this.hasSucceeded) };
  }

  /** Sets and reports an observed verdict. Assumed verdicts bypass this, so they are not traced as probe results. */
  private set(verdict: ProbeVerdict): void {
    if (this.verdict === verdict) return;
    this.verdict = verdict;
    this.options.onVerdict(this.containerId, verdict);
  }
}
