// The network of a process in a worker: links and channels are MessagePorts that the page's switchboard hands out on
// request; traffic then flows between the workers directly, never through the page.

import { abortable } from '../../lib/async/abortable.ts';
import { connectionError } from '../../lib/http/fetch-errors.ts';
import { HttpClientLink, HttpServerLink, toFetchArguments } from '../../lib/http/http-link.ts';
import { getOrInsert } from '../../lib/maps.ts';
import { MessageDelay } from '../message-delay.ts';
import type { Channel, Closable, Handler, Network } from '../network.ts';
import { addressOf } from '../network.ts';
import { systemRandom } from '../system-random.ts';
import type { ToPage, ToWorker } from './control.ts';
import { PortLink } from './port-link.ts';

/** The number of messages queued while a channel waits for its port. */
const maxQueued = 256;

export class PortNetwork implements Network {
  readonly #post: (message: ToPage) => void;
  readonly #servers = new Map<string, Handler>();
  readonly #clients = new Map<string, Promise<HttpClientLink>>();
  readonly #links = new Set<PortLink>();
  readonly #dials = new Map<number, (connection: { peer: string; port: MessagePort } | undefined) => void>();
  readonly #channels = new Map<string, PortChannel>();
  readonly #cuts: Set<string>;
  readonly #delays: MessageDelays = { in: new MessageDelay(), out: new MessageDelay() };
  /** Fraction of channel messages lost in each direction, 0 to 1. */
  loss = 0;
  #nextDial = 1;

  constructor(post: (message: ToPage) => void, cuts: readonly string[] = []) {
    this.#post = post;
    this.#cuts = new Set(cuts);
  }

  /** Callable without `this`, like the global fetch. */
  readonly fetch = async (input: string | URL | Request, init: RequestInit = {}): Promise<Response> => {
    if (input instanceof Request) {
      const { url, init: parts } = await toFetchArguments(input);
      return this.fetch(url, { ...parts, ...init });
    }
    const url = String(input);
    const address = addressOf(url);
    // A dial waits while the server is starting.
    const client = this.#client(address, url);
    let link = await (init.signal ? abortable(client, init.signal) : client);
    if (link.closed) {
      this.#clients.delete(address);
      link = await this.#client(address, url);
    }
    return link.fetch(url, init);
  };

