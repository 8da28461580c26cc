// Requests to a proxy's admin port. It listens on localhost, so they use port forwarding, as istioctl does: Kubernetes
// RBAC applies, while mesh policies and NetworkPolicies do not.

import { openChannelConnection } from '../../../base/lib/http/channel-connection.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { proxyPorts } from './names.ts';

export type ApiFetch = (path: string, init: RequestInit) => Promise<Response>;

export interface PodName {
  namespace?: string;
  name: string;
}

export async function proxyAdmin(
  fetch: ApiFetch,
  { namespace = 'default', name }: PodName,
  path: string,
  { method = 'GET', signal }: { method?: string; signal?: AbortSignal } = {},
): Promise<Response> {
  const pod = apiPath`/api/v1/namespaces/${namespace}/pods/${name}`;
  const connection = await openChannelConnection((init) =>
    fetch(`${pod}/portforward?ports=${proxyPorts.admin}`, {
      ...init,
      signal: signal ? AbortSignal.any([init.signal, signal]) : init.signal,
    }),
  );
  const headers = new Headers({ host: `localhost:${proxyPorts.admin}` });
  return exchangeHttp(connection, { method, path, headers, body: new Uint8Array() });
}
