// Downloads for other people's content. The page admits the first URL (src/base/lib/http/restricted-egress.ts), but only this
// server sees where it redirects to.

import { isListed, isPlainHttps, isRegistryApi, scenarioDomains } from '../../../base/lib/http/restricted-egress.ts';
import { createMirroredFetch, type Mirror } from './mirrors.ts';
import type { OutboundFetch, OutboundOptions } from './outbound-fetch.ts';

const blocked = (url: URL) => `${url.origin} is blocked: content from other people may not be redirected there`;

/** For a listed host. --allow does not apply. */
export function createRestrictedFetch(options: OutboundOptions, mirrors: readonly Mirror[]): OutboundFetch {
  const refusal = (url: URL, first: URL) => {
    const isAllowed = isRegistryApi(first) ? isPlainHttps(url) : isListed(scenarioDomains, url);
    return isAllowed ? undefined : blocked(url);
  };
  const advice = () => 'content from other people may use only public addresses';
  return createMirroredFetch({ ...options, allow: [], refusal, advice }, mirrors);
}

/** For a host that the reader has approved. --allow applies to that host, but not to those that it redirects to. */
export function createApprovedFetch(options: OutboundOptions, mirrors: readonly Mirror[]): OutboundFetch {
  const exempt = (options.allow ?? []).map((host) => host.toLowerCase());
  const refusal = (url: URL, first: URL) => {
    const mustBePublic = isPlainHttps(url) && !exempt.includes(url.hostname);
    return url.host === first.host || mustBePublic ? undefined : blocked(url);
  };
  return createMirroredFetch({ ...options, refusal }, mirrors);
}
