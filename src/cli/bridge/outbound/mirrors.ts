// Registry mirrors (--registry-mirror), tried before the registry as in containerd. A class behind one IP address
// quickly hits a registry's rate limit.
//
// Invariants: requests with credentials bypass mirrors; a mirror's host is allowed for these requests only. The page
// verifies digests, as for any registry.

import { messageOf } from '../../../base/lib/errors.ts';
import { bearerOf, tokenUrl } from '../../../nodes/image-store/tokens.ts';
import { createOutboundFetch, OutboundError, type OutboundFetch, type OutboundOptions } from './outbound-fetch.ts';

export interface Mirror {
  /** As images name it: "docker.io", "registry.lan:5000". Or "pypi", "npm" or "debian" (packages.ts). */
  registry: string;
  /** The URL prefix before /v2/, without a trailing slash. */
  url: string;
}

const maxTokenBytes = 1 << 20;
const pullPath = /^\/v2\/(?<repository>.+)\/(?:manifests|blobs)\/[^/]+$/;
const mirrorSpec = /^(?:(?<registry>[\w.-]+(?::\d+)?)=)?(?<address>https?:\/\/[^?#@]+)$/i;
/** A final "/v2" and trailing slashes. */
const apiSuffix = /(\/v2)?\/*$/;

/** Reads "URL", a mirror of Docker Hub, or "REGISTRY=URL". Undefined if it is neither. */
export function readMirror(text: string): Mirror | undefined {
  const { registry = 'docker.io', address = '' } = mirrorSpec.exec(text)?.groups ?? {};
  if (!URL.canParse(address)) return undefined;
  return { registry: registry.toLowerCase(), url: new URL(address).href.replace(apiSuffix, '') };
}

/** Like createOutboundFetch, but fetches image content from the first mirror that has it. */
export function createMirroredFetch(options: OutboundOptions, mirrors: readonly Mirror[]): OutboundFetch {
  const direct = createOutboundFetch(options);
  const mirrorHosts = mirrors.map(({ url }) => new URL(url).host);
  const mirrored = createOutboundFetch({
    ...options,
    refusal: () => undefined,
    allow: [...(options.allow ?? []), ...mirrorHosts],
  });

  /** Retries with an anonymous token if the mirror requires one. */
  async function fetchFromMirror(
    url: string,
    repository: string,
    headers: Headers,
    maxBytes: number,
    signal?: AbortSignal,
  ): Promise<Response> {
    const first = await mirrored(url, headers, maxBytes, signal);
    const realm = first.status === 401 && tokenUrl(first.headers.get('www-authenticate') ?? '', repository);
    if (!realm) return first;
    await first.body?.cancel();
    const granted = await mirrored(realm, new Headers(), maxTokenBytes, signal);
    const authorization = bearerOf(await granted.json().catch(() => undefined)) ?? '';
    return mirrored(url, new Headers([...headers, ['authorization', authorization]]), maxBytes, signal);
  }

  return async (text, headers, maxBytes, signal) => {
    const { host = '', pathname = '' } = URL.canParse(text) ? new URL(text) : {};
    const registry = host === 'registry-1.docker.io' ? 'docker.io' : host;
    const repository = headers.has('authorization') ? undefined : pullPath.exec(pathname)?.groups?.['repository'];
    if (repository === undefined) return direct(text, headers, maxBytes, signal);
    const failures: string[] = [];
    for (const { url } of mirrors.filter((mirror) => mirror.registry === registry)) {
      try {
        const response = await fetchFromMirror(
          `${url}${pathname}?ns=${registry}`,
          repository,
          headers,
          maxBytes,
          signal,
        );
        if (response.ok) return response;
        await response.body?.cancel();
        if (response.status !== 404) failures.push(`the mirror ${url} returned ${response.status}`);
      } catch (error) {
        failures.push(`the mirror ${url}: ${messageOf(error)}`);
      }
    }
    return direct(text, headers, maxBytes, signal).catch((error) => {
      throw failures.length > 0 ? new OutboundError([...failures, messageOf(error)].join('; ')) : error;
    });
  };
}
