// Follows the records of the mesh's proxies, with one stream for each, and keeps the most recent ones.

import { SvelteSet } from 'svelte/reactivity';
import type { ApiFetch } from '../../../addons/istio/api/admin.ts';
import {
  type MeshRecord,
  maxBuckets,
  type ProxyReport,
  type TrafficSeries,
  watchRecords,
} from '../../../addons/istio/api/records.ts';
import { setNewest } from '../../../base/lib/set-newest.ts';
import type { ObjectMeta } from '../../../kubernetes/api/generated/types.ts';
import { later, pause } from '../../state/page-time.ts';

const maxRecords = 3000;
const maxSeries = 1000;
const toleratedFailures = 2;
const maxBackoffSeconds = 5;
const publishDelayMs = 400;

const endOf = ({ startTime, duration }: MeshRecord) => startTime + duration;

export class MeshFeed {
  report = $state.raw<ProxyReport>({ records: [], traffic: [] });
  /** Pods whose proxy has repeatedly failed to respond. */
  readonly unreachable = new SvelteSet<ObjectMeta>();
  readonly #fetch: ApiFetch;
  readonly #watches = new Map<string | undefined, AbortController>();
  readonly #records = new Map<string, MeshRecord>();
  readonly #series = new Map<string, TrafficSeries>();
  #isPublishing = false;

  constructor(fetch: ApiFetch) {
    this.#fetch = fetch;
  }

  /** Watches these pods and no others. */
  follow(pods: readonly ObjectMeta[]): void {
    for (const [uid, watch] of this.#watches) {
      if (pods.some((pod) => pod.uid === uid)) continue;
      watch.abort();
      this.#watches.delete(uid);
    }
    for (const pod of pods) {
      if (this.#watches.has(pod.uid)) continue;
      const watch = new AbortController();
      this.#watches.set(pod.uid, watch);
      void this.#watch(pod, watch.signal);
    }
  }

  async #watch(pod: ObjectMeta, signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => this.unreachable.delete(pod));
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        for await (const report of watchRecords(this.#fetch, pod, signal)) {
          this.#merge(report);
          this.unreachable.delete(pod);
          failures = 1;
        }
      } catch {
        if (failures > toleratedFailures && !signal.aborted) this.unreachable.add(pod);
      }
      await pause(Math.min(failures, maxBackoffSeconds) * 1000);
    }
  }

  #merge({ records, traffic }: ProxyReport): void {
    for (const record of records) this.#records.set(record.id, record);
    for (const series of traffic) {
      const earlier = this.#series.get(series.id)?.buckets.filter(({ time }) => time < series.buckets[0]!.time) ?? [];
      setNewest(
        this.#series,
        series.id,
        { ...series, buckets: [...earlier, ...series.buckets].slice(-maxBuckets) },
        maxSeries,
      );
    }
    if (!this.#isPublishing) later(publishDelayMs, () => this.#publish());
    this.#isPublishing = true;
  }

  #publish(): void {
    this.#isPublishing = false;
    const records = [...this.#records.values()].sort((a, b) => endOf(b) - endOf(a));
    for (const { id } of records.splice(maxRecords)) this.#records.delete(id);
    this.report = { records, traffic: [...this.#series.values()] };
  }
}
