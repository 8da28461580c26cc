// Causes that no single record shows, only a comparison of several.

import type { ProxiedRequest } from '../../evidence/proxied-request.ts';
import { code, formatList } from '../../explanation.ts';
import { type Cause, normalizedPath, observedCause, onPath, pathOf, urlOf } from './cause.ts';

export interface Compared extends ProxiedRequest {
  /** The path after rewriting. */
  sentPath?: string | undefined;
  /** It is a redirect that leads back to its own URL. */
  loops?: boolean;
  /** It succeeded, but the proxy changed it in a way that may be wrong. */
  suspect?: boolean;
  /** The cause that other requests reveal. */
  pattern?: Cause;
}

const maxLoopLength = 8;

const requestUrl = (request: Compared) => URL.parse(urlOf(request))?.href;
const redirectTarget = (request: Compared) => URL.parse(request.location ?? '', urlOf(request))?.href;

function markLoops(requests: readonly Compared[]): void {
  const redirects = requests.filter(({ location, method }) => location && /^(GET|HEAD)$/.test(method));
  const next = new Map(redirects.map((each) => [requestUrl(each), redirectTarget(each)]));
  for (const request of redirects) {
    const start = requestUrl(request);
    let url = redirectTarget(request);
    for (let hops = 0; hops < maxLoopLength; hops++) {
      if (!url || url === start) break;
      url = next.get(url);
    }
    request.loops = url !== undefined && url === start;
  }
}

/** A redirect may leave its prefix on purpose, so it counts only if its target was not found. */
function markLostPrefixes(requests: readonly Compared[]): void {
  const byUrl = Map.groupBy(requests, requestUrl);
  for (const redirect of requests) {
    const { location, upstream, sentPath, host, route } = redirect;
    if (!location || !upstream) continue;
    const latest = byUrl.get(requestUrl(redirect))?.at(-1);
    if (latest?.location !== location) continue;

    const targets = byUrl.get(redirectTarget(redirect)) ?? [];
    const target = targets.at(-1);
    if (!sentPath || target?.status !== 404 || target.host !== host) continue;

    const path = normalizedPath(redirect.path);
    const sent = normalizedPath(sentPath);
    const prefix = path.endsWith(sent) ? path.slice(0, path.length - sent.length) : '';
    if (!prefix || `${pathOf(target)}/`.startsWith(`${prefix}/`)) continue;

    redirect.suspect = true;
    redirect.pattern = {
      ...observedCause(
        `The route ${route?.name} strips the prefix ${code(prefix)}, and the application redirects to ${code(pathOf(target))} without it, which gets 404.`,
        `Configure ${prefix} as the application's base path, for example with SCRIPT_NAME or X-Forwarded-Prefix, or make its redirects relative.`,
      ),
      about: route,
    };
    for (const each of targets) {
      if (each.status === 404) each.pattern = redirect.pattern;
    }
  }
}

/** Fewer may be a user who tries a request with and without credentials. */
const minRejections = 3;
const minSuccesses = 2;

/** A request that some endpoints always reject while others always serve it. */
function markDisagreements(requests: readonly Compared[]): void {
  const answered = requests.filter(({ upstream, failedBy, method }) => method && upstream && failedBy !== 'proxy');
  const byRequest = Map.groupBy(answered, (each) => `${each.method} ${urlOf(each)} ${each.service?.name}`);
  for (const same of byRequest.values()) {
    const rejected = same.filter(({ status }) => status >= 400 && status < 500);
    const served = same.filter(({ status }) => status >= 200 && status < 300);
    if (rejected.length < minRejections || served.length < minSuccesses) continue;

    const endpoints = (group: Compared[]) => [...new Set(group.map(({ upstream = '' }) => upstream))];
    const bad = endpoints(rejected);
    const good = endpoints(served);
    const overlapInTime = served[0]!.time < rejected.at(-1)!.time && rejected[0]!.time < served.at(-1)!.time;
    if (!overlapInTime || bad.some((each) => good.includes(each))) continue;
    for (const request of rejected) {
      const cause = observedCause(
        `That URL failed all ${rejected.length} times at ${formatList(bad)}, and succeeded all ${served.length} times at ${formatList(good)}.`,
        'If the requests were the same, these pods differ in their version or state, such as sessions in memory or local files. Keep state in a store that all replicas share, such as Redis or a database, or use session affinity.',
      );
      request.pattern = onPath(cause);
    }
  }
}

/** `requests`: oldest first. Those from before a change of configuration are compared only with each other. */
export function markPatterns(requests: readonly Compared[]): void {
  const outer = requests.filter(({ role }) => role !== 'server sidecar');
  for (const group of Map.groupBy(outer, ({ outdated }) => Boolean(outdated)).values()) {
    markLoops(group);
    markDisagreements(group);
    markLostPrefixes(group);
  }
}
