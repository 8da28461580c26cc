// One accepted connection: TLS detection and termination, protocol detection, and then HTTP or TCP proxying.
// As in Istio, the proxy waits for the client's first bytes only if the configuration leaves it a choice, so
// server-first protocols work on TCP ports and inside mutual TLS.

import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { resetDuplex } from '../../../base/lib/http/connection.ts';
import type { HttpResponse } from '../../../base/lib/http/message.ts';
import { type HttpHandler, HttpServer } from '../../../base/lib/http/server.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { ProxyFilter } from '../../routing/exchange.ts';
import type { Decision, RequestRecord } from '../../routing/request-record.ts';
import { proxyPorts } from '../api/names.ts';
import type { FilterChain, HttpProxy, ServerTls, TcpProxy } from './config.ts';
import type { Downstream } from './hooks.ts';
import { reportHttp10 } from './http10.ts';
import { type ClientHello, inspectHttp, inspectTls } from './inspectors.ts';
import type { ProxyRuntime } from './runtime.ts';
import { type Inspector, Socket } from './socket.ts';
import { proxyTcp } from './tcp-proxy.ts';
import { meshAlpn, terminateTls, verifySubjectAltNames } from './transport.ts';

/** The timeout for protocol detection and the TLS handshake. */
const setupTimeoutMs = 300_000;
/** A client that leaves sooner without sending anything is taken for a health check, and is not recorded. */
const silenceThresholdMs = 1000;
const noFilterChain = (): Partial<RequestRecord> => ({ flags: ['NR'], details: 'filter_chain_not_found' });

/** Thrown to end a connection with a record. */
class Refusal extends Error {
  readonly fields: Partial<RequestRecord>;

  constructor(decision: Decision, fields: Partial<RequestRecord>) {
    super(decision.message);
    this.fields = { ...fields, decisions: [{ ...decision, rejected: true }] };
  }
}

const clientRequirements = (tls?: ServerTls) =>
  JSON.stringify([tls?.mode, tls?.caCertificates, tls?.subjectAltNames, tls?.requireTls13]);

export class DownstreamConnection {
  readonly #proxy: ProxyRuntime;
  readonly #downstream: Downstream;
  readonly #start: number;
  /** Replaced by the decrypted stream after a handshake. */
  #socket: Socket;
  #hello: ClientHello | undefined;
  #serverTls: ServerTls | undefined;
  #protocol: 'http' | 'http2' | 'tcp' | undefined;
  #tcpRecord: RequestRecord | undefined;

  constructor(proxy: ProxyRuntime, duplex: Duplex, downstream: Downstream) {
    this.#proxy = proxy;
    this.#downstream = downstream;
    this.#socket = new Socket(duplex);
    this.#start = monotonic(proxy.host.clock);
  }

