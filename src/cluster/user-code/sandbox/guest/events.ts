// Events and abort signals. There is no tree of targets, so an event neither bubbles nor is captured.

import type * as Globals from '../../globals.ts';

export function eventGlobals(after: (callback: () => void, ms: number) => unknown, report: (error: unknown) => void) {
  class DOMException extends Error {
    constructor(message = '', name = 'Error') {
      super(message);
      this.name = name;
    }
  }

  class Event {
    readonly type: string;
    target: Globals.EventTarget | null = null;
    constructor(type: string) {
      this.type = type;
    }
  }

  class CustomEvent<T> extends Event {
    readonly detail: T;
    constructor(type: string, options?: { detail?: T }) {
      super(type);
      this.detail = (options?.detail ?? null) as T;
    }
  }

  type Listener = (event: never) => void;

  class EventTarget {
    readonly #listeners = new Map<string, Map<Listener, { once?: boolean }>>();

    addEventListener(type: string, listener: Listener, options: { once?: boolean; signal?: Globals.AbortSignal } = {}) {
      if (options.signal?.aborted) return;
      this.#listeners.set(type, (this.#listeners.get(type) ?? new Map()).set(listener, options));
      options.signal?.addEventListener('abort', () => this.removeEventListener(type, listener));
    }
    removeEventListener(type: string, listener: Listener) {
      this.#listeners.get(type)?.delete(listener);
    }
    dispatchEvent(event: Event) {
      event.target = this;
      const listeners = this.#listeners.get(event.type) ?? new Map();
      for (const [listener, { once }] of [...listeners]) {
        if (!listeners.has(listener)) continue;
        if (once) listeners.delete(listener);
        try {
          listener.call(this, event);
        } catch (error) {
          report(error);
        }
      }
      return true;
    }
  }

  function abort(signal: AbortSignal, reason: unknown = new DOMException('This operation was aborted', 'AbortError')) {
    if (signal.aborted) return;
    Object.assign(signal, { aborted: true, reason });
    signal.dispatchEvent(new Event('abort'));
  }

  class AbortSignal extends EventTarget {
    aborted = false;
    reason: unknown;
    onabort: ((event: Event) => void) | null = null;

    constructor() {
      super();
      this.addEventListener('abort', (event) => this.onabort?.(event));
    }
    throwIfAborted() {
      if (this.aborted) throw this.reason;
    }
    static abort(reason?: unknown) {
      const signal = new AbortSignal();
      abort(signal, reason);
      return signal;
    }
    static timeout(ms: number) {
      const signal = new AbortSignal();
      after(() => abort(signal, new DOMException('The operation timed out', 'TimeoutError')), ms);
      return signal;
    }
    static any(sources: Globals.AbortSignal[]) {
      const signal = new AbortSignal();
      for (const source of sources) {
        if (source.aborted) abort(signal, source.reason);
        else source.addEventListener('abort', () => abort(signal, source.reason));
      }
      return signal;
    }
  }

  class AbortController {
    readonly signal = new AbortSignal();
    abort(reason?: unknown) {
      abort(this.signal, reason);
    }
  }

  return { DOMException, Event, CustomEvent, EventTarget, AbortSignal, AbortController };
}
