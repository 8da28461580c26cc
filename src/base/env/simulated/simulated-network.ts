// The simulated network: HTTP links with latency, channels that may lose, duplicate or reorder messages, partitions,
// and the delay and loss of single processes.
//
// A partition stalls an HTTP link, as in TCP: data arrives once it heals, unless it outlasts `resetAfter`, which closes
// both ends. Channel messages sent across a partition are lost.

import { sleep } from '../../lib/async/clock.ts';
import { connectionError } from '../../lib/http/fetch-errors.ts';
import { HttpClientLink, HttpServerLink, toFetchArguments } from '../../lib/http/http-link.ts';
import type { Link, LinkMessage } from '../../lib/http/link.ts';
import type { Clock } from '../clock.ts';
import { MessageDelay } from '../message-delay.ts';
import type { Channel, Closable, Handler, Network } from '../network.ts';
import { addressOf } from '../network.ts';
import { delayOf, type ProcessFaults } from '../process-faults.ts';
import type { Random } from '../random.ts';

interface Host {
  name: string;
  alive: boolean;
  servers: Map<string, Handler>;
  channels: Map<string, SimulatedChannel>;
  links: Set<SimulatedLink>;
  clients: Map<string, HttpClientLink>;
  /** Holds what it sends and what it receives. */
  delay: MessageDelay;
  loss: number;
}

/** A stalled connection is reset after this many ms. */
const resetAfter = 15_000;
/** A reordered message is held back by this multiple of the network delay, so that later ones overtake it. */
const reorderDelayFactor = 5;

export class SimulatedNetwork {
  readonly #time: Clock;
  readonly #random: Random;
  readonly #latency: { min: number; max: number };
  readonly #hosts = new Map<string, Host>();
  readonly #cuts = new Map<string, number>();
  #cutCount = 0;
  faults: { loss?: number; duplicate?: number; reorder?: number };

  constructor(
    time: Clock,
    random: Random,
    latency: { min: number; max: number },
    faults: { loss?: number; duplicate?: number; reorder?: number },
  ) {
    this.#time = time;
    this.#random = random;
    this.#latency = latency;
    this.faults = faults;
  }

