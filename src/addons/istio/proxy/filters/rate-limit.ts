// Envoy's local rate limit: token buckets that refill continuously.

import { monotonic } from '../../../../base/lib/async/date-steps.ts';
import { hostnameOf, textResponse } from '../../../../base/lib/http/message.ts';
import type { RateLimit } from '../../../routing/model.ts';
import { selectByDomain } from '../../../routing/route-table.ts';
import { changeHeaders } from '../../../routing/transform.ts';
import type { MeshProxyConfig } from '../config.ts';
import type { MeshFilter, ProxyContext } from '../hooks.ts';

interface Bucket {
  /** The limit and where it is attached. A bucket keeps its tokens while these stay the same. */
  key: string;
  tokens: number;
  filledAt: number;
}

export class RateLimiter {
  readonly #context: ProxyContext;
  readonly #buckets = new Map<RateLimit, Bucket>();

  constructor(context: ProxyContext) {
    this.#context = context;
  }

  configure({ listeners, routes }: MeshProxyConfig): void {
    const previous = new Map([...this.#buckets.values()].map((bucket) => [bucket.key, bucket]));
    const filledAt = monotonic(this.#context.host.clock);
    this.#buckets.clear();
    const add = (limit: RateLimit | undefined, ...scope: unknown[]) => {
      if (!limit) return;
      const key = JSON.stringify([limit, scope]);
      this.#buckets.set(limit, previous.get(key) ?? { key, tokens: limit.maxTokens, filledAt });
    };
    for (const { name, port, filterChains } of listeners) {
      for (const { http, serverNames } of filterChains) add(http?.rateLimit, name, port, serverNames);
    }
    for (const { name, virtualHosts } of routes) {
      for (const host of virtualHosts) {
        add(host.rateLimit, name, host.domains);
        for (const route of host.routes) add(route.rateLimit, name, host.domains, route.source);
      }
    }
  }

  #take({ maxTokens, tokensPerFill, fillInterval }: RateLimit, bucket: Bucket) {
    const now = monotonic(this.#context.host.clock);
    const refill = ((now - bucket.filledAt) * tokensPerFill) / fillInterval;
    bucket.tokens = Math.min(bucket.tokens + refill, maxTokens);
    bucket.filledAt = now;
    const allowed = bucket.tokens >= 1;
    if (allowed) bucket.tokens--;
    const missingTokens = Math.max(1 - bucket.tokens, 0);
    const nextTokenMs = (missingTokens * fillInterval) / tokensPerFill;
    const reset = Math.ceil(nextTokenMs / 1000);
    return { allowed, quota: { limit: maxTokens, remaining: Math.floor(bucket.tokens), reset } };
  }

  readonly filter: MeshFilter = async (exchange, next) => {
    if (this.#buckets.size === 0) return next();
    const { route, listener, request, record } = exchange;
    const limit =
      route?.rateLimit ?? selectByDomain(listener.virtualHosts, hostnameOf(request))?.rateLimit ?? listener.rateLimit;
    const bucket = limit && this.#buckets.get(limit);
    const sample = (percent: number) => this.#context.env.random.next() * 100 < percent;
    if (!limit || !bucket || !sample(limit.enabledPercent)) return next();

    const count = (name: string) => this.#context.count(`${limit.statPrefix}.http_local_rate_limit.${name}`);
    const { allowed, quota } = this.#take(limit, bucket);
    const rejected = !allowed && sample(limit.enforcedPercent);
    count('enabled');
    count(allowed ? 'ok' : 'rate_limited');
    let outcome = 'was exceeded';
    if (allowed) outcome = `allowed the request, with ${quota.remaining} of ${quota.limit} tokens left`;
    else if (!rejected) outcome = 'was exceeded, but not enforced';
    const message = `The rate limit of ${limit.tokensPerFill} per ${limit.fillInterval / 1000}s ${outcome}.`;
    record.decisions.push({ type: 'rate-limit', source: limit.source, message, rejected });

    const response = rejected
      ? textResponse(limit.status ?? 429, 'local_rate_limited', { 'content-type': 'text/plain' })
      : await next();
    if (rejected) {
      count('enforced');
      exchange.recordReply({ details: 'local_rate_limited', flag: 'RL' });
      changeHeaders(response.headers, limit.responseHeaders);
    }
    if (limit.rateLimitHeaders) {
      for (const [name, value] of Object.entries(quota)) response.headers.set(`x-ratelimit-${name}`, String(value));
    }
    return response;
  };
}
