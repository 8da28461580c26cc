// Runs the user container's readiness probe. A probe without periodSeconds is retried far more often than a kubelet
// could, which shortens cold starts. Upstream: pkg/queue/readiness.

import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { discard } from '../../../base/lib/http/body.ts';
import { HttpClient } from '../../../base/lib/http/client.ts';
import { HttpHeaders } from '../../../base/lib/http/message.ts';
import type { Probe } from '../../../kubernetes/api/generated/types.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';

const pollTimeoutMs = 10_000;
const retryIntervalMs = 50;

/** Returns a function that reports whether the user container is ready. Concurrent callers share one result. */
export function readinessProber(host: ContainerHost, probe: Probe, userPort: number): () => Promise<boolean> {
  const { clock } = host;
  const { httpGet, tcpSocket } = probe;
  const address = { ip: '127.0.0.1', port: Number((httpGet ?? tcpSocket)?.port) || userPort };
  const client = new HttpClient({
    clock,
    signal: host.signal,
    async dial(ip, port, options) {
      if (httpGet?.scheme !== 'HTTPS') return host.dial(ip, port, options);
      const { connectTls } = await loadModule(() => import('../../../base/lib/tls/index.ts'));
      return connectTls(await host.dial(ip, port, options), {
        now: clock.now(),
        verify: 'none',
        signal: options?.signal,
      });
    },
  });

  /** Resolves with the reason if the probe fails. */
  async function probeOnce(): Promise<string | undefined> {
    const { signal, cancel } = timeoutSignal(clock, (probe.timeoutSeconds || 1) * 1000, host.signal);
    try {
      if (!httpGet) {
        const connection = await host.dial(address.ip, address.port, { signal });
        void Promise.allSettled([connection.writable.close(), connection.readable.cancel()]);
        return undefined;
      }
      const headers = new HttpHeaders({ 'user-agent': 'kube-probe/1.36', accept: '*/*' });
      for (const { name, value } of httpGet.httpHeaders ?? []) headers.set(name, value);
      const path = httpGet.path ?? '';
      const target = path.startsWith('/') ? path : `/${path}`;
      const response = await client.request(address, { target, headers, signal });
      discard(response);
      return response.status < 400
        ? undefined
        : `HTTP probe did not respond Ready, got status code: ${response.status}`;
    } catch (error) {
      return messageOf(error);
    } finally {
      cancel();
    }
  }

  async function probeAggressively(): Promise<string | undefined> {
    const start = monotonic(clock);
    let successes = 0;
    for (;;) {
      const failure = await probeOnce();
      successes = failure ? 0 : successes + 1;
      if (successes >= (probe.successThreshold || 1)) return undefined;
      const elapsed = monotonic(clock) - start;
      if (failure && elapsed >= pollTimeoutMs) return `aggressive probe error: ${failure}`;
      // Backing off leaves an emulated CPU to the application that is starting.
      await sleep(clock, Math.max(retryIntervalMs, elapsed / 10), host.signal);
    }
  }

  let running: Promise<boolean> | undefined;
  return () => {
    running ??= (probe.periodSeconds ? probeOnce() : probeAggressively()).then((failure) => {
      running = undefined;
      if (failure) host.log(failure);
      return !failure;
    });
    return running;
  };
}
