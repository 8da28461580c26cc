// WebSocket for a page in the frame. The preview implements the protocol.

import type { SocketMessage } from '../messages.ts';
import { EventDispatcher, withStates } from './events.ts';
import type { Line } from './fetch.ts';

const State = { Connecting: 0, Open: 1, Closing: 2, Closed: 3 };
const closeCodes = { noStatus: 1005, abnormal: 1006 };

export const webSocketOver = (line: Line) =>
  withStates(
    class WebSocket extends EventDispatcher {
      readonly url: string;
      readonly bufferedAmount = 0;
      readonly extensions = '';
      readyState = State.Connecting;
      protocol = '';
      binaryType: BinaryType = 'blob';
      readonly #port: MessagePort;
      /** Preserves send order while a Blob is read. */
      #sent: Promise<unknown> = Promise.resolve();

      constructor(url: string | URL, protocols: string | string[] = []) {
        super();
        this.url = line.resolve(url).href.replace(/^http/, 'ws');
        this.#port = line.open({ type: 'socket', url: this.url, protocols: [protocols].flat() });
        this.#port.onmessage = ({ data }: MessageEvent<SocketMessage>) => this.#receive(data);
      }

      #receive(message: SocketMessage): void {
        if (message.type === 'close') {
          this.readyState = State.Closed;
          const wasClean = message.code !== closeCodes.abnormal;
          if (!wasClean) this.emit(new Event('error'));
          this.emit(new CloseEvent('close', { code: message.code, reason: wasClean ? message.reason : '', wasClean }));
        } else if (message.type === 'open' && this.readyState === State.Connecting) {
          this.readyState = State.Open;
          this.protocol = message.protocol;
          this.emit(new Event('open'));
        } else if (message.type === 'message' && this.readyState === State.Open) {
          const data = this.#eventData(message.data);
          this.emit(new MessageEvent('message', { data, origin: new URL(this.url).origin }));
        }
      }

      #eventData(payload: string | Uint8Array<ArrayBuffer>): string | Blob | ArrayBuffer {
        if (typeof payload === 'string') return payload;
        return this.binaryType === 'blob' ? new Blob([payload]) : payload.buffer;
      }

      #post(message: SocketMessage | Promise<SocketMessage>): void {
        this.#sent = this.#sent.then(async () => this.#port.postMessage(await message));
      }

      send(payload: unknown): void {
        if (this.readyState === State.Connecting)
          throw new DOMException('Still in CONNECTING state.', 'InvalidStateError');
        const isBytes = payload instanceof Blob || payload instanceof ArrayBuffer || ArrayBuffer.isView(payload);
        if (!isBytes) this.#post({ type: 'message', data: String(payload) });
        else
          this.#post(
            new Blob([payload as BlobPart])
              .arrayBuffer()
              .then((bytes) => ({ type: 'message', data: new Uint8Array(bytes) })),
          );
      }

      close(code = closeCodes.noStatus, reason = ''): void {
        if (this.readyState > State.Open) return;
        this.readyState = State.Closing;
        this.#post({ type: 'close', code, reason });
      }
    },
    'CONNECTING',
    'OPEN',
    'CLOSING',
    'CLOSED',
  );
