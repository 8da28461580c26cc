// A Link over a WebSocket (the browser's or that of `ws`), used between the page and the local server.
// One frame batches the messages of an event loop turn. Each message consists of two lengths (uint32, big endian), its
// JSON part and its binary part.

import { BatchingLink } from './batching-link.ts';
import type { LinkMessage } from './link.ts';

/** The subset of the browser's WebSocket and `ws` that is used. It must already be open. */
export interface Socket {
  binaryType: string;
  onmessage: ((event: { data: unknown }) => void) | null;
  onclose: ((event: { code: number; reason: string }) => void) | null;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(code?: number, reason?: string): void;
}

type Bytes = Uint8Array<ArrayBuffer>;
const encoder = new TextEncoder();
const decoder = new TextDecoder();
/** The size of the two lengths that precede each message. */
const prefixBytes = 8;
const closeCodes = { normal: 1000, protocolError: 1002 };

/** The property that holds a message's bytes, if any. */
function carrierOf(message: LinkMessage): 'body' | 'bytes' | undefined {
  if (message.type === 'chunk') return 'bytes';
  return (message.type === 'request' || message.type === 'response') && message.body instanceof Uint8Array
    ? 'body'
    : undefined;
}

export function encodeMessages(messages: readonly LinkMessage[]): Bytes {
  const parts = messages.map((message) => {
    const carrier = carrierOf(message);
    if (!carrier) return { head: encoder.encode(JSON.stringify(message)), bytes: new Uint8Array() };
    const { [carrier]: bytes, ...rest } = message as unknown as Record<string, Uint8Array>;
    return { head: encoder.encode(JSON.stringify({ ...rest, carrier })), bytes: bytes as Uint8Array };
  });
  const frame = new Uint8Array(
    parts.reduce((sum, { head, bytes }) => sum + prefixBytes + head.length + bytes.length, 0),
  );
  const view = new DataView(frame.buffer);
  let at = 0;
  for (const { head, bytes } of parts) {
    view.setUint32(at, head.length);
    view.setUint32(at + 4, bytes.length);
    frame.set(head, at + prefixBytes);
    frame.set(bytes, at + prefixBytes + head.length);
    at += prefixBytes + head.length + bytes.length;
  }
  return frame;
}

/** Throws on a malformed frame. */
export function decodeMessages(buffer: ArrayBuffer): LinkMessage[] {
  const view = new DataView(buffer);
  const messages: LinkMessage[] = [];
  for (let at = 0; at < buffer.byteLength;) {
    const head = view.getUint32(at);
    const size = view.getUint32(at + 4);
    const { carrier, ...message } = JSON.parse(decoder.decode(new Uint8Array(buffer, at + prefixBytes, head)));
    // Copy, so that one retained message does not keep a large frame alive.
    if (carrier) message[carrier] = new Uint8Array(buffer, at + prefixBytes + head, size).slice();
    messages.push(message as LinkMessage);
    at += prefixBytes + head + size;
  }
  return messages;
}

export class SocketLink extends BatchingLink {
  readonly #socket: Socket;

  constructor(socket: Socket) {
    super();
    this.#socket = socket;
    socket.binaryType = 'arraybuffer';
    socket.onmessage = ({ data }) => {
      try {
        for (const message of decodeMessages(data as ArrayBuffer)) if (this.isOpen) this.onmessage?.(message);
      } catch {
        socket.close(closeCodes.protocolError, 'not a frame of this protocol');
      }
    };
    socket.onclose = () => {
      if (!this.isOpen) return;
      this.isOpen = false;
      this.onclose?.();
    };
  }

  protected transmit(messages: LinkMessage[]): void {
    this.#socket.send(encodeMessages(messages));
  }

  close(): void {
    if (!this.isOpen) return;
    this.flush();
    this.isOpen = false;
    this.#socket.close(closeCodes.normal);
  }
}
