// Reports HTTP/1.0 requests to istiod, which records a warning.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { http10Path } from '../api/names.ts';
import type { Downstream, ProxyContext } from './hooks.ts';

const reportIntervalMs = 10 * 60_000;
const retryDelayMs = 10_000;
const maxDestinations = 8;
/** When each proxy may next report HTTP/1.0, by the address that the client dialled. */
const nextReports = new WeakMap<ProxyContext, Map<string, number>>();

export function reportHttp10(proxy: ProxyContext, { direction, destination: { ip, port } }: Downstream): void {
  // With this variable, Istio accepts HTTP/1.0 too.
  if (proxy.host.env.ISTIO_META_HTTP10 === '1') return;
  const now = proxy.env.clock.now();
  const next = getOrInsert(nextReports, proxy, () => new Map<string, number>());
  for (const [address, time] of next) if (time <= now) next.delete(address);
  const destination = `${ip}:${port}`;
  if (next.has(destination) || next.size >= maxDestinations) return;
  next.set(destination, now + reportIntervalMs);
  proxy.callIstiod(http10Path, { direction, destination }).catch(() => next.set(destination, now + retryDelayMs));
}
