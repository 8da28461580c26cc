// Splits a Service into a Configuration and a Route, and summarizes their status.

import { isFailed, isObserved, pending } from '../api/conditions.ts';
import { labelKeys } from '../api/names.ts';
import { configurations, knativeServices, routes } from '../api/resources.ts';
import { addReconciler, childMetadata, readinessOf, type ServingContext } from './reconciler.ts';

const outOfDate = (kind: string) =>
  pending('OutOfDate', `The ${kind} is still working to reflect the latest desired specification.`);

export function addServiceController(serving: ServingContext): void {
  const configurationInformer = serving.informers.of(configurations);
  const routeInformer = serving.informers.of(routes);

  addReconciler(serving, 'service-controller', knativeServices, async (service, { ensure, setStatus }) => {
    const { name, uid = '' } = service.metadata;
    const { template, traffic = [{ latestRevision: true, percent: 100 }] } = service.spec;
    const labels = { [labelKeys.service]: name };
    const configuration = await ensure(
      configurationInformer,
      { metadata: childMetadata(service, { ...labels, [labelKeys.serviceUid]: uid }), spec: { template } },
      { condition: 'ConfigurationsReady' },
    );
    const { latestCreatedRevisionName, latestReadyRevisionName } = configuration.status ?? {};
    const latest = { latestCreatedRevisionName, latestReadyRevisionName };
    const ConfigurationsReady = readinessOf(configuration, outOfDate('Configuration'));
    // A name chosen by the user may belong to a different Revision, which must not receive the traffic.
    const chosenName = template.metadata?.name;
    const nameMayBeTaken =
      !isObserved(configuration) || (isFailed(configuration) && latestCreatedRevisionName !== chosenName);
    if (chosenName && nameMayBeTaken)
      return setStatus({ fields: latest, dependents: { ConfigurationsReady, RoutesReady: outOfDate('Route') } });

    const targets = traffic.map((target) => (target.revisionName ? target : { ...target, configurationName: name }));
    const route = await ensure(
      routeInformer,
      { metadata: childMetadata(service, labels), spec: { traffic: targets } },
      { condition: 'RoutesReady' },
    );
    const { url, address, traffic: assigned } = route.status ?? {};
    let RoutesReady = readinessOf(route, outOfDate('Route'));
    const migrated = traffic.every(
      ({ revisionName }, i) => assigned?.[i]?.revisionName === (revisionName || latestReadyRevisionName),
    );
    if (RoutesReady.status === 'True' && !migrated)
      RoutesReady = pending('TrafficNotMigrated', 'Traffic is not yet migrated to the latest revision.');
    await setStatus({
      fields: { ...latest, url, address, traffic: assigned },
      dependents: { ConfigurationsReady, RoutesReady },
    });
  })
    .watch(configurationInformer)
    .watch(routeInformer);
}
