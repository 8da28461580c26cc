// Says why a container or a pod accepted no connection, where that is known without sending a request to it.

import { loadModule } from '../../../base/env/load-module.ts';
import { startingSlowly } from '../../../explain/diagnose/pods/slowness.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { isStartingSlowly } from '../../../kubernetes/api/slow-start.ts';
import { mayHaveContainers } from './node-network.ts';
import type { Peer, Route, RoutingContext } from './route.ts';

/** Uses only the page's watched lists, so it needs no API server. */
function podsBehind({ kind, namespace, name }: Peer, { watchedList }: RoutingContext): Pod[] {
  const inNamespace = <T extends Pod | Service>(resource: string) =>
    ((watchedList?.(`/api/v1/${resource}`) ?? []) as T[]).filter(({ metadata }) => metadata.namespace === namespace);
  const pods = inNamespace<Pod>('pods');
  if (kind === 'Pod') return pods.filter(({ metadata }) => metadata.name === name);
  const matchLabels = inNamespace<Service>('services').find(({ metadata }) => metadata.name === name)?.spec?.selector;
  return matchLabels ? pods.filter(({ metadata }) => matches({ matchLabels }, metadata.labels)) : [];
}

export async function whyNotListening(
  route: Route,
  io: RoutingContext,
  signal?: AbortSignal,
): Promise<string | undefined> {
  // The container may have been removed meanwhile.
  if (route.container) return route.container.explainRefusal(signal).catch(() => undefined);
  if (route.unusedPort && mayHaveContainers(io)) {
    const { unusedPortHint } = await loadModule(() => import('../../../tools/docker/refusal-hints.ts'));
    // This terminal may have no daemon.
    return unusedPortHint({ ...io, signal }, route.unusedPort).catch(() => undefined);
  }
  const pod = route.peer && podsBehind(route.peer, io).find(isStartingSlowly);
  return pod && `The pod ${pod.metadata.name} ${startingSlowly}, and may not listen yet. Wait, and try again.`;
}
