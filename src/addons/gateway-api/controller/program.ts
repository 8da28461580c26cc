// The gateway controller's pod. There is no leader election: a proxy may connect to any replica, so each computes all
// configurations. Their writes are idempotent.

import type { Program } from '../../addon.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { serveWebhooks } from '../../shared/webhook.ts';
import { backendTlsPolicies, type Gateway, gateways, httpRoutes } from '../api.ts';
import { componentName, controllerName, webhookPort } from '../names.ts';
import { watchSnapshot } from './cache.ts';
import { addClassController } from './class-controller.ts';
import { startDataPlane } from './data-plane.ts';
import { allKeys } from './dependencies.ts';
import { addGatewayController } from './gateway-controller.ts';
import { addRouteController } from './route-controller.ts';
import { gatewayWarnings } from './warnings.ts';

export const runGatewayController: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: componentName, leaderElection: false }, async (addon) => {
    const policies = addon.informers.of(backendTlsPolicies);
    const takeSnapshot = watchSnapshot(addon.informers, controllerName, policies);
    addClassController(addon, controllerName);
    const dataPlane = await startDataPlane(addon, takeSnapshot, (key) => queue.add(key));
    const { queue } = addGatewayController(addon, dataPlane).watch(policies, allKeys(addon.informers, gateways));
    addRouteController(addon, takeSnapshot).watch(policies, allKeys(addon.informers, httpRoutes));
    await serveWebhooks(host, webhookPort, {
      '/gateways': async ({ object }) => ({ warnings: await gatewayWarnings(addon.client, object as Gateway) }),
    });
  });