  /** Resolves when the connection has ended. Never rejects. */
  async serve(): Promise<void> {
    const cancelTimeout = this.#proxy.host.clock.after(setupTimeoutMs, () => this.reset());
    try {
      this.#refuseCapturePorts();
      await (this.#downstream.direction === 'inbound' ? this.#secureInbound() : this.#secureByFilterChain());
      const protocol = await this.#detectProtocol();
      cancelTimeout();
      // The configuration may have changed while the client was silent.
      if (!this.#transportAllowed()) return this.reset();
      const { http } = this.#chain();
      const configuredTcp = this.#chains().find((chain) => chain.tcp)?.tcp;
      const tcp = configuredTcp ?? (http && this.#proxy.table.unconditionalRoute(http));
      if (tcp && protocol !== 'http') await this.#serveTcp(tcp, protocol);
      else if (http) await this.#serveHttp(http);
      else this.reset();
    } catch (error) {
      cancelTimeout();
      if (error instanceof Refusal) this.#publish({ ...this.#newRecord(), ...error.fields });
      // A failed handshake closes the connection itself, after its alert.
      if (!this.#socket.writable.locked) this.reset();
    }
  }

  reset(): void {
    this.#socket.reset();
  }

  /** Resets an established connection that the current configuration would refuse. */
  revalidate(): void {
    if (!this.#protocol) return;
    const check = this.#newRecord();
    if (this.#transportAllowed() && (!this.#tcpRecord || this.#authorize(check))) return;
    // Without a denial by a policy, the cause is the TLS setting, which is the first decision.
    const cause = check.decisions.find(({ rejected }) => rejected) ?? check.decisions[0];
    const message = 'The connection was closed, because a changed policy no longer allows it.';
    this.#tcpRecord?.decisions.push({ type: 'tls', ...cause, message, rejected: true });
    this.reset();
  }

  #transportAllowed(): boolean {
    const { direction, tls } = this.#downstream;
    if (direction === 'inbound') return tls !== undefined || this.#inboundMode().mode !== 'STRICT';
    return clientRequirements(this.#chains()[0]?.tls) === clientRequirements(this.#serverTls);
  }

  #inboundMode() {
    return this.#proxy.security.inboundMode(this.#downstream.destination.port);
  }

  #chains(): FilterChain[] {
    // The table expects '' for TLS without SNI, and undefined for plain text.
    const serverName = this.#hello ? (this.#hello.serverName ?? '') : undefined;
    return this.#proxy.table.chains(this.#downstream, serverName);
  }

  #chain(): FilterChain {
    const [chain] = this.#chains();
    if (chain) return chain;
    const { destination, serverName } = this.#downstream;
    const tls = serverName ? `TLS for ${serverName}` : 'TLS without a server name (SNI)';
    const message = `Nothing on port ${destination.port} is configured to accept ${this.#hello ? tls : 'plain text'}.`;
    throw new Refusal({ type: 'protocol', message }, noFilterChain());
  }

  /** Passing such a connection through would make the proxy dial itself without end. */
  #refuseCapturePorts(): void {
    const { ip, port } = this.#downstream.destination;
    if (this.#proxy.type !== 'sidecar' || (port !== proxyPorts.inbound && port !== proxyPorts.outbound)) return;
    const message = `Port ${port} belongs to the sidecar, which accepts only redirected connections on it.`;
    if (ip === this.#proxy.host.pod.ip || ip.startsWith('127.') || this.#downstream.direction === 'inbound')
      throw new Refusal({ type: 'destination', message }, { flags: ['UH'], cluster: 'BlackHoleCluster' });
  }

  async #inspect<T>(inspector: Inspector<T>, subject: string): Promise<T | undefined> {
    try {
      return await this.#socket.inspect(inspector);
    } catch (error) {
      if (this.#elapsed() < silenceThresholdMs || this.#chains()[0]?.protocol === 'http') throw error;
      const message = `The connection ended while the proxy waited for the client's first bytes to detect ${subject}. A server-first protocol needs a port declared as TCP, and either mutual TLS or the mode DISABLE.`;
      throw new Refusal({ type: 'protocol', message }, { flags: ['DC'] });
    }
  }

  async #readHello(): Promise<ClientHello | undefined> {
    this.#hello = await this.#inspect(inspectTls, 'TLS');
    this.#downstream.serverName = this.#hello?.serverName;
    return this.#hello;
  }

  async #secureInbound(): Promise<void> {
    if (this.#inboundMode().mode === 'DISABLE') return;
    const hello = await this.#readHello();
    const { mode, source } = this.#inboundMode();
    if (mode === 'STRICT' && !hello) {
      const message = 'The client sent plain text, but the mutual TLS mode is STRICT.';
      throw new Refusal({ type: 'tls', source, message }, noFilterChain());
    }
    // In PERMISSIVE mode, an application's own TLS passes through.
    if (mode === 'STRICT' || hello?.alpn.some((name) => Object.values(meshAlpn).includes(name)))
      await this.#handshake(source);
  }

  async #secureByFilterChain(): Promise<void> {
    if (this.#proxy.table.needsClientHello(this.#downstream)) await this.#readHello();
    this.#serverTls = this.#chain().tls;
    if (this.#serverTls) await this.#handshake(this.#serverTls.source);
  }

  async #handshake(source: Decision['source']): Promise<void> {
    const server = this.#serverTls;
    const mesh = !server || server.mode === 'ISTIO_MUTUAL';
    const alpn = this.#chain().http ? ['http/1.1', 'http/1.0', 'h2'] : undefined;
    try {
      const tls = await (mesh
        ? this.#proxy.security.acceptMtls(this.#socket, { alpn: [...Object.values(meshAlpn), ...(alpn ?? [])] })
        : terminateTls(this.#proxy, this.#socket, server, alpn));
      if (server?.requireTls13 && tls.version !== 'TLSv1.3') {
        resetDuplex(tls);
        throw new Error('the server requires TLS 1.3');
      }
      if (server?.mode !== 'SIMPLE') verifySubjectAltNames(tls, server?.subjectAltNames);
      if (mesh) this.#downstream.peerIdentity = tls.peer?.uris[0];
      this.#downstream.tls = tls;
      this.#socket = new Socket(tls);
    } catch (error) {
      const message = `The TLS handshake failed: ${messageOf(error)}.`;
      throw new Refusal({ type: 'tls', source, message }, { terminationDetails: 'tls_handshake_failed' });
    }
  }

  async #detectProtocol(): Promise<'http' | 'http2' | 'tcp'> {
    const { protocol } = this.#chain();
    const { tls } = this.#downstream;
    if (tls?.alpn === meshAlpn.http2 && protocol === 'tcp') return 'http2';
    if (protocol === 'tcp' || (protocol === 'auto' && tls?.alpn === meshAlpn.tcp)) return 'tcp';
    const detected = await this.#inspect(inspectHttp, 'the protocol');
    return detected ?? (protocol === 'auto' ? 'tcp' : 'http');
  }

  #tlsDecisions(): Decision[] {
    if (this.#serverTls) {
      const { mode, source } = this.#serverTls;
      return [{ type: 'tls', source, message: `The gateway terminated TLS in ${mode} mode.` }];
    }
    if (this.#downstream.direction !== 'inbound') return [];
    const { mode, source } = this.#inboundMode();
    const { peerIdentity } = this.#downstream;
    const accepted = peerIdentity ? `mutual TLS from ${peerIdentity}` : 'a connection without mutual TLS';
    return [{ type: 'tls', source, message: `The sidecar accepted ${accepted}. The mode is ${mode}.` }];
  }

  #elapsed(): number {
    return Math.round(monotonic(this.#proxy.host.clock) - this.#start);
  }

  #newRecord(): RequestRecord {
    return { ...this.#proxy.engine.createRecord(this.#downstream), decisions: this.#tlsDecisions() };
  }

  #publish(record: RequestRecord): void {
    record.duration = this.#elapsed();
    this.#proxy.engine.publish(record);
  }

  #authorize(record: RequestRecord): boolean {
    return this.#proxy.security.authorizeConnection(this.#downstream, record, this.#protocol === 'http2');
  }

  async #serveTcp(config: TcpProxy, protocol: 'tcp' | 'http2'): Promise<void> {
    const record = this.#newRecord();
    this.#protocol = protocol;
    this.#tcpRecord = record;
    const message = 'Drydock proxies HTTP/2 and gRPC as TCP, so HTTP routes, retries and rate limits do not apply.';
    if (protocol === 'http2') record.decisions.push({ type: 'protocol', message });
    this.#proxy.inFlight++;
    try {
      const session = { client: this.#socket, downstream: this.#downstream, record, protocol };
      await (this.#authorize(record) ? proxyTcp(this.#proxy, config, session) : this.#socket.close());
    } finally {
      this.#proxy.inFlight--;
      this.#publish(record);
    }
  }

  #serveHttp(initial: HttpProxy): Promise<void> {
    this.#protocol = 'http';
    const proxy = this.#proxy;
    const peer = this.#downstream;
    const track: ProxyFilter = (exchange, next) => {
      exchange.record.decisions.push(...this.#tlsDecisions());
      proxy.inFlight++;
      exchange.onEnd(() => void proxy.inFlight--);
      return next();
    };
    const filters = [
      track,
      ...proxy.filters.map(
        (filter): ProxyFilter =>
          (exchange, next) =>
            filter(exchange, next, peer),
      ),
    ];
    const scheme = this.#serverTls ? 'https' : 'http';
    const handle: HttpHandler = async (request) => {
      const http = this.#chains()[0]?.http;
      // Where Istio detects the protocol, it forwards HTTP/1.0 as TCP.
      if (request.version === 'HTTP/1.0' && this.#chains()[0]?.protocol === 'http') reportHttp10(proxy, peer);
      const listener = proxy.table.httpListener(peer, http ?? initial);
      const response = await proxy.engine.handle(listener, request, { peer, scheme, filters });
      const mtlsWasDisabled = peer.direction === 'inbound' && peer.tls && this.#inboundMode().mode === 'DISABLE';
      const outdated = !http || mtlsWasDisabled;
      if (outdated || proxy.state === 'DRAINING') response.headers.set('connection', 'close');
      return response;
    };
    const onInvalidRequest = ({ status, headers }: HttpResponse) => {
      headers.set('server', proxy.table.httpListener(peer, initial).serverHeader ?? '');
      const details = status === 431 ? 'http1.headers_too_large' : 'http1.codec_error';
      proxy.engine.publish({ ...this.#newRecord(), protocol: 'HTTP/1.1', status, flags: ['DPE'], details });
    };
    return new HttpServer(proxy.host.clock, handle, { onInvalidRequest }).serve(this.#socket, peer);
  }
}
