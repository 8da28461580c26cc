// Recognises a page's requests for addresses that exist only inside a cluster.

import type { PageMistake } from '../../explain/cluster-reader.ts';
import type { Route } from '../../shell/commands/curl/routing.ts';

const maxUrlLength = 200;

/** Undefined if a browser outside a real cluster could make the request too. */
export function mistakeIn(route: Route, url: URL): Pick<PageMistake, 'url' | 'reason' | 'advice'> | undefined {
  const address = { clusterIP: 'a ClusterIP', podIP: 'a pod IP' }[route.peer?.via as string];
  const reason =
    'problem' in route
      ? route.isClusterName && 'A browser is outside the cluster, so it cannot resolve Service names.'
      : address && `That works only here: a browser outside a real cluster cannot reach ${address}.`;
  if (!reason) return undefined;
  return {
    url: (url.origin + url.pathname).slice(0, maxUrlLength),
    reason,
    advice: 'Use a relative URL such as /api, and route it to the Service with an Ingress or a reverse proxy.',
  };
}
