// A stand-in for Gateway API's echo-basic: it describes each request, and the pod that received it, in JSON.

import { sleep } from '../../base/env/clock.ts';
import { parseDuration } from '../../base/lib/go-duration.ts';
import { forEachChunk, isStream } from '../../base/lib/http/body.ts';
import {
  HttpHeaders,
  type HttpResponse,
  jsonResponse,
  pathOf,
  queryOf,
  textResponse,
} from '../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../base/lib/http/server.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../addon.ts';
import { asGoHeaders } from './shared/headers.ts';

const statusPath = /^\/status\/(?<status>\d{3})$/;
/** Splits a header into its name and value. */
const atFirstColon = /:\s*(.*)/;

export const runEcho: Program = async (_, host) => {
  for (const name of ['GRPC_ECHO_SERVER', 'TLS_SERVER_CERT', 'H2C_PORT'])
    if (host.env[name]) host.log(`Warning: ${name} is ignored: Drydock's echo-basic serves only plain HTTP/1.1`);
  const port = host.env.HTTP_PORT || '3000';
  host.log(`Starting server, listening on port ${port} (http)`);
  await serveHttp(host, Number(port), (request) => {
    const path = pathOf(request);
    if (path === '/health') return textResponse(200, 'OK');
    if (path.startsWith('/status/')) {
      const { status = '400' } = statusPath.exec(request.target)?.groups ?? {};
      return textResponse(Number(status));
    }
    return echo(host, port, request);
  });
};

async function echo(host: ContainerHost, httpPort: string, request: ServerRequest): Promise<HttpResponse> {
  const { target, headers, body, info, signal } = request;
  host.log(`Echoing back request made to ${target} to client (${info.source.ip}:${info.source.port})`);
  if (isStream(body)) await forEachChunk(body, async () => {}, signal);
  const delayText = queryOf(request).get('delay') || '0';
  const delay = parseDuration(delayText);
  if (delay === undefined) return jsonResponse(500, { message: `time: invalid duration ${JSON.stringify(delayText)}` });
  if (delay > 0) await sleep(host.clock, delay, signal);
  const description = {
    path: target,
    host: headers.get('host') ?? '',
    method: request.method,
    proto: request.version,
    headers: { ...asGoHeaders(headers), Host: undefined },
    httpPort,
    namespace: host.env.NAMESPACE ?? '',
    ingress: host.env.INGRESS_NAME ?? '',
    service: host.env.SERVICE_NAME ?? '',
    pod: host.env.POD_NAME ?? '',
  };
  return { status: 200, headers: responseHeaders(headers), body: JSON.stringify(description, null, 1) };
}

/** Includes those requested with `X-Echo-Set-Header: name:value,name:value`. */
function responseHeaders(request: HttpHeaders): HttpHeaders {
  const headers = new HttpHeaders();
  for (const field of request.get('x-echo-set-header')?.split(',') ?? []) {
    const [name, value = ''] = field.trim().split(atFirstColon);
    if (name) headers.set(name, [...headers.getAll(name), value].join(','));
  }
  headers.set('content-type', 'application/json');
  headers.set('x-content-type-options', 'nosniff');
  return headers;
}
