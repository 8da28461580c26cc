// A small web server as a hosted program, whose ContainerHost the tests can use.

import type { Addon, Program } from '../../../src/addons/addon.ts';
import { sleep } from '../../../src/base/env/clock.ts';
import { readText } from '../../../src/base/lib/http/body.ts';
import { pathOf, queryOf, textResponse } from '../../../src/base/lib/http/message.ts';
import { serveHttp } from '../../../src/base/lib/http/server.ts';
import type { ContainerHost } from '../../../src/kubernetes/cri/hosted-container.ts';

export const image = 'example.test/server';

export function testServers() {
  const hosts = new Map<string, ContainerHost>();
  const requests: { method: string; headers: Record<string, string>; body: string; sourcePort: number }[] = [];
  const program: Program = async (_, host) => {
    if (host.env.FAIL) throw new Error(host.env.FAIL);
    hosts.set(host.pod.name, host);
    await serveHttp(host, 8080, async (request) => {
      if (pathOf(request) === '/healthz') return textResponse(Number((await host.read('/tmp/health')) ?? 200));
      const { method, headers, info } = request;
      requests.push({
        method,
        headers: Object.fromEntries(headers),
        body: await readText(request),
        sourcePort: info.source.port,
      });
      const query = queryOf(request);
      await sleep(host.clock, Number(query.get('sleep')));
      const location = pathOf(request) === '/loop' ? '/loop' : query.get('location');
      return location
        ? textResponse(302, '', { location })
        : textResponse(Number(query.get('status') ?? 200), host.pod.name);
    });
  };
  const programs: Addon['programs'] = { server: { images: [image], load: async () => program } };
  return { hosts, requests, programs };
}

export const serverPod = (name: string, nodeName: string, container: object = {}, spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name.replace(/-\d$/, '') } },
  spec: { nodeName, containers: [{ name: 'server', image: `${image}:v1`, ...container }], ...spec },
});
