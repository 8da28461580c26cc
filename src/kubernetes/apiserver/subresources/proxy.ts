// HTTP proxies into the cluster: nodes/proxy, pods/proxy and services/proxy (apimachinery/pkg/util/proxy,
// pkg/registry/core/service).

import { loadModule } from '../../../base/env/load-module.ts';
import { randomInt } from '../../../base/env/random.ts';
import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import { certificateHeader } from '../../api/endpoints/client-certificate.ts';
import { unwrap, viaKubectlProxy, visitorHeader, wrapCookies, wrappedHeaders } from '../../api/endpoints/visitor.ts';
import type { EndpointSlice, Node, Pod, Service } from '../../api/generated/types.ts';
import { newBadRequest, newServiceUnavailable } from '../../api/status.ts';
import type { Served } from '../registry/served.ts';
import { readBody } from '../request/body.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core, SpecialHandler } from '../server/core.ts';
import { dialFrom, startTls } from '../streams/dial.ts';
import { connectStream, kubeletPort, requestKubelet } from '../streams/kubelet.ts';
import { admitConnect } from './admission.ts';

/** Parses "https:web:http", "web:80" or "web". Throws BadRequest. */
function splitName(kind: string, text: string): { name: string; port: string; tls: boolean } {
  const parts = text.split(':');
  const [scheme = '', name, port = ''] = parts.length === 3 ? parts : ['', ...parts];
  if (!name || parts.length > 3 || !/^(https?)?$/.test(scheme))
    throw newBadRequest(`invalid ${kind} request ${JSON.stringify(text)}`);
  return { name, port, tls: scheme === 'https' };
}

// Hop-by-hop headers, and credentials that would let the backend impersonate the client or any other user.
const strippedHeaders = [
  'connection',
  'authorization',
  certificateHeader,
  'sec-websocket-protocol',
  'upgrade',
  'te',
  'trailer',
  'proxy-authorization',
  'content-length',
  'transfer-encoding',
  'traceparent',
  visitorHeader,
];

/** The request headers to forward to the backend. */
export function headersFor(request: Request): Headers {
  const headers = new Headers(request.headers);
  for (const name of strippedHeaders) headers.delete(name);
  return headers;
}

