// The shop's environment variables. An invalid value stops the container with a message that names it.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { parseHttpUrl } from '../shared/client.ts';

export type Settings = ReturnType<typeof readSettings>;

const maxDurationMs = 3_600_000;

export function readSettings({ env }: ContainerHost) {
  const invalid = (name: string, expected: string) => new Error(`${name} must be ${expected}, not "${env[name]}"`);
  function number(name: string, { fallback, min, max }: { fallback: number; min: number; max: number }): number {
    const value = Number(env[name] || fallback);
    if (value >= min && value <= max) return value;
    throw invalid(name, `a number from ${min} to ${max}`);
  }
  function duration(name: string, fallback: string): number {
    const value = parseDuration(env[name] || fallback);
    if (value !== undefined && value >= 0 && value <= maxDurationMs) return value;
    throw invalid(name, 'a duration of at most 1h, such as 300ms');
  }
  function flag(name: string, fallback: boolean): boolean {
    const value = env[name] || String(fallback);
    if (value === 'true' || value === 'false') return value === 'true';
    throw invalid(name, 'true or false');
  }
  return {
    port: number('PORT', { fallback: 8080, min: 1, max: 65535 }),
    version: env.VERSION || 'v1',
    latency: duration('LATENCY', '0'),
    latencyRate: number('LATENCY_RATE', { fallback: 1, min: 0, max: 1 }),
    errorRate: number('ERROR_RATE', { fallback: 0, min: 0, max: 1 }),
    errorStatus: Math.floor(number('ERROR_STATUS', { fallback: 503, min: 400, max: 599 })),
    timeout: duration('TIMEOUT', '15s'),
    propagatesTraces: flag('PROPAGATE_TRACE_HEADERS', true),
    connection: flag('KEEP_ALIVE', false) ? 'keep-alive' : 'close',
    rate: number('RATE', { fallback: 1, min: 0.01, max: 50 }),
    concurrency: number('CONCURRENCY', { fallback: 20, min: 1, max: 100 }),
    purchases: flag('PURCHASES', true),
    urlOf: (service: string, path: string) =>
      new URL(path, parseHttpUrl(env[`${service.toUpperCase()}_URL`] || `${service}:8080`)),
  };
}
