// Follows the requests of one process, to tell whether more are to be expected.

import { parseRequestInfo } from '../../../kubernetes/apiserver/request/request-info.ts';
import type { Send } from './listener.ts';
import type { Timing } from './timing.ts';

/** A request that is repeated more often, while nothing changes, is a poll or a futile retry. */
const maxNews = 2;

/** `onEnd` is told whether the server ended the body, and not the client. */
function observeEnd(response: Response, onEnd: (byServer: boolean) => void): Response {
  const { readable, writable } = new TransformStream();
  response.body!.pipeTo(writable).then(
    () => onEnd(true),
    () => onEnd(false),
  );
  return new Response(readable, { headers: response.headers });
}

export class Traffic {
  hasRequested = false;
  hasWatched = false;
  readonly #timing: Timing;
  readonly #onActivity: () => void;
  /** How often each request was sent since the last change. */
  readonly #counts = new Map<string, number>();
  readonly #watches = new Set<{ path: string }>();
  /** The paths that it has yet to watch, or to watch again. */
  readonly #unwatched: Set<string>;
  #hasRepeated = false;
  #hasLostResponse = false;
  #lease: 'read' | 'written' | undefined;

  constructor(timing: Timing, onActivity: () => void) {
    this.#timing = timing;
    this.#onActivity = onActivity;
    this.#unwatched = new Set(timing.watches);
  }

  get watched(): Set<string> {
    return new Set([...this.#watches].map(({ path }) => path));
  }

  /** The silence after which nothing is expected any more. 0 if nothing is expected now. */
  expectedMs(isLeaseHeld: boolean): number {
    const timing = this.#timing;
    if (!this.hasRequested) return timing.startMs;
    const isStandby = isLeaseHeld && this.#lease === 'read';
    if (isStandby) return 0;
    // Without a watch, it is either starting or polling. A poll has seen the last change once it begins again.
    if (this.#unwatched.size > 0 || (this.#watches.size === 0 && !this.#hasRepeated)) return timing.backoffMs;
    // The state may be right already, and the retry may spoil it.
    return this.#hasLostResponse ? timing.quietMs : 0;
  }

  /** The cluster has changed, so every request may get a new response. */
  changed(): void {
    this.#counts.clear();
    this.#hasRepeated = false;
  }

  /** What has not come by now will not be waited for again. */
  rested(): void {
    this.#unwatched.clear();
    this.#hasLostResponse = false;
  }

  async follow(url: string, init: Parameters<Send>[1], send: Send): Promise<Response> {
    const { verb, path, resource } = parseRequestInfo(init.method, new URL(url));
    const isLease = resource === 'leases';
    const count = (this.#counts.get(`${verb} ${path}`) ?? 0) + 1;
    this.#counts.set(`${verb} ${path}`, count);
    if (!this.hasRequested || (!isLease && count <= maxNews)) this.#onActivity();
    if (!isLease && count > 1) this.#hasRepeated = true;
    this.hasRequested = true;
    const response = await send(url, init).catch((error) => {
      this.#hasLostResponse = true;
      throw error;
    });
    if (isLease && response.ok) this.#lease = init.method === 'GET' ? (this.#lease ?? 'read') : 'written';
    return verb === 'watch' && response.ok ? this.#followWatch(path, response) : response;
  }

  #followWatch(path: string, response: Response): Response {
    const watch = { path };
    this.hasWatched = true;
    this.#watches.add(watch);
    this.#unwatched.delete(path);
    return observeEnd(response, (byServer) => {
      this.#watches.delete(watch);
      // A client may also leave as soon as it has read that the watch has expired.
      const isNeeded = byServer || this.#timing.watches.has(path);
      if (isNeeded && !this.watched.has(path)) this.#unwatched.add(path);
    });
  }
}
