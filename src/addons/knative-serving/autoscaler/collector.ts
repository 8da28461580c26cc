// Combines a Revision's current load from activator reports and queue-proxy scrapes. Upstream: pkg/autoscaler/metrics.
//
// Each source's latest value holds until the next arrives. In a fast-forward, cluster seconds pass faster than the
// network can deliver reports, and the gaps must not look like an absence of traffic.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Stat } from '../queue/protocol.ts';

/** Reports from an overloaded node can be many seconds late. */
const reportLifetimeMs = 15_000;
/** The scrape interval for pods whose requests all come through the activator. */
const slowScrapeIntervalMs = 10_000;
const maxActivators = 100;

export interface CollectorOptions {
  clusterClock: Clock;
  trafficClock: Clock;
  /** The load of a pod that did not come through an activator. */
  scrape(ip: string): Promise<Stat>;
}

interface ActivatorSource {
  stat: Stat;
  /** The latest report with traffic that no sample has counted yet. It takes precedence over `stat` once. */
  unread?: Stat;
  expired(): boolean;
}

interface PodSource {
  stat?: Stat;
  error?: string;
  scraping: boolean;
  scrapedAt: number;
}

export class Collector {
  readonly #options: CollectorOptions;
  readonly #activators = new Map<string, ActivatorSource>();
  #pods = new Map<string, PodSource>();

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** Set while every pod fails to be scraped. */
  get error(): string | undefined {
    const pods = [...this.#pods.values()];
    return pods.every(({ error }) => error) ? pods[0]?.error : undefined;
  }

  report(activator: string, stat: Stat): void {
    const previous = this.#activators.get(activator);
    if (!previous && this.#activators.size >= maxActivators) return;
    // A report expires only when it is old on both clocks, so it survives both a pause and a fast-forward.
    const received = [this.#options.clusterClock, this.#options.trafficClock].map((clock) => ({
      clock,
      at: monotonic(clock),
    }));
    this.#activators.set(activator, {
      stat,
      unread: stat.concurrency > 0 ? stat : previous?.unread,
      expired: () => received.every(({ clock, at }) => monotonic(clock) - at > reportLifetimeMs),
    });
  }

  /** Starts the scrapes that are due. */
  scrape(ips: readonly string[], behindActivator: boolean): void {
    const now = monotonic(this.#options.trafficClock);
    this.#pods = new Map(ips.map((ip) => [ip, this.#pods.get(ip) ?? { scraping: false, scrapedAt: 0 }]));
    for (const [ip, pod] of this.#pods) {
      const quiet = behindActivator && pod.stat?.concurrency === 0;
      if (pod.scraping || (quiet && now - pod.scrapedAt < slowScrapeIntervalMs)) continue;
      pod.scraping = true;
      const done = (stat?: Stat, error?: string) =>
        Object.assign(pod, { stat, error, scraping: false, scrapedAt: now });
      this.#options.scrape(ip).then(done, (error) => done(undefined, messageOf(error)));
    }
  }

  /** The total load, or undefined if it is unknown. Pods that could not be scraped count as the average of the rest. */
  sample(): Stat | undefined {
    const total = { concurrency: 0, rps: 0 };
    const add = (stat: Stat, weight = 1) => {
      total.concurrency += stat.concurrency * weight;
      total.rps += stat.rps * weight;
    };
    for (const [name, source] of this.#activators) {
      if (source.expired()) this.#activators.delete(name);
      else add(source.unread ?? source.stat);
      source.unread = undefined;
    }
    const scraped = [...this.#pods.values()].flatMap(({ stat }) => stat ?? []);
    for (const stat of scraped) add(stat, this.#pods.size / scraped.length);
    const noPodScraped = this.#pods.size > 0 && scraped.length === 0;
    return noPodScraped && total.concurrency === 0 ? undefined : total;
  }
}
