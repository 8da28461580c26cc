// A proxy's recent records and traffic counts. The counts are separate, so they stay exact when records are evicted.
// Watchers have a cursor but no queue: a slow watcher skips records. Without watchers, nothing is sent.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { randomHex } from '../../../base/env/random.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { setNewest } from '../../../base/lib/set-newest.ts';
import {
  bucketDuration,
  endsOf,
  hasFailed,
  isTcp,
  type MeshRecord,
  maxBuckets,
  type ProxyReport,
  type TrafficSeries,
  usesMtls,
} from '../api/records.ts';

const maxRecords = 200;
const maxSeries = 100;
const reportIntervalMs = 1000;

export class Recorder {
  readonly #env: Pick<Env, 'clock' | 'random'>;
  readonly #records = new Map<string, MeshRecord>();
  readonly #series = new Map<string, TrafficSeries>();
  /** The revision at which each record and bucket last changed. */
  readonly #changed = new WeakMap<object, number>();
  #revision = 0;
  readonly #waiting = new Set<() => void>();

  constructor(env: Pick<Env, 'clock' | 'random'>) {
    this.#env = env;
  }

  /** A TCP connection is added again when it ends, with `isNew` false. */
  add(record: MeshRecord, isNew: boolean): void {
    this.#changed.set(record, ++this.#revision);
    setNewest(this.#records, record.id, record, maxRecords);
    if (record.direction !== 'inbound') this.#count(record, 'client', isNew);
    if (record.direction !== 'outbound') this.#count(record, 'server', isNew);
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }

  #count(record: MeshRecord, side: TrafficSeries['side'], isNew: boolean): void {
    const service = side === 'client' ? record.service?.host : undefined;
    const labels = { side, protocol: isTcp(record) ? 'tcp' : 'http', ...endsOf(record, side), service } as const;
    const key = JSON.stringify(labels);
    const series: TrafficSeries = this.#series.get(key) ?? {
      ...labels,
      id: randomHex(this.#env.random, 16),
      buckets: [],
    };
    setNewest(this.#series, key, series, maxSeries);

    const time = Math.floor(this.#env.clock.now() / bucketDuration) * bucketDuration;
    let bucket = series.buckets.at(-1);
    if (bucket?.time !== time) {
      bucket = { time, count: 0, errors: 0, mtls: 0, durations: {} };
      series.buckets.push(bucket);
      if (series.buckets.length > maxBuckets) series.buckets.shift();
    }
    this.#changed.set(bucket, this.#revision);
    if (!record.open && hasFailed(record)) bucket.errors++;
    if (!isNew) return;
    bucket.count++;
    if (usesMtls(record, side)) bucket.mtls++;
    const duration = Number(record.duration.toPrecision(2));
    if (!isTcp(record)) bucket.durations[duration] = (bucket.durations[duration] ?? 0) + 1;
  }

  report(after = 0): ProxyReport {
    const isNewer = (item: object) => this.#changed.get(item)! > after;
    return {
      records: [...this.#records.values()].filter(isNewer),
      traffic: [...this.#series.values()]
        .map((series) => ({ ...series, buckets: series.buckets.filter(isNewer) }))
        .filter(({ buckets }) => buckets.length > 0),
    };
  }

  /** One report per line: the first has everything, and the others what has changed. */
  watch(clock: Clock): ReadableStream<Uint8Array> {
    let cursor: number | undefined;
    let wake = () => {};
    const cancelled = new AbortController();
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>) => {
      if (cursor !== undefined) await sleep(clock, reportIntervalMs, cancelled.signal);
      if (cursor === this.#revision)
        await new Promise<void>((resolve) => {
          wake = resolve;
          this.#waiting.add(wake);
        });
      controller.enqueue(toBytes(`${JSON.stringify(this.report(cursor))}\n`));
      cursor = this.#revision;
    };
    const cancel = () => {
      cancelled.abort();
      this.#waiting.delete(wake);
    };
    return new ReadableStream({ pull, cancel }, { highWaterMark: 0 });
  }
}
