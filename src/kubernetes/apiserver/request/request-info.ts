// Parses a request's method and path into API attributes (apiserver/pkg/endpoints/request/requestinfo.go).

import { attempt } from '../../../base/lib/errors.ts';
import { isTrue } from './query.ts';

export interface RequestInfo {
  /** Whether this is a resource request (under /api/v1 or /apis/<group>/<version>). */
  isResource: boolean;
  /** The API verb, such as "list" or "deletecollection". For non-resource paths, the lower-case HTTP method. */
  verb: string;
  path: string;
  group: string;
  version: string;
  namespace: string;
  resource: string;
  name: string;
  subresource: string;
  /** What follows the subresource ("proxy/some/path" has "some/path"). */
  rest: string;
}

// Subresources of a namespace itself; anything else below it is a resource within it.
const namespaceSubresources = new Set(['status', 'finalize']);

const nameSelector = /(?:^|,)metadata\.name={1,2}(?<name>[^,=\\]+)(?:,|$)/;

const verbs: Record<string, string> = {
  POST: 'create',
  GET: 'get',
  HEAD: 'get',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/** Reads method and URL. Never throws: a malformed escape is kept as it is. */
export function parseRequestInfo(method: string, url: URL): RequestInfo {
  const info: RequestInfo = {
    isResource: false,
    verb: method.toLowerCase(),
    path: url.pathname,
    group: '',
    version: '',
    namespace: '',
    resource: '',
    name: '',
    subresource: '',
    rest: '',
  };
  const parts = url.pathname.split('/').filter((part) => part !== '');
  let at = 0;
  if (parts[0] === 'api' && parts.length >= 3) {
    info.version = parts[1] as string;
    at = 2;
  } else if (parts[0] === 'apis' && parts.length >= 4) {
    info.group = decode(parts[1] as string);
    info.version = decode(parts[2] as string);
    at = 3;
  } else {
    return info;
  }
  info.isResource = true;
  info.verb = verbs[method] ?? method.toLowerCase();
  let hasWatchSegment = false;
  if (parts[at] === 'watch' && parts.length > at + 1) {
    hasWatchSegment = true;
    at++;
  }
  const legacyProxy = parts[at] === 'proxy' && parts.length > at + 1;
  if (legacyProxy) at++;
  if (parts[at] === 'namespaces' && parts.length > at + 1) {
    info.namespace = decode(parts[at + 1] as string);
    const next = parts[at + 2];
    if (next !== undefined && !namespaceSubresources.has(next)) at += 2;
  }
  info.resource = decode(parts[at] as string);
  info.name = decode(parts[at + 1] ?? '');
  info.subresource = decode(parts[at + 2] ?? '');
  if (info.subresource === 'proxy') {
    const prefix = parts.slice(0, at + 3).join('/');
    const found = url.pathname.indexOf(prefix);
    info.rest = url.pathname.slice(found + prefix.length).replace(/^\//, '');
  } else {
    info.rest = parts.slice(at + 3).join('/');
  }
  if (info.name === '' && info.verb === 'get') info.verb = 'list';
  if (info.name === '' && info.verb === 'delete') info.verb = 'deletecollection';
  const wantsWatch = isTrue(url.searchParams, 'watch');
  if ((info.verb === 'list' && wantsWatch) || (hasWatchSegment && (info.verb === 'list' || info.verb === 'get'))) {
    info.verb = 'watch';
  }
  if (hasWatchSegment && info.name !== '') info.verb = 'watch';
  if (info.name === '' && (info.verb === 'list' || info.verb === 'watch')) {
    // A selector for one name is authorized as a request for that object.
    const match = nameSelector.exec(url.searchParams.get('fieldSelector') ?? '');
    info.name = match?.groups?.['name'] ?? '';
  }
  return info;
}

function decode(part: string): string {
  if (!part.includes('%')) return part;
  return attempt(() => decodeURIComponent(part)) ?? part;
}
