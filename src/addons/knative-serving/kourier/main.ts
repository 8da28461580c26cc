// The program of the net-kourier-controller pod. An Ingress becomes ready when its backends have endpoints and every
// gateway pod has confirmed the configuration.

import { loadModule } from '../../../base/env/load-module.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import {
  endpointSlices,
  keyOf,
  namespacedKey,
  type ReconcileContext,
  secrets,
  services,
} from '../../../kubernetes/client/index.ts';
import type { Program } from '../../addon.ts';
import { serveProxyConfigs } from '../../routing/config-server.ts';
import type { ProxyConfig } from '../../routing/model.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { isReady, pending, type State, satisfied } from '../api/conditions.ts';
import { annotationKeys, gateway, gatewayNamespace, ingressClass } from '../api/names.ts';
import { knativeIngresses } from '../api/resources.ts';
import type { KnativeIngress } from '../api/types.ts';
import { labelKey, writeStatus } from '../reconciler/reconciler.ts';
import { translate } from './translate.ts';

const identity = { namespace: gatewayNamespace, name: gateway.name };
/** All Ingresses make up one configuration, so the queue has one key. */
const key = namespacedKey(gatewayNamespace, gateway.name);
const serviceKey = labelKey('kubernetes.io/service-name');

const loadBalancers = {
  publicLoadBalancer: { ingress: [{ domainInternal: gateway.publicHost }] },
  privateLoadBalancer: { ingress: [{ domainInternal: gateway.internalHost }] },
};

function conditionsOf(ingress: KnativeIngress, problem: State | undefined, applied: boolean) {
  const waiting = pending('Uninitialized', 'Waiting for load balancer to be ready');
  if (problem?.status === 'False') return { NetworkConfigured: problem, LoadBalancerReady: waiting };
  // Endpoints change as Revisions scale, which must not make a ready Ingress unready.
  const current = problem ?? (applied ? satisfied : waiting);
  const LoadBalancerReady = isReady(ingress) ? satisfied : current;
  return { NetworkConfigured: satisfied, LoadBalancerReady };
}

export const runKourier: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'net-kourier-controller' }, async (addon) => {
    const { informers } = addon;
    const ingressInformer = informers.of(knativeIngresses);
    const serviceInformer = informers.of(services);
    const secretInformer = informers.of(secrets);
    const sliceInformer = informers.of(endpointSlices);
    sliceInformer.addIndex('service', serviceKey);
    ingressInformer.addIndex('uses', ({ spec }) => [
      ...(spec?.rules ?? [])
        .flatMap(({ http }) => http?.paths ?? [])
        .flatMap(({ splits }) => splits.map((split) => namespacedKey(split.serviceNamespace, split.serviceName))),
      ...(spec?.tls ?? []).map((entry) => namespacedKey(entry.secretNamespace, entry.secretName)),
    ]);
    let published: ProxyConfig | undefined;

    async function reconcile(_: string, context: ReconcileContext): Promise<void> {
      const ingresses = ingressInformer.lister
        .list()
        .filter(({ metadata }) => metadata.annotations?.[annotationKeys.ingressClass] === ingressClass);
      const tls = ingresses.some(({ spec }) => spec?.tls?.length)
        ? await loadModule(() => import('../../../base/lib/tls/index.ts'))
        : undefined;
      const { config, problems } = translate({
        ingresses,
        services: serviceInformer.lister,
        slicesOf: (service) => sliceInformer.lister.byIndex('service', keyOf(service)),
        keyPair(namespace, name) {
          const secret = secretInformer.lister.get(namespace, name);
          if (!secret) return { ok: false, error: 'not found' };
          const certificate = atob(secret.data?.['tls.crt'] ?? '');
          const privateKey = atob(secret.data?.['tls.key'] ?? '');
          const error = tls?.keyPairError({ cert: certificate, key: privateKey });
          if (error !== undefined) return { ok: false, error };
          return { ok: true, value: { certificate, privateKey } };
        },
      });
      if (!semanticEqual(config, published)) {
        await context.plan({
          subject: { apiVersion: 'apps/v1', kind: 'Deployment', ...identity },
          saw: { ingresses: ingresses.length, backends: config.clusters.length },
          intent: {
            type: 'updateGateway',
            part: semanticEqual(config.listeners, published?.listeners) ? 'endpoints' : 'routes',
          },
        });
        configs.set(gateway.name, identity, config);
        published = config;
      }
      for (const ingress of ingresses) {
        const dependents = conditionsOf(ingress, problems.get(ingress), configs.isApplied(gateway.name));
        await writeStatus(addon, context, knativeIngresses, ingress, { fields: loadBalancers, dependents });
      }
    }

    const ifUsed = (name = '') => (ingressInformer.lister.byIndex('uses', name).length ? [key] : []);
    const { queue } = addon
      .controller('kourier-controller', reconcile)
      .watch(ingressInformer, () => [key])
      .watch(serviceInformer, (service) => ifUsed(keyOf(service)))
      .watch(secretInformer, (secret) => ifUsed(keyOf(secret)))
      .watch(sliceInformer, (slice) => ifUsed(serviceKey(slice)[0]));
    const configs = await serveProxyConfigs(host, addon.client, () => queue.add(key));
    queue.add(key);
  });
