// The state that the parts of one istio-proxy share.

import type { ConfigResponse } from '../../routing/config-protocol.ts';
import type { Counters } from '../../routing/counters.ts';
import type { ProxyEngine } from '../../routing/engine.ts';
import type { MeshProxyConfig } from './config.ts';
import type { MeshFilter, ProxyContext, ProxySecurity, ProxyTelemetry } from './hooks.ts';
import type { ListenerTable } from './listener-table.ts';

export interface ProxyRuntime extends ProxyContext {
  engine: ProxyEngine;
  security: ProxySecurity<never>;
  telemetry: ProxyTelemetry<never>;
  filters: MeshFilter[];
  counters: Counters;
  table: ListenerTable;
  current?: ConfigResponse<MeshProxyConfig>;
  state: 'PRE_INITIALIZING' | 'LIVE' | 'DRAINING';
  /** Requests and proxied TCP connections. */
  inFlight: number;
}
