// Adds up how long one workload, or one port of a Service, was reduced or down, and how long dead pods got traffic.
//
// Endpoints always follow their pods by a few milliseconds. Such a lag is ignored unless it lasts a second, whereas a
// real lack of working pods counts however short it is.

import { type Outcome, verdicts } from '../report.ts';

export interface Sample {
  /** For a Service: the endpoints in use that serve. */
  working: number;
  /** The working pods that could be endpoints. For a workload, it equals `working`. */
  candidates: number;
  /** Some endpoint in use does not serve. */
  hasDeadTraffic?: boolean;
  /** Under internalTrafficPolicy Local, a node that had a working endpoint has none. */
  strandsClients?: boolean;
}

export type Measurement = Omit<Outcome, 'causes'>;

const maxLagMs = 1000;

/** A time during which a sample did not change. */
interface Segment {
  sample: Sample;
  ms: number;
}

export class Timeline {
  #before: number;
  /** With fewer working pods than this, it is reduced. */
  #desired: number;
  #sample: Sample;
  #since: number;
  #fewest: number;
  #reducedMs = 0;
  #downMs = 0;
  #deadTrafficMs = 0;
  /** The unbroken stretch, up to now, in which the endpoints lag behind the pods. */
  #lag: Segment[] = [];
  /** Likewise for dead traffic. */
  #deadStretchMs = 0;

  constructor(before: Sample, now: number) {
    this.#before = before.working;
    this.#desired = before.working;
    this.#fewest = before.working;
    this.#sample = before;
    this.#since = now;
  }

  /** That many pods are meant to go. */
  expectLoss(pods: number): void {
    this.#desired -= pods;
  }

  /** `sample` holds from `now` on. */
  record(sample: Sample, now: number): void {
    if (now > this.#since) this.#add({ sample: this.#sample, ms: now - this.#since });
    this.#sample = sample;
    this.#since = now;
  }

  /** The result if the timeline ended now. The verdict is at worst `down`: judge.ts decides the others. */
  measure(now: number): Measurement {
    const copy = new Timeline(this.#sample, this.#since);
    copy.#before = this.#before;
    copy.#desired = this.#desired;
    copy.#fewest = this.#fewest;
    copy.#reducedMs = this.#reducedMs;
    copy.#downMs = this.#downMs;
    copy.#deadTrafficMs = this.#deadTrafficMs;
    copy.#lag = [...this.#lag];
    copy.#deadStretchMs = this.#deadStretchMs;
    return copy.#finish(now);
  }

  #finish(now: number): Measurement {
    const last = this.#sample;
    this.record(last, now);
    this.#endLag();
    this.#endDeadStretch();
    const downSeconds = wholeSeconds(this.#downMs);
    // On the way down and up, a column is reduced for a moment.
    const reducedSeconds = downSeconds > 0 ? Math.round(this.#reducedMs / 1000) : wholeSeconds(this.#reducedMs);
    const deadTrafficSeconds = wholeSeconds(this.#deadTrafficMs);
    let verdict: Measurement['verdict'] = 'unaffected';
    if (reducedSeconds > 0 || deadTrafficSeconds > 0) verdict = 'reduced';
    if (downSeconds > 0) verdict = 'down';
    return {
      verdict,
      working: { before: this.#before, fewest: this.#fewest },
      reducedSeconds,
      downSeconds,
      deadTrafficSeconds,
      staysDown: downSeconds > 0 && last.working === 0,
      ...(reducedSeconds > 0 && this.#isReduced(last) && { staysReduced: true }),
      ...(deadTrafficSeconds > 0 && last.hasDeadTraffic && { deadTrafficStays: true }),
    };
  }

  #add(segment: Segment): void {
    const { sample, ms } = segment;
    if (sample.hasDeadTraffic) this.#deadStretchMs += ms;
    else this.#endDeadStretch();
    const lags = sample.strandsClients || sample.working < this.#withoutLag(sample).working;
    if (lags) this.#lag.push(segment);
    else {
      this.#endLag();
      this.#count(sample, ms);
    }
  }

  #withoutLag({ candidates }: Sample): Sample {
    return { working: Math.min(candidates, this.#before), candidates };
  }

  #endLag(): void {
    const isBrief = this.#lag.reduce((total, { ms }) => total + ms, 0) < maxLagMs;
    for (const { sample, ms } of this.#lag) this.#count(isBrief ? this.#withoutLag(sample) : sample, ms);
    this.#lag = [];
  }

  #endDeadStretch(): void {
    if (this.#deadStretchMs >= maxLagMs) this.#deadTrafficMs += this.#deadStretchMs;
    this.#deadStretchMs = 0;
  }

  #count(sample: Sample, ms: number): void {
    this.#fewest = Math.min(this.#fewest, sample.working);
    if (sample.working === 0 && this.#before > 0) this.#downMs += ms;
    else if (this.#isReduced(sample)) this.#reducedMs += ms;
  }

  #isReduced({ working, strandsClients = false }: Sample): boolean {
    return working > 0 && (working < this.#desired || strandsClients);
  }
}

/** Whatever happened at all took at least a second. */
const wholeSeconds = (ms: number): number => (ms > 0 ? Math.max(1, Math.round(ms / 1000)) : 0);

/** Compared from left to right. Higher is worse. */
const severityOf = (outcome: Measurement): number[] => [
  verdicts.indexOf(outcome.verdict),
  Number(outcome.staysDown),
  outcome.downSeconds,
  Number(outcome.deadTrafficStays ?? false),
  Number(outcome.staysReduced ?? false),
  outcome.working.before - outcome.working.fewest,
  outcome.deadTrafficSeconds,
  outcome.reducedSeconds,
];

function isWorse(a: Measurement, b: Measurement): boolean {
  const other = severityOf(b);
  const differences = severityOf(a).map((value, i) => value - other[i]!);
  return (differences.find((difference) => difference !== 0) ?? 0) > 0;
}

/** The first of the worst. The list must not be empty. */
export function worstOf<T extends Measurement>(outcomes: readonly T[]): T {
  return outcomes.reduce((worst, each) => (isWorse(each, worst) ? each : worst));
}
