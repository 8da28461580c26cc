// Sends one request to a server in the cluster, with the caller's Host header, credentials and cookies.

import { unwrap, visitorHeader, wrap, wrappedHeaders } from '../../../kubernetes/api/endpoints/visitor.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';

/** `path` is the API server's proxy path that leads to `url`. */
export function sendRequest(fetch: KubectlIo['fetch'], path: string, url: URL, init: RequestInit): Promise<Response> {
  const headers = new Headers(init.headers);
  if (!headers.has('host')) headers.set('host', url.host);
  headers.set(visitorHeader, wrap([...headers].filter(([name]) => wrappedHeaders.includes(name))));
  for (const name of wrappedHeaders) headers.delete(name);
  return fetch(path, { ...init, headers });
}

/** The values of its Set-Cookie headers. */
export const cookiesOf = (response: Response): string[] => unwrap(response.headers).map(([, value]) => value);

const redirectStatuses = [301, 302, 303, 307, 308];

/** A response's redirect target. */
export function redirectOf(response: Response, from: URL): string | undefined {
  const to = redirectStatuses.includes(response.status) ? response.headers.get('location') : null;
  return to !== null && URL.canParse(to, from.href) ? new URL(to, from).href : undefined;
}

/** A form as multipart/form-data. */
export async function multipart(form: FormData): Promise<{ type: string; body: Uint8Array<ArrayBuffer> }> {
  const encoded = new Response(form);
  return { type: encoded.headers.get('content-type') ?? '', body: new Uint8Array(await encoded.arrayBuffer()) };
}
