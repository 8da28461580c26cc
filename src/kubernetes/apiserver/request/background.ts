// Recognizes the editor's background requests (api/endpoints/background.ts).

import { backgroundHeader } from '../../api/endpoints/background.ts';
import { newBadRequest } from '../../api/status.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from './context.ts';

/** Sets `context.background`. Only an administrator may bypass the audit log, and never for a write or an exec. */
export function detectBackground(context: RequestContext): void {
  const { request, url, info, user, env } = context;
  const header = request.headers.get(backgroundHeader);
  if (header === null) return;
  const isDryRun = ['create', 'patch'].includes(info.verb) && url.searchParams.get('dryRun') === 'All';
  const isReadOnly = request.method === 'GET' || isDryRun;
  if (!isReadOnly || info.subresource || !user.groups.includes('system:masters')) return;
  context.background = { assumed: parseAssumed(header) };
  // This random source has no `about` method, so the request does not advance the seeded sequences of generated names,
  // cluster IPs and node ports.
  context.env = { ...env, random: { next: () => env.random.next() } };
}

function parseAssumed(header: string): KubeObject[] {
  try {
    return (JSON.parse(decodeURIComponent(header)) as KubeObject[]).filter(({ metadata }) => metadata.name);
  } catch {
    throw newBadRequest(`${backgroundHeader} must be a URI-encoded JSON array of objects`);
  }
}
