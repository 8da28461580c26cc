// Rejects writes whose path would address another object once it is normalized. kube-apiserver routes the path as it
// was sent, whereas URL parsing turns ".../namespaces/shop/secrets/.." into the namespace itself.

import { isValidPathSegmentName } from '../paths.ts';
import { type ApiError, newBadRequest, newPathNotFound } from '../status.ts';

const objectSegment = /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/[^/]+\/)?[^/]+\/(?<name>[^/]+)$/;
const proxyPrefix = /^\/api\/v1\/(?:nodes|namespaces\/[^/]+\/(?:pods|services))\/[^/]+\/proxy\//;
/** Nearly every target: no segment is empty, escaped or starts with a dot. */
const plainTarget = /^(?:\w+:\/\/[^/?]*)?(?:\/\w[\w.:-]*)+(?:\?|$)/;
const originOrQuery = /^\w+:\/\/[^/]*|\?.*/g;
const encodedDot = /%2e/gi;
/** A "." or ".." segment, an empty segment, a backslash or "#". */
const ambiguousSyntax = /\/\.\.?(\/|$)|\/\/[^/]|[\\#]/;

/** `target` is a path or URL as it was received. Call this before constructing a URL or Request from it. */
export function requestTargetError(method: string, target: string): ApiError | undefined {
  if (method === 'GET' || method === 'HEAD' || plainTarget.test(target)) return undefined;
  const path = target.replace(originOrQuery, '').replace(/^\/+/, '/').replace(encodedDot, '.');
  if (!ambiguousSyntax.test(path)) return undefined;
  // The rest of a proxy path belongs to the workload.
  const proxy = proxyPrefix.exec(path)?.[0];
  if (proxy && new URL(`http://host${path}`).pathname.startsWith(proxy)) return undefined;
  if (path.includes('/namespaces//')) return newBadRequest('Namespace parameter required.');
  const name = objectSegment.exec(path)?.groups?.name ?? '';
  const [reason] = isValidPathSegmentName(name);
  return reason ? newBadRequest(`Name parameter invalid: "${name}": ${reason}`) : newPathNotFound();
}
