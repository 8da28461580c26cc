// Reconciles a Gateway: publishes its proxy's configuration, provisions the proxy and reports the status.

import { formatTime } from '../../../api/time.ts';
import { findCondition } from '../../../client/conditions.ts';
import { semanticEqual } from '../../../client/equality.ts';
import {
  endpointSlices,
  isConflict,
  keyOf,
  namespaces,
  type ReconcileContext,
  referenceTo,
  secrets,
  services,
} from '../../../client/index.ts';
import { loadModule } from '../../../env/load-module.ts';
import { messageOf } from '../../../lib/errors.ts';
import { serveProxyConfigs } from '../../routing/config-server.ts';
import type { ProxyConfig } from '../../routing/model.ts';
import { adminPort, readinessPort } from '../../routing/proxy-container.ts';
import { type AddonContext, ownerKey } from '../../shared/run-controllers.ts';
import { type Gateway, gatewayClasses, gateways, type HTTPRoute, httpRoutes, referenceGrants } from '../api.ts';
import { type ResolvedGateway, resolveGateway, servedListeners } from '../model/gateway.ts';
import { translateGateway } from '../model/proxy-config.ts';
import type { KeyPair, Problem, Snapshot } from '../model/snapshot.ts';
import { gatewayStatus, type ProxyState } from '../model/status.ts';
import { gatewayKeysOf, isIn, isTrustedBy, serviceKeyOf, usesSecret, usesService } from './dependencies.ts';
import { newProvisioner } from './provisioner.ts';
import { proxyName } from './proxy-objects.ts';

const count = (items: readonly unknown[], noun: string) => `${items.length} ${noun}${items.length === 1 ? '' : 's'}`;
const proxyKey = (gateway: Gateway) => `${gateway.metadata.namespace}/${proxyName(gateway)}`;

/** Loads the TLS library only for a Gateway that needs it. */
async function keyPairCheck({ spec }: Gateway): Promise<(pair: KeyPair) => string | undefined> {
  if (!spec.listeners.some(({ tls }) => tls)) return () => undefined;
  return (await loadModule(() => import('../../../lib/tls/index.ts'))).keyPairError;
}

