// WebSocket for a page in the frame. The preview implements the protocol.

import type { SocketMessage } from '../messages.ts';
import { EventDispatcher, withStates } from './events.ts';
import type { Line } from './fetch.ts';

export const webSocketOver = (line: Line) =>
  withStates(
    class WebSocket extends EventDispatcher {
      readonly url: string;
      readonly bufferedAmount = 0;
      readonly extensions = '';
      readyState = 0;
      protocol = '';
      binaryType: BinaryType = 'blob';
      readonly #port: MessagePort;
      /** Preserves send order while a Blob is read. */
      #sent: Promise<unknown> = Promise.resolve();

      constructor(url: string | URL, protocols: string | string[] = []) {
        super();
        this.url = line.resolve(url).href.replace(/^http/, 'ws');
        this.#port = line.open({ type: 'socket', url: this.url, protocols: [protocols].flat() });
        this.#port.onmessage = ({ data }: MessageEvent<SocketMessage>) => this.#hear(data);
      }

      #hear(news: SocketMessage): void {
        if (news.type === 'close') {
          this.readyState = 3;
          const wasClean = news.code !== 1006;
          if (!wasClean) this.tell(new Event('error'));
          this.tell(new CloseEvent('close', { code: news.code, reason: wasClean ? news.reason : '', wasClean }));
        } else if (news.type === 'open' && this.readyState === 0) {
          [this.readyState, this.protocol] = [1, news.protocol];
          this.tell(new Event('open'));
        } else if (news.type === 'message' && this.readyState === 1) {
          const { data: got } = news;
          const data = typeof got === 'string' ? got : this.binaryType === 'blob' ? new Blob([got]) : got.buffer;
          this.tell(new MessageEvent('message', { data, origin: new URL(this.url).origin }));
        }
      }

      #say(news: SocketMessage | Promise<SocketMessage>): void {
        this.#sent = this.#sent.then(async () => this.#port.postMessage(await news));
      }

      send(what: unknown): void {
        if (this.readyState === 0) throw new DOMException('Still in CONNECTING state.', 'InvalidStateError');
        const isBytes = what instanceof Blob || what instanceof ArrayBuffer || ArrayBuffer.isView(what);
        if (!isBytes) this.#say({ type: 'message', data: String(what) });
        else
          this.#say(
            new Blob([what as BlobPart])
              .arrayBuffer()
              .then((bytes) => ({ type: 'message', data: new Uint8Array(bytes) })),
          );
      }

      close(code = 1005, reason = ''): void {
        if (this.readyState > 1) return;
        this.readyState = 2;
        this.#say({ type: 'close', code, reason });
      }
    },
    'CONNECTING',
    'OPEN',
    'CLOSING',
    'CLOSED',
  );
