// Queries for the checks of lessons that use Gateway API.

import { visitorHeader, wrap } from '../../src/kubernetes/api/endpoints/visitor.ts';
import type { Service } from '../../src/kubernetes/api/generated/types.ts';
import { type Look, labelled, type Verdict } from '../../src/lessons/check.ts';

export const gatewayApiPath = (resource: string, namespace = 'default'): string =>
  `/apis/gateway.networking.k8s.io/v1/namespaces/${namespace}/${resource}`;

/** Sends a request through port 80 of a Gateway. The response must contain the backend's name. */
export async function routesTo(
  look: Look,
  gateway: string,
  url: string,
  backend: string,
  headers: Record<string, string> = {},
  namespace = 'default',
): Promise<Verdict> {
  if (!(await look.get(gatewayApiPath(`gateways/${gateway}`, namespace))))
    return `There is no Gateway named ${gateway}.`;
  const services = `/api/v1/namespaces/${namespace}/services`;
  const [proxy] = await labelled<Service>(look, services, { 'gateway.networking.k8s.io/gateway-name': gateway });
  if (!proxy) return `The Gateway ${gateway} has no proxy yet.`;
  const { host, pathname } = new URL(url);
  const response = await look.fetch(`${services}/${proxy.metadata.name}:80/proxy${pathname}`, {
    headers: { ...headers, [visitorHeader]: wrap([['host', host]]) },
  });
  const text = await response.text();
  if (response.status === 503) return `${url} returns 503: the proxy or the backend is not ready.`;
  if (!response.ok) return `${url} returns ${response.status}. Check the route with kubectl describe httproute.`;
  return text.includes(backend) || `The response to ${url} is not from ${backend}: ${text.trim().slice(0, 60)}`;
}
