// The server side of a SPDY/3.1 connection on which only the client (moby/spdystream in kubectl) opens streams.
//
// Invariants: frames are handled in order; reading pauses while a stream's ByteQueue is full, which applies TCP back
// pressure; closed and reset streams are released; after a disconnect all inputs end or fail, and writes are ignored.
// As upstream, there are no flow-control windows, because clients neither update nor obey them.

import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { corkForTurn, maxBatchBytes } from '../../../../base/lib/async/batched-writes.ts';
import { ByteQueue } from '../../../../base/lib/async/byte-queue.ts';
import {
  type ControlFrame,
  controlFrame,
  type DataFrame,
  dataFrames,
  FrameReader,
  fin,
  resets,
  types,
} from './frames.ts';
import { HeaderDecoder, HeaderEncoder, type SpdyHeaders } from './headers.ts';

const nothing = new Uint8Array();
const noFlags = 0;
const goAwayStatus = { ok: 0, protocolError: 1 };
const streamIdMask = 0x7fffffff;
/** Where the header block starts in the payload of these frames. */
const headerBlockOffsets = { synStream: 10, headers: 4 };

export interface SpdyStream {
  readonly id: number;
  readonly headers: SpdyHeaders;
  /** Data from the client. Fails if the client resets the stream or disconnects. */
  readonly input: ReadableStream<Uint8Array>;
  /** Aborted when the client resets the stream or disconnects, even after it has ended its input. */
  readonly gone: AbortSignal;
  /** Resolves when more may be written. */
  write(bytes: Uint8Array): Promise<void>;
  /** Half-closes the stream. */
  end(): void;
}

/** Writes the pieces with nothing in between. Resolves when more may be written. */
type Send = (...pieces: Uint8Array[]) => Promise<void>;

class ServedStream implements SpdyStream {
  readonly id: number;
  readonly headers: SpdyHeaders;
  readonly #inbound = new ByteQueue();
  readonly #gone = new AbortController();
  readonly #send: Send;
  readonly #onEnded: () => void;
  #remoteOpen = true;
  #localOpen = true;

  constructor(id: number, headers: SpdyHeaders, send: Send, onEnded: () => void) {
    this.id = id;
    this.headers = headers;
    this.#send = send;
    this.#onEnded = onEnded;
  }

  get input(): ReadableStream<Uint8Array> {
    return this.#inbound.readable;
  }

  get gone(): AbortSignal {
    return this.#gone.signal;
  }

