// Accounts for the time that emulation costs a container, from its cgroup, and lifts its CPU limit while it starts.
// The counters are cumulative, so after the start they are read only for a probe that is slow or has failed.

import { type Cancel, type Clock, sleep } from '../../../base/env/clock.ts';
import { dateBefore, instantOf } from '../../../base/lib/async/date-steps.ts';
import { amd64Slowdown, emulationSlowdown } from '../../../kubernetes/api/emulation.ts';
import type { ContainerClock, ContainerTimes } from '../../../kubernetes/cri/container-clock.ts';
import type { CpuInterval } from '../../../kubernetes/cri/inspection.ts';
import type { PodBounds } from '../../../kubernetes/cri/runtime.ts';
import type { Container } from './container.ts';
import type { HostingNode } from './container-host.ts';
import { minBusyShare, StartPhase, type Usage } from './start-phase.ts';

const pollMs = 1000;
const busySampleMs = 250;
/** Intervals last 1 to 10 s, so this covers the ten minutes that diagnoses look back. */
const maxIntervals = 600;
const minBurstShare = 0.2;
const defaultPeriodMicroseconds = 100_000;
const maxQuotaMicroseconds = 2 ** 31;
const decoder = new TextDecoder();

export interface ClockHost extends HostingNode {
  /** The containers of the same pod sandbox, including this one. */
  siblings(): Container[];
  /** The container's `status.slowStart` has changed. */
  onChange(): void;
}

const usageField = /usage_usec (?<microseconds>\d+)/;
const throttledField = /throttled_usec (?<microseconds>\d+)/;
const fullStallField = /^full .*total=(?<microseconds>\d+)/m;

const milliseconds = (pattern: RegExp, text = '') => Number(pattern.exec(text)?.groups?.['microseconds'] ?? 0) / 1000;
/** "full" is the time in which the cgroup had work but ran none, so it does not overlap its CPU time. */
const stalled = (pressure?: string) => milliseconds(fullStallField, pressure);

const coresOf = ({ cpuQuota, cpuPeriod }: PodBounds = {}) =>
  cpuQuota && cpuQuota > 0 ? cpuQuota / (cpuPeriod || defaultPeriodMicroseconds) : Number.POSITIVE_INFINITY;

/** Agent steps that set a cgroup's CPU limit, if it has one, to a multiple of its bounds. */
function scaleLimit(cgroup: string, bounds: PodBounds | undefined, factor: number): string[] {
  if (!bounds?.cpuQuota || bounds.cpuQuota < 0) return [];
  const limit = `${Math.min(bounds.cpuQuota * factor, maxQuotaMicroseconds)} ${bounds.cpuPeriod || defaultPeriodMicroseconds}`;
  return ['file', `/sys/fs/cgroup${cgroup}/cpu.max`, '644', limit];
}

export class V86ContainerClock implements ContainerClock {
  readonly node: Clock;
  readonly startedAt: number;
  /** The factor by which its CPU limit is lifted. */
  limitFactor = 1;
  readonly history: CpuInterval[] = [];
  #recorded: { now: number; date: number; busy: number; throttled: number };
  readonly #host: ClockHost;
  readonly #container: Container;
  /** How much slower the container is than a 386 one. */
  readonly #scale: number;
  readonly #start: StartPhase;
  #awaiting = 0;
  #cancelPoll: Cancel | undefined;
  #cancelFollow: Cancel | undefined;
  #metered: { now: number; cpu: number; excess: number };

