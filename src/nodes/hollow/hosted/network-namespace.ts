// The ports of one pod, or of the node itself. All inbound traffic passes through `connect` and `deliver`.

import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { type Socket, socketPair } from '../../../base/lib/memory-socket.ts';
import type { ConnectionInfo, SocketAddress } from '../../../base/lib/socket.ts';
import type { Datagram } from '../../../kubernetes/cri/hosted-container.ts';
import type { RedirectRules } from '../../../kubernetes/cri/redirect-rules.ts';

type Accept = (socket: Socket, info: ConnectionInfo) => void;

const anyAddress = '0.0.0.0';
const ephemeralPorts = { first: 32768, count: 28232 };
const maxQueuedDatagrams = 256;

export class NetworkNamespace {
  readonly ip: string;
  redirects: Omit<RedirectRules, 'table'> = { prerouting: [], output: [] };
  /** By port and address. A port keeps its entry after its last listener closes. */
  readonly #tcp = new Map<number, Map<string, Accept>>();
  readonly #udp = new Map<number, (datagram: Datagram) => void>();
  #connections = 0;

  constructor(ip: string) {
    this.ip = ip;
  }

  ephemeralPort(): number {
    return ephemeralPorts.first + (this.#connections++ % ephemeralPorts.count);
  }

  /** Whether a hosted container has ever listened on this TCP port. */
  wasBound(port: number): boolean {
    return this.#tcp.has(port);
  }

  /** Returns a function that closes the listener. */
  listenTcp(port: number, accept: Accept, address = anyAddress): () => void {
    const listeners = this.#tcp.get(port) ?? new Map<string, Accept>();
    const isInUse = address === anyAddress ? listeners.size > 0 : listeners.has(address) || listeners.has(anyAddress);
    if (isInUse)
      throw new Error(`listen tcp ${address === anyAddress ? '' : address}:${port}: bind: address already in use`);
    this.#tcp.set(port, listeners.set(address, accept));
    return () => {
      if (listeners.get(address) === accept) listeners.delete(address);
    };
  }

  /** The client's end of a new connection, or undefined if nothing listens. `to` is its destination after redirects. */
  connect(info: ConnectionInfo, to: SocketAddress): Socket | undefined {
    const listeners = this.#tcp.get(to.port);
    const accept = listeners?.get(to.ip) ?? listeners?.get(anyAddress);
    if (!accept) return undefined;
    const [client, server] = socketPair();
    accept(server, info);
    return client;
  }

  listenUdp(port: number, signal: AbortSignal): AsyncIterable<Datagram> {
    if (this.#udp.has(port)) throw new Error(`listen udp :${port}: bind: address already in use`);
    const queue: Datagram[] = [];
    let wake = () => {};
    this.#udp.set(port, (datagram) => {
      if (queue.length < maxQueuedDatagrams) queue.push(datagram);
      wake();
    });
    onAbort(signal, () => {
      this.#udp.delete(port);
      wake();
    });
    return (async function* () {
      while (!signal.aborted) {
        const next = queue.shift();
        if (next) yield next;
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    })();
  }

  deliver({ source, destination }: ConnectionInfo, payload: Uint8Array): void {
    this.#udp.get(destination.port)?.({ address: source.ip, port: source.port, payload });
  }
}