  serve(address: string, handler: Handler): Closable {
    if (this.#servers.has(address)) throw new Error(`${address} is served already`);
    this.#servers.set(address, handler);
    this.#post({ type: 'serve', address });
    return {
      close: () => {
        if (this.#servers.delete(address)) this.#post({ type: 'unserve', address });
      },
    };
  }

  channel(name: string): Channel {
    if (this.#channels.has(name)) throw new Error(`channel ${name} is open already`);
    const channel = new PortChannel(
      (peer) => this.#post({ type: 'open', name, peer }),
      () => this.#channels.delete(name),
      (peer) => this.#cuts.has(peer) || (this.loss > 0 && systemRandom.next() < this.loss),
      this.#delays,
    );
    this.#channels.set(name, channel);
    return channel;
  }

  /** Delays all traffic by this many dilated ms. Infinity blocks it. */
  setDelay(delay: number): void {
    this.#delays.in.set(delay);
    this.#delays.out.set(delay);
  }

  /** Handles a switchboard message. False if it is not about the network. */
  receive(message: ToWorker): boolean {
    switch (message.type) {
      case 'accept': {
        const link = this.#link(message.port, message.peer);
        new HttpServerLink(link, (request) => {
          const handler = this.#servers.get(message.address);
          return handler ? handler(request) : Promise.reject(connectionError(request.url));
        });
        return true;
      }
      case 'dialled': {
        const settle = this.#dials.get(message.dial);
        this.#dials.delete(message.dial);
        settle?.(message.port && message.peer ? { peer: message.peer, port: message.port } : undefined);
        return true;
      }
      case 'channel': {
        const channel = this.#channels.get(message.name);
        if (channel) channel.connect(message.peer, message.port);
        else message.port.close();
        return true;
      }
      case 'peer':
        if (!message.up) for (const link of [...this.#links]) if (link.peer === message.peer) link.abort();
        for (const channel of this.#channels.values()) channel.peerChanged(message.peer, message.up);
        return true;
      case 'cut':
        if (message.cut) this.#cuts.add(message.peer);
        else this.#cuts.delete(message.peer);
        for (const link of [...this.#links]) if (link.peer === message.peer) link.setCut(message.cut);
        return true;
      default:
        return false;
    }
  }

  #client(address: string, url: string): Promise<HttpClientLink> {
    const existing = this.#clients.get(address);
    if (existing) return existing;
    const dialled = this.#dial(address).then((connection) => {
      if (!connection) {
        this.#clients.delete(address);
        throw connectionError(url);
      }
      const link = this.#link(connection.port, connection.peer);
      const forget = link.onDone;
      link.onDone = () => {
        forget();
        if (this.#clients.get(address) === dialled) this.#clients.delete(address);
      };
      return new HttpClientLink(link);
    });
    this.#clients.set(address, dialled);
    return dialled;
  }

  #dial(address: string): Promise<{ peer: string; port: MessagePort } | undefined> {
    const dial = this.#nextDial++;
    return new Promise((resolve) => {
      this.#dials.set(dial, resolve);
      this.#post({ type: 'dial', dial, address });
    });
  }

  #link(port: MessagePort, peer: string): PortLink {
    const link = new PortLink(port, peer, this.#delays);
    this.#links.add(link);
    link.onDone = () => this.#links.delete(link);
    if (this.#cuts.has(peer)) link.setCut(true);
    return link;
  }
}

/** A process's message delay in each direction. */
export interface MessageDelays {
  readonly in: MessageDelay;
  readonly out: MessageDelay;
}

interface PeerPort {
  port?: MessagePort;
  /**
   * The previous port, which is still read: peers that open a channel simultaneously get two, and switch independently.
   */
  former?: MessagePort | undefined;
  outbox: unknown[];
  scheduled: boolean;
}

class PortChannel implements Channel {
  onmessage: ((from: string, message: unknown) => void) | undefined;
  readonly #request: (peer: string) => void;
  readonly #forget: () => void;
  readonly #isLost: (peer: string) => boolean;
  readonly #delays: MessageDelays;
  readonly #peers = new Map<string, PeerPort>();

  /** `isLost`: whether a message to or from a process is lost on its way. */
  constructor(
    request: (peer: string) => void,
    forget: () => void,
    isLost: (peer: string) => boolean,
    delays: MessageDelays,
  ) {
    this.#request = request;
    this.#forget = forget;
    this.#isLost = isLost;
    this.#delays = delays;
  }

  send(to: string, message: unknown): void {
    if (this.#isLost(to)) return;
    let peer = this.#peers.get(to);
    if (!peer) {
      peer = { outbox: [], scheduled: false };
      this.#peers.set(to, peer);
      this.#request(to);
    }
    if (!peer.port && peer.outbox.length >= maxQueued) peer.outbox.shift();
    peer.outbox.push(message);
    if (!peer.port || peer.scheduled) return;
    peer.scheduled = true;
    queueMicrotask(() => this.#flush(peer));
  }

  connect(name: string, port: MessagePort): void {
    const peer = getOrInsert(this.#peers, name, () => ({ outbox: [], scheduled: false }));
    peer.former?.close();
    peer.former = peer.port;
    peer.port = port;
    port.onmessage = (event: MessageEvent<unknown[]>) => {
      const messages = event.data.filter(() => !this.#isLost(name));
      if (messages.length === 0) return;
      this.#delays.in.through(() => {
        for (const message of messages) this.onmessage?.(name, message);
      });
    };
    this.#flush(peer);
  }

  peerChanged(name: string, up: boolean): void {
    const peer = this.#peers.get(name);
    if (!peer) return;
    if (up && peer.port) return;
    closePorts(peer);
    this.#peers.delete(name);
  }

  #flush(peer: PeerPort): void {
    peer.scheduled = false;
    const { port, outbox } = peer;
    if (!port || outbox.length === 0) return;
    peer.outbox = [];
    this.#delays.out.through(() => port.postMessage(outbox));
  }

  close(): void {
    for (const peer of this.#peers.values()) closePorts(peer);
    this.#peers.clear();
    this.#forget();
  }
}

function closePorts({ port, former }: PeerPort): void {
  port?.close();
  former?.close();
}
