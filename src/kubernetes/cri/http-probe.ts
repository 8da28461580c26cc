// The transport-independent part of an HTTP probe. Status codes 200 to 399 succeed. Only same-host redirects are
// followed, and others count as success. Upstream: pkg/probe/http.

import {
  fieldValue,
  readLenientHeaders,
  readStatusLine,
  requestLine,
  serializeHead,
} from '../../base/lib/http/head.ts';
import { ByteReader } from '../../base/lib/http/reader.ts';
import type { Result } from '../../base/lib/result.ts';
import type { HttpProbe, ProbeOutcome } from './node-os.ts';

/** The head of one response. */
export interface ProbeResponse {
  code: number;
  location?: string | undefined;
}

const notVisibleAscii = /[^!-~]+/g;

export const redirects = new Set([301, 302, 303, 307, 308]);
export const maxRedirects = 10;
export const probeNotTls = 'http: server gave HTTP response to HTTPS client';
export const probeTimedOut = 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)';

/** `send` makes one request, and resolves with the response or an error message. */
export async function followProbe(
  request: HttpProbe,
  send: (request: HttpProbe) => Promise<Result<ProbeResponse>>,
): Promise<ProbeOutcome> {
  const { scheme, host, port, path } = request;
  let url = new URL(`${scheme}://${host}:${port}`);
  let target = path.startsWith('/') ? path : `/${path}`;
  for (let hops = 0; ; hops++) {
    const shown = `${url.protocol}//${host}:${portOf(url)}${target}`;
    const failure = (message: string) => ({ success: false, message: `Get "${shown}": ${message}` });
    if (hops > maxRedirects) return failure(`stopped after ${maxRedirects} redirects`);
    const result = await send({
      ...request,
      scheme: url.protocol === 'https:' ? 'https' : 'http',
      port: portOf(url),
      path: target,
    });
    if (!result.ok) {
      if (result.error === probeNotTls) return { ...failure(result.error), notTls: true };
      return failure(result.error);
    }

    const response = result.value;
    const next =
      redirects.has(response.code) && response.location ? resolveLocation(response.location, shown) : undefined;
    if (next && next.hostname === url.hostname) {
      url = next;
      target = next.pathname + next.search;
      continue;
    }
    if (response.code >= 200 && response.code < 400) return { success: true, message: '' };
    return { success: false, message: `HTTP probe failed with statuscode: ${response.code}`, status: response.code };
  }
}

const portOf = (url: URL): number => Number(url.port) || (url.protocol === 'https:' ? 443 : 80);
export const resolveLocation = (location: string, from: string): URL | undefined =>
  URL.canParse(location, from) ? new URL(location, from) : undefined;

/** The request's bytes. Host and User-Agent may be overridden by the probe's own headers, as upstream allows. */
export function encodeProbe({ host, port, path, headers }: HttpProbe): Uint8Array {
  const overridden = new Set(headers.map(({ name }) => name.toLowerCase()));
  const defaults = { Host: `${host}:${port}`, 'User-Agent': 'kube-probe/1.36', Accept: '*/*' };
  return serializeHead(requestLine('GET', path.replace(notVisibleAscii, encodeURI)), [
    ...Object.entries(defaults).filter(([name]) => !overridden.has(name.toLowerCase())),
    ...headers.map(({ name, value }) => [name, fieldValue(value.trim())] as const),
    ['Connection', 'close'],
  ]);
}

/** Reads the status line and, only for a redirect, the headers. */
export async function readProbeResponse(stream: ReadableStream<Uint8Array>): Promise<ProbeResponse> {
  const reader = new ByteReader(stream, 'response');
  const { status: code } = await readStatusLine(reader);
  return redirects.has(code) ? { code, location: (await readLenientHeaders(reader)).getAll('location')[0] } : { code };
}
