// How Helm reaches a registry. In the page it uses the same fetch as image pulls, because `io.web` drops the Accept
// and Authorization headers there.

import { type OutboundFetch, outboundFetchVia } from '../image-store/outbound-fetch.ts';
import type { HelmIo } from './context.ts';

/** In the page, a scenario's egress is restricted. So is that of a caller that omits `inScenario`. */
export function registryFetch({ web, signal, inScenario = true }: HelmIo): OutboundFetch {
  if (!web) throw new Error('only the cluster can be reached from here');
  const isInPage = typeof location !== 'undefined';
  if (!isInPage) return (url, headers) => web(url, { headers, signal });
  const get = outboundFetchVia(location.href, inScenario);
  return (url, headers) => get(url, headers, { signal });
}
