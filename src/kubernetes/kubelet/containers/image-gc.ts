// Removes least recently used images when disk usage is high. Upstream: pkg/kubelet/images/image_gc_manager.go.
// Invariants: an image is kept for two minutes after its pull or last use; exited containers count as users.

import { type Clock, every } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Node } from '../../api/generated/types.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import type { ContainerRuntime } from '../../cri/runtime.ts';

export interface ImageCollectorOptions {
  runtime: Pick<ContainerRuntime, 'imageFsInfo' | 'listContainers' | 'listImages' | 'removeImage'>;
  clock: Clock;
  recorder: EventRecorder;
  node: Node;
  signal: AbortSignal;
}

const periodMs = 300_000;
const minAgeMs = 120_000;
/** Disk usage that triggers collection (imageGCHighThresholdPercent), and the target usage. */
const highPercent = 85;
const lowPercent = 80;

export class ImageCollector {
  readonly #options: ImageCollectorOptions;
  /** By image id: when it was last in use, or first seen. */
  readonly #lastUsed = new Map<string, number>();

  constructor(options: ImageCollectorOptions) {
    this.#options = options;
  }

  start(onError: (error: unknown) => void): void {
    const { clock, signal } = this.#options;
    const cancel = every(heartbeatClock(clock), periodMs, () => void this.collect().catch(onError));
    signal.addEventListener('abort', cancel, { once: true });
  }

  async collect(): Promise<void> {
    const { runtime, clock, recorder, node } = this.#options;
    const now = monotonic(clock);
    const unused = await this.#unused(now);
    const { usedBytes, capacityBytes } = await runtime.imageFsInfo();
    if (usedBytes * 100 < capacityBytes * highPercent) return;
    const goal = (capacityBytes * lowPercent) / 100;
    let left = usedBytes;
    for (const id of unused) {
      if (left <= goal) return;
      await runtime.removeImage(id);
      this.#lastUsed.delete(id);
      left = (await runtime.imageFsInfo()).usedBytes;
    }
    if (left > goal)
      recorder.event(
        node,
        'Warning',
        'FreeDiskSpaceFailed',
        `Failed to garbage collect required amount of images. Attempted to free ${Math.ceil(usedBytes - goal)} bytes, but only found ${usedBytes - left} bytes eligible to free.`,
      );
  }

  /** IDs of removable images, least recently used first. */
  async #unused(now: number): Promise<string[]> {
    const { runtime } = this.#options;
    const [images, containers] = await Promise.all([runtime.listImages(), runtime.listContainers()]);
    const inUse = new Set(containers.flatMap(({ imageRef, mountedImageRefs = [] }) => [imageRef, ...mountedImageRefs]));
    const existing = new Set(images.map(({ id }) => id));
    for (const id of this.#lastUsed.keys()) if (!existing.has(id)) this.#lastUsed.delete(id);
    const free: string[] = [];
    for (const { id, repoDigests } of images) {
      const busy = inUse.has(id) || repoDigests.some((digest) => inUse.has(digest));
      if (busy || !this.#lastUsed.has(id)) this.#lastUsed.set(id, now);
      else if (now - (this.#lastUsed.get(id) ?? now) >= minAgeMs) free.push(id);
    }
    return free.sort((a, b) => (this.#lastUsed.get(a) ?? 0) - (this.#lastUsed.get(b) ?? 0));
  }
}
