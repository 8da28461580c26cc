// Requests forwarded to a kubelet: logs, exec, attach, port-forward, and proxies to nodes, pods and Services.
//
// The kubelet serves upstream's paths at http://<node>:10250, with channel streams (src/base/lib/http/channel-stream.ts).
// Its /dial?host=&port= endpoint opens a raw TCP connection, over which the server sends HTTP/1.1 to pods.

import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import type { Pod } from '../../api/generated/types.ts';
import { ApiError, newBadRequest, newInternalError, newServiceUnavailable } from '../../api/status.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';

export const kubeletPort = 10250;

/** Throws BadRequest if the pod is not scheduled. */
export function nodeOf({ metadata, spec }: Pod): string {
  if (!spec.nodeName) throw newBadRequest(`pod ${metadata.name} does not have a host assigned`);
  return spec.nodeName;
}

/** The named container, or the only regular one. Throws BadRequest like upstream's validateContainer. */
export function chooseContainer({ metadata: { name: pod }, spec }: Pod, wanted: string | null): string {
  const { containers, initContainers = [], ephemeralContainers = [] } = spec;
  const names = [...initContainers, ...containers, ...ephemeralContainers].map(({ name }) => name);
  if (wanted) {
    if (!names.includes(wanted)) throw newBadRequest(`container ${wanted} is not valid for pod ${pod}`);
    return wanted;
  }
  const [only, ...more] = containers;
  if (only && more.length === 0) return only.name;
  const choice = only ? `, choose one of: [${names.join(' ')}]` : '';
  throw newBadRequest(`a container name must be specified for pod ${pod}${choice}`);
}

/** Sends a request to a kubelet. Throws InternalError, with upstream's dial message, if it is unreachable. */
export async function requestKubelet(
  core: Pick<Core, 'env'>,
  node: string,
  pathAndQuery: string,
  context: RequestContext,
  init: RequestInit = {},
): Promise<Response> {
  const url = `http://${node}:${kubeletPort}${pathAndQuery}`;
  try {
    return await core.env.network.fetch(url, { signal: context.request.signal, ...init });
  } catch (error) {
    throw newInternalError(`error dialing backend: ${(error as Error).message}`);
  }
}

/** Streams a kubelet's response through, converting an error into a Status. */
export async function passOn(response: Response, what: string): Promise<Response> {
  if (response.status < 400) {
    const headers = new Headers(response.headers);
    headers.delete('content-length');
    return new Response(response.body, { status: response.status, headers });
  }
  const text = await response.text();
  let body: unknown = text;
  try {
    body = JSON.parse(text);
  } catch {
    // plain text
  }
  if (typeof body === 'object' && (body as { kind?: string } | null)?.kind === 'Status')
    throw ApiError.from(response.status, body);
  if (response.status === 400) throw newBadRequest(text.trim());
  if (response.status === 503) throw newServiceUnavailable(text.trim());
  throw new ApiError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: text.trim() || `the kubelet could not ${what}`,
    reason: response.status === 404 ? 'NotFound' : 'InternalError',
    code: response.status,
  });
}

/** Connects the client's channel stream to a kubelet. */
export async function connectStream(
  core: Pick<Core, 'env'>,
  context: RequestContext,
  node: string,
  pathAndQuery: string,
): Promise<Response> {
  const { request } = context;
  const type = (request.headers.get('content-type') ?? '').split(';')[0];
  if (request.method !== 'POST' || type !== channelStreamType || !request.body)
    throw new ApiError({
      kind: 'Status',
      apiVersion: 'v1',
      metadata: {},
      status: 'Failure',
      message: 'Upgrade request required',
      reason: 'BadRequest',
      code: 400,
    });
  const response = await requestKubelet(core, node, pathAndQuery, context, {
    method: 'POST',
    headers: { 'content-type': channelStreamType },
    body: request.body,
    duplex: 'half',
  } as RequestInit);
  return passOn(response, 'open the stream');
}
