// Polls aggregated APIs for discovery and sets their Available condition (kube-aggregator's availability controller).

import type { APIResource, APIResourceList, APIService } from '../../api/generated/types.ts';
import { type Cancel, rfc3339, timeoutSignal } from '../../env/clock.ts';
import { messageOf } from '../../lib/errors.ts';
import { ownContext, updateOwn } from '../bootstrap.ts';
import type { RemoteApi } from '../discovery/discovery.ts';
import { keep } from '../registry/keeper.ts';
import type { Core } from '../server/core.ts';
import { remoteServices, requestRemote } from './aggregator.ts';
import { group } from './objects.ts';

const timeoutMs = 5000;
const settleDelayMs = 1000;
const pollIntervalMs = 10_000;

/** Watches APIServices until stopped. */
export function keepAvailability(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog' | 'remoteApis' | 'stopping'>,
): { stop(): void } {
  const { storagePrefix } = core.catalog.registry(group, 'apiservices').resource;
  let cancel: Cancel = () => {};
  let round = 0;

  async function settle(): Promise<void> {
    cancel();
    const thisRound = ++round;
    const found = await Promise.all(remoteServices(core).map((service) => check(core, service)));
    if (thisRound !== round || core.stopping) return;
    core.remoteApis = found.filter((api) => api !== undefined);
    if (found.length > 0) cancel = core.env.clock.after(pollIntervalMs, settle);
  }

  const keeping = keep(core, {
    stamp: () => `${core.store.cache.collection(storagePrefix).changes}`,
    settle,
    delay: settleDelayMs,
  });
  return {
    stop() {
      keeping.stop();
      cancel();
    },
  };
}

/** Never rejects. */
async function check(
  core: Pick<Core, 'env' | 'config' | 'store' | 'catalog'>,
  service: APIService,
): Promise<RemoteApi | undefined> {
  const { group: name = '', version = '' } = service.spec ?? {};
  const path = `/apis/${name}/${version}`;
  const { signal, cancel } = timeoutSignal(core.env.clock, timeoutMs);
  try {
    const response = await requestRemote(core, ownContext(core, 'GET', path), service, new Uint8Array(), signal);
    const text = await response.text();
    if (!response.ok) throw new Error(`bad status from ${path}: ${response.status}`);
    const resources = normalizeResources((JSON.parse(text) as APIResourceList).resources ?? []);
    await report(core, service, 'Passed', 'all checks passed');
    return { group: name, version, resources };
  } catch (error) {
    await report(core, service, ...unavailableCondition(service, messageOf(error)));
    return undefined;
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
