// An XMLHttpRequest polyfill over fetch, without synchronous requests or progress events.

import { later } from '../../state/page-time.ts';
import { EventDispatcher, withStates } from './events.ts';

const State = { Unsent: 0, Opened: 1, HeadersReceived: 2, Loading: 3, Done: 4 };

export const xmlHttpRequestOver = (fetch: typeof window.fetch) =>
  withStates(
    class XMLHttpRequest extends EventDispatcher {
      readyState = State.Unsent;
      status = 0;
      statusText = '';
      response: unknown = '';
      responseText = '';
      responseURL = '';
      responseType: XMLHttpRequestResponseType = '';
      timeout = 0;
      withCredentials = false;
      readonly upload = new EventTarget();
      // Libraries use these for feature detection.
      onload = null;
      onloadend = null;
      onabort = null;
      #request = { method: 'GET', url: '', headers: new Headers() };
      #responseHeaders = new Headers();
      #sending: AbortController | undefined;

      open(method: string, url: string | URL, async = true): void {
        if (!async) throw new DOMException('The preview does not support synchronous requests.', 'NotSupportedError');
        this.#sending?.abort('replaced');
        this.#request = { method: method.toUpperCase(), url: String(url), headers: new Headers() };
        this.#setState(State.Opened);
      }

      setRequestHeader(name: string, value: string): void {
        this.#request.headers.append(name, value);
      }

      getResponseHeader(name: string): string | null {
        return this.#responseHeaders.get(name);
      }

      getAllResponseHeaders(): string {
        return [...this.#responseHeaders].map(([name, value]) => `${name}: ${value}\r\n`).join('');
      }

      abort(): void {
        this.#sending?.abort('abort');
      }

      send(body: BodyInit | null = null): void {
        const sending = new AbortController();
        this.#sending = sending;
        const cancelTimeout = this.timeout > 0 ? later(this.timeout, () => sending.abort('timeout')) : undefined;
        this.emit(new ProgressEvent('loadstart'));
        void this.#exchange(body, sending.signal)
          .then(
            () => 'load',
            () => (sending.signal.reason as string | undefined) ?? 'error',
          )
          .then((end) => {
            cancelTimeout?.();
            if (end === 'replaced') return;
            if (end !== 'load') this.status = 0;
            this.#setState(State.Done);
            for (const type of [end, 'loadend']) this.emit(new ProgressEvent(type));
          });
      }

      async #exchange(body: BodyInit | null, signal: AbortSignal): Promise<void> {
        const { method, url, headers } = this.#request;
        const response = await fetch(url, { method, headers, signal, body: /^(GET|HEAD)$/.test(method) ? null : body });
        this.status = response.status;
        this.responseURL = response.url;
        this.#responseHeaders = response.headers;
        this.#setState(State.HeadersReceived);
        const { responseType: type } = this;
        if (type === 'blob') this.response = await response.blob();
        else if (type === 'arraybuffer') this.response = await response.arrayBuffer();
        else if (type === 'json') this.response = await response.json().catch(() => null);
        else {
          this.responseText = await response.text();
          this.response =
            type === 'document' ? new DOMParser().parseFromString(this.responseText, 'text/html') : this.responseText;
        }
        signal.throwIfAborted();
        this.#setState(State.Loading);
      }

      #setState(state: number): void {
        this.readyState = state;
        this.emit(new Event('readystatechange'));
      }
    },
    'UNSENT',
    'OPENED',
    'HEADERS_RECEIVED',
    'LOADING',
    'DONE',
  );
