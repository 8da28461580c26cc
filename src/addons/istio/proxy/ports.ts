// The ports on which a proxy accepts traffic: a sidecar's two capture ports, or a gateway's listeners.

import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { resetDuplex } from '../../../base/lib/http/connection.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import { proxyPorts } from '../api/names.ts';
import type { Direction, MeshListener } from './config.ts';
import { DownstreamConnection } from './connection.ts';
import type { Downstream } from './hooks.ts';
import type { ProxyRuntime } from './runtime.ts';

const maxConnections = 4096;
const capturePorts = new Map<number, Direction>([
  [proxyPorts.outbound, 'outbound'],
  [proxyPorts.inbound, 'inbound'],
]);

function portsOf(listeners: MeshListener[]): Map<number, Direction> {
  const ports = new Map<number, Direction>();
  for (const { port, direction } of listeners) {
    if (port) ports.set(port, direction);
  }
  return ports;
}

export class TrafficPorts {
  readonly #proxy: ProxyRuntime;
  readonly #open = new Map<number, AbortController>();
  readonly #connections = new Set<DownstreamConnection>();

  constructor(proxy: ProxyRuntime) {
    this.#proxy = proxy;
    onAbort(proxy.host.signal, () => {
      for (const connection of this.#connections) connection.reset();
    });
  }

  /** Calls must not overlap. If a port cannot be opened, it opens the rest and then rejects. */
  async apply(listeners: MeshListener[]): Promise<void> {
    for (const connection of this.#connections) connection.revalidate();
    const wanted = this.#proxy.type === 'sidecar' ? capturePorts : portsOf(listeners);
    for (const [port, listening] of this.#open) {
      if (wanted.has(port)) continue;
      listening.abort();
      this.#open.delete(port);
    }
    const errors: string[] = [];
    for (const [port, direction] of wanted) {
      if (this.#open.has(port)) continue;
      await this.#listen(port, direction).catch((error) => errors.push(`port ${port}: ${messageOf(error)}`));
    }
    if (errors.length > 0) throw new Error(errors.join('; '));
  }

  async #listen(port: number, direction: Direction): Promise<void> {
    const listening = new AbortController();
    const { signal } = listening;
    await this.#proxy.host.accept(port, (duplex, info) => void this.#serve(port, duplex, { ...info, direction }), {
      signal,
    });
    this.#open.set(port, listening);
  }

  async #serve(port: number, duplex: Duplex, downstream: Downstream): Promise<void> {
    const overflow = this.#connections.size >= maxConnections;
    const counter = overflow ? 'downstream_cx_overflow' : 'downstream_cx_total';
    this.#proxy.count(`listener.0.0.0.0_${port}.${counter}`);
    if (overflow) return resetDuplex(duplex);
    const connection = new DownstreamConnection(this.#proxy, duplex, downstream);
    this.#connections.add(connection);
    await connection.serve();
    this.#connections.delete(connection);
  }
}
