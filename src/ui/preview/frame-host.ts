// The host side of a scripted frame. Performs network requests on its behalf.
//
// Invariants: the frame's messages are untrusted and go only through `Browser`; no request outlives the page.

import { messageOf } from '../../base/lib/errors.ts';
import type { Browser, PageRequest } from './browser.ts';
import type { FromFrame, ResponseMessage, ShowPageMessage, SocketMessage } from './messages.ts';
import type { Site } from './sites.ts';
import { openWebSocket } from './websocket.ts';

export interface FrameHostOptions {
  browser: Browser;
  site: Site;
  html: string;
  url: URL;
  leaving(): void;
  go(pageRequest: PageRequest): void;
  moved?(url: URL): void;
  /** Reports a request that failed, or would on a real cluster. */
  onError(sentence: string): void;
}

/** Maximum concurrent requests and WebSockets per page. */
const maxOpen = 64;
/** The WebSocket close code of a connection that ended without a close frame. */
const abnormalClosure = 1006;
const maxShownUrlLength = 200;

/** Shows a page in the frame, and serves it until `signal` aborts. */
export function hostFrame(frame: Window, hosting: FrameHostOptions, signal: AbortSignal): void {
  const { browser, site, html, url } = hosting;
  const { port1: port, port2 } = new MessageChannel();
  signal.addEventListener('abort', () => port.close());
  const page = { url, warn: hosting.onError };
  let open = 0;

  async function withinOpenLimit(work: () => Promise<void>): Promise<void> {
    if (open >= maxOpen) throw new Error(`The page has more than ${maxOpen} requests open at once.`);
    open++;
    await work().finally(() => open--);
  }

  async function handleFetch(message: Extract<FromFrame, { type: 'fetch' }>, channel: MessagePort): Promise<void> {
    const reply = (response: ResponseMessage) => channel.postMessage(response);
    const requestAbort = new AbortController();
    const ended = AbortSignal.any([signal, requestAbort.signal]);
    let sendNextChunk = () => {};
    ended.addEventListener('abort', () => sendNextChunk());
    channel.onmessage = ({ data }) => (data === 'more' ? sendNextChunk() : requestAbort.abort());
    try {
      await withinOpenLimit(async () => {
        const request = {
          method: message.method,
          headers: message.headers,
          body: new Uint8Array(message.body),
          signal: ended,
        };
        const { response, url: at } = await browser.open({ url: new URL(message.url), request, page }, site);
        const headers = [...response.headers].filter(([name]) => !name.startsWith('x-drydock-'));
        reply({ type: 'head', status: response.status, headers, url: at.href, cookies: browser.scriptCookies(url) });
        const reader = response.body?.getReader();
        for (let next = await reader?.read(); next?.value && !ended.aborted; next = await reader?.read()) {
          const bytes = next.value;
          await new Promise<void>((resolve) => {
            sendNextChunk = resolve;
            reply({ type: 'chunk', bytes });
          });
        }
        await reader?.cancel();
        reply({ type: 'end' });
      });
    } catch (error) {
      reply({ type: 'error', message: messageOf(error) });
      if (!ended.aborted) hosting.onError(messageOf(error));
    }
    requestAbort.abort();
    channel.close();
  }

  async function connect({ url: to, protocols }: Extract<FromFrame, { type: 'socket' }>, channel: MessagePort) {
    const onMessage = (message: SocketMessage) => {
      channel.postMessage(message);
      if (message.type === 'close' && message.code === abnormalClosure && !signal.aborted)
        hosting.onError(`WebSocket to ${to}: ${message.reason}`);
    };
    try {
      await withinOpenLimit(async () => {
        const at = new URL(to.replace(/^ws/, 'http'));
        const { connection, headers } = await browser.connect(at, site, page);
        const all = {
          ...headers,
          origin: url.origin,
          ...(protocols.length > 0 && { 'sec-websocket-protocol': protocols.join(', ') }),
        };
        if (signal.aborted) return connection.close();
        signal.addEventListener('abort', connection.close);
        await new Promise<void>((resolve) => {
          const send = openWebSocket(connection, at, all, (message) => {
            onMessage(message);
            if (message.type === 'close') resolve();
          });
          channel.onmessage = ({ data }) => send(data);
        });
        signal.removeEventListener('abort', connection.close);
      });
    } catch (error) {
      onMessage({ type: 'close', code: abnormalClosure, reason: messageOf(error) });
    }
    channel.close();
  }

  port.onmessage = ({ data, ports: [channel] }: MessageEvent<FromFrame>) => {
    if (data.type === 'leaving') hosting.leaving();
    else if (data.type === 'fetch' && channel) void handleFetch(data, channel);
    else if (data.type === 'socket' && channel) void connect(data, channel);
    else if (data.type === 'cookie') browser.setScriptCookie(String(data.text), url);
    else if (data.type === 'blocked')
      hosting.onError(
        `The page loads ${String(data.url).slice(0, maxShownUrlLength)} in a way that the preview does not support.`,
      );
    else if (data.type === 'moved' && URL.canParse(data.url) && new URL(data.url).origin === url.origin)
      hosting.moved?.(new URL(data.url));
    else if (data.type === 'go' && URL.canParse(data.url))
      hosting.go({ url: new URL(data.url), posted: postedOf(data) });
  };
  frame.postMessage({ html, url: url.href, cookies: browser.scriptCookies(url) } satisfies ShowPageMessage, '*', [
    port2,
  ]);
}

function postedOf({ posted }: Extract<FromFrame, { type: 'go' }>): PageRequest['posted'] {
  if (!posted?.multipart) return posted && new URLSearchParams(posted.entries as [string, string][]);
  const form = new FormData();
  for (const [name, value] of posted.entries) form.append(name, value);
  return form;
}
