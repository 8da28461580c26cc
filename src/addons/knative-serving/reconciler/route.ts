// Turns a Route into an internal Ingress, and into placeholder Services that resolve its names to the gateway.
// While any target is not ready, the previous traffic assignment stays in effect.

import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { isDns1123Subdomain } from '../../../kubernetes/api/names.ts';
import {
  type Draft,
  isControlledBy,
  type KubernetesObject,
  keyOf,
  services,
} from '../../../kubernetes/client/index.ts';
import { ownerKey } from '../../shared/run-controllers.ts';
import { failed, pending, type State, satisfied } from '../api/conditions.ts';
import { gateway, labelKeys, serviceHost } from '../api/names.ts';
import { configurations, knativeIngresses, revisions, routes } from '../api/resources.ts';
import type { Route, TrafficTarget } from '../api/types.ts';
import { ingressNotConfigured, makeIngress, tlsNotEnabled } from './ingress.ts';
import { addReconciler, type Reconciliation, readinessOf, type ServingContext } from './reconciler.ts';
import { addressOf, rulesOf, splitsOf } from './route-rules.ts';
import { resolveTraffic } from './traffic.ts';

function makePlaceholder({ metadata }: Route, name: string, externalName: string): Draft<Service> {
  const { [labelKeys.visibility]: _, ...labels } = metadata.labels ?? {};
  return {
    metadata: { name, namespace: metadata.namespace, labels: { ...labels, [labelKeys.route]: metadata.name } },
    spec: { type: 'ExternalName', externalName, ports: [{ name: 'http2', port: 80 }] },
  };
}

export function addRouteController(serving: ServingContext): void {
  const { informers, config } = serving;
  const routeInformer = informers.of(routes);
  const configurationInformer = informers.of(configurations);
  const revisionInformer = informers.of(revisions);
  const ingressInformer = informers.of(knativeIngresses);
  const serviceInformer = informers.of(services);
  const address = (route: Route, tag?: string) => addressOf(route, tag, serviceInformer.lister, config);

  /** Returns the IngressReady condition. */
  async function expose(
    route: Route,
    targets: TrafficTarget[],
    { ensure, remove }: Reconciliation<Route>,
  ): Promise<State> {
    const { name, namespace = '' } = route.metadata;
    const addresses = [address(route), ...targets.flatMap(({ tag }) => (tag ? address(route, tag) : []))];
    for (const { publicHost } of addresses) {
      const [problem] = publicHost ? isDns1123Subdomain(publicHost) : [];
      if (problem) return failed('ErrorConfig', `invalid domain name "${publicHost}": ${problem}`);
    }
    const condition = 'IngressReady';
    const balancer = ingressInformer.lister.get(namespace, name)?.status?.privateLoadBalancer;
    const externalName = balancer?.ingress?.[0]?.domainInternal ?? gateway.internalHost;
    for (const each of addresses)
      await ensure(serviceInformer, makePlaceholder(route, each.name, externalName), {
        condition,
        merge: true,
        purpose: 'as a DNS alias of the gateway',
      });

    const labels = { [labelKeys.route]: name, [labelKeys.routeNamespace]: namespace };
    const desired = makeIngress(route, labels, { rules: rulesOf(addresses, targets, namespace, config) }, config);
    const shares = splitsOf(targets, namespace).map(({ percent, serviceName }) => `${percent}% to ${serviceName}`);
    const ingress = await ensure(ingressInformer, desired, { condition, purpose: `to send ${shares.join(', ')}` });
    for (const service of serviceInformer.lister.list(namespace))
      if (isControlledBy(service.metadata, route) && !addresses.some((each) => each.name === service.metadata.name))
        await remove(services, service, 'TagRemoved');
    return readinessOf(ingress, ingressNotConfigured);
  }

  const referringRoutes =
    (field: 'revisionName' | 'configurationName') =>
    ({ metadata }: KubernetesObject) =>
      routeInformer.lister
        .list(metadata.namespace)
        .filter(({ spec, status }) =>
          [...(spec.traffic ?? []), ...(status?.traffic ?? [])].some((target) => target[field] === metadata.name),
        )
        .map(keyOf);

  addReconciler(serving, 'route-controller', routes, async (route, run) => {
    const resolved = resolveTraffic(route, configurationInformer.lister, revisionInformer.lister);
    const targets = Array.isArray(resolved) ? resolved : route.status?.traffic;
    await run.setStatus({
      fields: {
        url: address(route).url,
        address: targets && { url: `http://${serviceHost(route.metadata.name, route.metadata.namespace)}` },
        traffic: targets?.map((target) => (target.tag ? { ...target, url: address(route, target.tag).url } : target)),
      },
      dependents: {
        AllTrafficAssigned: Array.isArray(resolved) ? satisfied : resolved,
        IngressReady: targets ? await expose(route, targets, run) : pending(),
        CertificateProvisioned: tlsNotEnabled,
      },
    });
  })
    .watch(configurationInformer, referringRoutes('configurationName'))
    .watch(revisionInformer, referringRoutes('revisionName'))
    .watch(ingressInformer, ownerKey(routes))
    .watch(serviceInformer, ownerKey(routes));
}
