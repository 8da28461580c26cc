// One hollow node's part of the in-memory pod network. It routes to loopback, local pods, host ports, Services and
// other hollow nodes. There are no packets, so NetworkPolicies do not apply and source addresses are never translated.

import { timeoutSignal } from '../../../base/env/clock.ts';
import type { Env } from '../../../base/env/env.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Socket } from '../../../base/lib/memory-socket.ts';
import type { ConnectionInfo, SocketAddress } from '../../../base/lib/socket.ts';
import { redirectedPort, type SocketOwner } from '../../../kubernetes/cri/redirect-rules.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { ClusterRoutes, HostingOptions, Sandbox, Sandboxes } from '../hosting.ts';
import { noTrafficNotice } from '../process.ts';
import { NetworkNamespace } from './network-namespace.ts';
import { noRoute, openTunnel, sendDatagram, serveTunnel } from './tunnel.ts';

const connectTimeoutMs = 30_000;
const refused = 'connect: connection refused';
const isLoopback = (ip: string) => ip.startsWith('127.');
const isWithin = (namespace: NetworkNamespace, ip: string) => isLoopback(ip) || ip === namespace.ip;

export class PodNetwork {
  readonly node: NetworkNamespace;
  readonly #env: Env;
  readonly #options: HostingOptions;
  readonly #sandboxes: Sandboxes;
  readonly #namespaces = new WeakMap<Sandbox, NetworkNamespace>();
  #routes: Promise<ClusterRoutes> | undefined;

  constructor(env: Env, options: HostingOptions, sandboxes: Sandboxes) {
    this.#env = env;
    this.#options = options;
    this.#sandboxes = sandboxes;
    this.node = new NetworkNamespace(options.nodeIp);
  }

