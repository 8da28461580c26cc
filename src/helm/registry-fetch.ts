// How Helm reaches a registry. In the page it takes the route of image pulls, because `io.web` drops the Accept and
// Authorization headers.

import { type OutboundFetch, outboundFetchVia } from '../image-store/outbound-fetch.ts';
import type { HelmIo } from './context.ts';

/** Egress is restricted unless the shell is known to be outside a scenario. */
export function registryFetch({ web, signal, inScenario = true }: HelmIo): OutboundFetch {
  if (!web) throw new Error('only the cluster can be reached from here');
  if (typeof location === 'undefined') return (url, headers) => web(url, { headers, signal });
  const get = outboundFetchVia(location.href, inScenario);
  return (url, headers) => get(url, headers, { signal });
}
