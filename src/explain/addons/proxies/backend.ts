// Finds the causes of a proxied request's failure that lie in its Service, its endpoint or the application.

import type { Pod, ServiceBackendPort } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { causeIn } from '../../causes/ranking.ts';
import { type ClusterReader, find, keyOf } from '../../cluster-reader.ts';
import { explainBackend } from '../../diagnose/network/service.ts';
import { podAt } from '../../evidence/subject.ts';
import { type EndpointFailure, proxyCauses } from './proxy-causes.ts';
import { normalizedPath, pathOf, type Recorded, withoutPort } from './recorded.ts';

/** The observed fault of the Service behind a request, if it has one. */
export async function backendCause(
  reader: ClusterReader,
  { service, proxy }: Recorded,
  port?: ServiceBackendPort,
): Promise<Cause | undefined> {
  if (!service) return undefined;
  const caller = await find<Pod>(reader, { kind: 'Pod', namespace: proxy.namespace, name: proxy.pod });
  const why = await explainBackend(reader, service.namespace, service.name, port, caller);
  if (!why) return undefined;
  const { about, observations: evidence } = why;
  const cause = causeIn(why);
  const subject = about && ['Pod', 'Service'].includes(about.kind) ? about : undefined;
  if (cause && !cause.transient) return { subject, object: about, ...cause };
  if (cause || about?.kind !== 'Pod') return undefined;
  return proxyCauses.proxyBackendPodDown({ object: about, service: service.name, evidence, relevance: 'onPath' });
}

export const endpointOf = (reader: ClusterReader, { upstream = '' }: Recorded) => podAt(reader, withoutPort(upstream));

/** A failure that the proxy saw at the endpoint, whose reason it cannot know. */
export async function endpointFailed(
  reader: ClusterReader,
  request: Recorded,
  failure: Omit<EndpointFailure, 'upstream' | 'pod'>,
): Promise<Cause> {
  const pod = await endpointOf(reader, request);
  const endpoint = { upstream: request.upstream, pod: pod && keyOf(pod) };
  return proxyCauses.proxyEndpointFailed({ ...failure, ...endpoint, instance: request.upstream, relevance: 'onPath' });
}

export const clientLeft = ({ duration = 0, flags }: Pick<Recorded, 'duration' | 'flags'>): Cause =>
  proxyCauses.proxyClientLeft({ duration, wasDelayed: flags.includes('DI'), relevance: 'onPath' });

export const redirectLoop = ({ upstream, scheme, route }: Recorded): Cause =>
  upstream
    ? proxyCauses.proxiedRedirectLoop({ endsTls: scheme === 'https' })
    : proxyCauses.proxyRedirectLoop({ object: route });

/**
 * For the application's own 404: the path that it received, if the route may be what makes it the wrong one.
 * Below the rule's own path, a wrong URL or a missing file looks the same, so there it is only a possible cause.
 * @param prefix the path of the rule that matched
 * @param annotation the one with which this kind of route rewrites a path
 */
export function applicationCause(request: Recorded, prefix = '/', annotation?: string): Cause | undefined {
  const { status, route: object, path, sentPath } = request;
  const sent = pathOf({ path: sentPath ?? path });
  const isRewritten = sent !== pathOf(request);
  if (status !== 404 || !object || (prefix.length <= 1 && !isRewritten)) return undefined;

  const cause = isRewritten
    ? proxyCauses.proxyRewrotePath({ object, sent })
    : proxyCauses.proxyKeptPrefix({ object, prefix, annotation });
  const isRulePath = normalizedPath(path) === normalizedPath(prefix);
  const isMalformed = isRewritten && sent.startsWith('//');
  return isRulePath || isMalformed ? { ...cause, relevance: 'onPath' } : { ...cause, basis: 'inferred' };
}
