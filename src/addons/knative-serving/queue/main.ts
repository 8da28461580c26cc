// queue-proxy, the sidecar in front of every user container. It measures requests for the autoscaler, enforces
// containerConcurrency and the timeouts, probes readiness and drains on termination. Upstream: pkg/queue/sharedmain.

import { sleep } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { HttpClient } from '../../../base/lib/http/client.ts';
import { jsonResponse, pathOf, textResponse } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { namespaceHeader, revisionHeader } from '../api/names.ts';
import { Breaker } from './breaker.ts';
import { Drainer } from './drainer.ts';
import { forward } from './forward.ts';
import {
  drainPath,
  type PodStats,
  probeHeader,
  proxyHeader,
  queueAdminPort,
  queueMetricsPort,
  servingPort,
  statsPath,
} from './protocol.ts';
import { readinessProber } from './readiness.ts';
import { RequestStats } from './request-stats.ts';

const quietPeriodMs = 30_000;
/** How long the user container's preStop hook waits for this container's SIGTERM. */
const sigtermWaitMs = 3000;
/** The queue holds this many requests for each one that may run at a time. */
const queueDepthFactor = 10;

export async function runQueueProxy(env: Env, host: ContainerHost): Promise<void> {
  const { clock } = host;
  const setting = (name: string) => Number(host.env[name]) || 0;
  const user = { ip: '127.0.0.1', port: setting('USER_PORT') };
  if (!user.port) throw new Error('required key USER_PORT missing value');
  const timeouts = {
    timeoutSeconds: setting('REVISION_TIMEOUT_SECONDS'),
    responseStartTimeoutSeconds: setting('REVISION_RESPONSE_START_TIMEOUT_SECONDS'),
    idleTimeoutSeconds: setting('REVISION_IDLE_TIMEOUT_SECONDS'),
  };
  const limit = setting('CONTAINER_CONCURRENCY') || Infinity;
  let active = 0;
  const breaker = new Breaker(queueDepthFactor * limit, () => (active < limit ? ++active : undefined));
  const direct = new RequestStats(clock);
  const proxied = new RequestStats(clock);
  const drainer = new Drainer(env.clock);
  const client = new HttpClient(host);
  const isReady = readinessProber(host, JSON.parse(host.env['SERVING_READINESS_PROBE'] ?? '{}'), user.port);

  async function handleProbe(name: string) {
    if (name !== 'queue') return textResponse(400, `unexpected probe header value: ${name}\n`);
    if (drainer.draining) return textResponse(503, 'shutting down\n');
    return (await isReady()) ? textResponse(200, 'queue') : textResponse(503);
  }

  function handle(request: ServerRequest) {
    const { headers } = request;
    const probe = headers.get(probeHeader);
    if (probe) return handleProbe(probe);
    drainer.recordRequest();
    headers.delete(revisionHeader);
    headers.delete(namespaceHeader);
    return forward(
      { clock, signal: request.signal, timeouts, timeoutMessage: 'request timeout' },
      async ({ signal, defer }) => {
        defer((headers.get(proxyHeader) === 'activator' ? proxied : direct).begin());
        await breaker.acquire(signal);
        defer(() => {
          active--;
          breaker.dispatch();
        });
        return client.request(user, { ...request, signal });
      },
    );
  }

  let drained: Promise<void> | undefined;
  const notFound = () => textResponse(404, '404 page not found\n');
  const [server, admin] = await Promise.all([
    serveHttp(host, servingPort, handle),
    serveHttp(host, queueAdminPort, async (request) => {
      if (pathOf(request) !== drainPath) return notFound();
      // Without a SIGTERM, only the user container is being restarted, and that must not be blocked.
      if (!drained) await sleep(clock, sigtermWaitMs, host.signal);
      await drained;
      return textResponse(200);
    }),
    serveHttp(host, queueMetricsPort, (request) =>
      pathOf(request) === statsPath
        ? jsonResponse(200, { direct: direct.report(), proxied: proxied.report() } satisfies PodStats)
        : notFound(),
    ),
  ]);
  host.onTerminate(async () => {
    host.log('Received TERM signal, draining until no request has arrived for 30s');
    drained = drainer.drain(quietPeriodMs, host.signal).then(() => server.drain());
    await drained;
    await admin.drain();
    host.log('Shutdown complete');
  });
  host.log(
    `Forwarding port ${servingPort} to ${user.port} with containerConcurrency ${setting('CONTAINER_CONCURRENCY')}`,
  );
}
