// Creates, updates and deletes the proxy of a Gateway, and reports its addresses.

import type { Service } from '../../../kubernetes/api/generated/types.ts';
import {
  deployments,
  ignoreNotFound,
  isControlledBy,
  type KubernetesObject,
  type ReconcileContext,
  type Resource,
  referenceTo,
  serviceAccounts,
  services,
} from '../../../kubernetes/client/index.ts';
import { ensureOwned } from '../../shared/owned.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import type { Gateway, Listener } from '../api.ts';
import type { ProxyState } from '../model/status.ts';
import { managedByLabel, type ProxyObjects, proxyName, requestedAddresses } from './proxy-objects.ts';

function addressState(gateway: Gateway, { metadata, spec, status }: Service): ProxyState {
  const assigned =
    spec.type === 'LoadBalancer' ? status?.loadBalancer?.ingress?.flatMap(({ ip }) => ip ?? []) : spec.clusterIPs;
  const addresses = assigned ?? [];
  const missing = requestedAddresses(gateway).find((ip) => !addresses.includes(ip));
  if (missing) {
    const message = `Service ${metadata.name} does not have the requested address ${missing}. It can get one free address in 172.18.255.0/24`;
    return { addresses, notReady: { reason: 'AddressNotUsable', message } };
  }
  if (addresses.length > 0) return { addresses };
  return {
    addresses,
    notReady: { reason: 'AddressNotAssigned', message: `Service ${metadata.name} has no external IP yet` },
  };
}

export interface ProxyTemplate {
  /** The value of the objects' managed-by label. */
  managedBy: string;
  /** @param listeners one for each port */
  proxyObjects(gateway: Gateway, listeners: Listener[]): ProxyObjects;
  /** The name of a Service in the Gateway's namespace, if the user deploys the proxy. */
  manualService?(gateway: Gateway): string | undefined;
}

export function newProvisioner(
  { client, informers }: AddonContext,
  { managedBy, proxyObjects, manualService }: ProxyTemplate,
) {
  const managed = { labelSelector: `${managedByLabel}=${managedBy}` };
  const accountInformer = informers.of(serviceAccounts, managed);
  const deploymentInformer = informers.of(deployments, managed);
  const serviceInformer = informers.of(services);

  const objectsOf = (gateway: Gateway) =>
    [serviceInformer, deploymentInformer, accountInformer]
      .flatMap(({ resource, lister }) =>
        lister.list().map((object): [Resource, KubernetesObject] => [resource, object]),
      )
      .filter(
        ([, { metadata }]) => isControlledBy(metadata, gateway) && metadata.labels?.[managedByLabel] === managedBy,
      );

  async function remove(context: ReconcileContext, gateway: Gateway, objects = objectsOf(gateway)): Promise<void> {
    for (const [resource, { metadata }] of objects) {
      await context.plan({
        subject: referenceTo(gateway),
        intent: { type: 'delete', kind: resource.kind, name: metadata.name },
      });
      await client.delete(resource, metadata, { preconditions: { uid: metadata.uid } }, context).catch(ignoreNotFound);
    }
  }

  function manualState(gateway: Gateway, name: string, listeners: Listener[]): ProxyState {
    const service = serviceInformer.lister.get(gateway.metadata.namespace ?? '', name);
    const missing = listeners.find(({ port }) => !service?.spec.ports?.some((each) => each.port === port));
    if (service && !missing) return addressState(gateway, service);
    const message = `Service ${name} ${service ? `has no port ${missing?.port}` : 'does not exist'}`;
    return { addresses: [], notReady: { reason: 'AddressNotUsable', message } };
  }

  async function ensure(context: ReconcileContext, gateway: Gateway, listeners: Listener[]): Promise<ProxyState> {
    const isFirstOnPort = (listener: Listener) => listeners.find(({ port }) => port === listener.port) === listener;
    const ports = listeners.filter(isFirstOnPort);
    const manual = manualService?.(gateway);
    if (manual) {
      await remove(context, gateway);
      return manualState(gateway, manual, ports);
    }
    const { serviceAccount, deployment, service, fixedServiceType } = proxyObjects(gateway, ports);
    // The load balancer never changes the address of an existing Service.
    const isObsolete = (object: KubernetesObject) =>
      object.metadata.name !== proxyName(gateway) ||
      (object.kind === 'Service' && (object as Service).spec.loadBalancerIP !== service.spec.loadBalancerIP);
    const obsolete = objectsOf(gateway).filter(([, object]) => isObsolete(object));
    await remove(context, gateway, obsolete);
    if (obsolete.length > 0)
      return { addresses: [], notReady: { reason: 'Pending', message: 'The proxy is being replaced' } };
    // An existing proxy is kept without listeners, so that a temporary mistake does not cost the Gateway its address.
    if (ports.length === 0) return { addresses: [] };
    await ensureOwned(client, context, gateway, accountInformer, serviceAccount);
    const preservedInDeployment = deployment.spec.replicas === undefined ? ['replicas'] : [];
    await ensureOwned(client, context, gateway, deploymentInformer, deployment, preservedInDeployment);
    const preservedInService = fixedServiceType ? [] : ['type'];
    const liveService = await ensureOwned(client, context, gateway, serviceInformer, service, preservedInService);
    return addressState(gateway, liveService);
  }

  return {
    accountInformer,
    deploymentInformer,
    ensure,
    remove,
    exists: (gateway: Gateway) => objectsOf(gateway).length > 0,
  };
}
