// A WebSocket client (RFC 6455) over a raw connection, without extensions.
//
// Invariants: a message is at most 16 MiB; any failure emits exactly one 'close', with code 1006 if the server sent
// none.

import { randomInt } from '../../base/env/random.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { readLenientHeaders, readStatusLine, requestLine, serializeHead } from '../../base/lib/http/head.ts';
import { ByteReader } from '../../base/lib/http/reader.ts';
import type { TerminalSession } from '../../cluster/cluster.ts';
import type { SocketMessage } from './messages.ts';

export type Connection = Pick<TerminalSession, 'stdin' | 'stdout' | 'close'>;

const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };
const maxMessageBytes = 16 * 2 ** 20;
/** RFC 6455 appends this to the client's key to compute Sec-WebSocket-Accept. */
const acceptGuid = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
/** Reserved close codes, which are never sent. */
const closeCodes = { noStatus: 1005, abnormal: 1006 };

// The first byte of a frame.
const finalBit = 0x80;
const reservedBits = 0x70;
const opcodeBits = 0x0f;
// The second byte holds the mask bit and the payload length, or a marker that a longer length follows.
const maskBit = 0x80;
const length16Marker = 126;
const length64Marker = 127;

const randomBytes = (length: number) => Uint8Array.from({ length }, () => randomInt(systemRandom, 256));

/** The header of a masked, final frame. */
function frameHeader(opcode: number, length: number): Uint8Array {
  const first = finalBit | opcode;
  if (length < length16Marker) return Uint8Array.of(first, maskBit | length);
  if (length < 2 ** 16) return Uint8Array.of(first, maskBit | length16Marker, length >> 8, length & 255);
  const header = new Uint8Array(10);
  header.set([first, maskBit | length64Marker]);
  new DataView(header.buffer).setBigUint64(2, BigInt(length));
  return header;
}

function closePayload(code: number, reason: string): Uint8Array {
  if (code === closeCodes.noStatus) return new Uint8Array();
  return concat([Uint8Array.of(code >> 8, code & 255), toBytes(reason)]);
}

/**
 * Opens a WebSocket to `url` and passes its events to `onMessage`.
 * @returns a function that sends a message or a close request
 */
export function openWebSocket(
  connection: Connection,
  url: URL,
  headers: Readonly<Record<string, string>>,
  onMessage: (message: SocketMessage) => void,
): (message: SocketMessage) => void {
  const writer = connection.stdin.getWriter();
  const reader = new ByteReader(connection.stdout, 'response');
  const write = (bytes: Uint8Array) => writer.write(bytes).catch(() => {});
  let closing = false;

  function send(opcode: number, payload: Uint8Array): Promise<void> {
    if (closing) return Promise.resolve();
    closing = opcode === opcodes.close;
    const mask = randomBytes(4);
    const masked = payload.map((byte, i) => byte ^ (mask[i % 4] as number));
    return write(concat([frameHeader(opcode, payload.length), mask, masked]));
  }

  async function readBytes(length: number): Promise<Uint8Array<ArrayBuffer>> {
    const parts: Uint8Array[] = [];
    let left = length;
    while (left > 0) {
      const part = await reader.some(left);
      if (!part) throw new Error('the connection was closed');
      parts.push(part);
      left -= part.length;
    }
    return concat(parts);
  }

  async function readUint(length: number): Promise<number> {
    const bytes = await readBytes(length);
    return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
  }

  async function shakeHands(): Promise<string> {
    const key = base64OfBytes(randomBytes(16));
    const all = {
      ...headers,
      upgrade: 'websocket',
      connection: 'Upgrade',
      'sec-websocket-version': '13',
      'sec-websocket-key': key,
    };
    void write(serializeHead(requestLine('GET', url.pathname + url.search), [...new Headers(all), ['host', url.host]]));
    if (!(await reader.hasMore().catch(() => false))) throw new Error('the server did not respond');
    const { status, reason } = await readStatusLine(reader);
    if (status !== 101) throw new Error(`the server responded with ${status} ${reason}`);
    const response = await readLenientHeaders(reader);
    const proof = await crypto.subtle.digest('SHA-1', new TextEncoder().encode(`${key}${acceptGuid}`));
    if (response.get('sec-websocket-accept') !== base64OfBytes(new Uint8Array(proof)))
      throw new Error('the server’s Sec-WebSocket-Accept is invalid');
    return response.get('sec-websocket-protocol') ?? '';
  }

  async function listen(): Promise<{ code: number; reason: string }> {
    onMessage({ type: 'open', protocol: await shakeHands() });
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
    let message = { isText: false, size: 0, parts: [] as Uint8Array[] };
    for (;;) {
      const [first = 0, second = 0] = await readBytes(2);
      const opcode = first & opcodeBits;
      if (first & reservedBits || second & maskBit || !Object.values(opcodes).includes(opcode)) {
        throw new Error('the server sent an invalid frame');
      }
      let length = second;
      if (second === length16Marker) length = await readUint(2);
      else if (second === length64Marker) length = await readUint(8);
      if (message.size + length > maxMessageBytes) throw new Error('a message exceeds 16 MiB');
      const payload = await readBytes(length);

      if (opcode === opcodes.close) {
        await send(opcodes.close, payload.subarray(0, 2));
        const code = length < 2 ? closeCodes.noStatus : new DataView(payload.buffer).getUint16(0);
        return { code, reason: decoder.decode(payload.subarray(2)) };
      }
      if (opcode === opcodes.ping) void send(opcodes.pong, payload);
      const isControlFrame = opcode >= opcodes.close;
      if (isControlFrame) continue;

      message.isText ||= opcode === opcodes.text;
      message.size += length;
      message.parts.push(payload);
      if (!(first & finalBit)) continue;
      const bytes = concat(message.parts);
      onMessage({ type: 'message', data: message.isText ? decoder.decode(bytes) : bytes });
      message = { isText: false, size: 0, parts: [] };
    }
  }

  void listen()
    .catch((error) => ({ code: closeCodes.abnormal, reason: messageOf(error) }))
    .then((end) => {
      connection.close();
      onMessage({ type: 'close', ...end });
    });

  return (message) => {
    if (message.type === 'message') {
      void send(typeof message.data === 'string' ? opcodes.text : opcodes.binary, toBytes(message.data));
    } else if (message.type === 'close') {
      void send(opcodes.close, closePayload(message.code, message.reason));
    }
  };
}
