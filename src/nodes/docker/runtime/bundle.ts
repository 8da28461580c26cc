// Finds bundled images in the site's images folder, and loads them into an engine.
// Invariant: a copy never gets a public name, which would shadow the real image in the user's own `docker run` or FROM.

import { readFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { Serial } from '../../../base/lib/async/serial.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import type { ImageAdvice } from '../../../kubernetes/api/node-messages.ts';
import { hostedContainerLabel } from '../../../kubernetes/cri/hosted-container.ts';
import { formatImageReference, type ImageReference, imageRepository } from '../../../kubernetes/cri/image-reference.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { BundledRegistry, type Descriptor } from '../../image-store/bundled-registry.ts';
import {
  chooseImage,
  describeEntry,
  isCourseImage,
  repositoryOf,
  suggestAlternatives,
} from '../../image-store/catalogue.ts';
import { saveArchive } from '../../image-store/save-archive.ts';
import type { DockerClient } from '../client/client.ts';
import { followProgress } from '../client/progress.ts';
import { isIdle } from '../hosted/placeholder.ts';
import type { BundledImages } from '../settings.ts';
import { type InspectedImage, inspectImage } from './engine-images.ts';
import { bundledPrefix } from './own-images.ts';

/**
 * - `exclusive`: it has a hosted program or exists only in Drydock, so no other image may run under its name.
 * - `course`: a course supplies it, so no registry is asked.
 * - `stand-in`: it imitates a public image.
 */
type Role = 'exclusive' | 'course' | 'stand-in';

export interface BundledImage {
  role: Role;
  /** The name of its copy in an engine. */
  copy: string;
  /** The digest of its manifest. */
  digest: string;
  architecture: string;
  /** The agent replaces its process, so it starts on any architecture. */
  isIdle: boolean;
  /** "nginx 1.26.3". */
  description: string;
  /** Set if it differs from the requested version or program. */
  insteadOf?: string | undefined;
}

/** A bundled image that is not built yet, or whose files are damaged. */
export interface MissingImage {
  role: Role;
  reason: string;
}

/** The registry in the names of Drydock's own images. It does not exist. */
const ownDomain = 'drydock.dev';
const tagLength = 16;

/** Shared by the nodes of this process, so that an image is loaded once and only one archive is in memory. */
const loads = new Serial();

function registryIn({ directory, overlay }: BundledImages): BundledRegistry {
  return new BundledRegistry(async (path) => {
    const content = (await overlay?.(path)) ?? (await readFile(join(directory, posix.relative('images', path))));
    return new Response(content as Uint8Array<ArrayBuffer>);
  });
}

function roleOf(entry: Descriptor, { domain }: ImageReference, isHosted: boolean): Role {
  if (isCourseImage(entry)) return 'course';
  return isHosted || domain === ownDomain ? 'exclusive' : 'stand-in';
}

/** Its labels cannot be read. Add-ons have no images on Docker Hub, so any other may have a hosted program. */
const missing = (entry: Descriptor, reference: ImageReference, reason: string): MissingImage => ({
  role: roleOf(entry, reference, reference.domain !== 'docker.io'),
  reason,
});

export class Bundle {
  private readonly docker: DockerClient;
  private readonly settings: BundledImages | undefined;
  /** Caches the index. It is dropped after an error, because the folder may have been rebuilt. */
  private cached: BundledRegistry | undefined;

  constructor(docker: DockerClient, settings: BundledImages | undefined) {
    this.docker = docker;
    this.settings = settings;
  }

  private registry(): BundledRegistry {
    if (!this.settings) throw new Error('this Drydock has no images folder');
    this.cached ??= registryIn(this.settings);
    return this.cached;
  }

  /** Undefined if Drydock bundles nothing under this name. Never rejects. */
  async find(reference: ImageReference): Promise<BundledImage | MissingImage | undefined> {
    // As on Linux nodes, a registry on localhost is the only source of its names.
    if (localhostPortOf(formatImageReference(reference))) return undefined;
    const unknown = (reason: string): MissingImage | undefined =>
      reference.domain === ownDomain ? { role: 'exclusive', reason } : undefined;
    let pending: Descriptor[];
    let entries: Descriptor[];
    try {
      pending = await this.registry().pending();
      entries = await this.registry().manifests();
    } catch (error) {
      return unknown(`it exists only in Drydock, whose bundled images cannot be read: ${messageOf(error)}`);
    }

    const wanted = { ...reference, repository: imageRepository(reference) };
    const choice = chooseImage(entries, wanted);
    if (choice) return this.describe(choice.descriptor, reference, choice.insteadOf);
    const notBuilt = chooseImage(pending, wanted)?.descriptor;
    if (notBuilt) return missing(notBuilt, reference, notBuilt.annotations?.['dev.drydock.reason'] ?? '');
    return unknown('not found among the bundled images');
  }

  /** Names the bundled image that this may be a typo of. Other advice does not apply, since an engine can pull any image. */
  async correct(reference: ImageReference): Promise<ImageAdvice | undefined> {
    if (localhostPortOf(formatImageReference(reference))) return undefined;
    try {
      const registry = this.registry();
      const entries = [...(await registry.pending()), ...(await registry.manifests())];
      const wanted = { ...reference, repository: imageRepository(reference) };
      const advice = suggestAlternatives(entries, wanted, await registry.absent());
      return advice.kind === 'typo' ? advice : undefined;
    } catch {
      return undefined; // without readable images, there is nothing to compare with
    }
  }

  private async describe(entry: Descriptor, reference: ImageReference, insteadOf: string | undefined) {
    const { digest } = entry;
    try {
      const registry = this.registry();
      const { config, architecture = '386' } = await registry.config((await registry.manifest(digest)).config.digest);
      const tag = digest.slice('sha256:'.length).slice(0, tagLength);
      return {
        role: roleOf(entry, reference, config?.Labels?.[hostedContainerLabel] !== undefined),
        copy: `${bundledPrefix}${posix.basename(repositoryOf(entry))}:${tag}`,
        digest,
        architecture,
        isIdle: isIdle(config ?? {}),
        description: describeEntry(entry),
        insteadOf,
      };
    } catch (error) {
      return missing(entry, reference, this.damaged(error));
    }
  }

  /** Loads the image unless the engine has its copy. */
  async load(image: BundledImage): Promise<InspectedImage> {
    const inspect = () => inspectImage(this.docker, image.copy);
    return (await inspect()) ?? loads.run(async () => (await inspect()) ?? this.upload(image));
  }

  private async upload({ digest, copy }: BundledImage): Promise<InspectedImage> {
    const body = await this.archive(digest, copy);
    try {
      await followProgress(await this.docker.open('POST', '/images/load', { body, timeout: 0 }));
    } catch (error) {
      if (error instanceof RuntimeError) throw error;
      throw new RuntimeError('Internal', `the Docker engine did not load the bundled image: ${messageOf(error)}`);
    }
    const loaded = await inspectImage(this.docker, copy);
    if (!loaded) throw new RuntimeError('Internal', `the Docker engine loaded ${copy} and does not have it`);
    return loaded;
  }

  private async archive(digest: string, copy: string): Promise<Uint8Array> {
    try {
      const registry = this.registry();
      const { config, layers } = await registry.manifest(digest);
      const image = { config: await registry.blob(config.digest), layers, names: [`docker.io/${copy}`] };
      return await saveArchive(registry, [image], 'docker-archive');
    } catch (error) {
      throw new RuntimeError('FailedPrecondition', this.damaged(error));
    }
  }

  private damaged(error: unknown): string {
    this.cached = undefined;
    return `the bundled image in ${this.settings?.directory} is incomplete or damaged: ${messageOf(error)}`;
  }
}
