// An OCI distribution client that pulls linux/386 images, or linux/amd64 ones for emulation. Pushes and Helm
// send their requests through it too.
// Invariants: content is verified against its digest and size; errors use containerd's wording, followed by advice;
// credentials are sent only to their registry and the token server that it names.

import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { bodyOf, formatMegabytes, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { HostDeniedError } from '../../base/lib/http/restricted-egress.ts';
import { emulationOff } from '../../kubernetes/api/emulation.ts';
import { imageSizeLimit, notJson } from '../../kubernetes/api/node-messages.ts';
import type { Credentials } from '../../kubernetes/cri/runtime.ts';
import type { BlobCache } from './blob-cache.ts';
import {
  type Descriptor,
  digestOf,
  type ImageDocument,
  type ImageSource,
  type Manifest,
  type OnBytes,
  verifyDigest,
} from './bundled-registry.ts';
import { maxImageSize } from './decompress.ts';
import { NoEgressError } from './outbound-fetch.ts';
import { bestBuild, emulatedPlatform, nodePlatform, type Platform, platformName } from './platform.ts';
import { basicAuthError, PullError, responseError, unexpectedStatus } from './pull-error.ts';
import { bearerOf, tokenUrl } from './tokens.ts';

interface Index {
  manifests: (Descriptor & { platform?: Platform })[];
}

const manifestTypes = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

const largestDocument = 4 * 2 ** 20;
const maxTagPages = 200;

// The values of PullError's `missing`.
const permanent = true;
const mayBeTemporary = false;

export interface ResolvedImage {
  descriptor: Descriptor;
  source: ImageSource;
}

interface RequestOptions {
  method?: string;
  body?: Uint8Array;
  signal?: AbortSignal;
}

/** An OutboundFetch is one that can only GET. */
export type RegistryFetch = (
  url: string,
  headers?: Record<string, string>,
  options?: RequestOptions,
) => Promise<Response>;

export class RegistryClient {
  private readonly outboundFetch: RegistryFetch;
  private readonly repository: string;
  private readonly host: string;
  private readonly base: string;
  private readonly cache: Pick<BlobCache, 'get'>;
  /** The credentials that last worked come first. Undefined stands for anonymous access. */
  private credentials: (Credentials | undefined)[];
  private authorization: string | undefined;

  /** `repository`: "ghcr.io/acme/shop". `credentials` are tried in order before anonymous access. */
  constructor(
    outboundFetch: RegistryFetch,
    repository: string,
    credentials: readonly Credentials[] = [],
    cache: Pick<BlobCache, 'get'> = { get: (_, fetch) => fetch() },
  ) {
    this.cache = cache;
    this.outboundFetch = outboundFetch;
    this.repository = repository;
    const domain = repository.slice(0, repository.indexOf('/'));
    this.host = domain === 'docker.io' ? 'registry-1.docker.io' : domain;
    const name = this.host.replace(/:\d+$/, '');
    // As in other runtimes, a registry on localhost may use plain HTTP.
    const scheme = name === 'localhost' || name.startsWith('127.') ? 'http' : 'https';
    this.base = `${scheme}://${this.host}/v2/${repository.slice(domain.length + 1)}`;
    this.credentials = [...credentials, undefined];
  }

  /** Finds the nodes' build behind a tag or digest. Rejects with PullError. */
  async resolve(reference: string, canEmulate = async () => false): Promise<ResolvedImage> {
    const first = await this.document(reference);
    let { descriptor } = first;
    let manifest = first.content as Manifest | Index;
    if ('manifests' in manifest) {
      const builds = manifest.manifests.filter(({ platform }) => platform && platform.os !== 'unknown');
      const ours = await chooseBuild(builds, ({ platform = {} }) => platform, canEmulate);
      // Docker Hub's rate limit counts manifest requests, so the manifest of an unchanged image comes from the cache.
      const bytes = await this.cache.get(ours.digest, async () => (await this.document(ours.digest)).bytes);
      descriptor = { mediaType: ours.mediaType, digest: ours.digest, size: bytes.length };
      manifest = parse(bytes) as Manifest;
    }

    const found = manifest as Manifest;
    if (!found.config || !Array.isArray(found.layers)) {
      throw new PullError(`unsupported manifest media type ${descriptor.mediaType}`, permanent);
    }
    const total = found.layers.reduce((sum, layer) => sum + layer.size, 0);
    if (total > maxImageSize) {
      throw new PullError(`the image is ${formatMegabytes(total)}: ${imageSizeLimit(maxImageSize)}`, permanent);
    }
    const config = await this.config(found.config);
    await chooseBuild([config], (platform) => platform, canEmulate);

    const source: ImageSource = {
      manifest: async () => found,
      config: async () => config,
      blob: async (digest, onBytes) => {
        const layer = found.layers.find((each) => each.digest === digest);
        if (!layer) throw new Error(`${digest} is not a layer of this image`);
        return this.blob(layer, onBytes);
      },
    };
    return { descriptor, source };
  }

  /** Pages with `last`, because the Link header does not reach the page. */
  async tags(): Promise<string[]> {
    const found = new Set<string>();
    let query = '';
    for (let page = 0; page < maxTagPages; page++) {
      const response = await this.request(`tags/list?n=1000${query}`).catch((error: unknown) => {
        // some registries accept only their own cursor as `last`
        if (query && error instanceof PullError && [400, 404, 405].includes(error.status ?? 0)) return undefined;
        throw error;
      });
      if (!response) return [...found];
      const { tags } = parse(await read(response, largestDocument)) as { tags?: string[] };
      if (!Array.isArray(tags) || tags.every((tag) => found.has(tag))) return [...found];
      for (const tag of tags) found.add(tag);
      query = `&last=${encodeURIComponent(tags.at(-1)!)}`;
    }
    throw new PullError(`the repository has more than ${maxTagPages} pages of tags`, mayBeTemporary);
  }

  /** The manifest or index behind a tag or digest. */
  async document(reference: string) {
    const response = await this.request(`manifests/${reference}`, { accept: manifestTypes });
    const bytes = await read(response, largestDocument);
    const digest = reference.startsWith('sha256:') ? reference : await digestOf(bytes);
    const declaredDigest = response.headers.get('docker-content-digest');
    await verifyDigest(bytes, declaredDigest?.startsWith('sha256:') ? declaredDigest : digest);
    await verifyDigest(bytes, digest);
    const content = parse(bytes);
    const mediaType = (content as Descriptor).mediaType ?? response.headers.get('content-type') ?? '';
    return { descriptor: { mediaType, digest, size: bytes.length }, content, bytes };
  }

  private async config(descriptor: Descriptor): Promise<ImageDocument> {
    if (descriptor.size > largestDocument)
      throw new PullError(`its configuration has ${descriptor.size} bytes`, permanent);
    const document = parse(await this.blob(descriptor)) as ImageDocument;
    if (!Array.isArray(document.rootfs?.diff_ids)) throw new PullError('its configuration names no layers', permanent);
    return document;
  }

  blob({ digest, size }: Descriptor, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
    return this.cache.get(digest, async () => {
      const bytes = await read(await this.request(`blobs/${digest}`, { accept: '*/*' }), size, onBytes);
      if (bytes.length !== size) {
        throw new PullError(`failed size validation: ${bytes.length} != ${size}: failed precondition`, mayBeTemporary);
      }
      return verifyDigest(bytes, digest);
    });
  }

  /**
   * One request, to a URL or to a path relative to the repository. Rejects unless it succeeds.
   * Every 401 starts authentication again, because a token can expire in the middle of a pull.
   */
  async request(path: string, headers: Record<string, string> = {}, options: RequestOptions = {}): Promise<Response> {
    const url = new URL(path, `${this.base}/`).href;
    const { method = 'GET' } = options;
    const send = (authorization?: string) =>
      this.outboundFetch(url, { ...headers, ...(authorization ? { authorization } : {}) }, options);
    try {
      const first = await send(this.authorization);
      if (first.ok) return first;
      const refusal = await responseError(url, first, method);
      if (first.status !== 401) throw refusal;

      const challenge = first.headers.get('x-authenticate') ?? first.headers.get('www-authenticate') ?? '';
      const failures: PullError[] = [];
      for (const credentials of this.credentials) {
        try {
          const authorization = await this.authorize(challenge, credentials);
          if (!authorization) continue;
          const response = await send(authorization);
          if (response.status !== 401) this.authorization = authorization;
          if (!response.ok) throw await responseError(url, response, method);
          this.credentials = [...new Set([credentials, ...this.credentials])];
          return response;
        } catch (error) {
          if (!(error instanceof PullError)) throw error;
          failures.push(error);
        }
      }

      if (/^basic/i.test(challenge) && failures.every(({ status }) => status === 401)) {
        throw basicAuthError(url, failures.length > 0);
      }
      // A rate limit, an outage or a missing tag takes precedence over the refusal of other credentials.
      const mostSpecific = failures.find(({ missing, status }) => !missing || status === 404);
      throw mostSpecific ?? failures[0] ?? refusal;
    } catch (error) {
      if (error instanceof PullError || lacksAccess(error)) throw error;
      // Go's HTTP client writes GET as "Get".
      const operation = method[0] + method.slice(1).toLowerCase();
      throw new PullError(`failed to do request: ${operation} "${url}": ${messageOf(error)}`, mayBeTemporary);
    }
  }

  /** The value of Authorization that a challenge asks for. */
  private async authorize(challenge: string, login: Credentials | undefined): Promise<string | undefined> {
    const basic = login && basicAuthorization(login);
    if (/^basic/i.test(challenge)) return basic;

    const url = tokenUrl(challenge, this.repository.slice(this.repository.indexOf('/') + 1));
    if (!url) return undefined;
    const kind = login ? 'oauth' : 'anonymous';
    const failed = `failed to authorize: failed to fetch ${kind} token`;
    const response = await this.outboundFetch(url, basic ? { authorization: basic } : {}).catch((error: unknown) => {
      if (lacksAccess(error)) throw error;
      throw new PullError(`${failed}: Get "${url}": ${messageOf(error)}`, mayBeTemporary);
    });
    if (!response.ok) {
      const isDenied = response.status === 401 || response.status === 403;
      const prefix = response.status === 401 ? 'pull access denied: ' : '';
      throw new PullError(`${prefix}${failed}: ${await unexpectedStatus(url, response)}`, isDenied);
    }
    const bearer = bearerOf(parse(await read(response, largestDocument)));
    if (!bearer) throw new PullError(`${failed}: the response from ${url} contains no token`, mayBeTemporary);
    return bearer;
  }
}

const lacksAccess = (error: unknown) => error instanceof NoEgressError || error instanceof HostDeniedError;

function basicAuthorization({ username, password }: Credentials): string {
  const pair = toBytes(`${username}:${password}`);
  return `Basic ${base64OfBytes(pair)}`;
}

async function chooseBuild<T>(builds: T[], platformOf: (build: T) => Platform, canEmulate: () => Promise<boolean>) {
  const best = bestBuild(builds, platformOf);
  if (best) {
    const needsEmulation = platformName(platformOf(best)) === emulatedPlatform;
    if (!needsEmulation || (await canEmulate())) return best;
  }

  const advice = best ? `; ${emulationOff}` : '';
  const others = [...new Set(builds.map(platformOf).map(platformName))].join(', ') || 'none at all';
  throw new PullError(
    `no match for platform in manifest: not found (it is built for ${others}; these nodes are ${nodePlatform}${advice})`,
    permanent,
    { reason: 'no-platform' },
  );
}

function parse(bytes: Uint8Array): unknown {
  try {
    return Object(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    throw new PullError(`${notJson}: a proxy or captive portal may have replaced it`, mayBeTemporary);
  }
}

/** Reads a body of at most `limit` bytes. */
function read(response: Response, limit: number, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
  return bodyOf(response, (sum) => {
    if (sum > limit) {
      throw new PullError(
        `failed size validation: more than ${limit} bytes received: failed precondition`,
        mayBeTemporary,
      );
    }
    onBytes?.(sum);
  });
}
