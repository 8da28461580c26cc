// Reconciles a Gateway: publishes its proxy's configuration, provisions the proxy and reports the status.

import { messageOf } from '../../../base/lib/errors.ts';
import { formatTime } from '../../../kubernetes/api/time.ts';
import { findCondition } from '../../../kubernetes/client/conditions.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import {
  endpointSlices,
  isConflict,
  keyOf,
  namespaces,
  type ReconcileContext,
  referenceTo,
  secrets,
  services,
} from '../../../kubernetes/client/index.ts';
import { type AddonContext, type ControllerHandle, ownerKey } from '../../shared/run-controllers.ts';
import { type Gateway, gatewayClasses, gateways, type HTTPRoute, httpRoutes, referenceGrants } from '../api.ts';
import { type ResolvedGateway, resolveGateway, servedListeners } from '../model/gateway.ts';
import type { Problem, ProxySnapshot, Snapshot } from '../model/snapshot.ts';
import { gatewayStatus, type ProxyState } from '../model/status.ts';
import { gatewayKeysOf, isIn, isTrustedBy, serviceKeyOf, usesSecret, usesService } from './dependencies.ts';
import { newProvisioner, type ProxyTemplate } from './provisioner.ts';
import { proxyName } from './proxy-objects.ts';

/** What differs between the built-in controller and istiod. */
export interface DataPlane extends ProxyTemplate {
  snapshotFor(gateway: Gateway): Promise<ProxySnapshot> | ProxySnapshot;
  /** By the Gateway's key. Absent if another controller configures the proxies. */
  configs?: {
    publish(context: ReconcileContext, snapshot: Snapshot, resolved: ResolvedGateway): Promise<void>;
    unpublish(key: string): void;
    isApplied(key: string): boolean;
  };
}

export function addGatewayController(addon: AddonContext, dataPlane: DataPlane): ControllerHandle {
  const { env, client, informers } = addon;
  const { configs, manualService } = dataPlane;
  const gatewayInformer = informers.of(gateways);
  const routeInformer = informers.of(httpRoutes);
  const provisioner = newProvisioner(addon, dataPlane);

  function proxyKey(gateway: Gateway): string {
    const service = manualService?.(gateway) ?? proxyName(gateway);
    return `${gateway.metadata.namespace}/${service}`;
  }

  function proxyProblem(snapshot: Snapshot, gateway: Gateway): Problem | undefined {
    const slices = snapshot.endpointSlices.filter((slice) => serviceKeyOf(slice) === proxyKey(gateway));
    const subject = manualService?.(gateway) ? `Service ${proxyKey(gateway)}` : `Deployment ${proxyName(gateway)}`;
    const hasReadyPod = slices.some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready));
    if (!hasReadyPod) return { reason: 'NoResources', message: `${subject} has no ready pod` };
    // A generation stays programmed while routes change, and while its proxies are connected to another replica.
    const last = findCondition(gateway.status?.conditions, 'Programmed');
    if (last?.status === 'True' && last.observedGeneration === gateway.metadata.generation) return undefined;
    if (!configs || configs.isApplied(keyOf(gateway))) return undefined;
    return { reason: 'Pending', message: 'The proxy has not applied its configuration yet' };
  }

  async function report(context: ReconcileContext, resolved: ResolvedGateway, proxy: ProxyState): Promise<void> {
    const { gateway, listeners } = resolved;
    const status = gatewayStatus(resolved, proxy, formatTime(env.clock.now()));
    if (semanticEqual(gateway.status, status)) return;
    const failed = status.conditions?.find((each) => each.status === 'False');
    const routes = [...new Set(listeners.flatMap((each) => each.routes))];
    await context.plan({
      subject: referenceTo(gateway),
      ...(failed && { saw: { problem: failed.message } }),
      intent: failed
        ? { type: 'reportGatewayFailure', condition: failed.type, reason: failed.reason }
        : { type: 'reportGateway', addresses: proxy.addresses, routes: routes.length },
    });
    await client.updateStatus(gateways, { ...gateway, status }, context);
  }

  /** Cleans up after a Gateway has moved to another controller's class. */
  async function release(context: ReconcileContext, gateway: Gateway): Promise<void> {
    configs?.unpublish(keyOf(gateway));
    if (!provisioner.exists(gateway)) return;
    if (gateway.status?.listeners) {
      await context.plan({
        subject: referenceTo(gateway),
        saw: { class: gateway.spec.gatewayClassName },
        intent: { type: 'releaseGateway' },
      });
      await client.updateStatus(gateways, { ...gateway, status: {} }, context);
    }
    await provisioner.remove(context, gateway);
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<void> {
    const gateway = gatewayInformer.lister.getByKey(key);
    // The garbage collector deletes the proxy.
    if (!gateway || gateway.metadata.deletionTimestamp) return configs?.unpublish(key);
    const snapshot = await dataPlane.snapshotFor(gateway);
    const resolved = resolveGateway(snapshot, gateway);
    if (!resolved) return release(context, gateway);
    await configs?.publish(context, snapshot, resolved);
    const listeners = servedListeners(resolved).map(({ spec }) => spec);
    const proxy = await provisioner.ensure(context, gateway, listeners).catch(async (error) => {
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
  return addon
    .controller('gateway-controller', reconcile)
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
