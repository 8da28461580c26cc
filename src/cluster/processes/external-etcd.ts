// A proxy for an external etcd. It listens under a member's name and forwards requests through the local server
// (src/cli/bridge/site/etcd-servers.ts). Killing it does not affect etcd.
//
// Invariant: the data is used only while it carries this sandbox's ownership marker.

import { sleep, timeoutSignal } from '../../base/env/clock.ts';
import type { Json } from '../../base/env/env.ts';
import { linesOf } from '../../base/lib/async/lines.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { textResponse, toFetchArguments } from '../../base/lib/http/http-link.ts';
import type { ExternalEtcd } from '../config/config.ts';
import type { StartProcess } from './process.ts';
import { openServerConnection } from './server-connection.ts';

/** The key of the ownership marker. */
export const holderKey = 'drydock_holder';
/** Retry interval while etcd is unreachable, in ms. */
const retryIntervalMs = 2000;

export const startExternalEtcd: StartProcess = async (env, plan, progress) => {
  const { external, holder } = plan.config.etcd as ExternalEtcd;
  const endpoint = external.endpoints[Number(env.name.replace('etcd-', '')) - 1] as string;
  if (!plan.localServer)
    throw new Error(
      `${endpoint} is reachable only through the local server: start drydock, and open the URL that it prints`,
    );
  const { link, closed } = await openServerConnection(plan.localServer, 'etcd');
  const post = (path: string, body: object, signal: AbortSignal | null = null) =>
    link.fetch(endpoint + path, { method: 'POST', body: JSON.stringify(body), signal });

  /** The revision at which it was last seen to hold this sandbox. */
  let verifiedRevision = 0;
  /** Returns etcd's error, or '' if it holds this sandbox. Rejects if it does not hold it. */
  const checkOwner = async (): Promise<string> => {
    const response = await post('/v3/kv/range', { key: btoa(holderKey) }).catch(async () =>
      Promise.reject(await closed),
    );
    const body = await response.text();
    if (response.status >= 500) return body || `${endpoint} returned status ${response.status}`;
    if (!response.ok) throw new Error(`${endpoint} rejected the request: ${body}`);
    const { header, kvs = [] } = JSON.parse(body) as { header: { revision: string }; kvs?: { value: string }[] };
    verifiedRevision = Number(header.revision);
    if (kvs[0] && atob(kvs[0].value) === holder) return '';
    throw new Error(`${endpoint} does not hold this sandbox any more`);
  };

  /** Why requests are not being forwarded, or '' while they are. */
  let outage = '';
  const waitUntilAvailable = async (): Promise<void> => {
    for (;;) {
      const problem = await checkOwner();
      if (problem === '') break;
      outage = problem;
      progress(problem);
      await sleep(env.clock, retryIntervalMs);
    }
    if (outage) progress('');
    outage = '';
    void watchOwner().catch(() => {}); // rejects when a newer watch replaces it
  };
  let fail = (_: unknown) => {};
  const lost = new Promise<unknown>((resolve) => {
    fail = resolve;
  });
  /** After an outage etcd may have other data, so its owner is checked before forwarding resumes. */
  const suspend = (why: string): void => {
    if (outage) return;
    outage = why;
    waitUntilAvailable().catch(fail);
  };
  let watching = new AbortController();
  /** Watches the marker, since another page may adopt the data at any time. If the watch ends, it is checked again. */
  const watchOwner = async (): Promise<void> => {
    watching.abort();
    const own = new AbortController();
    watching = own;
    const create_request = { key: btoa(holderKey), start_revision: String(verifiedRevision + 1) };
    let hasChanged = false;
    try {
      const { body } = await post('/v3/watch', { create_request }, own.signal);
      for await (const line of linesOf(body as ReadableStream<Uint8Array>)) {
        hasChanged = line.includes('"events"');
        if (hasChanged || /"canceled": ?true/.test(line)) break;
      }
    } catch {
      // etcd became unreachable.
    }
    if (!hasChanged) await sleep(env.clock, retryIntervalMs, own.signal);
    if (!own.signal.aborted) suspend(`the data in ${endpoint} may have changed`);
  };
  await waitUntilAvailable();

  let compactRevision = 0;
  const server = env.network.serve(`${env.name}:2379`, async (request) => {
    const { url, init } = await toFetchArguments(request);
    const { pathname } = new URL(url);
    // Watchers reconnect after an outage.
    if (!outage && pathname === '/v3/watch') {
      const problem = await checkOwner().catch(messageOf);
      if (problem) suspend(problem);
    }
    if (outage) return textResponse(503, outage);
    const response = await link.fetch(endpoint + pathname, init);
    if (response.status === 503) {
      const problem = await response.text();
      suspend(problem);
      return textResponse(503, problem);
    }
    if (response.ok && pathname === '/v3/kv/compaction')
      compactRevision = Number(JSON.parse(new TextDecoder().decode(init.body as Uint8Array)).revision);
    return response;
  });
  return {
    failed: Promise.race([closed, lost]),
    async inspect(): Promise<Json> {
      const { signal, cancel } = timeoutSignal(env.clock, retryIntervalMs);
      const response = await post('/v3/maintenance/status', {}, signal).finally(cancel);
      if (!response.ok) return { endpoint, says: await response.text() };
      const { header, leader, raftTerm, raftIndex, version, dbSize } = await response.json();
      return {
        endpoint,
        version,
        role: leader === header.member_id ? 'leader' : 'follower',
        term: Number(raftTerm),
        lastIndex: Number(raftIndex),
        revision: Number(header.revision),
        ...(compactRevision ? { compactRevision } : {}),
        dbSize: Number(dbSize),
      };
    },
    async stop() {
      watching.abort();
      server.close();
      link.close();
    },
  };
};
