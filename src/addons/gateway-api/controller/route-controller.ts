// Reports in each HTTPRoute's status whether its parents accept it and its backends resolve.

import type { RouteOutcome } from '../../../base/env/intent.ts';
import { formatTime } from '../../../kubernetes/api/time.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import { keyOf, namespaces, referenceTo, services } from '../../../kubernetes/client/index.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import {
  gatewayClasses,
  gateways,
  type HTTPRoute,
  httpRoutes,
  type RouteParentStatus,
  referenceGrants,
} from '../api.ts';
import { targetKey } from '../model/references.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { gatewayDecisions, routeParents } from '../model/status.ts';
import { gatewayKeysOf, isIn, isTrustedBy, usesService } from './dependencies.ts';

function outcome({ parentRef, conditions }: RouteParentStatus): RouteOutcome {
  const parent = `${parentRef.kind} ${parentRef.name}`;
  const failed = conditions.find(({ status }) => status === 'False');
  if (!failed) return { parent };
  return { parent, failed: { type: failed.type, reason: failed.reason } };
}

export function addRouteController(
  { env, client, informers, controller }: AddonContext,
  takeSnapshot: () => Snapshot,
  decide = gatewayDecisions,
) {
  const informer = informers.of(httpRoutes);
  const routesThat = (test: (route: HTTPRoute) => boolean) => informer.lister.list().filter(test).map(keyOf);

  return controller('httproute-controller', async (key, context) => {
    const route = informer.lister.getByKey(key);
    if (!route) return;
    const snapshot = takeSnapshot();
    const parents = routeParents(snapshot, route, decide(snapshot, route), formatTime(env.clock.now()));
    if (semanticEqual(parents, route.status?.parents)) return;
    const own = parents.filter(({ controllerName }) => controllerName === snapshot.controllerName);
    const problems = own
      .flatMap(({ conditions }) => conditions)
      .filter(({ status }) => status === 'False')
      .map(({ message }) => message);
    await context.plan({
      subject: referenceTo(route),
      saw: {
        parents: (route.spec.parentRefs ?? []).map((parent) => targetKey(parent, route)),
        ...(problems.length > 0 && { problems }),
      },
      intent: { type: 'reportRoute', outcomes: own.map(outcome) },
    });
    await client.updateStatus(httpRoutes, { ...route, status: { parents } }, context);
  })
    .watch(informer)
    .watch(informers.of(gateways), (gateway) => routesThat((route) => gatewayKeysOf(route).includes(keyOf(gateway))))
    .watch(informers.of(gatewayClasses), () => informer.lister.list().map(keyOf))
    .watch(informers.of(services), (service) => routesThat(usesService(keyOf(service))))
    .watch(informers.of(referenceGrants), (grant) => routesThat(isTrustedBy(grant)))
    .watch(informers.of(namespaces), (namespace) => routesThat(isIn(namespace)));
}
