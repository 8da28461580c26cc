// Envoy's outlier detection by consecutive errors. Ejections expire by comparing times, so it needs no timer.

import type { Clock } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { formatAddress } from '../../base/lib/http/client.ts';
import type { Counters } from './counters.ts';
import type { Endpoint, OutlierDetection, UpstreamCluster } from './model.ts';
import type { Decision } from './request-record.ts';

const maxEjectionTimeMs = 300_000;

/** A `local` result is a failed connection or a timeout, with the status that the proxy gives it. */
interface AttemptResult {
  status: number;
  local?: boolean;
}

const noErrors = () => ({ consecutive5xxErrors: 0, consecutiveGatewayErrors: 0, consecutiveLocalOriginFailures: 0 });
type Errors = ReturnType<typeof noErrors>;

const statNames: [keyof Errors, string][] = [
  ['consecutiveGatewayErrors', 'consecutive_gateway_failure'],
  ['consecutive5xxErrors', 'consecutive_5xx'],
  ['consecutiveLocalOriginFailures', 'consecutive_local_origin_failure'],
];

interface Health {
  errors: Errors;
  ejectedUntil: number;
  /** Grows with each ejection, and shrinks with each interval without one. */
  multiplier: number;
}

export class OutlierDetector {
  readonly #clock: Clock;
  readonly #counters: Counters;
  #policy: OutlierDetection | undefined;
  #health = new Map<string, Health>();

  constructor(clock: Clock, counters: Counters) {
    this.#clock = clock;
    this.#counters = counters;
  }

  /** A changed policy ends all ejections. */
  configure({ outlierDetection: policy, endpoints }: UpstreamCluster): void {
    if (JSON.stringify(policy) !== JSON.stringify(this.#policy)) this.#health.clear();
    this.#policy = policy;
    const healthOf = (address: string) =>
      this.#health.get(address) ?? { errors: noErrors(), ejectedUntil: 0, multiplier: 0 };
    this.#health = new Map(policy && endpoints.map(formatAddress).map((address) => [address, healthOf(address)]));
  }

  isEjected(endpoint: Endpoint): boolean {
    return (this.#health.get(formatAddress(endpoint))?.ejectedUntil ?? 0) > monotonic(this.#clock);
  }

  get ejected(): number {
    return [...this.#health.values()].filter(({ ejectedUntil }) => ejectedUntil > monotonic(this.#clock)).length;
  }

  usable(endpoints: Endpoint[], decisions: Decision[]): Endpoint[] {
    if (!this.#policy || this.ejected === 0) return endpoints;
    const { source, minHealthPercent } = this.#policy;
    const healthy = endpoints.filter((endpoint) => !this.isEjected(endpoint));
    const panic = healthy.length * 100 < minHealthPercent * endpoints.length;
    const effect = panic ? `, but all are used because fewer than ${minHealthPercent}% are healthy` : '';
    const message = `Outlier detection has ejected ${this.ejected} of ${endpoints.length} endpoints${effect}.`;
    if (!decisions.some((decision) => decision.message === message))
      decisions.push({ type: 'outlier-detection', source, message, rejected: !panic && healthy.length === 0 });
    if (panic) this.#counters.add('lb_healthy_panic');
    return panic ? endpoints : healthy;
  }

  report(endpoint: Endpoint, { status, local }: AttemptResult, decisions: Decision[]): void {
    const policy = this.#policy;
    const health = this.#health.get(formatAddress(endpoint));
    if (!policy || !health || this.isEjected(endpoint)) return;
    const { errors } = health;
    errors.consecutiveLocalOriginFailures = local ? errors.consecutiveLocalOriginFailures + 1 : 0;
    if (!local || policy.consecutiveLocalOriginFailures === undefined) {
      errors.consecutive5xxErrors = status >= 500 ? errors.consecutive5xxErrors + 1 : 0;
      errors.consecutiveGatewayErrors = status >= 502 && status <= 504 ? errors.consecutiveGatewayErrors + 1 : 0;
    }
    const reached = statNames.find(([field]) => errors[field] >= (policy[field] || Infinity));
    if (!reached) return;
    const [field, stat] = reached;
    health.errors = noErrors();
    const cause = `${endpoint.pod ?? formatAddress(endpoint)} reached ${field} (${policy[field]})`;
    const message = `${cause} ${this.#eject(policy, health, stat)}.`;
    decisions.push({ type: 'outlier-detection', source: policy.source, message });
  }

  /** Ejects the endpoint if the policy allows it. Returns the end of the decision's message. */
  #eject(policy: OutlierDetection, health: Health, stat: string): string {
    const count = (name: string) => this.#counters.add(`outlier_detection.ejections_${name}`);
    const { baseEjectionTime, maxEjectionPercent } = policy;
    count(`detected_${stat}`);
    if ((this.ejected + 1) * 100 > maxEjectionPercent * this.#health.size) {
      count('overflow');
      return `but was not ejected, because that would exceed maxEjectionPercent (${maxEjectionPercent})`;
    }
    count(`enforced_${stat}`);
    count('enforced_total');
    const now = monotonic(this.#clock);
    const interval = Math.max(policy.interval, 1);
    const healthyIntervals = Math.floor((now - health.ejectedUntil) / interval);
    health.multiplier = Math.max(health.multiplier - healthyIntervals, 0) + 1;
    const duration = Math.min(baseEjectionTime * health.multiplier, Math.max(baseEjectionTime, maxEjectionTimeMs));
    health.ejectedUntil = Math.ceil((now + duration) / interval) * interval;
    return `and was ejected for ${duration / 1000}s`;
  }
}
