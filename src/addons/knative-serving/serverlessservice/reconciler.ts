// Points a Revision's public Service at the activators (Proxy mode) or at its pods (Serve mode).
// Upstream: pkg/reconciler/serverlessservice.

import type { EndpointAddress } from '../../../kubernetes/api/generated/types.ts';
import { hashOf } from '../../../kubernetes/client/equality.ts';
import { deployments, keyOf, type ReconcileContext, services } from '../../../kubernetes/client/index.ts';
import { ensureOwned, ensureStatus, NotOwnedError } from '../../shared/owned.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { failed, nextConditions, pending, satisfied } from '../api/conditions.ts';
import { labelKeys } from '../api/names.ts';
import { serverlessServices } from '../api/resources.ts';
import type { ServerlessService } from '../api/types.ts';
import { queueMetricsPort, servingPort } from '../queue/protocol.ts';
import {
  addressesOf,
  privateServiceName,
  revisionEndpoints,
  revisionKeys,
  sksLabel,
  systemEndpoints,
} from './endpoints.ts';

const httpPort = { name: 'http', port: 80, targetPort: servingPort };
const metricsPort = { name: 'http-autometric', port: queueMetricsPort, targetPort: queueMetricsPort };
const allocatedFields = ['clusterIP', 'clusterIPs'];
const notOwnedRetryMs = 10_000;

/** Rendezvous hashing, so that a Revision mostly keeps its activators when others come and go. */
function subsetOf(activators: EndpointAddress[], sks: ServerlessService): EndpointAddress[] {
  const rank = ({ ip }: EndpointAddress) => Number.parseInt(hashOf([ip, keyOf(sks)]), 16);
  const chosen = [...activators].sort((a, b) => rank(a) - rank(b)).slice(0, sks.spec.numActivators || undefined);
  return activators.filter((address) => chosen.includes(address));
}

export function addServerlessServiceController({ env, client, informers, controller }: AddonContext): void {
  const sksInformer = informers.of(serverlessServices);
  const serviceInformer = informers.of(services, { labelSelector: sksLabel });
  const deploymentInformer = informers.of(deployments, { labelSelector: labelKeys.revision });
  const endpointsInformer = revisionEndpoints(informers);
  const activatorInformer = systemEndpoints(informers, 'activator-service');

  async function ensureServices(context: ReconcileContext, sks: ServerlessService, selector: Record<string, string>) {
    const { namespace, name, labels } = sks.metadata;
    const privateName = privateServiceName(name);
    const metadata = (type: 'Public' | 'Private') => ({
      namespace,
      name: type === 'Public' ? name : privateName,
      labels: { ...labels, [sksLabel]: name, 'networking.internal.knative.dev/serviceType': type },
    });
    for (const service of [
      { metadata: metadata('Private'), spec: { selector, ports: [httpPort, metricsPort] } },
      { metadata: metadata('Public'), spec: { ports: [httpPort] } },
    ])
      await ensureOwned(client, context, sks, serviceInformer, service, allocatedFields);

    const pods = addressesOf(endpointsInformer.lister.get(namespace, privateName));
    const activators = addressesOf(activatorInformer.lister.list()[0]);
    // Each mode falls back to the other if it has no endpoints.
    const proxying = activators.length > 0 && (sks.spec.mode === 'Proxy' || pods.length === 0);
    const addresses = proxying ? subsetOf(activators, sks) : pods;
    const subsets = addresses.length > 0 ? [{ addresses, ports: [{ name: httpPort.name, port: servingPort }] }] : [];
    await ensureOwned(client, context, sks, endpointsInformer, { metadata: metadata('Public'), subsets });

    const populated = pods.length > 0 ? satisfied : pending('NoHealthyBackends', 'K8s Service is not ready');
    const reason = 'ActivatorEndpointsPopulated';
    const backed = proxying
      ? { ...satisfied, reason, message: 'Revision is backed by Activator' }
      : failed(reason, 'Revision is not backed by Activator');
    return {
      serviceName: name,
      privateServiceName: privateName,
      conditions: nextConditions(sks, env.clock.now(), { EndpointsPopulated: populated }, { [reason]: backed }),
    };
  }

  controller('serverlessservice-controller', async (key, context) => {
    const sks = sksInformer.lister.getByKey(key);
    if (!sks || sks.metadata.deletionTimestamp) return {};
    const selector = deploymentInformer.lister.get(sks.metadata.namespace, sks.spec.objectRef.name)?.spec?.selector
      .matchLabels;
    if (!selector) return {};
    const status = await ensureServices(context, sks, selector).catch((error) => {
      if (!(error instanceof NotOwnedError)) throw error;
      return {
        conditions: nextConditions(sks, env.clock.now(), { EndpointsPopulated: failed('NotOwned', error.message) }),
      };
    });
    await ensureStatus(client, context, serverlessServices, sks, {
      ...status,
      observedGeneration: sks.metadata.generation,
    });
    // The conflicting object is not watched.
    return 'serviceName' in status ? {} : { requeueAfterMs: notOwnedRetryMs };
  })
    .watch(sksInformer)
    .watch(serviceInformer, revisionKeys)
    .watch(endpointsInformer, revisionKeys)
    .watch(deploymentInformer, (deployment) =>
      revisionKeys(deployment).filter((key) => !sksInformer.lister.getByKey(key)?.status),
    )
    .watch(activatorInformer, () => sksInformer.lister.list().map(keyOf));
}
