// The program's role. It may read everything, but write only what its assignment needs, so it cannot act as a kubelet,
// change admission, or hide objects from the checker in another namespace.

import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import { parseRequestInfo } from '../../../kubernetes/apiserver/request/request-info.ts';

/** For the program's own state. The only one of these objects that a property depends on is the leader's Lease. */
const alwaysWritable = ['configmaps', 'events', 'leases', 'secrets'];

/** The 403 response for a request that the role does not allow. `writable` has entries such as "pods/status". */
export function forbid(
  method: string,
  url: string,
  writable: readonly string[],
  namespaces: readonly string[],
): Response | undefined {
  if (method === 'GET') return undefined;
  const { verb, namespace, resource, subresource } = parseRequestInfo(method, new URL(url));
  const target = subresource ? `${resource}/${subresource}` : resource;
  const allowed = [...writable, ...alwaysWritable];
  if (namespaces.includes(namespace) && allowed.includes(target)) return undefined;
  const where = namespace ? ` in the namespace ${namespace}` : '';
  const message = `the program cannot ${verb} ${target}${where}: it may write only ${allowed.join(', ')} in the namespace ${namespaces.join(' or ')}`;
  const status = { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 403, reason: 'Forbidden', message };
  return bufferedResponse(JSON.stringify(status), { status: 403, headers: { 'content-type': 'application/json' } });
}
