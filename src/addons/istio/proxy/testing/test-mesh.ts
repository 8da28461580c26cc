// Proxies and applications on an in-memory network with traffic capture, in virtual time. Tests supply the
// configuration in place of istiod.

import { readText } from '../../../../base/lib/http/body.ts';
import { type ClientRequest, HttpClient } from '../../../../base/lib/http/client.ts';
import { textResponse } from '../../../../base/lib/http/message.ts';
import { TestNetwork } from '../../../../base/lib/http/testing/test-network.ts';
import { socketPair } from '../../../../base/lib/memory-socket.ts';
import type { SocketAddress } from '../../../../base/lib/socket.ts';
import { acceptTls, connectTls } from '../../../../base/lib/tls/index.ts';
import { issueCertificate } from '../../../../base/lib/tls/testing/certificates.ts';
import type { ContainerHost } from '../../../../kubernetes/cri/hosted-container.ts';
import { Counters } from '../../../routing/counters.ts';
import type { Route, UpstreamCluster } from '../../../routing/model.ts';
import type { RequestRecord } from '../../../routing/request-record.ts';
import type { FilterChain, MeshProxyConfig } from '../config.ts';
import type { ProxyContext, ProxySecurity, ProxyTelemetry } from '../hooks.ts';
import { startProxy } from '../proxy.ts';

export const ca = await issueCertificate('mesh');
export const workload = await issueCertificate('spiffe://cluster.local/ns/default/sa/web', { issuer: ca });
export const source = { apiVersion: 'v1', kind: 'Service', namespace: 'default', name: 'web', fieldPath: 'spec' };
export const service = { ip: '10.96.0.80', port: 80 };
export const to = (cluster: string) => ({ backends: [{ cluster, weight: 1 }] });

/** The listener on `service` leads to the cluster "web". A sidecar passes everything else through. */
export interface Setup {
  route?: Partial<Route>;
  cluster?: Partial<UpstreamCluster>;
  chains?: Partial<FilterChain>[];
  mode?: 'STRICT' | 'PERMISSIVE' | 'DISABLE';
  denyTcp?: boolean;
}

function configOf(type: ProxyContext['type'], setup: Setup): MeshProxyConfig<Setup> {
  const chain = (name: string): FilterChain => ({ protocol: 'auto', http: { routes: name }, tcp: to(name) });
  const routes = (name: string, route?: Partial<Route>) => ({
    name,
    virtualHosts: [{ domains: ['*'], routes: [{ source, ...to(name), ...route }] }],
  });
  const filterChains = (setup.chains ?? [{}]).map((overrides) => ({ ...chain('web'), ...overrides }));
  return {
    listeners:
      type === 'router'
        ? [{ name: 'web', direction: 'gateway', port: 80, filterChains }]
        : [
            { name: 'virtualInbound', direction: 'inbound', filterChains: [chain('inbound')] },
            {
              name: 'virtualOutbound',
              direction: 'outbound',
              filterChains: [{ protocol: 'tcp', tcp: to('passthrough') }],
            },
            { name: 'web', direction: 'outbound', address: service.ip, port: 80, filterChains },
          ],
    routes: [routes('web', setup.route), routes('inbound')],
    clusters: [
      { name: 'web', endpoints: [], balancer: 'round-robin', tls: { mode: 'AUTO' }, ...setup.cluster },
      ...['inbound', 'passthrough'].map((name) => ({ name, originalDestination: true, endpoints: [] })),
    ],
    security: setup,
    telemetry: {},
  };
}

function fakeSecurity(now: number): ProxySecurity<Setup> {
  const credentials = { now, ca: ca.cert, keyPair: workload };
  let setup: Setup;
  return {
    ready: Promise.resolve(),
    configure(next) {
      setup = next;
    },
    inboundMode: () => ({ mode: setup.mode ?? 'PERMISSIVE' }),
    acceptMtls: (connection, options) => acceptTls(connection, { ...credentials, ...options }),
    connectMtls: (connection, options) => connectTls(connection, { ...credentials, ...options, verify: 'chain' }),
    authorizeConnection: () => !setup.denyTcp,
    filters: [],
    certificates: () => ({}),
  };
}

