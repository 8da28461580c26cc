// Passes each request of the program to the API server, by way of the faults that can hit it.

import { attempt } from '../../../base/lib/errors.ts';
import { injectedErrors, loseResponse } from '../../../kubernetes/apiserver/faults/request-faults.ts';
import { parseRequestInfo, type RequestInfo } from '../../../kubernetes/apiserver/request/request-info.ts';
import { errorResponse } from '../../../kubernetes/apiserver/request/respond.ts';
import type { DiscoveredResource, KubernetesObject } from '../../../kubernetes/client/index.ts';
import { requestOf } from '../../assignments/simulation/server.ts';
import type { Sender, World } from '../../assignments/simulation/world.ts';
import { conflictAnnotation } from '../oracle/exclusions.ts';
import type { Names } from '../oracle/names.ts';
import type { CacheFaults } from './cache-faults.ts';
import type { WriteFaults } from './write-faults.ts';

export interface RequestParts {
  world: World;
  resources: readonly DiscoveredResource[];
  names: Names;
  writes: WriteFaults;
  caches: CacheFaults;
}

/** Leader election repeats for ever, and its faults are those of a second replica. */
const faultless = ['leases', 'events'];

/** The name or prefix in the body of a request to create an object. */
function nameIn(body: string): string {
  const metadata = attempt(() => (JSON.parse(body) as KubernetesObject).metadata);
  return metadata?.name || `${metadata?.generateName ?? ''}*`;
}

/** Protobuf names no fields, and its clients update what they have read. */
function hasPrecondition(verb: string, body: string): boolean {
  if (verb === 'update' && !body.startsWith('{')) return true;
  return verb !== 'create' && body.includes('resourceVersion"');
}

export function requestHandler({ world, resources, names, writes, caches }: RequestParts) {
  const otherClient = world.clientFor('other');
  let conflicts = 0;

  /** If the object is gone, the program's own request reports it. */
  function touch({ path, subresource }: RequestInfo): Promise<unknown> {
    const body = { metadata: { annotations: { [conflictAnnotation]: String(++conflicts) } } };
    const objectPath = subresource ? path.slice(0, -subresource.length - 1) : path;
    return otherClient
      .request('PATCH', objectPath, { body, contentType: 'application/merge-patch+json' })
      .catch(() => {});
  }

  async function write(request: Request, sender: Sender, info: RequestInfo, kind: string): Promise<Response> {
    const { verb, namespace, subresource } = info;
    const body = await request.text();
    const object = names.identityOf({ kind, metadata: { name: info.name || nameIn(body), namespace } });
    const isApply = request.headers.get('content-type')?.startsWith('application/apply-patch');
    return writes.write(sender, {
      target: { verb: isApply ? 'apply' : verb, object, subresource: subresource || undefined },
      body,
      send: () => world.handle(request, sender),
      refuse: () => errorResponse(injectedErrors[500]()),
      lose: loseResponse,
      causeConflict: hasPrecondition(verb, body) ? () => touch(info) : undefined,
    });
  }

  return async (request: Request, sender: Sender): Promise<Response> => {
    const url = new URL(request.url);
    const info = parseRequestInfo(request.method, url);
    if (!info.isResource || faultless.includes(info.resource)) return world.handle(request, sender);
    const found = resources.find(({ group, resource }) => group === info.group && resource === info.resource);
    const kind = found?.kind ?? info.resource;
    if (request.method !== 'GET') return write(request, sender, info, kind);
    if (info.verb === 'watch') return caches.watch(sender, kind, url, await world.handle(request, sender));
    const served = info.verb === 'list' ? caches.listUrl(sender, kind, url) : url;
    if (served === url) return world.handle(request, sender);
    return world.handle(requestOf(served.href, { headers: Object.fromEntries(request.headers) }), sender);
  };
}
