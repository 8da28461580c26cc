// Finds the source of an image name: an imported archive, the bundled images or a remote registry, in that order.
// A registry on the node's localhost (local-registry.ts) is the only source of its names.

import { localhostPortOf } from '../../../api/localhost-service.ts';
import { messageOf } from '../../../lib/errors.ts';
import type { PullOptions } from '../../runtime.ts';
import type { BlobCache, LoadedImage } from './blob-cache.ts';
import type { BundledRegistry, Descriptor, ImageSource } from './bundled-registry.ts';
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
    { credentials = [] }: PullOptions,
    logins = credentials,
  ): Promise<Located> {
    const { name, repository, tag, digest } = wanted;
    const { blobCache, outboundFetch } = this.sources;
    const unresolved = (why: string, missing: boolean) =>
      new PullError(`failed to resolve reference "${name}": ${why}`, missing);
    const local = await this.localRegistry(name);
    if (local)
      try {
        const found = await new RegistryClient(local, repository, logins, blobCache).resolve(
          digest || tag,
          this.canEmulate,
        );
        return { choice: found, source: found.source, inLocalRegistry: true };
      } catch (error) {
        const why = messageOf(error);
        throw unresolved(why === 'not found' ? `${name}: ${why}` : why, error instanceof PullError && error.missing);
      }
    const loaded = await this.imported(wanted);
    if (blobCache && loaded) return { choice: loaded, source: blobCache.source() };

    let entries: Descriptor[];
    let pending: Descriptor[];
    try {
      pending = await this.registry.pending();
      entries = await this.registry.manifests();
    } catch (error) {
      throw unresolved(`failed to do request: ${messageOf(error)}`, false);
    }
    const choice = chooseImage(entries, wanted);
    if (choice) return { choice, source: this.registry };
    const notBuilt = chooseImage(pending, wanted)?.descriptor.annotations?.['dev.drydock.reason'];
    if (notBuilt) throw unresolved(notBuilt, false);

    const alternatives = suggestAlternatives([...entries, ...pending], wanted, await this.registry.absent());
    if (!outboundFetch) throw unresolved(`${name}: not found (${alternatives})`, true);
    try {
      const found = await new RegistryClient(outboundFetch, repository, credentials, blobCache).resolve(
        digest || tag,
        this.canEmulate,
      );
      return { choice: found, source: found.source };
    } catch (error) {
      if (error instanceof NoEgressError) {
        const next = alternatives.endsWith('?') ? ' This' : '; this';
        throw unresolved(
          `${name}: not found (${alternatives}${next} page cannot reach its registry: ${error.message})`,
          true,
        );
      }
      const missing = error instanceof PullError && error.missing;
      const why = messageOf(error);
      // the image exists, so other names would not help
      if (why.startsWith('no match for platform')) throw unresolved(why, true);
      throw unresolved(`${why === 'not found' ? `${name}: ${why}` : why} (${alternatives})`, missing);
    }
  }

  async imported({ name, digest }: ImageRequest & { name: string }): Promise<ImageChoice | undefined> {
    const found = (await this.sources.blobCache?.loaded())?.find(
      (image) => image.name === name || image.descriptor.digest === digest,
    );
    return found && (digest !== '' || (await this.platformUse(found)) !== 'superseded') ? found : undefined;
  }

  /** Undefined for a damaged image, whose pull reports the error. */
  async platformUse(image: LoadedImage) {
    const source = this.sources.blobCache?.source();
    return source && platformUse(image, source, this.registry).catch(() => undefined);
  }
}
