// Reads the discovery of aggregated APIs and sets their Available condition (kube-aggregator's availability controller).
//
// Invariants: an API is checked periodically, and when its APIService, Service or EndpointSlices change. It is in this
// server's discovery before this server reports it as available.

import { type Cancel, rfc3339, timeoutSignal } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { APIResource, APIResourceList, APIService } from '../../api/generated/types.ts';
import { ownContext, updateOwn } from '../bootstrap.ts';
import type { RemoteApi } from '../discovery/discovery.ts';
import { keep } from '../registry/keeper.ts';
import type { Core } from '../server/core.ts';
import { remoteServices, requestRemote } from './aggregator.ts';
import { group } from './objects.ts';

const timeoutMs = 5000;
const settleDelayMs = 100;
const pollIntervalMs = 10_000;

/** Watches APIServices until stopped. */
export function keepAvailability(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog' | 'remoteApis' | 'stopping'>,
): { stop(): void } {
  let cancel: Cancel = () => {};
  let round = 0;

  async function settle(): Promise<void> {
    cancel();
    const thisRound = ++round;
    const services = remoteServices(core);
    const found = services.map(({ spec }) =>
      core.remoteApis.find((api) => api.group === spec?.group && api.version === spec.version),
    );
    const publish = () => {
      core.remoteApis = found.filter((api) => api !== undefined);
    };
    const isSuperseded = () => thisRound !== round || core.stopping;
    publish();
    await Promise.all(
      services.map(async (service, index) => {
        const { api, condition } = await check(core, service);
        if (isSuperseded()) return;
        found[index] = api;
        publish();
        await report(core, service, ...condition);
      }),
    );
    if (services.length > 0 && !isSuperseded()) cancel = heartbeatClock(core.env.clock).after(pollIntervalMs, settle);
  }

  const keeping = keep(core, { stamp: backendsStamp(core), settle, delay: settleDelayMs });
  return {
    stop() {
      keeping.stop();
      cancel();
    },
  };
}

/** Fingerprints the aggregated APIServices, with their Services and EndpointSlices. */
function backendsStamp(core: Pick<Core, 'store' | 'catalog'>): () => string {
  const inputs = [
    core.catalog.registry(group, 'apiservices'),
    core.catalog.registry('', 'services'),
    core.catalog.registry('discovery.k8s.io', 'endpointslices'),
  ].map(({ resource }) => resource.storagePrefix);
  const versionsOf = ({ metadata, spec }: APIService) => {
    const { namespace, name } = spec?.service ?? {};
    const backends = inputs
      .slice(1)
      .flatMap((prefix) => core.store.cache.collection(prefix).list(`${prefix}${namespace}/`))
      .map(({ object }) => object.metadata)
      .filter((each) => (each.labels?.['kubernetes.io/service-name'] ?? each.name) === name);
    return [metadata, ...backends].map((each) => each?.resourceVersion);
  };
  let lastChanges = '';
  let stamp = '';
  return () => {
    const changes = inputs.reduce((sum, prefix) => sum + core.store.cache.collection(prefix).changes, 0);
    const current = `${core.store.cache.fills} ${changes}`;
    if (current !== lastChanges) stamp = remoteServices(core).flatMap(versionsOf).join();
    lastChanges = current;
    return stamp;
  };
}

/** Never rejects. */
async function check(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>,
  service: APIService,
): Promise<{ api?: RemoteApi; condition: [reason: string, message: string] }> {
  const { group: name = '', version = '' } = service.spec ?? {};
  const path = `/apis/${name}/${version}`;
  const { signal, cancel } = timeoutSignal(core.env.clock, timeoutMs);
  try {
    const response = await requestRemote(core, ownContext(core, 'GET', path), service, new Uint8Array(), signal);
    const text = await response.text();
    if (!response.ok) throw new Error(`bad status from ${path}: ${response.status}`);
    const resources = normalizeResources((JSON.parse(text) as APIResourceList).resources ?? []);
    return { api: { group: name, version, resources }, condition: ['Passed', 'all checks passed'] };
  } catch (error) {
    return { condition: unavailableCondition(service, messageOf(error)) };
  } finally {
    cancel();
  }
}

/** Normalizes a backend's resource list so that it cannot break discovery for clients. Throws if malformed. */
const normalizeResources = (resources: APIResource[]): RemoteApi['resources'] =>
  resources
    .filter(({ name }) => !name.includes('/'))
    .map(({ name, singularName = '', kind = '', namespaced, verbs, shortNames, categories }) => ({
      resource: String(name),
      singular: String(singularName),
      kind: String(kind),
      namespaced: namespaced === true,
      verbs: (verbs ?? []).map(String),
      shortNames: (shortNames ?? []).map(String),
      categories: (categories ?? []).map(String),
    }));

function unavailableCondition({ spec }: APIService, error: string): [reason: string, message: string] {
  const { namespace, name, port = 443 } = spec?.service ?? {};
  const service = `service/${name} in "${namespace}"`;
  if (error === `services "${name}" not found`) return ['ServiceNotFound', `${service} is not present`];
  if (error.startsWith('no service port')) return ['ServicePortError', `${service} is not listening on port ${port}`];
  if (error.startsWith('no endpoints')) return ['MissingEndpoints', `endpointslices for ${service} have no addresses`];
  return ['FailedDiscoveryCheck', `failing or missing response from ${service}: ${error}`];
}

/** Writes only when the reason changes, since messages vary by pod. A failed write is retried next round. */
async function report(
  core: Pick<Core, 'env' | 'catalog'>,
  service: APIService,
  reason: string,
  message: string,
): Promise<void> {
  const before = service.status?.conditions?.find(({ type }) => type === 'Available');
  if (before?.reason === reason) return;
  const status = reason === 'Passed' ? 'True' : 'False';
  const lastTransitionTime = before?.status === status ? before.lastTransitionTime : rfc3339(core.env.clock.now());
  await updateOwn(core, group, 'apiservices', service.metadata?.name ?? '', 'status', (it: APIService) => {
    it.status = { conditions: [{ type: 'Available', status, reason, message, lastTransitionTime }] };
  }).catch(() => {});
}
