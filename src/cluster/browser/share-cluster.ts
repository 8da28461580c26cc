// Shares a cluster with other tabs. The tab that holds the Web Lock runs it, and the others follow it over HTTP
// (follower-cluster.ts).
//
// Invariant: a follower can only GET and request a handover. All that it shows comes from the leading tab.

import { listenForTabs } from '../../env/worker/broadcast-link.ts';
import type { DateStep } from '../../lib/async/date-steps.ts';
import { HttpServerLink, textResponse } from '../../lib/http/http-link.ts';
import type { TraceEvent } from '../../trace/event.ts';
import type { Cluster, ClusterClock, ProcessStatus } from '../cluster.ts';

export const channelName = (cluster: string) => `drydock/${cluster}`;

export const readOnlyMessage = 'this tab is read-only: the cluster runs in another tab of this browser';

/** Sent to followers as one JSON line per change. */
export interface SharedState {
  processes?: readonly ProcessStatus[];
  events?: readonly TraceEvent[];
  /** Cluster ms since the epoch. */
  now?: number;
  clock?: Pick<ClusterClock, 'rate' | 'paused' | 'behind' | 'slowdown' | 'slowedAt'>;
  steps?: readonly DateStep[] | undefined;
}

export interface Sharing {
  /** Called with the number of visible followers. */
  watched: (tabs: number) => void;
  /** Another tab requests the cluster. Must act asynchronously, so that the response is sent first. */
  handOver: () => void;
}

/** Lets other tabs follow a cluster that runs here. Returns a function that ends it. */
export function shareCluster(cluster: Cluster, { watched, handOver }: Sharing): () => void {
  let tabs = 0;
  const count = (change: 1 | -1) => {
    tabs += change;
    watched(tabs);
  };
  return listenForTabs(channelName(cluster.config.name), (link) => {
    new HttpServerLink(link, async (request) => {
      const url = new URL(request.url);
      if (request.method === 'POST' && url.pathname === '/drydock/hand-over') {
        handOver();
        return textResponse(202, 'yours');
      }
      if (request.method !== 'GET') return forbidden();
      if (url.pathname === '/drydock/state') return lines(request.signal, (emit) => watchState(cluster, emit));
      if (url.pathname === '/drydock/watching')
        return lines(request.signal, () => {
          count(1);
          return () => count(-1);
        });
      if (url.pathname === '/drydock/raft') {
        const summarize = url.searchParams.get('summarize')?.match(/\d+/g)?.map(Number) ?? [];
        return Response.json((await cluster.debugRaft?.(url.searchParams.get('member') ?? '', { summarize })) ?? null);
      }
      if (url.pathname === '/drydock/inspect')
        return Response.json((await cluster.inspect(url.searchParams.get('process') ?? '')) ?? null);
      return cluster.fetch(url.pathname + url.search, {
        headers: withoutCredentials(request.headers),
        signal: request.signal,
      });
    });
  });
}

/** How many trace events a new follower gets. */
const maxInitialEvents = 2000;

function watchState(cluster: Cluster, emit: (state: SharedState) => void): () => void {
  const { clock } = cluster;
  const time = () => {
    const { rate, paused, behind, slowdown, slowedAt } = clock;
    return { now: clock.now(), clock: { rate, paused, behind, slowdown, slowedAt } };
  };
  emit({ events: cluster.trace.events({}, maxInitialEvents), ...time(), steps: clock.timeSync?.steps });
  const ends = [
    cluster.onProcesses((processes) => emit({ processes })),
    cluster.trace.subscribe((events) => emit({ events, ...time() })),
    clock.subscribe(() => emit({ ...time(), steps: clock.timeSync?.steps })),
  ];
  return () => {
    for (const end of ends) end();
  };
}

function withoutCredentials(headers: Headers): Headers {
  const filtered = new Headers(headers);
  filtered.delete('authorization');
  return filtered;
}

function forbidden(): Response {
  const status = {
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: readOnlyMessage,
    reason: 'Forbidden',
    code: 403,
  };
  return Response.json(status, { status: 403 });
}

/** A stream of JSON lines, fed until the signal aborts or the reader cancels. */
function lines<T>(signal: AbortSignal, feed: (emit: (value: T) => void) => () => void): Response {
  const encoder = new TextEncoder();
  let stop = () => {};
  const end = () => {
    stop();
    stop = () => {};
  };
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      stop = feed((value) => controller.enqueue(encoder.encode(`${JSON.stringify(value)}\n`)));
      signal.addEventListener('abort', end, { once: true });
    },
    cancel: end,
  });
  return new Response(body, { headers: { 'content-type': 'application/x-ndjson' } });
}
