// The activator pod: receives the requests of Revisions in Proxy mode, holds them until a pod has capacity, and reports
// them to the autoscaler. Upstream: cmd/activator and pkg/activator/handler.

import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { discard } from '../../../base/lib/http/body.ts';
import { HttpClient } from '../../../base/lib/http/client.ts';
import { hostnameOf, textResponse } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import { slowStartClock } from '../../../kubernetes/api/helpers/slow-start-clock.ts';
import { type KubernetesObject, keyOf, pods } from '../../../kubernetes/client/index.ts';
import type { Program } from '../../addon.ts';
import { type AddonContext, runControllers } from '../../shared/run-controllers.ts';
import { labelKeys, namespaceHeader, revisionHeader } from '../api/names.ts';
import { revisions } from '../api/resources.ts';
import type { Revision } from '../api/types.ts';
import { Drainer } from '../queue/drainer.ts';
import { forward } from '../queue/forward.ts';
import { autoscalerPort, proxyHeader, type Stat, type StatMessage, servingPort, statsPath } from '../queue/protocol.ts';
import {
  ipsOf,
  privateServiceName,
  revisionEndpoints,
  revisionKeys,
  systemEndpoints,
} from '../serverlessservice/endpoints.ts';
import { concurrencyReporter } from './concurrency-reporter.ts';
import { RevisionBackends } from './revision-backends.ts';

const quietPeriodMs = 5000;
/** Generous, because a timeout closes the connection, and a new one is slow to open on an overloaded node. */
const reportTimeoutMs = 15_000;
/** The gateway may learn of a new Revision before this pod does. */
const cacheWaitMs = 2000;
const cachePollMs = 100;

/** Sends to every autoscaler replica, since any of them may be the leader. */
function statSender({ host, informers, log }: AddonContext, client: HttpClient) {
  const { lister } = systemEndpoints(informers, 'autoscaler');
  let failing = false;
  return async (revision: string, stat: Stat) => {
    const { signal, cancel } = timeoutSignal(host.clock, reportTimeoutMs, host.signal);
    const body = JSON.stringify({ pod: host.pod.name, revision, ...stat } satisfies StatMessage);
    const results = await Promise.allSettled(
      ipsOf(lister.list()[0]).map((ip) =>
        client.request({ ip, port: autoscalerPort }, { method: 'POST', target: statsPath, body, signal }).then(discard),
      ),
    );
    cancel();
    const errors = results.flatMap((result) => (result.status === 'rejected' ? [messageOf(result.reason)] : []));
    const failed = errors.length === results.length;
    if (failed && !failing) log('error', `Cannot report to the autoscaler: ${errors[0] ?? 'it has no ready pod'}`);
    failing = failed;
  };
}

/** Keeps a RevisionBackends for every Revision, by "namespace/name". */
function watchRevisions({ env, host, informers }: AddonContext, client: HttpClient) {
  const all = new Map<string, RevisionBackends>();
  const endpoints = revisionEndpoints(informers);
  const update = (key: string) => {
    const backends = all.get(key);
    if (!backends) return;
    const { namespace, name } = backends.revision.metadata;
    backends.update(endpoints.lister.get(namespace, privateServiceName(name)), endpoints.lister.getByKey(key));
  };
  const remove = (revision: Revision) => {
    all.get(keyOf(revision))?.close();
    all.delete(keyOf(revision));
  };
  const add = (revision: Revision) => {
    if (all.get(keyOf(revision))?.revision.metadata.uid === revision.metadata.uid) return;
    remove(revision);
    all.set(keyOf(revision), new RevisionBackends(host, env.random, client, revision));
    update(keyOf(revision));
  };
  const changed = (object: KubernetesObject) => revisionKeys(object).forEach(update);
  informers.of(revisions).addHandler({ onAddOrUpdate: add, onDelete: remove });
  endpoints.addHandler({ onAnyEvent: changed });
  return all;
}

export const runActivator: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'activator' }, (context) => {
    const { clock } = host;
    const client = new HttpClient(host);
    const all = watchRevisions(context, client);
    const drainer = new Drainer(env.clock);
    const count = concurrencyReporter({
      clusterClock: env.clock,
      trafficClock: clock,
      signal: host.signal,
      send: statSender(context, client),
    });

    async function handle(request: ServerRequest) {
      const { headers, signal } = request;
      // A request straight to the Revision's Service has no routing headers, but names it as its host.
      const [hostName, hostNamespace] = hostnameOf(request).split('.');
      const name = headers.get(revisionHeader) ?? hostName;
      const key = `${headers.get(namespaceHeader) ?? hostNamespace}/${name}`;
      const routed = headers.has(revisionHeader);
      drainer.recordRequest();
      if (routed) {
        for (let waited = 0; !all.has(key) && waited < cacheWaitMs; waited += cachePollMs)
          await sleep(clock, cachePollMs, signal);
      }
      const backends = all.get(key);
      if (!backends)
        return textResponse(404, `Error getting active endpoint: revision.serving.knative.dev "${name}" not found\n`);
      headers.set(proxyHeader, 'activator');
      const { metadata, spec } = backends.revision;
      const labelSelector = `${labelKeys.revision}=${metadata.name}`;
      const coldStartClock = slowStartClock(
        { now: () => env.clock.now(), timeSync: env.clock.timeSync, after: clock.after.bind(clock) },
        async (signal) => (await context.client.list(pods, metadata.namespace, { labelSelector, signal })).items,
      );
      const options = { clock: coldStartClock, signal, timeouts: spec, timeoutMessage: 'activator request timeout' };
      return forward(options, (exchange) => {
        exchange.defer(count(key));
        return backends.send(request, exchange);
      });
    }

    context.beforeReady(async () => {
      const server = await serveHttp(host, servingPort, handle);
      host.onTerminate(() => drainer.drain(quietPeriodMs, host.signal).then(() => server.drain()));
    });
  });
