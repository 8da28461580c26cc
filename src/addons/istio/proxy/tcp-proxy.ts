// Envoy's TCP proxy: picks an endpoint and copies bytes in both directions, with backpressure and half-close.

import { type Clock, timeoutSignal } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { forEachChunk } from '../../../base/lib/http/body.ts';
import { formatAddress } from '../../../base/lib/http/client.ts';
import { resetDuplex } from '../../../base/lib/http/connection.ts';
import { pickBackend, recordCluster } from '../../routing/destination.ts';
import type { Endpoint } from '../../routing/model.ts';
import type { Attempt, RequestRecord, ResponseFlag } from '../../routing/request-record.ts';
import { tlsModeOf, type Upstream } from '../../routing/upstream.ts';
import type { TcpProxy } from './config.ts';
import type { Downstream } from './hooks.ts';
import type { ProxyRuntime } from './runtime.ts';
import { Socket } from './socket.ts';

const defaultIdleTimeoutMs = 3_600_000;
const defaultConnectTimeoutMs = 10_000;
/** TCP has no hop count. Beyond this many connections to a cluster, a gateway refuses those that come from itself. */
const maxLoopedConnections = 32;

interface TcpSession {
  client: Socket;
  downstream: Downstream;
  record: RequestRecord;
  protocol: 'tcp' | 'http2';
}

/** Resolves when the connection has ended. */
export async function proxyTcp(
  { env, host, engine, telemetry }: ProxyRuntime,
  config: TcpProxy,
  session: TcpSession,
): Promise<void> {
  const { client, downstream, record } = session;
  const refuse = (...flags: ResponseFlag[]) => {
    record.flags.push(...flags);
    client.reset();
  };
  record.route = config.source;
  const upstream = engine.upstreams.get(pickBackend(env.random, config.backends, record)?.cluster ?? '');
  if (!upstream) return refuse('NC');
  recordCluster(record, upstream.config);
  if (upstream.breaker.overflows('cx', record.decisions)) return refuse('UO');
  const looped = downstream.direction === 'gateway' && downstream.source.ip === host.pod.ip;
  if (looped && upstream.breaker.used.cx >= maxLoopedConnections) {
    const message = 'Routing loop: the gateway keeps forwarding connections to itself.';
    record.decisions.push({ type: 'destination', source: config.source, message, rejected: true });
    return refuse('UO');
  }
  const hashKey = upstream.config.hash?.type === 'source-ip' ? downstream.source.ip : undefined;
  const endpoint = upstream.pick({ destination: downstream.destination, hashKey }, record.decisions);
  if (!endpoint) return refuse('UH');

  const release = upstream.breaker.takeConnection(formatAddress(endpoint));
  try {
    const server = await connect(host.clock, upstream, endpoint, session);
    // Outlier detection works with HTTP status codes, so the result of connecting is reported as one.
    upstream.outliers.report(endpoint, server ? { status: 200 } : { status: 503, local: true }, record.decisions);
    if (!server) return refuse('UF', 'URX');
    telemetry.onConnection?.(record);
    await relay(host.clock, session, server, upstream.config.pool?.tcpIdleTimeout ?? defaultIdleTimeoutMs);
  } finally {
    release();
  }
}

async function connect(
  clock: Clock,
  upstream: Upstream,
  endpoint: Endpoint,
  { record, protocol }: TcpSession,
): Promise<Socket | undefined> {
  const attempt: Attempt = { endpoint, offset: 0, duration: 0, tls: tlsModeOf(upstream.config, endpoint) };
  record.attempts.push(attempt);
  const start = monotonic(clock);
  const { signal, cancel } = timeoutSignal(clock, upstream.config.connectTimeout ?? defaultConnectTimeoutMs);
  const connecting = upstream.connect(endpoint, protocol, signal);
  try {
    const connection = await abortable(connecting, signal);
    attempt.peerIdentity = connection.peerIdentity;
    return new Socket(connection);
  } catch (error) {
    connecting.then(resetDuplex, () => {});
    attempt.error = messageOf(error);
    record.transportFailure = attempt.error;
    return undefined;
  } finally {
    cancel();
    attempt.duration = Math.round(monotonic(clock) - start);
  }
}

async function relay(clock: Clock, { client, record }: TcpSession, server: Socket, idleTimeout: number): Promise<void> {
  let lastActivity = monotonic(clock);
  const checkIdle = () => {
    const remaining = lastActivity + idleTimeout - monotonic(clock);
    if (remaining >= 1) cancelTimer = clock.after(remaining, checkIdle);
    else {
      record.terminationDetails = 'tcp_session_idle_timeout';
      client.reset();
    }
  };
  let cancelTimer = idleTimeout ? clock.after(idleTimeout, checkIdle) : undefined;
  onAbort(client.signal, () => server.reset());

  async function copy(from: Socket, to: Socket, counter: 'bytesReceived' | 'bytesSent'): Promise<void> {
    const writer = to.writable.getWriter();
    let writing = false;
    try {
      await forEachChunk(from.readable, async (chunk) => {
        record[counter] += chunk.length;
        lastActivity = monotonic(clock);
        writing = true;
        await writer.write(chunk);
        writing = false;
      });
      writing = true;
      await writer.close();
    } catch (error) {
      // After a failed write, the other direction still delivers what that peer sent before it closed.
      if (!writing) throw error;
    }
  }
  const copies = Promise.all([copy(client, server, 'bytesReceived'), copy(server, client, 'bytesSent')]);
  await abortable(copies, client.signal).catch(() => client.reset());
  cancelTimer?.();
}
