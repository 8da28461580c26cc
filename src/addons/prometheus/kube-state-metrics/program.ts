// kube-state-metrics: serves the state of API objects as metrics, rendered from informer caches on each scrape.

import { expositionType } from '../../../base/lib/exposition.ts';
import { pathOf, textResponse } from '../../../base/lib/http/message.ts';
import { serveHttp } from '../../../base/lib/http/server.ts';
import type { Program } from '../../addon.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { exportedResources } from './families.ts';
import { metricsPort } from './manifests.ts';

export const run: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'kube-state-metrics' }, ({ informers, beforeReady }) => {
    const renderers = exportedResources.map((exported) => exported.watch(informers));
    // A scrape before the caches have synced would report objects as absent.
    beforeReady(() =>
      serveHttp(host, metricsPort, (request) => {
        const path = pathOf(request);
        if (path === '/healthz' || path === '/livez') return textResponse(200, 'OK');
        if (path !== '/metrics') return textResponse(404, '404 page not found');
        return textResponse(200, renderers.map((render) => render()).join(''), { 'content-type': expositionType });
      }),
    );
  });