export async function addGatewayController(addon: AddonContext, takeSnapshot: () => Snapshot): Promise<void> {
  const { env, host, client, informers, recorder } = addon;
  const gatewayInformer = informers.of(gateways);
  const routeInformer = informers.of(httpRoutes);
  const provisioner = newProvisioner(addon);
  const controller = addon.controller('gateway-controller', reconcile);
  const configs = await serveProxyConfigs(host, client, (key) => controller.queue.add(key));
  const published = new Map<string, { name: string; config: ProxyConfig }>();

  async function publish(context: ReconcileContext, resolved: ResolvedGateway, config: ProxyConfig): Promise<void> {
    const { gateway } = resolved;
    const [key, name] = [keyOf(gateway), proxyName(gateway)];
    if (semanticEqual(published.get(key), { name, config })) return;
    const listeners = servedListeners(resolved);
    const routes = [...new Set(listeners.flatMap((each) => each.routes.map(keyOf)))];
    const endpoints = config.clusters.flatMap((each) => each.endpoints);
    await context.plan({
      subject: referenceTo(gateway),
      saw: {
        listeners: listeners.map(({ spec }) => `${spec.name} (${spec.protocol} ${spec.port})`),
        routes,
        backends: config.clusters.map((each) => `${each.name} (${count(each.endpoints, 'endpoint')})`),
      },
      will: `configure the proxy of Gateway ${gateway.metadata.name} with ${count(listeners, 'listener')}, ${count(routes, 'route')} and ${count(endpoints, 'endpoint')}`,
    });
    configs.set(key, { namespace: gateway.metadata.namespace ?? '', name }, config);
    published.set(key, { name, config });
  }

  function unpublish(key: string): void {
    configs.delete(key);
    published.delete(key);
  }

  function proxyProblem(snapshot: Snapshot, gateway: Gateway): Problem | undefined {
    const slices = snapshot.endpointSlices.filter((slice) => serviceKeyOf(slice) === proxyKey(gateway));
    if (!slices.some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready)))
      return { reason: 'NoResources', message: `Deployment ${proxyName(gateway)} has no ready pod` };
    // A generation stays programmed while routes change, and while its proxies are connected to another replica.
    const last = findCondition(gateway.status?.conditions, 'Programmed');
    if (last?.status === 'True' && last.observedGeneration === gateway.metadata.generation) return undefined;
    return configs.isApplied(keyOf(gateway))
      ? undefined
      : { reason: 'Pending', message: 'The proxy has not applied its configuration yet' };
  }

  async function report(context: ReconcileContext, resolved: ResolvedGateway, proxy: ProxyState): Promise<void> {
    const { gateway, listeners } = resolved;
    const status = gatewayStatus(resolved, proxy, formatTime(env.clock.now()));
    if (semanticEqual(gateway.status, status)) return;
    const failed = status.conditions?.find((each) => each.status === 'False');
    const routes = [...new Set(listeners.flatMap((each) => each.routes))];
    const state = failed
      ? `not ${failed.type.toLowerCase()} (${failed.reason})`
      : `programmed at ${proxy.addresses.join(', ')}, with ${count(routes, 'attached route')}`;
    await context.plan({
      subject: referenceTo(gateway),
      ...(failed && { saw: { problem: failed.message } }),
      will: `report Gateway ${gateway.metadata.name} as ${state}`,
    });
    await client.updateStatus(gateways, { ...gateway, status }, context);
  }

  /** Cleans up after a Gateway has moved to another controller's class. */
  async function release(context: ReconcileContext, gateway: Gateway): Promise<void> {
    unpublish(keyOf(gateway));
    if (!provisioner.exists(gateway)) return;
    if (gateway.status?.listeners) {
      await context.plan({
        subject: referenceTo(gateway),
        saw: { class: gateway.spec.gatewayClassName },
        will: `release Gateway ${gateway.metadata.name}`,
      });
      await client.updateStatus(gateways, { ...gateway, status: {} }, context);
    }
    await provisioner.remove(context, gateway);
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<void> {
    const gateway = gatewayInformer.lister.getByKey(key);
    // The garbage collector deletes the proxy.
    if (!gateway || gateway.metadata.deletionTimestamp) return unpublish(key);
    const snapshot = {
      keyPairError: await keyPairCheck(gateway),
      reservedPorts: [adminPort, readinessPort],
      ...takeSnapshot(),
    };
    const resolved = resolveGateway(snapshot, gateway);
    if (!resolved) return release(context, gateway);
    const config = translateGateway(snapshot, resolved);
    await publish(context, resolved, config);
    for (const { pod, error } of configs.proxies(key))
      if (error) recorder.event(gateway, 'Warning', 'ConfigurationRejected', `Proxy ${pod}: ${error}`);
    const ports = config.listeners.map(({ port }) => port);
    const proxy = await provisioner.ensure(context, gateway, ports).catch(async (error) => {
      const notReady = { reason: 'NoResources', message: `The proxy cannot be deployed: ${messageOf(error)}` };
      if (!isConflict(error)) await report(context, resolved, { addresses: [], notReady });
      throw error;
    });
    await report(context, resolved, { ...proxy, notReady: proxy.notReady ?? proxyProblem(snapshot, gateway) });
  }

  const gatewaysThat = (test: (gateway: Gateway) => boolean) => gatewayInformer.lister.list().filter(test).map(keyOf);
  const parentsOf = (test: (route: HTTPRoute) => boolean) =>
    routeInformer.lister.list().filter(test).flatMap(gatewayKeysOf);
  const usersOfService = (key: string) => [
    ...parentsOf(usesService(key)),
    ...gatewaysThat((gateway) => proxyKey(gateway) === key),
  ];
  controller
    .watch(gatewayInformer)
    .watch(routeInformer, gatewayKeysOf)
    .watch(informers.of(gatewayClasses), ({ metadata }) =>
      gatewaysThat(({ spec }) => spec.gatewayClassName === metadata.name),
    )
    .watch(informers.of(referenceGrants), (grant) => [
      ...parentsOf(isTrustedBy(grant)),
      ...gatewaysThat(isTrustedBy(grant)),
    ])
    .watch(informers.of(namespaces), (namespace) => parentsOf(isIn(namespace)))
    .watch(informers.of(secrets), (secret) => gatewaysThat(usesSecret(secret)))
    .watch(informers.of(services), (service) => [...usersOfService(keyOf(service)), ...ownerKey(gateways)(service)])
    .watch(informers.of(endpointSlices), (slice) => usersOfService(serviceKeyOf(slice)))
    .watch(provisioner.deploymentInformer, ownerKey(gateways))
    .watch(provisioner.accountInformer, ownerKey(gateways));
}
