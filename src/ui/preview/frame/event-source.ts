// EventSource for a page in the frame, implemented with its fetch.

import { pause } from '../../state/page-time.ts';
import { EventDispatcher, withStates } from './events.ts';

const State = { Connecting: 0, Open: 1, Closed: 2 };
const fieldLine = /^(?<field>[^:]*)(?:: ?(?<value>.*))?$/s;

export const eventSourceOver = (fetch: typeof window.fetch) =>
  withStates(
    class EventSource extends EventDispatcher {
      readonly url: string;
      readyState = State.Connecting;
      readonly #closed = new AbortController();
      #lastId = '';
      #retryMs = 3000;

      constructor(url: string | URL) {
        super();
        this.url = String(url);
        void this.#connect();
      }

      close(): void {
        this.readyState = State.Closed;
        this.#closed.abort();
      }

      async #connect(): Promise<void> {
        const { signal } = this.#closed;
        while (!signal.aborted) {
          const shouldReconnect = await this.#read().catch(() => true);
          if (signal.aborted) return;
          if (shouldReconnect) this.readyState = State.Connecting;
          else this.close();
          this.emit(new Event('error'));
          await pause(this.#retryMs);
        }
      }

      /** Reads one response. Returns whether it was an event stream. */
      async #read(): Promise<boolean> {
        const headers = { accept: 'text/event-stream', ...(this.#lastId && { 'last-event-id': this.#lastId }) };
        const response = await fetch(this.url, { headers, signal: this.#closed.signal });
        if (
          !response.body ||
          response.status !== 200 ||
          !response.headers.get('content-type')?.startsWith(headers.accept)
        )
          return false;
        this.readyState = State.Open;
        this.emit(new Event('open'));
        const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
        let rest = '';
        for (let next = await reader.read(); !next.done; next = await reader.read()) {
          const blocks = (rest + next.value).split(/\r?\n\r?\n/);
          rest = blocks.pop() ?? '';
          for (const block of blocks) this.#parseEvent(block);
        }
        return true;
      }

      #parseEvent(block: string): void {
        const data: string[] = [];
        let type = '';
        for (const line of block.split(/\r?\n/)) {
          const { field, value = '' } = fieldLine.exec(line)?.groups ?? {};
          if (field === 'data') data.push(value);
          else if (field === 'event') type = value;
          else if (field === 'id') this.#lastId = value;
          else if (field === 'retry' && /^\d+$/.test(value)) this.#retryMs = Number(value);
        }
        if (data.length > 0 && this.readyState === State.Open)
          this.emit(new MessageEvent(type || 'message', { data: data.join('\n'), lastEventId: this.#lastId }));
      }
    },
    'CONNECTING',
    'OPEN',
    'CLOSED',
  );
