// Guards the kubelet API for clients other than the API server. Upstream: pkg/kubelet/server/auth.go, with kubeadm's
// settings: no anonymous access, and the API server reviews each token and each request.
// Invariant: a request is forwarded with the path that was authorized, and only if that path is one of upstream's.

import type { FetchTarget } from '../../../base/lib/http/fetch-server.ts';
import { textResponse } from '../../../base/lib/http/http-link.ts';
import type { SubjectAccessReview, TokenReview, UserInfo } from '../../api/generated/types.ts';
import type { RestClient } from '../../client/index.ts';

const bearerHeader = /^bearer +(?<token>\S+)\s*$/i;

const verbs = new Map([
  ['GET', 'get'],
  ['POST', 'create'],
  ['PUT', 'update'],
  ['PATCH', 'patch'],
  ['DELETE', 'delete'],
]);

/** By the path's first segment, the subresources of the Node, of which any one grants access. Default: proxy. */
const subresources = new Map([
  ['metrics', ['metrics']],
  ['stats', ['stats']],
  ['logs', ['log']],
  ['pods', ['pods', 'proxy']],
  ['healthz', ['healthz', 'proxy']],
  ['configz', ['configz', 'proxy']],
]);

const forwarded = new Set(['metrics', 'stats', 'pods', 'healthz', 'configz', 'containerLogs', 'run']);
/** Upstream upgrades these to SPDY or WebSocket, which only the API server does here. */
const streaming = new Set(['exec', 'attach', 'portForward']);

async function authenticate(client: RestClient, headers: Headers): Promise<UserInfo | undefined> {
  const token = bearerHeader.exec(headers.get('authorization') ?? '')?.groups?.['token'];
  if (!token) return undefined;
  const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } };
  const { status } = await client.request<TokenReview>('POST', `/apis/${body.apiVersion}/tokenreviews`, { body });
  return status?.authenticated ? status.user : undefined;
}

async function isAllowed(client: RestClient, { username, ...user }: UserInfo, attributes: object): Promise<boolean> {
  const spec = { ...user, user: username, resourceAttributes: { version: 'v1', resource: 'nodes', ...attributes } };
  const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
  const path = `/apis/${body.apiVersion}/subjectaccessreviews`;
  return (await client.request<SubjectAccessReview>('POST', path, { body })).status?.allowed === true;
}

/** @param client has the node's credentials */
export function withKubeletAuth(client: RestClient, nodeName: string, kubelet: FetchTarget): FetchTarget {
  return async (target, { method = 'GET', headers, signal }) => {
    const user = await authenticate(client, new Headers(headers)).catch(() => undefined);
    if (!user) return textResponse(401, 'Unauthorized');
    // Parsing resolves "..", which could otherwise lead from one subresource to another.
    const url = target.startsWith('/') ? URL.parse(`http://kubelet${target}`) : null;
    if (!url) return textResponse(400, '400 Bad Request');
    const [, endpoint = ''] = url.pathname.split('/');
    const verb = verbs.get(method) ?? '';
    const candidates = subresources.get(endpoint) ?? ['proxy'];
    const details = `user=${user.username}, verb=${verb}, resource=nodes, subresource(s)=[${candidates.join(' ')}]`;
    const verdicts = await Promise.all(
      candidates.map((subresource) => isAllowed(client, user, { verb, name: nodeName, subresource })),
    ).catch(() => undefined);
    if (!verdicts) return textResponse(500, `Authorization error (${details})`);
    if (!verdicts.includes(true)) return textResponse(403, `Forbidden (${details})`);
    if (streaming.has(endpoint)) return textResponse(501, `Drydock serves /${endpoint} only through the API server`);
    if (!forwarded.has(endpoint)) return textResponse(404, '404 page not found');
    return kubelet(url.pathname + url.search, { method, signal });
  };
}
