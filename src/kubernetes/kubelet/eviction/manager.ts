// Node-pressure eviction and enforcement of ephemeral storage limits. Upstream: pkg/kubelet/eviction (signals
// memory.available, nodefs.available and pid.available, hard thresholds).
// Invariants: pressure evicts one pod at a time, only after the previous one is gone and reclaiming finished pods' disk
// space was not enough; the node reports pressure while below the threshold and for five minutes afterwards.

import { type Clock, every } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Node, Pod } from '../../api/generated/types.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import type { NodeOs } from '../../cri/node-os.ts';
import type { ContainerRuntime } from '../../cri/runtime.ts';
import type { PodWorkers } from '../pods/pod-workers.ts';
import { containerNameLabel, podUidLabel } from '../pods/runtime-pod.ts';
import type { ContainerUsage, UsageMeter } from '../stats/usage.ts';
import { hasStorageLimit, measureStorage, type PodStorage, storageExcess } from './local-storage.ts';
import { evictionMessage, rankForEviction, type Scarce, usageOf } from './ranking.ts';

export interface EvictionOptions {
  meter: UsageMeter;
  runtime: Pick<ContainerRuntime, 'listContainers' | 'removeContainer' | 'writableLayerBytes'>;
  os: Pick<NodeOs, 'run' | 'disk' | 'pids'>;
  /** The machine's clock, because real memory is being monitored. */
  clock: Clock;
  workers: PodWorkers;
  recorder: EventRecorder;
  node: Node;
  volumePath(podUid: string, volume: string): string | undefined;
  memoryBytes(): number;
  /** Bytes; undefined: 5 % of the capacity, at most 100 MiB; 0: never evict. */
  threshold: number | undefined;
  /** Disables monitoring, for runtimes whose containers use no resources. */
  idle: boolean;
  onPressure(): void;
  signal: AbortSignal;
}

export type Pressure = 'MemoryPressure' | 'DiskPressure' | 'PIDPressure';

const periodMs = 10_000;
const transitionPeriodMs = 300_000;
/** The fraction of disk space and PIDs that must be free: nodefs.available<10%, pid.available<10%. */
const freeShare = 0.1;
const defaultFreeMemoryShare = 0.05;
const maxDefaultMemoryThresholdBytes = 100 * 2 ** 20;

interface Shortage {
  pressure: Pressure;
  resource: Scarce;
  available: number;
  threshold: number;
}

export class EvictionManager {
  private readonly options: EvictionOptions;
  private readonly lastSeen = new Map<Pressure, number>();
  private reported = '';
  /** The UID of the last pod evicted for node pressure. */
  private lastVictim = '';

  constructor(options: EvictionOptions) {
    this.options = options;
  }

  /** The pressure conditions that the node currently reports. */
  pressures(): Pressure[] {
    const now = monotonic(this.options.clock);
    return [...this.lastSeen].filter(([, at]) => now - at < transitionPeriodMs).map(([pressure]) => pressure);
  }

  start(onError: (error: unknown) => void): void {
    const { clock, idle, threshold, signal } = this.options;
    if (idle || threshold === 0 || signal.aborted) return;
    const cancel = every(clock, periodMs, () => void this.synchronize().catch(onError));
    signal.addEventListener('abort', cancel, { once: true });
  }

