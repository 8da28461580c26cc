// The program of the istiod pod. Every replica computes all configurations and serves the proxies connected to it.

import { jsonResponse, pathOf, textResponse } from '../../../base/lib/http/message.ts';
import { type HttpHandler, serveHttp } from '../../../base/lib/http/server.ts';
import type { Program } from '../../addon.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { istiodPorts, syncStatusPath } from '../api/index.ts';
import { http10Path } from '../api/names.ts';
import { certificatePath, startIstiodSecurity } from '../security/istiod.ts';
import { serveIstioWebhooks } from '../webhooks.ts';
import { DiscoveryServer } from './discovery-server.ts';
import { warnOfHttp10 } from './http10.ts';
import { watchMeshConfig } from './mesh-watcher.ts';
import { startPushController } from './push-controller.ts';

export const runIstiod: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'istiod', leaderElection: false }, async (context) => {
    const mesh = watchMeshConfig(context);
    const discovery = new DiscoveryServer(context);
    const security = startIstiodSecurity(context, {
      mesh: mesh.current,
      onChange: () => push('The keys of a JWT issuer changed'),
    });
    const push = startPushController(context, { mesh, discovery, securityConfigFor: security.configFor });
    serveIstioWebhooks(context, mesh.current);

    const serveProxies: HttpHandler = async (request) => {
      if (pathOf(request) === http10Path) return warnOfHttp10(context, await discovery.podOf(request), request);
      return pathOf(request) === certificatePath
        ? security.signCertificate(request, (await discovery.authenticate(request)).username)
        : discovery.handle(request);
    };
    const serveMonitoring: HttpHandler = (request) =>
      pathOf(request) === syncStatusPath
        ? jsonResponse(200, discovery.syncStatus())
        : textResponse(404, '404 page not found\n');
    context.beforeReady(() => serveHttp(host, istiodPorts.discovery, serveProxies, { wrap: security.wrap }));
    context.beforeReady(() => serveHttp(host, istiodPorts.monitoring, serveMonitoring));
  });