  /** Call when the container has started. */
  constructor(container: Container, host: ClockHost) {
    this.node = host.clock;
    this.#host = host;
    this.#container = container;
    this.#scale = container.status.emulated ? amd64Slowdown : 1;
    this.startedAt = host.clock.now();
    this.#start = new StartPhase(this.startedAt);
    this.#metered = { now: this.startedAt, cpu: 0, excess: 0 };
    this.#recorded = { now: this.startedAt, date: host.env.clock.now(), busy: 0, throttled: 0 };
    this.#update();
    void container.ended?.then(() => this.#update());
  }

  async read(): Promise<ContainerTimes> {
    const usage = await this.#sample();
    if (!this.#cancelPoll) this.#start.resume(usage);
    return { ...usage, computing: usage.computing - this.#start.loadingMs };
  }

  /** Whether it spends the next moment computing, or waiting for the CPU or a disk. */
  async isBusy(): Promise<boolean> {
    const before = await this.#sample();
    await sleep(this.node, busySampleMs);
    const after = await this.#sample();
    return after.busy - before.busy >= minBusyShare * (after.now - before.now);
  }

  awaitStart(): () => void {
    this.#awaiting++;
    this.#update();
    return () => {
      this.#awaiting--;
      if (this.#awaiting === 0) this.#start.finish();
      this.#update();
    };
  }

  /** Returns the cumulative `cpu` time (ms) minus what the container used above its limit while that was lifted. */
  meter(cpu: number): number {
    const last = this.#metered;
    const now = this.node.now();
    const allowed = (now - last.now) * Math.min(1, this.#cores());
    const excess = this.limitFactor > 1 ? cpu - last.cpu - allowed : 0;
    this.#metered = { now, cpu, excess: last.excess + Math.max(0, excess) };
    return cpu - this.#metered.excess;
  }

  /** Adds a reading of the cgroup's cpu.stat and cpu.pressure to `history`. */
  record(stat = '', pressure = ''): void {
    const last = this.#recorded;
    const now = this.node.now();
    const date = this.#host.env.clock.now();
    if (!stat || now - last.now < pollMs) return;
    const busy = milliseconds(usageField, stat) + stalled(pressure);
    const throttled = milliseconds(throttledField, stat);
    this.#recorded = { now, date, busy, throttled };
    const share = (used: number) => Math.round((100 * used) / (now - last.now)) / 100;
    this.history.push({
      from: last.date,
      to: date,
      busy: share(busy - last.busy),
      throttled: share(throttled - last.throttled),
    });
    if (this.history.length > maxIntervals) this.history.shift();
    // Finds the end of a burst, so that it is not attributed to a later request.
    this.#cancelFollow?.();
    if (share(busy - last.busy) >= minBurstShare && this.#container.stream)
      this.#cancelFollow = this.node.after(2 * pollMs, () => void this.#sample().catch(() => {}));
  }

  #cores(): number {
    return Math.min(coresOf(this.#container.config.resources), coresOf(this.#container.podSandbox.config.resources));
  }

  async #sample(): Promise<ContainerTimes & Usage> {
    const cgroupFiles = ['cpu.stat', 'cpu.pressure', 'io.pressure', 'memory.current'];
    const paths = [...cgroupFiles.map((name) => `${this.#container.cgroup}/${name}`), '/node/cpu.stat'];
    const files = await this.#host.agent.read(paths.map((path) => `/sys/fs/cgroup${path}`));
    const [stat, cpuPressure, ioPressure, memory, nodeStat] = files.map((file) => decoder.decode(file));
    const cpu = milliseconds(usageField, stat);
    const waiting = stalled(cpuPressure) + stalled(ioPressure);
    const throttled = milliseconds(throttledField, stat);
    const underLimit = cpu / Math.min(1, this.#cores());
    const native = (underLimit + Math.max(0, waiting - throttled)) / (emulationSlowdown * this.#scale);
    if (stat) this.meter(cpu);
    this.record(stat, cpuPressure);
    return {
      now: this.node.now(),
      busy: cpu + waiting,
      cpu: cpu / this.#scale,
      computing: (cpu + throttled) / this.#scale,
      memoryBytes: Number(memory),
      emulation: cpu + waiting - native,
      nodeEmulation: milliseconds(usageField, nodeStat) * (1 - 1 / emulationSlowdown),
    };
  }

  /** Applies the start phase to the limits and the status, and schedules the next poll. */
  #update(): void {
    const { status } = this.#container;
    const phase = status.state === 'running' ? this.#start.phase : 'exhausted';
    const factor = phase === 'starting' ? emulationSlowdown * this.#scale : 1;
    if (factor !== this.limitFactor) {
      this.limitFactor = factor;
      this.applyLimits();
    }

    const since = phase === 'starting' ? this.#start.slowSince : undefined;
    const wasSlow = status.slowSince !== undefined;
    const isSlow = since !== undefined;
    if (isSlow !== wasSlow) {
      status.slowSince = isSlow ? dateBefore(this.node.now() - since, instantOf(this.#host.env.clock)) : undefined;
      this.#host.onChange();
    }

    if (phase === 'exhausted' || (phase === 'resting' && this.#awaiting === 0)) {
      this.#cancelPoll?.();
      this.#cancelPoll = undefined;
    } else this.#cancelPoll ??= this.node.after(pollMs, () => void this.#poll());
  }

  async #poll(): Promise<void> {
    const usage = await this.#sample().catch(() => undefined);
    this.#cancelPoll = undefined;
    if (usage) this.#start.observe(usage, this.#awaiting > 0);
    else this.#start.finish();
    this.#update();
  }

  /** Writes the CPU limits. A lifted one applies to the CPU time that real hardware would need. */
  applyLimits(): void {
    const { cgroup, config, podSandbox } = this.#container;
    const podFactor = Math.max(1, ...this.#host.siblings().map(({ clock }) => clock?.limitFactor ?? 1));
    const steps = [
      ...scaleLimit(podSandbox.config.cgroupParent, podSandbox.config.resources, podFactor),
      ...scaleLimit(cgroup, config.resources, this.limitFactor),
    ];
    // The cgroups may be gone already.
    this.#host.agent.batch(steps).catch(() => {});
  }
}