  async synchronize(): Promise<void> {
    const { meter, workers, clock, recorder, node } = this.options;
    const stats = await meter.read();
    const pods = workers.active().filter((pod) => workers.phase(pod.metadata.uid ?? '') === 'sync');
    const limited = pods.filter(hasStorageLimit);
    for (const [uid, storage] of await this.storageOf(limited, stats)) {
      const pod = limited.find(({ metadata }) => metadata.uid === uid);
      const message = pod && storageExcess(pod, storage);
      if (message) this.evict(pod, message);
    }
    const shortages = await this.shortages(stats);
    for (const { pressure } of shortages) this.lastSeen.set(pressure, monotonic(clock));
    const pressures = this.pressures().join();
    if (pressures !== this.reported) {
      this.reported = pressures;
      this.options.onPressure();
    }
    const [worst] = shortages;
    if (!worst) return;
    const { resource, available, threshold } = worst;
    if (['terminating', 'terminated'].includes(workers.phase(this.lastVictim) ?? '')) return;
    recorder.event(node, 'Warning', 'EvictionThresholdMet', `Attempting to reclaim ${resource}`);
    if (resource === 'ephemeral-storage' && (await this.removeEnded())) {
      const left = await this.shortages(stats);
      if (!left.some((shortage) => shortage.resource === resource)) return;
    }
    const usage =
      resource === 'ephemeral-storage'
        ? await this.storageOf(pods, stats)
        : usageOf(await this.withNames(stats), resource);
    const [victim] = rankForEviction(
      pods.filter(({ metadata }) => workers.phase(metadata.uid ?? '') === 'sync'),
      usage,
      resource,
    );
    if (!victim) return;
    this.lastVictim = victim.metadata.uid ?? '';
    const used = usage.get(this.lastVictim)?.containers ?? new Map();
    this.evict(victim, evictionMessage(victim, resource, used, threshold, available), { forNode: true });
  }

  private async shortages(stats: readonly ContainerUsage[]): Promise<Shortage[]> {
    const memoryBytes = this.options.memoryBytes();
    const disk = (await this.options.os.disk?.()) ?? { capacityBytes: 0, availableBytes: 0 };
    const pids = (await this.options.os.pids?.()) ?? { capacity: 0, available: 0 };
    const used = stats.reduce((sum, stat) => sum + stat.memoryWorkingSetBytes, 0);
    const all: Shortage[] = [
      {
        pressure: 'MemoryPressure',
        resource: 'memory',
        available: memoryBytes - used,
        threshold:
          this.options.threshold ?? Math.min(maxDefaultMemoryThresholdBytes, memoryBytes * defaultFreeMemoryShare),
      },
      {
        pressure: 'DiskPressure',
        resource: 'ephemeral-storage',
        available: disk.availableBytes,
        threshold: disk.capacityBytes * freeShare,
      },
      { pressure: 'PIDPressure', resource: 'pids', available: pids.available, threshold: pids.capacity * freeShare },
    ];
    return all.filter(({ available, threshold }) => available < threshold);
  }

  /** Removes finished pods' containers and their writable layers. Returns whether there were any. */
  private async removeEnded(): Promise<boolean> {
    const { runtime, workers } = this.options;
    const ended = (await runtime.listContainers()).filter(
      ({ state, labels }) => state === 'exited' && workers.phase(labels[podUidLabel] ?? '') === 'finished',
    );
    for (const { id } of ended) await runtime.removeContainer(id);
    return ended.length > 0;
  }

  private async storageOf(pods: readonly Pod[], stats: readonly ContainerUsage[]): Promise<Map<string, PodStorage>> {
    return pods.length === 0 ? new Map() : measureStorage(this.options, pods, await this.withNames(stats));
  }

  /** Adds each container's name from the pod spec. */
  private async withNames(stats: readonly ContainerUsage[]): Promise<(ContainerUsage & { name: string })[]> {
    const containers = await this.options.runtime.listContainers();
    const names = new Map(containers.map(({ id, labels }) => [id, labels[containerNameLabel] ?? '']));
    return stats.map((stat) => ({ ...stat, name: names.get(stat.containerId) ?? '' }));
  }

  /** `forNode`: the cause is node pressure, rather than the pod exceeding a limit. */
  private evict(pod: Pod, message: string, { forNode = false } = {}): void {
    this.options.recorder.event(pod, 'Warning', 'Evicted', message);
    const disruption = forNode ? { disruption: 'TerminationByKubelet' } : {};
    this.options.workers.kill(pod.metadata.uid ?? '', { graceSeconds: 0, reason: 'Evicted', message, ...disruption });
  }
}
