// Recognises a page's requests for addresses that exist only inside a cluster.

import type { PageMistake } from '../../explain/cluster-reader.ts';
import type { Route } from '../../shell/commands/curl/route.ts';

const maxUrlLength = 200;

/** Undefined if a browser outside a real cluster could make the request too. */
export function mistakeIn(route: Route, url: URL): Pick<PageMistake, 'url' | 'host'> | undefined {
  const address = (['clusterIP', 'podIP'] as const).find((via) => via === route.peer?.via);
  const host = 'problem' in route ? route.isClusterName && 'serviceName' : address;
  return host ? { url: (url.origin + url.pathname).slice(0, maxUrlLength), host } : undefined;
}