  namespaceOf(sandbox: Sandbox): NetworkNamespace {
    if (sandbox.config.hostNetwork) return this.node;
    return getOrInsert(this.#namespaces, sandbox, () => new NetworkNamespace(sandbox.status.ip));
  }

  /** Whether a port may belong to an ordinary container, which has no process to accept a connection. */
  isSimulated({ ip, port }: SocketAddress): boolean {
    const namespace = this.#local(this.node, ip);
    if (!namespace || namespace.wasBound(port)) return false;
    return this.#sandboxes.simulatesAt(namespace.ip, namespace === this.node);
  }

  /** Opens a connection. All outbound connections pass through here. Errors are worded as in Go's net package. */
  async dial(
    from: NetworkNamespace,
    host: string,
    port: number,
    options: { signal?: AbortSignal; source?: string; owner?: SocketOwner } = {},
  ): Promise<Socket> {
    options.signal?.throwIfAborted();
    const ip = host === 'localhost' || host === '0.0.0.0' ? '127.0.0.1' : host;
    const source = { ip: options.source ?? (isLoopback(ip) ? '127.0.0.1' : from.ip), port: from.ephemeralPort() };
    const info = { source, destination: { ip, port } };
    const redirected = redirectedPort(from.redirects.output, info, { ...options.owner, loopback: isWithin(from, ip) });
    try {
      if (redirected) return this.#connect(from, info, { ip: '127.0.0.1', port: redirected });
      return await this.#withTimeout((signal) => this.#route(from, info, signal), options.signal);
    } catch (error) {
      options.signal?.throwIfAborted();
      throw new RuntimeError('Unavailable', `dial tcp ${host}:${port}: ${messageOf(error)}`);
    }
  }

  /** Sends a datagram to a pod or node, or drops it. */
  send(from: NetworkNamespace, port: number, destination: SocketAddress, payload: Uint8Array): void {
    const info = { source: { ip: isLoopback(destination.ip) ? '127.0.0.1' : from.ip, port }, destination };
    const local = this.#local(from, destination.ip);
    if (local) local.deliver(info, payload);
    else
      this.#withTimeout((signal) => this.#nodeOf(destination.ip, signal))
        .then((node) => sendDatagram(this.#env.network, node, info, payload))
        .catch(() => {}); // UDP drops what it cannot deliver
  }

  /** The addresses of a fully qualified name. */
  lookup(name: string): Promise<string[]> {
    return this.#withTimeout(async (signal) => (await this.#clusterRoutes(signal)).lookup(name));
  }

  /** Handles traffic from another node. */
  serve(request: Request): Promise<Response> {
    return serveTunnel(request, {
      connect: async (info) => {
        if (!this.#local(this.node, info.destination.ip)) throw new Error(noRoute);
        return this.#route(this.node, info, request.signal);
      },
      deliver: (info, payload) => this.#local(this.node, info.destination.ip)?.deliver(info, payload),
    });
  }

  async #route(from: NetworkNamespace, original: ConnectionInfo, signal: AbortSignal): Promise<Socket> {
    const destination = await this.#translate(from, original, signal);
    const info = { ...original, destination };
    const local = this.#local(from, destination.ip);
    if (!local) return openTunnel(this.#env.network, await this.#nodeOf(destination.ip, signal), info, signal);
    const redirected = !isWithin(from, original.destination.ip) && redirectedPort(local.redirects.prerouting, info);
    return this.#connect(local, info, redirected ? { ip: local.ip, port: redirected } : destination);
  }

  #connect(local: NetworkNamespace, info: ConnectionInfo, destination: SocketAddress): Socket {
    const socket = local.connect(info, destination);
    if (socket) return socket;
    throw new Error(this.isSimulated({ ip: local.ip, port: destination.port }) ? noTrafficNotice : refused);
  }

  /** Destination NAT for host ports and Services. */
  async #translate(from: NetworkNamespace, info: ConnectionInfo, signal: AbortSignal): Promise<SocketAddress> {
    const { ip, port } = info.destination;
    const local = this.#local(from, ip);
    if (local && (local !== this.node || local.wasBound(port))) return info.destination;
    const hostPortCandidates = local ? this.#sandboxes.readySandboxes() : [];
    for (const { config, status } of hostPortCandidates) {
      const mapping = config.portMappings?.find((each) => each.protocol === 'TCP' && each.hostPort === port);
      if (mapping && status.ip) return { ip: status.ip, port: mapping.containerPort };
    }
    // No Service is at a loopback address, and waiting for the routes needs an API server.
    if (isLoopback(ip)) return info.destination;
    const endpoint = (await this.#clusterRoutes(signal)).endpointFor(info);
    // Null means a Service without endpoints, and undefined that the destination is not a Service.
    if (endpoint === null) throw new Error(refused);
    return endpoint ?? info.destination;
  }

  /** The network namespace on this node that has the IP address, as seen from `from`. */
  #local(from: NetworkNamespace, ip: string): NetworkNamespace | undefined {
    if (isLoopback(ip)) return from;
    if (ip === this.node.ip) return this.node;
    const sandbox = this.#sandboxes.readySandboxes().find(({ status }) => status.ip === ip);
    return sandbox && this.namespaceOf(sandbox);
  }

  async #nodeOf(ip: string, signal: AbortSignal): Promise<string> {
    const node = (await this.#clusterRoutes(signal)).nodeOf(ip);
    if (!node || node.name === this.#env.name) throw new Error(noRoute);
    if (!node.hollow)
      throw new Error(
        `${noRoute}: ${this.#env.name} is a hollow node and cannot reach ${node.name}, which runs real containers`,
      );
    return node.name;
  }

  /** Starts watching the cluster on first use, so a node whose pods only accept connections watches nothing. */
  #clusterRoutes(signal: AbortSignal): Promise<ClusterRoutes> {
    return new Promise((resolve, reject) => {
      const unsubscribe = onAbort(signal, () => reject(signal.reason));
      this.#routes ??= this.#options.watchRoutes().catch((error) => {
        this.#routes = undefined;
        throw error;
      });
      this.#routes.finally(unsubscribe).then(resolve, reject);
    });
  }

  async #withTimeout<T>(work: (signal: AbortSignal) => Promise<T>, parentSignal?: AbortSignal): Promise<T> {
    const { signal, cancel } = timeoutSignal(this.#env.clock, connectTimeoutMs, parentSignal);
    try {
      return await work(signal);
    } catch (error) {
      throw signal.aborted ? new Error('i/o timeout') : error;
    } finally {
      cancel();
    }
  }
}
