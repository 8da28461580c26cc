// A WebSocket client (RFC 6455) over a raw connection, without extensions.
//
// Invariants: a message is at most 16 MiB; any failure emits exactly one 'close', with code 1006 if the server sent
// none.

import type { TerminalSession } from '../../cluster/cluster.ts';
import { randomInt } from '../../env/random.ts';
import { systemRandom } from '../../env/system-random.ts';
import { base64OfBytes } from '../../lib/encoding/base64.ts';
import { concat, toBytes } from '../../lib/encoding/bytes.ts';
import { messageOf } from '../../lib/errors.ts';
import { readLenientHeaders, readStatusLine, requestLine, serializeHead } from '../../lib/http/head.ts';
import { ByteReader } from '../../lib/http/reader.ts';
import type { SocketMessage } from './messages.ts';

export type Connection = Pick<TerminalSession, 'stdin' | 'stdout' | 'close'>;

const opcodes = { more: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 };
const largest = 16 * 2 ** 20;
/** Reserved close codes, never sent: no status and abnormal closure. */
const [noCode, broken] = [1005, 1006];

const randomBytes = (length: number) => Uint8Array.from({ length }, () => randomInt(systemRandom, 256));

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
    const size = payload.length < 126 ? 0 : payload.length < 65_536 ? 2 : 8;
    const head = new DataView(new ArrayBuffer(2 + size));
    head.setUint8(0, 0x80 | opcode);
    head.setUint8(1, 0x80 | (size === 0 ? payload.length : size === 2 ? 126 : 127));
    if (size === 2) head.setUint16(2, payload.length);
    if (size === 8) head.setBigUint64(2, BigInt(payload.length));
    const mask = randomBytes(4);
    return write(concat([new Uint8Array(head.buffer), mask, payload.map((byte, i) => byte ^ (mask[i % 4] as number))]));
  }

  async function exactly(length: number): Promise<Uint8Array<ArrayBuffer>> {
    const parts: Uint8Array[] = [];
    for (let left = length; left > 0; left -= parts.at(-1)?.length ?? 0) {
      const part = await reader.some(left);
      if (!part) throw new Error('the connection was closed');
      parts.push(part);
    }
    return concat(parts);
  }
  const number = async (length: number) => (await exactly(length)).reduce((sum, byte) => sum * 256 + byte, 0);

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
    const proof = await crypto.subtle.digest(
      'SHA-1',
      new TextEncoder().encode(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`),
    );
    if (response.get('sec-websocket-accept') !== base64OfBytes(new Uint8Array(proof)))
      throw new Error('the server’s Sec-WebSocket-Accept is invalid');
    return response.get('sec-websocket-protocol') ?? '';
  }

  async function listen(): Promise<{ code: number; reason: string }> {
    onMessage({ type: 'open', protocol: await shakeHands() });
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
    let message = { isText: false, size: 0, parts: [] as Uint8Array[] };
    for (;;) {
      const [first = 0, second = 0] = await exactly(2);
      const opcode = first & 15;
      if (first & 0x70 || second & 0x80 || !Object.values(opcodes).includes(opcode))
        throw new Error('the server sent an invalid frame');
      const length = second < 126 ? second : await number(second === 126 ? 2 : 8);
      if (message.size + length > largest) throw new Error('a message exceeds 16 MiB');
      const payload = await exactly(length);
      if (opcode === opcodes.close) {
        await send(opcodes.close, payload.subarray(0, 2));
        const code = length < 2 ? noCode : new DataView(payload.buffer).getUint16(0);
        return { code, reason: decoder.decode(payload.subarray(2)) };
      }
      if (opcode === opcodes.ping) void send(opcodes.pong, payload);
      if (opcode >= opcodes.close) continue;
      message.isText ||= opcode === opcodes.text;
      message.size += length;
      message.parts.push(payload);
      if (!(first & 0x80)) continue;
      const bytes = concat(message.parts);
      onMessage({ type: 'message', data: message.isText ? decoder.decode(bytes) : bytes });
      message = { isText: false, size: 0, parts: [] };
    }
  }

  void listen()
    .catch((error) => ({ code: broken, reason: messageOf(error) }))
    .then((end) => {
      connection.close();
      onMessage({ type: 'close', ...end });
    });

  return (message) => {
    if (message.type === 'message')
      void send(typeof message.data === 'string' ? opcodes.text : opcodes.binary, toBytes(message.data));
    if (message.type !== 'close') return;
    const payload =
      message.code === noCode ? [] : [Uint8Array.of(message.code >> 8, message.code & 255), toBytes(message.reason)];
    void send(opcodes.close, concat(payload));
  };
}
