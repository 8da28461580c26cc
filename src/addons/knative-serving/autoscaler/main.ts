// The autoscaler pod: the PodAutoscaler and ServerlessService controllers, and a port that takes the activators'
// statistics and serves each Revision's history. Upstream: cmd/autoscaler and cmd/autoscaler-hpa.

import { readJson } from '../../../base/lib/http/body.ts';
import { type HttpRequest, jsonResponse, pathOf, queryOf, textResponse } from '../../../base/lib/http/message.ts';
import { serveHttp } from '../../../base/lib/http/server.ts';
import type { Program } from '../../addon.ts';
import { runControllers } from '../../shared/run-controllers.ts';
import { autoscalerPort, isStat, type StatMessage, statsPath } from '../queue/protocol.ts';
import { addServerlessServiceController } from '../serverlessservice/reconciler.ts';
import { baseReconciler } from './base-reconciler.ts';
import { addHpaController } from './hpa.ts';
import { addKpaController } from './kpa.ts';

const filters = ['namespace', 'service', 'revision'] as const;
const maxMessageBytes = 4096;

export const runAutoscaler: Program = (env, host, apiServer) =>
  runControllers(env, host, apiServer, { name: 'autoscaler' }, (context) => {
    const base = baseReconciler(context);
    const scalers = addKpaController(context, base);
    addHpaController(context, base);
    addServerlessServiceController(context);
    let leading = false;
    context.whileLeading(async () => {
      leading = true;
    });

    async function handle(request: HttpRequest) {
      switch (`${request.method} ${pathOf(request)}`) {
        case `POST ${statsPath}`: {
          const message = await readJson<StatMessage>(request, maxMessageBytes);
          if (!isStat(message)) return textResponse(400, 'concurrency and rps must be non-negative numbers\n');
          scalers.get(message.revision)?.receive(String(message.pod), message);
          return textResponse(204);
        }
        case 'GET /revisions': {
          if (!leading) return textResponse(503, 'this autoscaler replica is not the leader\n');
          const query = queryOf(request);
          const since = Number(query.get('since')) || 0;
          const activeFilters = filters.filter((name) => query.has(name));
          const reports = [...scalers.values()]
            .map((scaler) => scaler.report(since))
            .filter((report) => activeFilters.every((name) => query.get(name) === report[name]));
          return jsonResponse(200, reports);
        }
        default:
          return textResponse(404, '404 page not found\n');
      }
    }
    context.beforeReady(() => serveHttp(host, autoscalerPort, handle));
  });
