// A fetch polyfill that sends requests through the preview.

import { newResponse } from '../../../base/lib/http/new-response.ts';
import type { FromFrame, ResponseMessage } from '../messages.ts';

/** The channel to the preview. */
export interface Line {
  /** Begins a request or a WebSocket; returns its port. */
  open(message: FromFrame): MessagePort;
  /** Resolves a URL relative to the page. */
  resolve(link: string | URL): URL;
  setCookies(cookies: string): void;
}

const statusesWithoutBody = [204, 205, 304];

export const fetchOver =
  (line: Line): typeof fetch =>
  async (input, init) => {
    const url = line.resolve(input instanceof Request ? input.url : input);
    const request = new Request(input instanceof Request ? input : url, init);
    const { method, signal } = request;
    const body = await request.arrayBuffer();
    signal.throwIfAborted();
    const port = line.open({ type: 'fetch', url: url.href, method, headers: [...request.headers], body });
    return new Promise((resolve, reject) => {
      let stream: ReadableStreamDefaultController<Uint8Array>;
      const chunks = new ReadableStream<Uint8Array>({
        start: (controller) => {
          stream = controller;
        },
        pull: () => port.postMessage('more'),
        cancel: () => stop(),
      });
      const stop = () => {
        port.postMessage('abort');
        port.onmessage = null;
      };
      const fail = (error: unknown) => {
        stop();
        stream.error(error);
        reject(error);
      };
      signal.addEventListener('abort', () => fail(signal.reason));
      port.onmessage = ({ data }: MessageEvent<ResponseMessage>) => {
        if (data.type === 'chunk') stream.enqueue(data.bytes);
        else if (data.type === 'end') stream.close();
        else if (data.type === 'error') fail(new TypeError(`Failed to fetch: ${data.message}`));
        else {
          line.setCookies(data.cookies);
          const response = newResponse(statusesWithoutBody.includes(data.status) ? null : chunks, data);
          resolve(
            Object.defineProperties(response, {
              url: { value: data.url },
              redirected: { value: data.url !== url.href },
            }),
          );
        }
      };
    });
  };
