// Runs the probes and lifecycle hooks that injection redirected to port 15020. The kubelet has no mesh certificate, so
// it could not reach the application's own port under STRICT mutual TLS.
// There is no timeout here: the kubelet measures it in container time, and disconnects when it stops waiting.

import { messageOf } from '../../../base/lib/errors.ts';
import { readBytes } from '../../../base/lib/http/body.ts';
import { HttpClient } from '../../../base/lib/http/client.ts';
import { HttpHeaders, pathOf, textResponse } from '../../../base/lib/http/message.ts';
import type { HttpHandler, ServerRequest } from '../../../base/lib/http/server.ts';
import { connectTls } from '../../../base/lib/tls/index.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { ProxyContext } from './hooks.ts';
import { Socket } from './socket.ts';
import { inboundSource } from './transport.ts';

const maxBodyBytes = 10 * 1024;
const outsideVisibleAscii = /[^\x21-\x7e]+/g;

interface HttpGet {
  path?: string;
  port: number;
  scheme?: string;
  httpHeaders?: { name: string; value: string }[];
}

interface Prober {
  httpGet?: HttpGet;
  tcpSocket?: { port: number };
}

export function appProbeHandler({ env, host }: ProxyContext): HttpHandler {
  const probers: Record<string, Prober> = JSON.parse(host.env.ISTIO_KUBE_APP_PROBERS || '{}');
  const dial: ContainerHost['dial'] = (ip, port, options) => host.dial(ip, port, { ...options, source: inboundSource });
  const dialTls: typeof dial = async (ip, port, options) =>
    connectTls(await dial(ip, port, options), { ...options, now: env.clock.now(), verify: 'none' });

  async function get(
    { path = '/', port, scheme, httpHeaders = [] }: HttpGet,
    request: ServerRequest,
    signal: AbortSignal,
  ) {
    const headers = new HttpHeaders(httpHeaders.map(({ name, value }) => [name, value] as const));
    for (const name of ['user-agent', 'accept']) {
      const value = request.headers.get(name);
      if (value && !headers.has(name)) headers.set(name, value);
    }
    headers.set('connection', 'close');
    const client = new HttpClient({ clock: host.clock, dial: scheme === 'HTTPS' ? dialTls : dial });
    const absolutePath = path.startsWith('/') ? path : `/${path}`;
    const target = absolutePath.replace(outsideVisibleAscii, encodeURI);
    const response = await client.request({ ip: host.pod.ip, port }, { target, headers, signal });
    await readBytes(response, maxBodyBytes).catch(() => {}); // only the status counts
    const isRedirect = response.status >= 300 && response.status < 400;
    return textResponse(isRedirect ? 200 : response.status);
  }

  return async (request) => {
    const { httpGet, tcpSocket } = probers[pathOf(request)] ?? {};
    const port = (httpGet ?? tcpSocket)?.port;
    if (!port) return textResponse(400, `app prober config does not exist for ${pathOf(request)}\n`);
    if (host.isSimulated?.(port)) return textResponse(200);
    const { signal } = request;
    try {
      if (httpGet) return await get(httpGet, request, signal);
      await new Socket(await dial(host.pod.ip, port, { signal })).close();
      return textResponse(200);
    } catch (error) {
      host.log(`Request to probe app failed: ${messageOf(error)}, original URL path = ${pathOf(request)}`);
      return textResponse(500);
    }
  };
}
