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

/** What an unset variable leaves of `/$V/`, `/v$V/`, `/release-$V/` or `helm-$V-linux`. */
const emptyVersion = /[/-]v?\/|-v?-/;

/** Whether the URL is one of the installer's `urls`, or a file of such a kustomization. */
export function hasUrl({ urls }: Installer, url: string): boolean {
  // In a remote kustomization, `//` ends the repository.
  const path = url.replace(/^\w+:\/\/|[?#].*/gs, '').replace(/^(github\.com\/[^/]+\/[^/]+)\/\//, '$1/');
  const location = canonicalUrl(url).replace(/\/(kustomization(\.ya?ml)?|placeholder\.yaml)?$/i, '');
  return !emptyVersion.test(path) && urls?.test(location) === true;
}

/** Takes the URL of a manifest, a download or a chart, or a path in a release. */
export function findInstaller(url: string): Installer | undefined {
  if (url.length > maxUrlLength) return undefined;
  const untagged = canonicalUrl(url).replace(/:[^/]+$/, '');
  return installers.find((installer) => hasUrl(installer, url) || installer.charts?.includes(untagged));
}

/** Whether the table has a chart of this Helm repository. */
export const isKnownRepository = (url: string): boolean =>
  installers.some(({ charts }) => charts?.some((chart) => chart.replace(/[^/]+$/, '') === canonicalUrl(`${url}/`)));

export function describeInstaller({ name, effect, unavailable, isFallback }: Installer): string {
  const exception = isFallback ? ' unless the real manifests are downloaded' : '';
  return `${name}: ${unavailable ? `Drydock has no equivalent, so nothing is installed${exception}. ` : ''}${effect}`;
}
