// Deploys Gateways of the class "istio" and writes statuses, with the controllers of the gateway-api add-on.

import { keyPairError } from '../../../../base/lib/tls/index.ts';
import { addonLabel } from '../../../../kubernetes/api/addon-state.ts';
import { formatTime } from '../../../../kubernetes/api/time.ts';
import {
  configMaps,
  ignoreAlreadyExists,
  keyOf,
  namespaces,
  type Resource,
  referenceTo,
  secrets,
} from '../../../../kubernetes/client/index.ts';
import {
  backendTlsPolicies,
  type Gateway,
  gatewayClasses,
  gateways,
  httpRoutes,
  referenceGrants,
} from '../../../gateway-api/api.ts';
import { watchSnapshot } from '../../../gateway-api/controller/cache.ts';
import { allKeys } from '../../../gateway-api/controller/dependencies.ts';
import { addGatewayController } from '../../../gateway-api/controller/gateway-controller.ts';
import { addRouteController } from '../../../gateway-api/controller/route-controller.ts';
import { isProblem, type Problem, type ProxySnapshot } from '../../../gateway-api/model/snapshot.ts';
import { classConditions, gatewayDecisions } from '../../../gateway-api/model/status.ts';
import { istioClass } from '../../../gateway-api/names.ts';
import { manifest } from '../../../shared/manifests.ts';
import { ensureStatus } from '../../../shared/owned.ts';
import type { AddonContext } from '../../../shared/run-controllers.ts';
import type { MeshConfig } from '../../api/index.ts';
import { clientCa } from '../../model/gateway/client-ca.ts';
import { addressProblem, manualService } from '../../model/gateway/gateway-api.ts';
import { serviceDecisions } from '../../model/gateway/http-routes.ts';
import { reservedPorts } from '../../model/gateway/servers.ts';
import { managedBy, proxyObjects, readParameters } from './proxy-objects.ts';

function addClassController({ env, client, informers, controller }: AddonContext): void {
  const { name, controllerName } = istioClass;
  const classInformer = informers.of(gatewayClasses);
  const gatewayInformer = informers.of(gateways);
  const isInUse = () => gatewayInformer.lister.list().some(({ spec }) => spec.gatewayClassName === name);
  let hasExisted = false;
  controller('gatewayclass-controller', async (key, context) => {
    const found = classInformer.lister.getByKey(key);
    if (found?.spec.controllerName === controllerName)
      await ensureStatus(client, context, gatewayClasses, found, {
        conditions: classConditions(found, formatTime(env.clock.now())),
      });
    if (key !== name) return;
    // Recreating an unused class would keep the gateway-api add-on from being removed.
    if (!found && (!hasExisted || isInUse())) {
      const desired = {
        metadata: { name, labels: { [addonLabel]: 'istio' } },
        spec: { controllerName, description: 'The default Istio GatewayClass' },
      };
      await context.plan({
        subject: referenceTo(manifest(gatewayClasses, desired)),
        intent: { type: 'create', kind: 'GatewayClass', name },
      });
      await client.create(gatewayClasses, desired, context).catch(ignoreAlreadyExists);
    }
    hasExisted = true;
  })
    .watch(classInformer)
    .watch(gatewayInformer, ({ spec }) => [spec.gatewayClassName])
    .queue.add(name);
}

/** `inputs` are the informers that the proxies' configuration depends on, beyond those of Istio's own API. */
export function addGatewayApiControllers(context: AddonContext, mesh: () => MeshConfig, hasTlsPolicies: boolean) {
  const { informers, recorder } = context;
  const policies = hasTlsPolicies ? informers.of(backendTlsPolicies) : undefined;
  const takeSnapshot = watchSnapshot(informers, istioClass.controllerName, policies);
  const { lister } = informers.of(configMaps);
  const parametersOf = (gateway: Gateway) => readParameters(lister.list(), gateway);

  function parametersProblem(gateway: Gateway): Problem | undefined {
    const parameters = parametersOf(gateway);
    return isProblem(parameters) ? parameters : undefined;
  }

  function snapshot(): ProxySnapshot {
    const objects = takeSnapshot();
    return {
      ...objects,
      reservedPorts,
      keyPairError,
      clientCa: (gateway, listener) => clientCa(objects, lister.list(), gateway, listener),
      infrastructureProblem: (gateway) => addressProblem(gateway) ?? parametersProblem(gateway),
    };
  }

  /** The keys of the Gateways that may refer to a ConfigMap or Secret. */
  const configurable = () =>
    informers
      .of(gateways)
      .lister.list()
      .filter(({ spec }) => spec.infrastructure?.parametersRef || spec.listeners.some(({ tls }) => tls))
      .map(keyOf);
  addClassController(context);
  const gatewayController = addGatewayController(context, {
    managedBy,
    manualService,
    snapshotFor: snapshot,
    proxyObjects(gateway, listeners) {
      const parameters = parametersOf(gateway);
      if (isProblem(parameters)) return proxyObjects(gateway, listeners, mesh(), {});
      for (const key of parameters.ignored)
        recorder.event(
          gateway,
          'Warning',
          'IgnoredParameter',
          `The parameter ${key} has no effect: create that object yourself`,
        );
      return proxyObjects(gateway, listeners, mesh(), parameters.patches);
    },
  })
    .watch(informers.of(configMaps), configurable)
    .watch(informers.of(secrets), configurable);
  const routeController = addRouteController(context, takeSnapshot, (objects, route) => [
    ...gatewayDecisions(objects, route),
    ...serviceDecisions(objects, route),
  ]);

  const inputs: Resource[] = [gatewayClasses, gateways, httpRoutes, referenceGrants, namespaces, configMaps];
  if (policies) {
    gatewayController.watch(policies, allKeys(informers, gateways));
    routeController.watch(policies, allKeys(informers, httpRoutes));
    inputs.push(backendTlsPolicies);
  }
  return { snapshot, inputs: inputs.map((resource) => informers.of(resource)) };
}
