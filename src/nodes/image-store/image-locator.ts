// Finds the source of an image name: an imported archive, the bundled images or a remote registry, in that order.
// A registry on the node's localhost (src/nodes/v86/network/local-registry.ts) is the only source of its names.

import { messageOf } from '../../base/lib/errors.ts';
import { HostDeniedError } from '../../base/lib/http/restricted-egress.ts';
import { localhostPortOf } from '../../kubernetes/api/localhost-service.ts';
import { formatImageAdvice } from '../../kubernetes/api/node-messages.ts';
import type { LocalImage } from '../../kubernetes/cri/inspection.ts';
import type { PullOptions } from '../../kubernetes/cri/runtime.ts';
import type { BlobCache, LoadedImage } from './blob-cache.ts';
import type { BundledRegistry, Descriptor, ImageDocument, ImageSource } from './bundled-registry.ts';
import { chooseImage, type ImageChoice, type ImageRequest, suggestAlternatives } from './catalogue.ts';
import { NoEgressError, type OutboundFetch } from './outbound-fetch.ts';
import { platformUse } from './platform.ts';
import { PullError } from './pull-error.ts';
import { RegistryClient, type RegistryFetch } from './registry-client.ts';

export interface ImageSources {
  outboundFetch?: OutboundFetch;
  blobCache?: BlobCache;
  /** Whether amd64 images may be used. Default: no. */
  canEmulate?: (() => Promise<boolean>) | undefined;
  /** The registry at a port of the node's localhost, if there is one. */
  localRegistry?(port: number): Promise<RegistryFetch | undefined>;
}

export interface Located {
  choice: ImageChoice;
  source: ImageSource;
  inLocalRegistry?: boolean;
}

export const createdAt = ({ created = '' }: ImageDocument): number | undefined => Date.parse(created) || undefined;

export class ImageLocator {
  private readonly registry: BundledRegistry;
  private readonly sources: ImageSources;

  constructor(registry: BundledRegistry, sources: ImageSources) {
    this.registry = registry;
    this.sources = sources;
  }

  readonly canEmulate = async (): Promise<boolean> => (await this.sources.canEmulate?.()) ?? false;

  /** The registry on the node's localhost that a name or host refers to, if there is one. */
  async localRegistry(name: string): Promise<RegistryFetch | undefined> {
    const port = localhostPortOf(name);
    return port ? this.sources.localRegistry?.(port) : undefined;
  }

  /** Rejects with PullError. */
  async locate(
    wanted: ImageRequest & { name: string },
    { credentials = [], onWait }: PullOptions,
    logins = credentials,
  ): Promise<Located> {
    const { name, repository, tag, digest } = wanted;
    const { blobCache, outboundFetch } = this.sources;
    const resolveIn = async (fetch: RegistryFetch, auth: PullOptions['credentials']): Promise<Located> => {
      const client = new RegistryClient(fetch, repository, auth, blobCache);
      const found = await client.resolve(digest || tag, this.canEmulate);
      return { choice: found, source: found.source };
    };

    const local = await this.localRegistry(name);
    if (local) {
      try {
        return { ...(await resolveIn(local, logins)), inLocalRegistry: true };
      } catch (error) {
        throw refused(name, error);
      }
    }

    const loaded = await this.imported(wanted);
    if (blobCache && loaded) return { choice: loaded, source: blobCache.source() };

    let entries: Descriptor[];
    let pending: Descriptor[];
    try {
      pending = await this.registry.pending();
      entries = await this.registry.manifests();
    } catch (error) {
      throw unresolved(name, `failed to do request: ${messageOf(error)}`, { missing: false });
    }
    const choice = chooseImage(entries, wanted);
    if (choice) return { choice, source: this.registry };
    const notBuilt = chooseImage(pending, wanted)?.descriptor.annotations?.['dev.drydock.reason'];
    if (notBuilt) throw unresolved(name, notBuilt, { missing: false });

    const alternatives = suggestAlternatives([...entries, ...pending], wanted, await this.registry.absent());
    const notFound = (noEgress?: string) =>
      unresolved(name, `${name}: not found ${formatImageAdvice(alternatives, noEgress)}`, {
        missing: true,
        reason: 'not-bundled',
      });
    if (!outboundFetch) throw notFound();
    try {
      return await resolveIn(
        (url, headers, options) => outboundFetch(url, headers, { ...options, onWait }),
        credentials,
      );
    } catch (error) {
      if (error instanceof NoEgressError) throw notFound(error.message);
      if (error instanceof HostDeniedError) throw refused(name, error);
      throw refused(name, error, formatImageAdvice(alternatives));
    }
  }

  async imported({ name, digest }: ImageRequest & { name: string }): Promise<ImageChoice | undefined> {
    const found = (await this.sources.blobCache?.loaded())?.find(
      (image) => image.name === name || image.descriptor.digest === digest,
    );
    if (!found || digest !== '') return found;
    const use = await this.platformUse(found);
    return use === 'superseded' ? undefined : found;
  }

  /** Omits damaged images, and those that pods do not use. */
  async localImages(): Promise<LocalImage[]> {
    const { blobCache } = this.sources;
    if (!blobCache) return [];
    const source = blobCache.source();
    const read = async (image: LoadedImage) => {
      if ((await this.platformUse(image)) === 'superseded') return undefined;
      const { digest: id } = (await source.manifest(image.descriptor.digest)).config;
      return { name: image.name, id, created: createdAt(await source.config(id)) };
    };
    const loaded = await blobCache.loaded();
    const images = await Promise.all(loaded.map((image) => read(image).catch(() => undefined)));
    return images.filter((image) => image !== undefined);
  }

  /** Undefined for a damaged image, whose pull reports the error. */
  async platformUse(image: LoadedImage) {
    const source = this.sources.blobCache?.source();
    return source && platformUse(image, source, this.registry).catch(() => undefined);
  }
}

function unresolved(
  name: string,
  why: string,
  { missing, reason }: { missing: boolean; reason?: PullError['reason'] },
): PullError {
  return new PullError(`failed to resolve reference "${name}": ${why}`, missing, { reason });
}

/** Wraps the error of a request to a registry. `advice` suggests bundled images. */
function refused(name: string, error: unknown, advice?: string): PullError {
  const missing = error instanceof PullError && error.missing;
  const reason = error instanceof PullError ? error.reason : undefined;
  const why = reason === 'no-manifest' ? `${name}: ${messageOf(error)}` : messageOf(error);
  // Without a build for the platform the image still exists, so other names would not help.
  if (!advice || reason === 'no-platform') return unresolved(name, why, { missing, reason });
  return unresolved(name, `${why} ${advice}`, { missing, reason: 'not-bundled' });
}
