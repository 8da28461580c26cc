// Relays traffic between a local port and the endpoints. Upstream: pkg/proxy/userspace/proxysocket.go of v1.25.

import type { Cancel, Clock } from '../../../base/env/clock.ts';
import type { DatagramPort } from '../../cri/hosted-container.ts';
import type { NodeOs, NodePorts } from '../../cri/node-os.ts';
import type { RoundRobin } from './round-robin.ts';

/** A UDP flow expires after this idle time. */
const idleMs = 10_000;
/** The limit per UDP port, since each flow holds a socket. The least recently used flow is evicted. */
const maxFlows = 64;
const anyFreePort = 0;

export interface Relay {
  dial: NodeOs['dial'];
  ports: NodePorts;
  clock: Clock;
  port: number;
  balancer: RoundRobin;
  /** Closes the listener, but not established connections. */
  signal: AbortSignal;
}

/** Tries the next endpoint if one fails, which kernel rules cannot do. Rejects if the port is in use. */
export function relayTcp({ dial, ports, port, balancer, signal }: Relay): Promise<void> {
  return ports.accept(port, signal, async (downstream, client) => {
    for (const endpoint of balancer.order(client)) {
      balancer.remember(client, endpoint);
      const upstream = await dial(endpoint.ip, endpoint.port).catch(() => undefined);
      if (!upstream) continue;
      await Promise.allSettled([
        downstream.readable.pipeTo(upstream.writable),
        upstream.readable.pipeTo(downstream.writable),
      ]);
      return;
    }
    await Promise.allSettled([downstream.writable.close(), downstream.readable.cancel()]);
  });
}

interface Flow {
  send(payload: Uint8Array): void;
  end(): void;
  cancelTimer?: Cancel;
}

/** Rejects if the port is taken. */
export async function relayUdp({ ports, clock, port, balancer, signal }: Relay): Promise<void> {
  const front = await ports.listen(port, signal);
  const flows = new Map<string, Flow>();

  function end(key: string): void {
    flows.get(key)?.cancelTimer?.();
    flows.get(key)?.end();
    flows.delete(key);
  }

  async function relayReplies(back: DatagramPort, address: string, to: number): Promise<void> {
    for await (const { payload } of back.received) front.send({ address, port: to, payload });
  }

  async function begin(address: string, from: number): Promise<Flow | undefined> {
    const [endpoint] = balancer.order(address);
    const ending = new AbortController();
    const back = endpoint && (await ports.listen(anyFreePort, ending.signal).catch(() => undefined));
    if (!back) return undefined;
    balancer.remember(address, endpoint);
    void relayReplies(back, address, from);
    return {
      send: (payload) => back.send({ address: endpoint.ip, port: endpoint.port, payload }),
      end: () => ending.abort(),
    };
  }

  async function relayRequests(): Promise<void> {
    for await (const { address, port: from, payload } of front.received) {
      const key = `${address}:${from}`;
      const flow = flows.get(key) ?? (await begin(address, from));
      if (!flow) continue;
      // Reinserting the flow keeps the map in order of last use.
      flows.delete(key);
      const [oldest] = flows.keys();
      if (oldest && flows.size >= maxFlows) end(oldest);
      flows.set(key, flow);
      flow.cancelTimer?.();
      flow.cancelTimer = clock.after(idleMs, () => end(key));
      flow.send(payload);
    }
    for (const key of flows.keys()) end(key);
  }

  void relayRequests();
}
