// Transport for members in the same process, without serialization. Calls are flushed at the end of each event loop
// turn, so writes share one log append and one WAL record.
//
// Messages (../api/plain.ts) and retries behave as over HTTP: reads are retried while there is no leader, and writes
// with an unknown outcome are not.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import type { LeaseId, WatchCreateRequest, WatchResponse } from '../api/types.ts';
import { etcdError, grpc } from '../errors.ts';
import type { Backend } from '../server/backend.ts';
import { calls } from '../server/service.ts';
import { WatchSession } from '../server/watch-stream.ts';
import { TransportedClient } from './index.ts';
import { type CallOptions, isCutOff, pause, rounds, type Transport, wasNotProposed } from './transport.ts';
import { type EtcdClient, EtcdError } from './types.ts';

export interface DirectClientConfig {
  /** The member to call: the leader, if there is one. */
  member: () => { readonly backend: Backend };
  clock: Clock;
  /** Runs `work` at the end of this event loop turn. */
  defer: (work: () => void) => void;
}

/** A client of members in this process. */
export function createDirectEtcdClient(config: DirectClientConfig): EtcdClient {
  return new TransportedClient(new DirectTransport(config));
}

interface Waiting {
  path: string;
  request: object;
  resolve(response: object): void;
  reject(error: unknown): void;
}

/** The maximum of buffered watch responses. Beyond it, the watcher catches up from MVCC history. */
const maxWaiting = 256;
const neverAborted = new AbortController().signal;

class DirectTransport implements Transport {
  private readonly config: DirectClientConfig;
  private waiting: Waiting[] = [];

  constructor(config: DirectClientConfig) {
    this.config = config;
  }

  async call<T>(path: string, request: object, { retry = false, signal }: CallOptions = {}): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        const pending = this.enqueue(path, request);
        return (await (signal ? abortable(pending, signal) : pending)) as T;
      } catch (error) {
        signal?.throwIfAborted();
        const isRetriable = error instanceof EtcdError && isCutOff(error) && (retry || wasNotProposed(error));
        if (!isRetriable || attempt >= rounds) throw error;
        await sleep(this.config.clock, pause, signal);
      }
    }
  }

  private enqueue(path: string, request: object): Promise<object> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ path, request, resolve, reject });
      if (this.waiting.length === 1) this.config.defer(() => this.flush());
    });
  }

  private flush(): void {
    const member = this.config.member().backend;
    for (const { path, request, resolve, reject } of this.waiting.splice(0)) {
      const call = calls[path];
      if (call) call(member, request as never, neverAborted).then(resolve, reject);
      else reject(new EtcdError(grpc.unimplemented, 'Method not allowed'));
    }
  }

  async *stream<T>(path: string, request: object, signal: AbortSignal): AsyncGenerator<T> {
    if (path === '/v3/watch') {
      yield* this.watch(request as { createRequest: WatchCreateRequest }, signal) as AsyncGenerator<T>;
      return;
    }
    if (path !== '/v3/lease/keepalive') throw new EtcdError(grpc.unimplemented, 'Method not allowed');
    const ID = (request as LeaseId).ID ?? '0';
    yield { ID, TTL: await this.config.member().backend.leaseRenew(ID) } as T;
  }

  private async *watch(
    { createRequest }: { createRequest: WatchCreateRequest },
    signal: AbortSignal,
  ): AsyncGenerator<WatchResponse> {
    const member = this.config.member().backend;
    let waiting: WatchResponse[] = [];
    let failure: unknown;
    let wake = () => {};
    const session = new WatchSession(member, {
      hasRoom: () => waiting.length < maxWaiting,
      write: (response) => {
        waiting.push(response);
        wake();
      },
      fail: (error) => {
        failure = error ?? etcdError('stopped');
        wake();
      },
    });
    const onAbort = () => wake();
    signal.addEventListener('abort', onAbort, { once: true });
    member.streams.add(session);
    try {
      session.handle({ createRequest });
      while (!signal.aborted) {
        if (waiting.length > 0) {
          const batch = waiting;
          waiting = [];
          yield* batch;
          session.ready();
        } else if (failure !== undefined) throw failure;
        else await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      signal.removeEventListener('abort', onAbort);
      member.streams.delete(session);
      session.close();
    }
  }
}