  async write(bytes: Uint8Array): Promise<void> {
    if (!this.#localOpen || bytes.length === 0) return;
    await this.#send(...dataFrames(this.id, bytes));
  }

  end(): void {
    if (!this.#localOpen) return;
    this.#localOpen = false;
    void this.#send(...dataFrames(this.id, nothing, fin));
    if (!this.#remoteOpen) this.#onEnded();
  }

  /** Queues data from the client. Resolves when the queue has room. */
  async take(payload: Uint8Array, last: boolean): Promise<void> {
    if (!this.#remoteOpen) return;
    if (payload.length > 0) await this.#inbound.write(payload);
    if (!last) return;
    this.#remoteOpen = false;
    this.#inbound.close();
    if (!this.#localOpen) this.#onEnded();
  }

  /** Called when the client resets the stream or disconnects. */
  fail(reason: unknown): void {
    this.#localOpen = false;
    if (this.#remoteOpen) this.#inbound.fail(reason);
    this.#remoteOpen = false;
    this.#gone.abort();
  }
}

export class SpdyConnection {
  readonly #socket: Duplex;
  readonly #accept: (stream: SpdyStream) => boolean;
  readonly #decoder = new HeaderDecoder();
  readonly #encoder = new HeaderEncoder();
  readonly #streams = new Map<number, ServedStream>();
  readonly #gone = new AbortController();
  #lastId = 0;
  /** Set while the socket has a full batch. */
  #drained: Promise<void> | undefined;
  #closing = false;

  /** `accept` is called for each new stream, and returns false to refuse it. */
  constructor(socket: Duplex, accept: (stream: SpdyStream) => boolean) {
    this.#socket = socket;
    this.#accept = accept;
  }

  /** Aborted when the connection closes. */
  get gone(): AbortSignal {
    return this.#gone.signal;
  }

  /** Serves the client until it is gone or the connection is closed. Never rejects. */
  async run(): Promise<void> {
    const frames = new FrameReader();
    this.#socket.once('close', () => this.#tearDown());
    try {
      for await (const chunk of this.#socket.iterator({ destroyOnReturn: false }))
        for (const frame of frames.push(chunk as Buffer)) {
          // Drain frames in flight, so that the client can read all our output.
          if (this.#closing) continue;
          if (!frame.control) await this.#data(frame);
          else if (!(await this.#control(frame))) this.#tearDown();
        }
    } catch {
      // A malformed frame, or a broken connection, on which this write is ignored.
      this.#goAway(goAwayStatus.protocolError);
    } finally {
      this.#tearDown();
    }
  }

  /** Sends a frame without effect. A ping would block the client's frame worker on a reply that it cannot write. */
  heartbeat(): void {
    const entryCount = 0;
    void this.#send(controlFrame(types.settings, noFlags, entryCount));
  }

  /** Ends the connection after what has been written. */
  close(): void {
    if (this.#closing) return;
    this.#closing = true;
    this.#goAway(goAwayStatus.ok);
    this.#tearDown();
  }

  #goAway(status: number): void {
    void this.#send(controlFrame(types.goAway, noFlags, this.#lastId, status));
  }

  #tearDown(): void {
    this.#closing = true;
    if (this.#gone.signal.aborted) return;
    for (const stream of this.#streams.values()) stream.fail(new TypeError('the connection is closed'));
    this.#streams.clear();
    this.#decoder.close();
    this.#socket.end();
    this.#gone.abort();
  }

  readonly #send: Send = async (...pieces) => {
    if (this.#gone.signal.aborted) return;
    for (const piece of pieces) corkForTurn(this.#socket).write(piece);
    if (this.#socket.writableLength < maxBatchBytes) return;
    this.#drained ??= once(this.#socket, 'drain', { signal: this.#gone.signal }).then(
      () => {
        this.#drained = undefined;
      },
      () => {}, // the socket is gone
    );
    await this.#drained;
  };

  async #data({ id, flags, payload }: DataFrame): Promise<void> {
    const stream = this.#streams.get(id);
    if (stream) await stream.take(payload, (flags & fin) !== 0);
    else if (id > this.#lastId) this.#reset(id, resets.invalidStream);
  }

  #reset(id: number, status: number): void {
    void this.#send(controlFrame(types.rstStream, noFlags, id, status));
  }

  /** Returns false if the client ends the connection. Throws for a malformed frame. */
  async #control({ type, flags, payload }: ControlFrame): Promise<boolean> {
    const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength);
    const id = () => view.getUint32(0) & streamIdMask;
    switch (type) {
      case types.synStream:
        await this.#open(id(), flags, payload.subarray(headerBlockOffsets.synStream));
        return true;
      case types.headers:
        // Unused, but later blocks depend on the decompressor's state.
        await this.#decoder.decode(payload.subarray(headerBlockOffsets.headers));
        await this.#streams.get(id())?.take(nothing, (flags & fin) !== 0);
        return true;
      case types.rstStream:
        this.#streams.get(id())?.fail(new TypeError('the client reset the stream'));
        this.#streams.delete(id());
        return true;
      case types.ping:
        // Client pings have odd IDs. Even ones would be replies to ours.
        if (view.getUint32(0) % 2 === 1) await this.#send(controlFrame(types.ping, noFlags, view.getUint32(0)));
        return true;
      case types.goAway:
        // The client opens no more streams, but open ones continue.
        return this.#streams.size > 0;
      default:
        return true;
    }
  }

  async #open(id: number, flags: number, block: Uint8Array): Promise<void> {
    const headers = await this.#decoder.decode(block);
    if (id % 2 === 0 || id <= this.#lastId) throw new TypeError('stream IDs must be odd and increasing');
    this.#lastId = id;
    const stream = new ServedStream(id, headers, this.#send, () => this.#streams.delete(id));
    this.#streams.set(id, stream);
    if (!this.#accept(stream)) {
      this.#streams.delete(id);
      stream.fail(new TypeError('refused'));
      this.#reset(id, resets.refusedStream);
      return;
    }
    await this.#send(controlFrame(types.synReply, noFlags, id, this.#encoder.encode(new Map())));
    if ((flags & fin) !== 0) await stream.take(nothing, true);
  }
}
