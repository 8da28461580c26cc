// A stand-in for Istio's helloworld: /hello names its version and pod.

import { pathOf, textResponse } from '../../base/lib/http/message.ts';
import { serveHttp } from '../../base/lib/http/server.ts';
import type { Program } from '../addon.ts';

const port = 5000;

export const helloWorldProgram =
  (imageVersion: string): Program =>
  async (_, host) => {
    const { SERVICE_VERSION: version = imageVersion, HOSTNAME: instance } = host.env;
    await serveHttp(host, port, (request) => {
      const path = pathOf(request);
      if (path === '/hello') return textResponse(200, `Hello version: ${version}, instance: ${instance}\n`);
      return path === '/health' ? textResponse(200, 'healthy\n') : textResponse(404, 'Not found: try /hello\n');
    });
    host.log(`Listening on port ${port}`);
  };
