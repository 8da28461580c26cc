// istio-proxy's telemetry extension: turns each request record into a span, metrics, log lines and a stored record.

import { randomHex } from '../../../base/env/random.ts';
import { HttpHeaders, jsonResponse, queryOf } from '../../../base/lib/http/message.ts';
import type { RequestRecord } from '../../routing/request-record.ts';
import { type MeshRecord, type Peer, sideOf } from '../api/records.ts';
import type { ProxyContext, ProxyTelemetry } from '../proxy/hooks.ts';
import { AccessLogger } from './access-logger.ts';
import type { TelemetryConfig } from './config.ts';
import { StandardMetrics } from './metrics.ts';
import { setCaller, startSpan, takeCaller } from './propagation.ts';
import { Recorder } from './recorder.ts';

interface RequestState extends Pick<MeshRecord, 'id' | 'caller' | 'span'> {
  request: HttpHeaders;
  response?: HttpHeaders;
}

export function createProxyTelemetry({
  env,
  host,
}: Pick<ProxyContext, 'env' | 'host'>): ProxyTelemetry<TelemetryConfig> {
  const logger = new AccessLogger(host);
  const metrics = new StandardMetrics();
  const recorder = new Recorder(env);
  const requests = new Map<RequestRecord, RequestState>();
  /** Open TCP connections, as the metrics last counted them. */
  const connections = new Map<RequestRecord, MeshRecord>();
  // The proxy is configured before it accepts traffic.
  let config: TelemetryConfig;
  let reporter: Peer;
  const newId = () => randomHex(env.random, 16);

  function countOpen(record: RequestRecord): MeshRecord {
    const previous = connections.get(record);
    const current = { ...record, id: previous?.id ?? newId(), reporter, open: true };
    connections.set(record, current);
    metrics.count(current, config.principal, previous);
    return current;
  }

  return {
    configure(next) {
      config = next;
      reporter = { ...config.workload, pod: host.pod.name };
    },

    async filter({ request: { headers }, record }, next, { direction, source, peerIdentity }) {
      const state: RequestState = { id: newId(), request: headers };
      requests.set(record, state);
      if (direction !== 'outbound') state.caller = takeCaller(headers, source.ip, Boolean(peerIdentity));
      if (direction !== 'inbound') setCaller(headers, host.pod.ip, { ...reporter, recordId: state.id });
      const { sampling } = config[sideOf(record)];
      if (sampling !== undefined) state.span = startSpan(headers, state.id, sampling, env.random);
      const response = await next();
      state.response = response.headers;
      return response;
    },

    onConnection(record) {
      const isNew = true;
      recorder.add(countOpen(record), isNew);
    },

    onRecord(record) {
      const previous = connections.get(record);
      const { id = previous?.id ?? newId(), caller, span, request, response } = requests.get(record) ?? {};
      connections.delete(record);
      requests.delete(record);
      const complete = { ...record, id, reporter, caller, span };
      metrics.count(complete, config.principal, previous);
      recorder.add(complete, !previous);
      for (const log of config[sideOf(record)].accessLogs)
        void logger.log(log, { record, request, response, traceId: span?.traceId });
    },

    metrics() {
      for (const record of connections.keys()) countOpen(record);
      return metrics.format();
    },

    async serveRecords(request) {
      if (!queryOf(request).has('watch')) return jsonResponse(200, recorder.report());
      const headers = new HttpHeaders({ 'content-type': 'application/x-ndjson' });
      return { status: 200, headers, body: recorder.watch(host.clock) };
    },

    flush: async () => logger.flush(),
  };
}
