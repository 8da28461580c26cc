// What the services of the Bookinfo stand-in share: their messages, and how they call each other.

import type { HttpHeaders } from '../../../base/lib/http/message.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { describeReply, parseHttpUrl, parseJson, UrlClient } from '../shared/client.ts';
import { isTraceHeader } from '../shared/headers.ts';

export const port = 9080;

export interface Review {
  reviewer: string;
  text: string;
  rating?: { stars?: number; color?: string; error?: string };
}

/** Fields are optional, because a route can send a request to any service. */
export interface Messages {
  details: Record<string, string | number>;
  reviews: { podname?: string; reviews?: Review[] };
  ratings: { ratings?: Record<string, number> };
}

export interface Result<Service extends keyof Messages> {
  status: number;
  /** Undefined if the call failed. */
  value: Messages[Service] | undefined;
  summary: string;
}

const applicationHeaders = ['end-user', 'user-agent', 'cookie', 'authorization', 'jwt'];

export function serviceCaller(host: ContainerHost) {
  const client = new UrlClient(host);
  return async <Service extends keyof Messages>(
    service: Service,
    id: string,
    incoming: HttpHeaders,
    timeout: number,
  ): Promise<Result<Service>> => {
    const setting = (name: string) => host.env[`${service.toUpperCase()}_${name}`];
    const hostname = [setting('HOSTNAME') || service, host.env.SERVICES_DOMAIN].filter(Boolean).join('.');
    const url = parseHttpUrl(`${hostname}:${setting('SERVICE_PORT') || port}/${service}/${id}`);
    const headers = [...incoming].filter(([name]) => isTraceHeader(name) || applicationHeaders.includes(name));
    // With a connection per request, a Service spreads the requests over its pods even without a mesh.
    const reply = await client.call(url, { headers: [...headers, ['connection', 'close']] }, timeout);
    const value = reply.status === 200 ? parseJson<Messages[Service]>(reply.text) : undefined;
    const summary = `GET ${url.href}: ${describeReply(reply)}`;
    if (!value) host.log(summary);
    // A call that got no response, or an unusable body, counts as a server error.
    const failedWithoutErrorStatus = !value && reply.status <= 200;
    return { status: failedWithoutErrorStatus ? 500 : reply.status, value, summary };
  };
}
