// Collects hey's results in bounded memory, and formats them as its summary or as CSV.

/** One response. Times are in milliseconds. */
export interface Sample {
  status: number;
  /** Its Content-Length, or 0. */
  size: number;
  start: number;
  total: number;
  dial: number;
  lookup: number;
  write: number;
  wait: number;
  read: number;
}

const maxSamples = 100_000;
const maxDistinctErrors = 100;
const maxBarWidth = 40;
const histogramIntervals = 10;
const phases = [
  ['dial', 'DNS+dialup'],
  ['lookup', 'DNS-lookup'],
  ['write', 'req write'],
  ['wait', 'resp wait'],
  ['read', 'resp read'],
] as const;

const seconds = (milliseconds = 0, digits = 4) => (milliseconds / 1000).toFixed(digits);
const sum = (values: Iterable<number>) => [...values].reduce((total, value) => total + value, 0);
const mean = (values: Float64Array) => sum(values) / (values.length || 1);
const increment = <Key>(counts: Map<Key, number>, key: Key) => counts.set(key, (counts.get(key) ?? 0) + 1);

function section(title: string, lines: string[]): string {
  if (lines.length === 0) return '';
  const body = lines.map((line) => `  ${line}\n`).join('');
  return `\n${title}:\n${body}`;
}

export class Report {
  readonly #start: number;
  readonly #samples: Sample[] = [];
  readonly #statuses = new Map<number, number>();
  readonly #errors = new Map<string, number>();
  #bytes = 0;

  constructor(start: number) {
    this.#start = start;
  }

  add(result: Sample): void {
    if (this.#samples.length < maxSamples) this.#samples.push(result);
    increment(this.#statuses, result.status);
    this.#bytes += result.size;
  }

  addError(message: string): void {
    const isListed = this.#errors.has(message) || this.#errors.size < maxDistinctErrors;
    increment(this.#errors, isListed ? message : 'other errors');
  }

  csv(): string {
    const rows = this.#samples.map((result) =>
      [
        seconds(result.total),
        ...phases.map(([phase]) => seconds(result[phase])),
        result.status,
        seconds(result.start - this.#start),
      ].join(','),
    );
    const header = 'response-time,DNS+dialup,DNS,Request-write,Response-delay,Response-read,status-code,offset';
    return [header, ...rows, ''].join('\n');
  }

  summary(end: number): string {
    const elapsed = end - this.#start;
    const responses = sum(this.#statuses.values());
    const requests = responses + sum(this.#errors.values());
    const requestsPerSecond = (requests * 1000) / (elapsed || 1);
    const times = this.#sorted('total');
    const sizes = [`Total data:\t${this.#bytes} bytes`, `Size/request:\t${Math.floor(this.#bytes / responses)} bytes`];
    const statuses = [...this.#statuses].sort(([a], [b]) => a - b);
    return [
      section('Summary', [
        `Total:\t${seconds(elapsed)} secs`,
        `Slowest:\t${seconds(times.at(-1))} secs`,
        `Fastest:\t${seconds(times[0])} secs`,
        `Average:\t${seconds(mean(times))} secs`,
        `Requests/sec:\t${requestsPerSecond.toFixed(4)}`,
        ...(this.#bytes > 0 ? ['', ...sizes] : []),
      ]),
      responses > 0 ? this.#distributions(times) : '',
      section(
        'Status code distribution',
        statuses.map(([status, count]) => `[${status}]\t${count} responses`),
      ),
      this.problems(),
      '\n',
    ].join('');
  }

  /** The errors, and a note if samples were dropped. */
  problems(): string {
    const errors = [...this.#errors].sort().map(([message, count]) => `[${count}]\t${message}`);
    const truncated = sum(this.#statuses.values()) > maxSamples;
    return (
      section('Error distribution', errors) + (truncated ? `\nTimes cover the first ${maxSamples} responses.\n` : '')
    );
  }

  #distributions(times: Float64Array): string {
    const percentiles: string[] = [];
    for (const percent of [10, 25, 50, 75, 90, 95, 99]) {
      const time = times[Math.ceil((percent * times.length) / 100)];
      if (time !== undefined) percentiles.push(`${percent}% in ${seconds(time)} secs`);
    }
    const details = phases.map(([phase, label]) => {
      const values = this.#sorted(phase);
      const columns = [mean(values), values[0], values.at(-1)].map((time) => `${seconds(time)} secs`);
      return `${label}:\t${columns.join(', ')}`;
    });
    return (
      section('Response time histogram', histogram(times)) +
      section('Latency distribution', percentiles) +
      section('Details (average, fastest, slowest)', details)
    );
  }

  #sorted(field: keyof Sample): Float64Array {
    return Float64Array.from(this.#samples, (sample) => sample[field]).sort();
  }
}

/** Eleven buckets, whose upper bounds run from the fastest time to the slowest. */
function histogram(sorted: Float64Array): string[] {
  const fastest = sorted[0] ?? 0;
  const width = ((sorted.at(-1) ?? 0) - fastest) / histogramIntervals;
  const counts = new Map<number, number>();
  for (const time of sorted) {
    const bucket = width > 0 ? Math.ceil((time - fastest) / width) : 0;
    increment(counts, Math.min(histogramIntervals, bucket));
  }
  const largest = Math.max(...counts.values());
  return Array.from({ length: histogramIntervals + 1 }, (_, bucket) => {
    const count = counts.get(bucket) ?? 0;
    const upperBound = seconds(fastest + bucket * width, 3);
    const bar = '■'.repeat(Math.round((count * maxBarWidth) / largest));
    return `${upperBound} [${count}]\t|${bar}`;
  });
}
