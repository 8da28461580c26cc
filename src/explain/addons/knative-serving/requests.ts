// The requests that Knative's gateway recorded. The activator and queue-proxy are behind it, so their timeouts are
// recognized by status.

import { gateway, gatewayNamespace, labelKeys } from '../../../addons/knative-serving/api/names.ts';
import { revisions } from '../../../addons/knative-serving/api/resources.ts';
import type { Revision } from '../../../addons/knative-serving/api/types.ts';
import { adminPort } from '../../../addons/routing/proxy-container.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { find, keyOf } from '../../cluster-reader.ts';
import type { Subject } from '../../evidence/evidence.ts';
import type { ObjectKey } from '../../explanation.ts';
import { readProxies } from '../proxies/envoy.ts';
import type { Failure } from '../proxies/envoy-rules.ts';
import { type Recorded, type RequestSource, withoutPort } from '../proxies/recorded.ts';
import { knativeCauses } from './knative-causes.ts';
import { kindOf, ownerOf } from './objects.ts';

/** Hosts have the form [TAG-]NAME.NAMESPACE.DOMAIN. */
function hasHost({ host }: Recorded, { name, namespace }: { name: string; namespace?: string }): boolean {
  const [first = '', second] = withoutPort(host).split('.');
  if (withoutPort(host) === name) return true;
  return second === namespace && (first === name || first.endsWith(`-${name}`));
}

const timeoutFields = ['timeoutSeconds', 'responseStartTimeoutSeconds', 'idleTimeoutSeconds'] as const;
const timeoutToleranceMs = 500;

async function knativeCause({ reader, request, record }: Failure): Promise<Cause | undefined> {
  const { service, failedBy, status } = request;
  const revision = service && (await find<Revision>(reader, { ...service, kind: kindOf(revisions) }));
  if (!revision || failedBy !== 'application' || status !== 504) return undefined;
  for (const setting of timeoutFields) {
    const seconds = revision.spec[setting];
    if (!seconds || record.duration + timeoutToleranceMs <= seconds * 1000) continue;
    return knativeCauses.knativeTimedOut({ object: keyOf(revision), owner: ownerOf(revision), setting, seconds });
  }
  return undefined;
}

const kindWithRoute = /^(Service|Route|DomainMapping|Configuration)\.serving/;

/** The gateway's routes are Knative Ingresses, which have the name of their owner. */
const isRouteOf = (route: ObjectKey, { kind, object: { metadata } }: Subject) =>
  kindWithRoute.test(kind) && route.namespace === metadata.namespace && route.name === metadata.name;

function involves(request: Recorded, subject: Subject): boolean {
  const { kind, object, pods } = subject;
  const { namespace, name } = object.metadata;
  const { route, service } = request;
  if (kindWithRoute.test(kind)) return route ? isRouteOf(route, subject) : hasHost(request, object.metadata);
  // The activator may be the endpoint, so pods are matched through their Revision.
  const names = [object, ...pods].map(({ metadata }) => metadata.labels?.[labelKeys.revision]);
  if (kind === kindOf(revisions)) names.push(name);
  return service !== undefined && service.namespace === namespace && names.includes(service.name);
}

export const knativeRequests: RequestSource = {
  name: "the recent requests of Knative's gateway",
  involves,
  isRouteOf,
  async read(reader, subject) {
    const isKnative = ({ kind, pods }: Subject) =>
      kind.endsWith('.knative.dev') ||
      pods.some(({ metadata }) => metadata.labels?.[labelKeys.revision] || metadata.namespace === gatewayNamespace);
    if (subject && !isKnative(subject)) return undefined;
    const all = await reader.list<Pod>('Pod', gatewayNamespace);
    const pods = all.filter(({ metadata }) => metadata.labels?.['app'] === gateway.name);
    return readProxies(reader, { pods, container: 'kourier-gateway', adminPort, cause: knativeCause });
  },
};
