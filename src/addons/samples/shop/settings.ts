// The shop's environment variables. An invalid value stops the container with a message that names it.

import { parseDuration } from '../../../api/time.ts';
import type { ContainerHost } from '../../../cri/hosted-container.ts';
import { parseHttpUrl } from '../shared/client.ts';

export type Settings = ReturnType<typeof readSettings>;

export function readSettings({ env }: ContainerHost) {
  const invalid = (name: string, expected: string) => new Error(`${name} must be ${expected}, not "${env[name]}"`);
  function number(name: string, fallback: number, min: number, max: number): number {
    const value = Number(env[name] || fallback);
    if (value >= min && value <= max) return value;
    throw invalid(name, `a number from ${min} to ${max}`);
  }
  function duration(name: string, fallback: string): number {
    const value = parseDuration(env[name] || fallback) ?? -1;
    if (value >= 0 && value <= 3_600_000) return value;
    throw invalid(name, 'a duration of at most 1h, such as 300ms');
  }
  function flag(name: string, fallback: boolean): boolean {
    const value = env[name] || String(fallback);
    if (value === 'true' || value === 'false') return value === 'true';
    throw invalid(name, 'true or false');
  }
  return {
    port: number('PORT', 8080, 1, 65535),
    version: env.VERSION || 'v1',
    latency: duration('LATENCY', '0'),
    latencyRate: number('LATENCY_RATE', 1, 0, 1),
    errorRate: number('ERROR_RATE', 0, 0, 1),
    errorStatus: Math.floor(number('ERROR_STATUS', 503, 400, 599)),
    timeout: duration('TIMEOUT', '15s'),
    propagatesTraces: flag('PROPAGATE_TRACE_HEADERS', true),
    connection: flag('KEEP_ALIVE', false) ? 'keep-alive' : 'close',
    rate: number('RATE', 1, 0.01, 50),
    concurrency: number('CONCURRENCY', 20, 1, 100),
    purchases: flag('PURCHASES', true),
    urlOf: (service: string, path: string) =>
      new URL(path, parseHttpUrl(env[`${service.toUpperCase()}_URL`] || `${service}:8080`)),
  };
}
