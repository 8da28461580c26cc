// A network within one thread: a fetch is a function call, and a channel message is a microtask.
//
// A host name that several processes serve ("kube-apiserver:6443") resolves to the first reachable one.

import { BufferedRequest, isBuffered } from '../../lib/http/buffered-http.ts';
import { connectionError } from '../../lib/http/fetch-errors.ts';
import { toFetchArguments } from '../../lib/http/http-link.ts';
import { acceptValues, offerValues } from '../../lib/http/json-lines.ts';
import { newResponse } from '../../lib/http/new-response.ts';
import { StreamedRequest } from '../../lib/http/streamed-request.ts';
import { memoize } from '../../lib/memoize.ts';
import type { Clock } from '../clock.ts';
import { dilatedClock } from '../dilation/clock.ts';
import { MessageDelay } from '../message-delay.ts';
import { addressOf, type Channel, type Closable, type Handler, type Network, PeerDownError } from '../network.ts';
import { delayOf, type ProcessFaults } from '../process-faults.ts';
import type { Random } from '../random.ts';
import { systemRandom } from '../system-random.ts';

/** One run of a process. A restarted process is a new peer with the same name. */
interface Peer {
  name: string;
  down: boolean;
  /** Its servers and channels. */
  listeners: Set<Closable>;
  /** Abort functions of the requests in flight from and to it. */
  exchanges: Set<(reason: unknown) => void>;
  delay?: MessageDelay;
  loss: number;
}

export class LocalNetwork {
  readonly #servers = new Map<string, Map<Peer, Handler>>();
  readonly #channels = new Map<string, Channel>();
  readonly #peers = new Map<string, Peer>();
  readonly #cuts = new Set<string>();
  readonly #clock: Clock;
  readonly #random: Random;

  /** `clock` times injected delays, and must keep running while the cluster is paused. `random` decides losses. */
  constructor(clock: Clock = dilatedClock, random: Random = systemRandom) {
    this.#clock = clock;
    this.#random = random;
  }

  /** The network as one process sees it, until that process is taken down. */
  for(name: string): Network {
    const peer = this.#peers.get(name) ?? { name, down: false, listeners: new Set(), exchanges: new Set(), loss: 0 };
    this.#peers.set(name, peer);
    return {
      fetch: (input, init) => this.#fetch(peer, input, init),
      serve: (host, handler) => this.#serve(peer, host, handler),
      channel: (channel) => this.#channel(peer, channel),
    };
  }

  /** Closes a process's servers and channels, and aborts its requests in flight. */
  takeDown(name: string): void {
    const peer = this.#peers.get(name);
    if (!peer) return;
    this.#peers.delete(name);
    peer.down = true;
    for (const listener of peer.listeners) listener.close();
    for (const abort of [...peer.exchanges]) abort(new PeerDownError(`${name} is down`));
  }