const fakeTelemetry = (records: RequestRecord[]): ProxyTelemetry<unknown> => ({
  configure() {},
  filter: (_exchange, next) => next(),
  onRecord: (record) => records.push(record),
  metrics: () => '',
  serveRecords: async () => textResponse(404),
  flush: async () => {},
});

export type TestPod = Awaited<ReturnType<TestMesh['pod']>>;

export class TestMesh {
  readonly #network = new TestNetwork();
  readonly simulation = this.#network.simulation;
  readonly clock = this.#network.env.clock;
  readonly #listeners = new Map<string, { take: Parameters<ContainerHost['accept']>[1]; address?: string }>();
  readonly #captured = new Set<string>();
  #pods = 0;
  openConnections = 0;

  #container(podIp: string, isProxy: boolean): ContainerHost {
    const redirect = (ip: string, port: number, from: string) => {
      if (ip === '127.0.0.1' || from === '127.0.0.6') return `${podIp}:${port}`;
      if (!isProxy && this.#captured.has(podIp)) return `${podIp}:15001`;
      return `${ip}:${this.#captured.has(ip) && port < 15020 ? 15006 : port}`;
    };
    return this.#network.container({
      pod: { name: podIp, uid: podIp, ip: podIp, nodeName: 'node' },
      command: [],
      read: async () => undefined,
      accept: async (port, take, options) => void this.#listeners.set(`${podIp}:${port}`, { take, ...options }),
      dial: async (ip, port, { source: from = podIp } = {}) => {
        const listener = this.#listeners.get(redirect(ip, port, from));
        if (!listener || (listener.address ?? ip) !== ip) throw new Error('connection refused');
        const [near, far] = socketPair();
        this.openConnections++;
        void near.closed.then(() => this.openConnections--);
        listener.take(far, { source: { ip: from, port: 40000 }, destination: { ip, port } });
        return near;
      },
    });
  }

  async pod(type?: ProxyContext['type'], env: Record<string, string> = {}) {
    const ip = `10.244.0.${++this.#pods}`;
    const records: RequestRecord[] = [];
    const drains: (() => Promise<void>)[] = [];
    let configure = async (_setup: Setup) => {};
    if (type) {
      const host: ContainerHost = { ...this.#container(ip, true), env, onTerminate: (drain) => drains.push(drain) };
      const counters = new Counters();
      const apply = await startProxy(
        {
          env: this.#network.env,
          host,
          type,
          counters,
          count: (name) => counters.add(name),
          callIstiod: async () => undefined,
        },
        fakeSecurity(this.clock.now()),
        fakeTelemetry(records),
      );
      configure = (setup) => apply({ version: '1', config: structuredClone(configOf(type, setup)) });
      await configure({});
    }
    if (type === 'sidecar') this.#captured.add(ip);
    const app = this.#container(ip, false);
    const http = new HttpClient(app);
    /** Does not advance time. */
    const start = async (request: Partial<ClientRequest> = {}, address: SocketAddress = service) => {
      const response = await http.request(address, { target: '/', ...request });
      return { status: response.status, headers: Object.fromEntries(response.headers), body: await readText(response) };
    };
    const fetch: typeof start = (request, address) => this.simulation.finish(start(request, address));
    return {
      ip,
      endpoint: { ip, port: 80, mtls: type === 'sidecar' },
      app,
      http,
      records,
      configure,
      start,
      fetch,
      admin: async (target: string) => (await fetch({ target }, { ip: '127.0.0.1', port: 15000 })).body,
      terminate: () => Promise.all(drains.map((drain) => drain())),
    };
  }
}
