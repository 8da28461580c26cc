// The changes that a route makes to paths and headers, and the Location of a redirect.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { fieldValue, isTransportField, isValidField } from '../../base/lib/http/head.ts';
import { type HttpHeaders, type HttpRequest, hostnameOf, pathOf } from '../../base/lib/http/message.ts';
import type { HeaderChanges, PathMatch, PathRewrite, Redirect } from './model.ts';
import { replaceRegex } from './regex.ts';
import { withoutTrailingSlash } from './route-table.ts';

const wellKnownPorts: Record<string, number> = { http: 80, https: 443 };
const encodedAscii = /%([0-7][0-9a-f])/gi;
const unreserved = /[\w.~-]/;
const unsafeInPath = /[^\x21-\x7e]+|[?#]/g;
const hostAndPort = /^(?<host>.+?)(?::(?<port>\d+))?$/;

const withPath = (request: HttpRequest, path: string) => path + request.target.slice(pathOf(request).length);

/** RFC 3986 normalization, as Envoy's normalize_path, so that "/public/../admin" does not match "/public". */
export function normalizeTarget(request: HttpRequest): string {
  const decoded = pathOf(request).replace(encodedAscii, (encoded, hex: string) => {
    const character = String.fromCharCode(Number.parseInt(hex, 16));
    return unreserved.test(character) ? character : encoded;
  });
  const [root, ...segments] = decoded.split(/[/\\]/);
  const normalized: string[] = [];
  for (const [index, segment] of segments.entries()) {
    if (segment === '..') normalized.pop();
    if (segment !== '.' && segment !== '..') normalized.push(segment);
    else if (index === segments.length - 1) normalized.push('');
  }
  return withPath(request, [root, ...normalized].join('/'));
}

const percentEncode = (text: string) =>
  Array.from(toBytes(text), (byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join('');

export function rewriteTarget(request: HttpRequest, match?: PathMatch, rewrite?: PathRewrite): string {
  if (!rewrite) return request.target;
  const { type, value } = match ?? { type: 'segmentPrefix', value: '/' };
  const replacement = rewrite.type === 'regex' ? replaceRegex(rewrite, pathOf(request), request) : rewrite.value;
  let path = replacement.replace(unsafeInPath, percentEncode);
  if (rewrite.type === 'prefix' && type === 'prefix') path += pathOf(request).slice(value.length);
  if (rewrite.type === 'prefix' && type === 'segmentPrefix') {
    path = withoutTrailingSlash(path) + pathOf(request).slice(withoutTrailingSlash(value).length);
  }
  return withPath(request, path.startsWith('/') ? path : `/${path}`);
}

export function redirectLocation(
  request: HttpRequest,
  match: PathMatch | undefined,
  redirect: Redirect,
  listener: { scheme: string; port: number },
): string {
  const scheme = redirect.scheme ?? listener.scheme;
  const target = hostAndPort.exec(redirect.host ?? '')?.groups;
  const host = target?.host ?? hostnameOf(request);

  function derivePort(): number | undefined {
    if (!redirect.keepPort) return wellKnownPorts[redirect.scheme ?? ''] ?? listener.port;
    if (redirect.host) return target?.port ? Number(target.port) : undefined;
    const requestPort = /:(\d+)$/.exec(request.headers.get('host') ?? '')?.[1];
    if (!requestPort || Number(requestPort) === wellKnownPorts[listener.scheme]) return undefined;
    return Number(requestPort);
  }

  const port = redirect.port ?? derivePort();
  const isDefaultPort = !port || port === wellKnownPorts[scheme];
  const authority = isDefaultPort ? host : `${host}:${port}`;
  return `${scheme}://${authority}${rewriteTarget(request, match, redirect.path)}`;
}

/** Throws on a name or value that HTTP cannot carry. */
export function changeHeaders(headers: HttpHeaders, { remove = [], set = [], add = [] }: HeaderChanges = {}): void {
  const changeable = (name: string) => !isTransportField(name.toLowerCase());
  for (const name of [...remove, ...set.map((field) => field.name)]) if (changeable(name)) headers.delete(name);
  for (const { name, value } of [...set, ...add]) {
    if (!isValidField(name, value)) throw new Error(`the route sets an invalid header ${JSON.stringify(name)}`);
    if (changeable(name)) headers.append(name, fieldValue(value));
  }
}