  /** Connects a process; returns the network as it sees it. */
  up(name: string): Network {
    const host: Host = {
      name,
      alive: true,
      servers: new Map(),
      channels: new Map(),
      links: new Set(),
      clients: new Map(),
      delay: new MessageDelay(this.#time),
      loss: 0,
    };
    this.#hosts.set(name, host);
    return {
      fetch: async (input, init = {}) => {
        if (!(input instanceof Request)) return this.#fetch(host, String(input), init);
        const { url, init: parts } = await toFetchArguments(input);
        return this.#fetch(host, url, { ...parts, ...init });
      },
      serve: (address, handler) => this.#serve(host, address, handler),
      channel: (channelName) => this.#channel(host, channelName),
    };
  }

  /** Disconnects a process permanently. Its peers notice after a network delay. */
  down(name: string): void {
    const host = this.#hosts.get(name);
    if (!host) return;
    host.alive = false;
    this.#hosts.delete(name);
    for (const link of [...host.links]) link.abort();
  }

  setFaults(name: string, faults: ProcessFaults): void {
    const host = this.#hosts.get(name);
    if (!host) return;
    host.loss = faults.loss ?? 0;
    host.delay.set(delayOf(faults));
  }

  cut(a: string, b: string): void {
    const id = ++this.#cutCount;
    this.#cuts.set(pairKey(a, b), id);
    this.#time.after(resetAfter, () => {
      if (this.#cuts.get(pairKey(a, b)) !== id) return;
      for (const link of this.#linksBetween(a, b)) link.abort();
    });
  }

  heal(a: string, b: string): void {
    if (!this.#cuts.delete(pairKey(a, b))) return;
    for (const link of this.#linksBetween(a, b)) link.flush();
  }

  isCut(a: string, b: string): boolean {
    return this.#cuts.has(pairKey(a, b));
  }

  delay(): number {
    return this.#latency.min + this.#random.next() * (this.#latency.max - this.#latency.min);
  }

  #linksBetween(a: string, b: string): SimulatedLink[] {
    return [...(this.#hosts.get(a)?.links ?? [])].filter((link) => link.peer.owner.name === b);
  }

  #serve(host: Host, address: string, handler: Handler): Closable {
    if (host.servers.has(address)) throw new Error(`${host.name} already serves ${address}`);
    host.servers.set(address, handler);
    return { close: () => host.servers.delete(address) };
  }

  async #fetch(client: Host, url: string, init: RequestInit): Promise<Response> {
    const address = addressOf(url);
    const existing = client.clients.get(address);
    if (existing && !existing.closed) return existing.fetch(url, init);
    const handshakeRoundTrip = this.delay() * 2;
    await sleep(this.#time, handshakeRoundTrip, init.signal ?? undefined);
    const openedMeanwhile = client.clients.get(address);
    if (openedMeanwhile && !openedMeanwhile.closed) return openedMeanwhile.fetch(url, init);
    const servers = [...this.#hosts.values()].filter((host) => host.servers.has(address));
    const server = servers.find((host) => !this.isCut(client.name, host.name));
    if (!client.alive || !server) {
      // Without a listener the connection is refused immediately; across a partition it times out.
      if (servers.length > 0) await sleep(this.#time, resetAfter, init.signal ?? undefined);
      throw connectionError(url);
    }
    const [near, far] = this.#connect(client, server);
    const link = new HttpClientLink(near);
    new HttpServerLink(far, (request) => {
      const handler = server.servers.get(address);
      return handler ? handler(request) : Promise.reject(connectionError(url));
    });
    client.clients.set(address, link);
    return link.fetch(url, init);
  }

  #connect(a: Host, b: Host): [SimulatedLink, SimulatedLink] {
    const near = new SimulatedLink(this, this.#time, a);
    const far = new SimulatedLink(this, this.#time, b);
    near.peer = far;
    far.peer = near;
    a.links.add(near);
    b.links.add(far);
    near.onDone = () => a.links.delete(near);
    far.onDone = () => b.links.delete(far);
    return [near, far];
  }

  #channel(host: Host, name: string): Channel {
    if (host.channels.has(name)) throw new Error(`${host.name} has channel ${name} open already`);
    let lastArrival = 0;
    const drops = ({ loss }: Host) => loss > 0 && this.#random.next() < loss;
    const receive = (to: string, message: unknown) => {
      const target = this.#hosts.get(to);
      if (!target || this.isCut(host.name, to) || drops(target)) return;
      target.delay.through(() => {
        if (target.alive) target.channels.get(name)?.onmessage?.(host.name, message);
      });
    };
    const transmit = (to: string, message: unknown) => {
      if (!host.alive || this.isCut(host.name, to) || drops(host)) return;
      const { loss = 0, duplicate = 0, reorder = 0 } = this.faults;
      if (loss > 0 && this.#random.next() < loss) return;
      const copies = duplicate > 0 && this.#random.next() < duplicate ? 2 : 1;
      for (let i = 0; i < copies; i++) {
        const isReordered = reorder > 0 && this.#random.next() < reorder;
        let arrival = this.#time.now() + this.delay() + (isReordered ? this.delay() * reorderDelayFactor : 0);
        if (!isReordered) {
          arrival = Math.max(arrival, lastArrival);
          lastArrival = arrival;
        }
        this.#time.after(arrival - this.#time.now(), () => receive(to, message));
      }
    };
    const send = (to: string, message: unknown) => host.delay.through(() => transmit(to, message));
    const channel = new SimulatedChannel(send, () => host.channels.delete(name));
    host.channels.set(name, channel);
    return channel;
  }
}

class SimulatedChannel implements Channel {
  onmessage: ((from: string, message: unknown) => void) | undefined;
  readonly send: (to: string, message: unknown) => void;
  readonly close: () => void;

  constructor(send: (to: string, message: unknown) => void, close: () => void) {
    this.send = send;
    this.close = close;
  }
}

class SimulatedLink implements Link {
  readonly owner: Host;
  peer!: SimulatedLink;
  onmessage: ((message: LinkMessage) => void) | undefined;
  onclose: (() => void) | undefined;
  onDone = () => {};
  readonly #network: SimulatedNetwork;
  readonly #time: Clock;
  #stalled: LinkMessage[] = [];
  #lastArrival = 0;
  #open = true;

  constructor(network: SimulatedNetwork, time: Clock, owner: Host) {
    this.#network = network;
    this.#time = time;
    this.owner = owner;
  }

  send(message: LinkMessage): void {
    if (this.#open) this.owner.delay.through(() => this.#transmit(message));
  }

  #transmit(message: LinkMessage): void {
    if (this.#network.isCut(this.owner.name, this.peer.owner.name)) this.#stalled.push(message);
    else this.#deliver(() => this.peer.#open && this.peer.onmessage?.(message));
  }

  flush(): void {
    for (const link of [this, this.peer]) {
      const stalled = link.#stalled;
      link.#stalled = [];
      if (link.#open) for (const message of stalled) link.#transmit(message);
    }
  }

  close(): void {
    if (!this.#open) return;
    this.#finish();
    this.owner.delay.through(() => this.#deliver(() => this.peer.#remoteClosed()));
  }

  /** Closes this end immediately, and the other after the network delay. */
  abort(): void {
    if (!this.#open) return;
    this.#finish();
    this.onclose?.();
    this.#deliver(() => this.peer.#remoteClosed());
  }

  #remoteClosed(): void {
    if (!this.#open) return;
    this.#finish();
    this.onclose?.();
  }

  #finish(): void {
    this.#open = false;
    this.onDone();
  }

  #deliver(callback: () => void): void {
    this.#lastArrival = Math.max(this.#time.now() + this.#network.delay(), this.#lastArrival);
    this.#time.after(this.#lastArrival - this.#time.now(), () => this.peer.owner.delay.through(callback));
  }
}

function pairKey(a: string, b: string): string {
  return a < b ? `${a}|${b}` : `${b}|${a}`;
}