/** Runs admission on the proxied path. Returns the admitted path without its leading slash. */
async function admittedPath(core: Pick<Core, 'admission'>, context: RequestContext, served: Served): Promise<string> {
  const { rest, path } = context.info;
  const below = rest !== '' || path.endsWith('/') ? `/${rest}` : '';
  const options = await admitConnect<{ path?: string }>(core, context, served, below === '' ? {} : { path: below });
  return (options.path ?? '').replace(/^\//, '');
}

async function relay(
  core: Pick<Core, 'env'>,
  context: RequestContext,
  { node, address, port }: Omit<Endpoint, 'appProtocol'>,
  tls: boolean,
  path: string,
): Promise<Response> {
  const { request, url } = context;
  // Like a connection upgrade upstream: raw bytes are tunnelled between the client and the backend.
  if (request.headers.get('content-type') === channelStreamType)
    return connectStream(core, context, node, `/dial?host=${encodeURIComponent(address)}&port=${port}`);
  // A visitor is the page's curl or preview, to which the proxy is transparent (api/endpoints/visitor.ts).
  const isVisitor = request.headers.has(visitorHeader);
  const wrapped = new Map(unwrap(request.headers));
  const transparent = isVisitor && !wrapped.has(viaKubectlProxy[0]);
  const headers = headersFor(request);
  headers.set('host', `${address}:${port}`);
  if (!transparent) headers.set('x-forwarded-uri', url.pathname);
  for (const [name, value] of wrapped) if (wrappedHeaders.includes(name)) headers.set(name, value);
  const body = await readBody(request);
  try {
    const connection = await dialFrom(core, context, node, address, port);
    const response = await exchangeHttp(
      tls ? await startTls(core, connection, { verify: 'none' }) : connection,
      { method: request.method, path: `/${path}${url.search}`, headers, body },
      isVisitor ? wrapCookies : undefined,
    );
    const isHtml = /^text\/html\s*(;|$)/.test(response.headers.get('content-type') ?? '');
    if (transparent || !(isHtml || response.headers.has('location'))) return response;
    const { rewriteLinks } = await loadModule(() => import('./proxy-links.ts'));
    const prefixShape = context.info.namespace ? '/api/v1/namespaces/NS/KIND/NAME/proxy' : '/api/v1/nodes/NAME/proxy';
    const prefix = url.pathname.split('/', prefixShape.split('/').length).join('/');
    return await rewriteLinks(response, prefix, headers.get('host')!);
  } catch (error) {
    throw newServiceUnavailable(`error trying to reach service: ${(error as Error).message}`);
  }
}

/** As in Go's dialer, a name is a well-known service, not a container port name. Throws ServiceUnavailable. */
function portNumber(port: string): number {
  const number = /^\d+$/.test(port) ? Number(port) : { http: 80, https: 443 }[port];
  if (number !== undefined && number <= 65535) return number;
  const why = number === undefined ? `lookup tcp/${port}: unknown port` : `address ${port}: invalid port`;
  throw newServiceUnavailable(`error trying to reach service: dial tcp: ${why}`);
}

export const podProxy: SpecialHandler = (core, context, served) =>
  (async () => {
    const path = await admittedPath(core, context, served);
    const { name, port, tls } = splitName('pod', context.info.name);
    const pod = (await core.catalog.registry('', 'pods').get(context.info.namespace, name)).object as unknown as Pod;
    if (!pod.status?.podIP || !pod.spec.nodeName) throw newBadRequest(`address not allowed`);
    const [first] = pod.spec.containers.flatMap(({ ports = [] }) => ports);
    const target = port === '' ? (first?.containerPort ?? 80) : portNumber(port);
    return relay(core, context, { node: pod.spec.nodeName, address: pod.status.podIP, port: target }, tls, path);
  })();

interface Endpoint {
  address: string;
  node: string;
  port: number;
  appProtocol: string | undefined;
}

/** A ready endpoint of a Service port (name, number, or '' for the only one). Throws NotFound, ServiceUnavailable. */
export async function pickEndpoint(
  core: Pick<Core, 'store' | 'catalog'>,
  { env, request }: RequestContext,
  namespace: string,
  name: string,
  port: string,
): Promise<Endpoint> {
  const service = (await core.catalog.registry('', 'services').get(namespace, name)).object as unknown as Service;
  const ports = service.spec.ports ?? [];
  const wanted =
    port === '' && ports.length === 1
      ? ports[0]
      : ports.find((each) => each.name === port || String(each.port) === port);
  if (!wanted)
    throw newServiceUnavailable(`no service port ${JSON.stringify(port)} found for service ${JSON.stringify(name)}`);
  const slices = await core.store.fresh('/registry/endpointslices/');
  const candidates: Endpoint[] = [];
  for (const entry of slices?.list(`/registry/endpointslices/${namespace}/`) ?? []) {
    const slice = entry.object as unknown as EndpointSlice;
    if (slice.metadata.labels?.['kubernetes.io/service-name'] !== name) continue;
    const number = slice.ports?.find((each) => (each.name ?? '') === (wanted.name ?? ''))?.port;
    if (number === undefined) continue;
    for (const { addresses, conditions, nodeName } of slice.endpoints ?? [])
      if (conditions?.ready !== false && nodeName && addresses[0])
        candidates.push({ address: addresses[0], node: nodeName, port: number, appProtocol: wanted.appProtocol });
  }
  if (candidates.length === 0)
    throw newServiceUnavailable(`no endpoints available for service ${JSON.stringify(name)}`);
  // The page is a single client. New endpoints are listed last, so choosing the first keeps its affinity.
  if (service.spec.sessionAffinity === 'ClientIP' && request.headers.has(visitorHeader))
    return candidates[0] as Endpoint;
  return candidates[randomInt(env.random, candidates.length)] as Endpoint;
}

export const serviceProxy: SpecialHandler = (core, context, served) =>
  (async () => {
    const path = await admittedPath(core, context, served);
    const { name, port, tls } = splitName('service', context.info.name);
    const chosen = await pickEndpoint(core, context, context.info.namespace, name, port);
    return relay(core, context, chosen, tls, path);
  })();

export const nodeProxy: SpecialHandler = (core, context, served) =>
  (async () => {
    const { info, url, request } = context;
    const path = await admittedPath(core, context, served);
    const { name, port, tls } = splitName('node', info.name);
    const { status } = (await core.catalog.registry('', 'nodes').get('', name)).object as unknown as Node;
    if (port !== '' && port !== String(kubeletPort)) {
      const address = status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? name;
      return relay(core, context, { node: name, address, port: portNumber(port) }, tls, path);
    }
    const body = await readBody(request);
    const response = await requestKubelet(core, name, `/${path}${url.search}`, context, {
      method: request.method,
      headers: headersFor(request),
      ...(body.length > 0 ? { body: body as Uint8Array<ArrayBuffer> } : {}),
    });
    return new Response(response.body, { status: response.status, headers: response.headers });
  })();