  /** Cuts or heals the link between two processes, both ways. A cut aborts the requests in flight between them. */
  setCut(a: string, b: string, cut: boolean): void {
    for (const key of [`${a}|${b}`, `${b}|${a}`]) {
      if (cut) this.#cuts.add(key);
      else this.#cuts.delete(key);
    }
    if (!cut) return;
    for (const abort of [...(this.#peers.get(a)?.exchanges ?? [])])
      if (this.#peers.get(b)?.exchanges.has(abort)) abort(new TypeError(`${a} is cut off from ${b}`));
  }

  setFaults(name: string, faults: ProcessFaults): void {
    const peer = this.#peers.get(name);
    if (!peer) return;
    peer.loss = faults.loss ?? 0;
    const delay = delayOf(faults);
    if (delay > 0) peer.delay ??= new MessageDelay(this.#clock);
    peer.delay?.set(delay);
  }

  #serve(peer: Peer, host: string, handler: Handler): Closable {
    const handlers = this.#servers.get(host) ?? new Map<Peer, Handler>();
    if (handlers.has(peer)) throw new Error(`${peer.name} already serves ${host}`);
    this.#servers.set(host, handlers);
    return register(peer, handlers, peer, handler);
  }

  async #fetch(from: Peer, input: string | URL | Request, init: RequestInit = {}): Promise<Response> {
    if (input instanceof Request) {
      const { url, init: parts } = await toFetchArguments(input);
      return this.#fetch(from, url, { ...parts, ...init });
    }
    const url = String(input);
    const isReachable = ({ name }: Peer) => this.#cuts.size === 0 || !this.#cuts.has(`${from.name}|${name}`);
    const servers = [...(this.#servers.get(hostOf(url)) ?? [])];
    const target = servers.find(([peer]) => isReachable(peer));
    if (!target || from.down) throw connectionError(url);
    const [to, handler] = target;

    if (init.signal?.aborted) throw init.signal.reason;
    const { request, exchange } = open(url, init);
    return new Promise((resolve, reject) => {
      const abort = (reason: unknown) => {
        finished();
        exchange.abort(reason);
        reject(reason);
      };
      const onAbort = () => abort(init.signal?.reason);
      init.signal?.addEventListener('abort', onAbort, { once: true });
      from.exchanges.add(abort);
      to.exchanges.add(abort);
      const finished = () => {
        init.signal?.removeEventListener('abort', onAbort);
        from.exchanges.delete(abort);
        to.exchanges.delete(abort);
      };
      const delayed = async () => {
        await transit(from, to);
        exchange.signal.throwIfAborted();
        const response = await handler(request);
        await transit(to, from);
        return response;
      };
      const responding = from.delay || to.delay ? delayed() : handler(request);
      responding.then(
        (response) => {
          if (isBuffered(response) || response.body === null || response.headers.has('content-length')) {
            finished();
            resolve(response);
            return;
          }
          const { status, statusText, headers } = response;
          const body = guarded(response.body, exchange, finished, () => transit(to, from));
          const forwarded = newResponse(body, { status, statusText, headers });
          offerValues(forwarded, () => acceptValues(response));
          resolve(forwarded);
        },
        (error) => {
          finished();
          reject(error);
        },
      );
    });
  }

  #channel(from: Peer, name: string): Channel {
    const key = `${from.name}|${name}`;
    if (!from.down && this.#channels.has(key)) throw new Error(`${from.name} has channel ${name} open already`);
    const drops = ({ loss }: Peer) => loss > 0 && this.#random.next() < loss;
    const channel: Channel = {
      onmessage: undefined,
      send: (target, message) => {
        const to = this.#peers.get(target);
        if (!to || this.#cuts.has(`${from.name}|${target}`) || drops(from) || drops(to)) return;
        const deliver = () => {
          if (this.#channels.get(key) === channel)
            this.#channels.get(`${target}|${name}`)?.onmessage?.(from.name, message);
        };
        const arrival = transit(from, to);
        if (arrival) void arrival.then(deliver);
        else queueMicrotask(deliver);
      },
      close: () => listener.close(),
    };
    const listener = register(from, this.#channels, key, channel);
    return channel;
  }
}

/** Adds an entry to `table` until it is closed or the peer goes down. */
function register<Key, Value>(peer: Peer, table: Map<Key, Value>, key: Key, value: Value): Closable {
  const listener: Closable = {
    close() {
      if (peer.listeners.delete(listener)) table.delete(key);
    },
  };
  if (peer.down) return listener;
  table.set(key, value);
  peer.listeners.add(listener);
  return listener;
}

/** Resolves when a message sent now arrives. Undefined if neither end delays messages. */
function transit(from: Peer, to: Peer): Promise<void> | undefined {
  if (!from.delay && !to.delay) return undefined;
  const pass = ({ delay }: Peer) => new Promise<void>((resolve) => (delay ? delay.through(resolve) : resolve()));
  return pass(from).then(() => pass(to));
}

/** A request in flight, which either side may abort. */
type Exchange = Pick<AbortController, 'signal' | 'abort'>;

/** Builds the server's request. A native Request is expensive, and cannot stream in every browser. */
function open(url: string, init: RequestInit): { request: Request; exchange: Exchange } {
  const { body, method = 'GET', headers = [] } = init;
  if (!body || typeof body === 'string' || body instanceof Uint8Array) {
    const content = (body ?? '') as string | Uint8Array<ArrayBuffer>;
    const pairs = headers instanceof Headers || Array.isArray(headers) ? headers : Object.entries(headers);
    const whole = new BufferedRequest(url, { method, headers: pairs as Headers | [string, string][], content });
    return { request: whole.asRequest, exchange: whole };
  }
  const exchange = new AbortController();
  const { signal } = exchange;
  if (body instanceof ReadableStream)
    return { request: new StreamedRequest(url, { method, headers, body, signal }).asRequest, exchange };
  return { request: new Request(url, { ...init, signal }), exchange };
}

/** A body that fails when the exchange is aborted, and notifies the server when its reader cancels. */
function guarded(
  body: ReadableStream<Uint8Array>,
  exchange: Exchange,
  finished: () => void,
  delay: () => Promise<void> | undefined,
): ReadableStream<Uint8Array> {
  const reader = body.getReader();
  let onAbort = () => {};
  return new ReadableStream<Uint8Array>(
    {
      start(controller) {
        onAbort = () => {
          finished();
          reader.cancel(exchange.signal.reason).catch(() => {});
          controller.error(exchange.signal.reason);
        };
        if (exchange.signal.aborted) onAbort();
        else exchange.signal.addEventListener('abort', onAbort, { once: true });
      },
      async pull(controller) {
        const finish = () => {
          finished();
          exchange.signal.removeEventListener('abort', onAbort);
        };
        const { done, value } = await reader.read().catch((error: unknown) => {
          finish();
          throw error;
        });
        const arrival = delay();
        if (arrival) await arrival;
        if (exchange.signal.aborted) return;
        if (done) {
          finish();
          controller.close();
        } else controller.enqueue(value);
      },
      cancel(reason) {
        finished();
        exchange.signal.removeEventListener('abort', onAbort);
        exchange.abort(new DOMException('the client cancelled the response', 'AbortError'));
        return reader.cancel(reason);
      },
    },
    { highWaterMark: 0 },
  );
}

const hostOfOrigin = memoize(addressOf);

function hostOf(url: string): string {
  const hostStart = url.indexOf('//') + '//'.length;
  const pathStart = url.indexOf('/', hostStart);
  return hostOfOrigin(pathStart < 0 ? url : url.slice(0, pathStart));
}
