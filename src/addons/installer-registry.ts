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

const scheme = /^\w+:\/\//;
const repeatedSlashes = /(?<!:)\/\/+/g;
const queryAndFragment = /[?#].*/s;
const repositoryWithGitSuffix = /^(?<repository>github\.com\/[^/]+\/[^/]+)\.git\//;
/** In a remote kustomization, `//` ends the repository. */
const repositoryWithDoubleSlash = /^(?<repository>github\.com\/[^/]+\/[^/]+)\/\//;
const kustomizationFileOrSlash = /\/(kustomization(\.ya?ml)?|placeholder\.yaml)?$/i;

/** What `Installer.urls` and `download` receive. */
export const canonicalUrl = (url: string): string =>
  url
    .replace(scheme, '')
    .replace(repeatedSlashes, '/')
    .replace(/^raw\.githubusercontent\.com\//, 'github.com/')
    .replace(repositoryWithGitSuffix, '$<repository>/')
    .replace(queryAndFragment, '');

/** What an unset variable leaves of `/$V/`, `/v$V/`, `/release-$V/` or `helm-$V-linux`. */
const emptyVersion = /[/-]v?\/|-v?-/;

/** Whether the URL is one of the installer's `urls`, or a file of such a kustomization. */
export function hasUrl({ urls }: Installer, url: string): boolean {
  const path = url
    .replace(scheme, '')
    .replace(queryAndFragment, '')
    .replace(repositoryWithDoubleSlash, '$<repository>/');
  const location = canonicalUrl(url).replace(kustomizationFileOrSlash, '');
  return !emptyVersion.test(path) && urls?.test(location) === true;
}

/** Takes the URL of a manifest, a download or a chart, or a path in a release. */
export function findInstaller(url: string): Installer | undefined {
  if (url.length > maxUrlLength) return undefined;
  const untagged = canonicalUrl(url).replace(/:[^/]+$/, '');
  return installers.find((installer) => hasUrl(installer, url) || installer.charts?.includes(untagged));
}

const repositoryOf = (chart: string) => chart.replace(/[^/]+$/, '');

/** Whether the table has a chart of this Helm repository. */
export const isKnownRepository = (url: string): boolean =>
  installers.some(({ charts }) => charts?.some((chart) => repositoryOf(chart) === canonicalUrl(`${url}/`)));

export function describeInstaller({ name, effect, unavailable, isFallback }: Installer): string {
  if (!unavailable) return `${name}: ${effect}`;
  const exception = isFallback ? ' unless the real manifests are downloaded' : '';
  return `${name}: Drydock has no equivalent, so nothing is installed${exception}. ${effect}`;
}
