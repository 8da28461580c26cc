// Serves a cluster to viewers in other tabs or processes (the other end is linked-cluster.ts).
//
// Invariant: without `control`, a viewer can change nothing.

import { randomHex } from '../../base/env/random.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Handler } from '../../base/lib/http/handler.ts';
import { textResponse, toFetchArguments } from '../../base/lib/http/http-link.ts';
import { StreamedRequest } from '../../base/lib/http/streamed-request.ts';
import type { Cluster } from '../cluster.ts';
import type { ClusterControl } from './cluster-control.ts';
import {
  type Call,
  type CallResult,
  type Calls,
  type ClockState,
  fetchFailureHeader,
  paths,
  type ReadCalls,
  readOnlyMessage,
} from './protocol.ts';
import { UpdateStream } from './update-stream.ts';

export interface ServeClusterOptions {
  /** Lets viewers change the cluster, and shows them its faults, gates, programs and clients. */
  control?: ClusterControl;
  /** How many earlier trace events a new viewer gets. Default: the whole log. */
  backlog?: number;
  /** Delays a send, so that trace events that are appended one by one share an update. */
  batch?: (send: () => void) => void;
}

/** Returns a function that creates the handler for one viewer's link. */
export function serveCluster(cluster: Cluster, options: ServeClusterOptions = {}): () => Handler {
  const run = randomHex(systemRandom, 16);
  const { control, backlog = Number.POSITIVE_INFINITY, batch = queueMicrotask } = options;
  const { clock, trace } = cluster;
  const readClock = (): ClockState => {
    const { rate, paused, behind, slowdown, slowedAt, timeSync } = clock;
    return { rate, paused, behind, slowdown, slowedAt, steps: timeSync?.steps ?? [] };
  };
  const readCalls: ReadCalls = {
    inspect: (process) => cluster.inspect(process),
    debugRaft: async (member, { summarize = [] }) => cluster.debugRaft?.(member, { summarize }),
  };

  return () => {
    let calls: Partial<Calls> = readCalls;

    /** The viewer leaves when `signal` aborts. */
    function attach(query: URLSearchParams, signal: AbortSignal): Response {
      signal.throwIfAborted();
      const receivedSeq = query.get('run') === run ? Number(query.get('after')) : 0;
      const sentSeq = Math.max(receivedSeq, trace.lastSeq - backlog);
      const updates = new UpdateStream(cluster, run, sentSeq);
      updates.share('config', () => cluster.config);
      updates.share('processes', () => cluster.processes());
      updates.share('clock', readClock);
      calls = { ...readCalls, ...control?.join(updates, signal) };
      let isBatching = false;
      const sendEvents = () => {
        isBatching = false;
        updates.send();
      };
      const subscriptions = [
        cluster.onProcesses(() => updates.send('config', 'processes', 'faults')),
        clock.subscribe(() => updates.send('clock')),
        trace.subscribe(() => {
          if (!isBatching) batch(sendEvents);
          isBatching = true;
        }),
      ];
      for (const unsubscribe of subscriptions) signal.addEventListener('abort', unsubscribe);
      return new Response(updates.body, { headers: { 'content-type': 'application/x-ndjson' } });
    }

    return async (request) => {
      const { pathname, search, searchParams } = new URL(request.url);
      if (pathname === paths.updates) return attach(searchParams, request.signal);
      if (pathname === paths.call) return Response.json(await invoke(calls, request));
      if (control) return forward(cluster, control, request);
      if (request.method !== 'GET') return forbidden();
      const headers = new Headers(request.headers);
      headers.delete('authorization');
      return cluster.fetch(pathname + search, { headers, signal: request.signal });
    };
  };
}

async function invoke(calls: Partial<Calls>, request: Request): Promise<CallResult> {
  const { name, args }: Call = await request.json();
  if (!Object.hasOwn(calls, name)) return { error: `this viewer cannot call ${name}` };
  try {
    return { value: await Reflect.apply(calls[name]!, undefined, args) };
  } catch (error) {
    return { error: messageOf(error) };
  }
}

async function forward(cluster: Cluster, { programs }: ClusterControl, request: Request): Promise<Response> {
  const { pathname, search, searchParams } = new URL(request.url);
  // A connection to a node streams both ways, whatever its content type.
  const { method, signal } = request;
  const isStreamed: boolean = request instanceof StreamedRequest;
  const sent = isStreamed ? { method, body: request.body, signal } : (await toFetchArguments(request)).init;
  const init = { ...sent, headers: [...request.headers] };
  const to = searchParams.get('to') ?? '';
  const path = searchParams.get('path') ?? '';
  const send = () => {
    if (pathname === paths.etcd) return cluster.fetchEtcd?.(to, path, init);
    if (pathname === paths.node) return cluster.fetchNode?.(to, path, init);
    if (pathname === paths.program) return programs?.fetch(path, init);
    return cluster.fetch(pathname + search, init);
  };
  try {
    return (await send()) ?? textResponse(501, `this cluster has no ${pathname}`);
  } catch (error) {
    return new Response(messageOf(error), { status: 502, headers: { [fetchFailureHeader]: 'true' } });
  }
}

function forbidden(): Response {
  const status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message: readOnlyMessage };
  return Response.json({ ...status, reason: 'Forbidden', code: 403 }, { status: 403 });
}
