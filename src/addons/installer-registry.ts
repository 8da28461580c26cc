// The table of well-known installers. Unlike registry.ts, it is loaded on demand.

import { installers as flannel } from './flannel/installers.ts';
import { installers as gatewayApi } from './gateway-api/installers.ts';
import { installers as ingressNginx } from './ingress-nginx/installers.ts';
import type { Installer } from './installer.ts';
import { installers as istio } from './istio/installers.ts';
import { installers as knativeServing } from './knative-serving/installers.ts';
import { installers as prometheus } from './prometheus/installers.ts';
import { installers as shared } from './shared/installers.ts';

const installers = [istio, prometheus, gatewayApi, ingressNginx, knativeServing, flannel, shared].flat();

/** Bounds the work of the patterns. */
const maxUrlLength = 300;

const withoutScheme = (url: string) => url.replace(/^\w+:\/\//, '').replace(/(?<!:)\/\/+/g, '/');

/** What `Installer.urls` and `download` receive. */
export const canonicalUrl = (url: string): string =>
  withoutScheme(url)
    .replace(/^raw\.githubusercontent\.com\//, 'github.com/')
    .replace(/^(github\.com\/[^/]+\/[^/]+)\.git\//, '$1/')
    .replace(/[?#].*/s, '');

/** Takes the URL of a manifest, a download or a chart, or a path in a release. */
export function findInstaller(url: string): Installer | undefined {
  if (url.length > maxUrlLength) return undefined;
  const canonical = canonicalUrl(url);
  const untagged = canonical.replace(/:[^/]+$/, '');
  return installers.find(({ urls, charts }) => urls?.test(canonical) || charts?.includes(untagged));
}

/** Whether the table has a chart of this Helm repository. */
export const isKnownRepository = (url: string): boolean =>
  installers.some(({ charts }) => charts?.some((chart) => chart.replace(/[^/]+$/, '') === canonicalUrl(`${url}/`)));

export function describeInstaller({ name, effect, unavailable, isFallback }: Installer): string {
  const exception = isFallback ? ' unless the real manifests are downloaded' : '';
  return `${name}: ${unavailable ? `Drydock has no equivalent, so nothing is installed${exception}. ` : ''}${effect}`;
}
