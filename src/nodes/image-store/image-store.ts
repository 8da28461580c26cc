// The images of a v86 node, from the sources that image-locator.ts finds.
// A pull fetches the manifest, config and layers by digest, and layer-store.ts unpacks the layers.
// Invariants: an image is present once all its layers are unpacked; a name refers to the image last pulled under it; a
// failed pull leaves no layers behind.

import { messageOf } from '../../base/lib/errors.ts';
import { pullProgress } from '../../kubernetes/api/pull-progress.ts';
import { formatImageReference, imageRepository, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import { type Credentials, type Image, type PullOptions, RuntimeError } from '../../kubernetes/cri/runtime.ts';
import type { Agent } from '../machine/agent.ts';
import type { SharedFiles } from '../machine/shared-files.ts';
import type { BundledRegistry, Descriptor, ImageConfig, ImageDocument, ImageSource } from './bundled-registry.ts';
import {
  chooseBundledImage,
  chooseImage,
  findCourseImage,
  type ImageChoice,
  type ImageRequest,
  isCourseImage,
  repositoryOf,
  tagsOf,
} from './catalogue.ts';
import { createdAt, ImageLocator, type ImageSources, type Located } from './image-locator.ts';
import { defaultUser } from './image-user.ts';
import { diffIdOf, LayerStore, type Unpack } from './layer-store.ts';
import { maxLayers } from './oci-image.ts';
import { PullError } from './pull-error.ts';

export interface StoredImage {
  /** Digest of the config, "sha256:...", as containerd identifies images. */
  id: string;
  /** "docker.io/library/nginx@sha256:<manifest>". */
  reference: string;
  repository: string;
  /** Full names it was pulled by. */
  tags: Set<string>;
  /** The substitute's description, for each name that requested another version or program. */
  substitutions: Map<string, string>;
  /** For names in a registry on localhost, and for their digests: the `reference` in that registry. */
  repoDigests?: Map<string, string>;
  size: number;
  config: ImageConfig;
  architecture?: string | undefined;
  bundled?: boolean;
  created?: number | undefined;
  /** Directories of its layers on the node, uppermost first, as overlayfs wants them. */
  layers: string[];
}

export class ImageStore {
  readonly locator: ImageLocator;
  private readonly registry: BundledRegistry;
  private readonly layers: LayerStore;
  private readonly stored = new Map<string, StoredImage>();
  /** Layers that must stay even if no image has them: those of pulls in progress, and pinned ones. */
  private readonly leases = new Set<string[]>();
  private readonly leasedImages = new Map<string, StoredImage>();
  private readonly preloaded: string[];
  /** The IDs of preloaded images, by manifest digest. */
  private readonly preloadedIds = new Map<string, string>();
  private ready: Promise<void> | undefined;

  /**
   * `preloaded`: manifest digests of the images unpacked in the node's snapshot. `sources`: for images that are not
   * bundled.
   */
  constructor(
    { agent, files }: { agent: Agent; files: Pick<SharedFiles, 'unpack'> },
    registry: BundledRegistry,
    preloaded: string[],
    sources: ImageSources = {},
  ) {
    this.locator = new ImageLocator(registry, sources);
    this.layers = new LayerStore(agent, files);
    this.registry = registry;
    this.preloaded = preloaded;
  }

  /**
   * Resolves the name again, since a tag may have moved, and unpacks missing layers. Rejects with containerd's errors.
   */
  async pull(text: string, options: PullOptions = {}): Promise<StoredImage> {
    const wanted = this.resolve(text);
    const { name } = wanted;
    await this.loadPreloaded();
    const layers: string[] = [];
    this.leases.add(layers);
    try {
      const { choice, source, inLocalRegistry } = await this.locator.locate(wanted, options);
      const image = await this.store(choice, wanted, source, this.layers.unpacker(source, layers), options.progress);
      const reference = `${wanted.repository}@${choice.descriptor.digest}`;
      if (inLocalRegistry) {
        image.repoDigests = new Map(image.repoDigests).set(name, reference).set(reference, reference);
      } else {
        image.repoDigests?.delete(name);
      }
      return image;
    } catch (error) {
      // The layers of a partial image would never be garbage-collected.
      await this.removeUnused(layers.splice(0)).catch(() => {});
      const missing = error instanceof PullError && error.missing;
      throw new RuntimeError(
        missing ? 'NotFound' : 'Unavailable',
        `failed to pull and unpack image "${name}": ${messageOf(error)}`,
      );
    } finally {
      this.leases.delete(layers);
    }
  }

  /** Unpacks an image that `get(id)` finds but `list` omits. Resolves with the function that releases it. */
  async lease(id: string, descriptors: Descriptor[], document: ImageDocument, source: ImageSource) {
    const { architecture, config = {} } = document;
    await this.loadPreloaded();
    const lease: string[] = [];
    const release = () => {
      this.leasedImages.delete(id);
      this.leases.delete(lease);
      return this.removeUnused(lease);
    };
    this.leases.add(lease);

    const unpack = this.layers.unpacker(source, lease);
    const layers: string[] = [];
    try {
      for (const [i, layer] of descriptors.entries()) {
        layers.unshift(await unpack(diffIdOf(document, i, layer), layer, () => {}));
      }
    } catch (error) {
      await release();
      throw error;
    }

    const unnamed = { reference: id, repository: '', tags: new Set<string>(), substitutions: new Map(), size: 0 };
    this.leasedImages.set(id, { ...unnamed, id, config, architecture, layers: [...new Set(layers)] });
    return release;
  }

  /** Unpacks and pins a bundled image for the node's own use, even if another image has taken its name. */
  async bundledLayers(text: string): Promise<string[]> {
    const { registry } = this;
    const digest = chooseBundledImage(await registry.manifests(), this.resolve(text))?.descriptor.digest;
    if (!digest) throw new Error(`${text} is not bundled`);
    const { config, layers } = await registry.manifest(digest);
    await this.lease(digest, layers, await registry.config(config.digest), registry);
    return this.leasedImages.get(digest)?.layers ?? [];
  }

  /** Whether the course has published another image under this name than the one with this manifest digest. */
  async isRepublished(text: string, digest: string): Promise<boolean> {
    // Without the index, the image that was pulled stays in use.
    const published = findCourseImage(await this.registry.manifests().catch(() => []), this.resolve(text));
    return published !== undefined && published.digest !== digest;
  }

  /** Whether a bundled image stands in for this name. A course's image is the real one, and so does not count. */
  async hasStandIn(text: string): Promise<boolean> {
    const wanted = this.resolve(text);
    if (await this.locator.localRegistry(wanted.name)) return false;
    // Without the index, a pull fails and reports the cause.
    const choice = chooseImage(await this.registry.manifests().catch(() => []), wanted);
    return choice !== undefined && !isCourseImage(choice.descriptor);
  }

  /** Resolves a name without unpacking anything. `logins` go only to a registry on the node's localhost. */
  open(text: string, logins: readonly Credentials[] = [], onWait?: PullOptions['onWait']): Promise<Located> {
    return this.locator.locate(this.resolve(text), { onWait }, logins);
  }

  /**
   * The image with this name or id, if it is present. Imported images always are, as after `kind load`. Rejects for a
   * malformed reference.
   */
  async get(text: string): Promise<StoredImage | undefined> {
    const wanted = this.resolve(text);
    await this.loadPreloaded();
    const byId = this.stored.get(text) ?? this.leasedImages.get(text);
    if (byId) return byId;
    if (await this.isLocal(text)) return this.pull(text);
    return this.find(wanted);
  }

  /** Whether a name refers to an image that was built or loaded here. */
  async isLocal(text: string): Promise<boolean> {
    const wanted = this.resolve(text);
    if (!(await this.locator.imported(wanted))) return false;
    return !(await this.locator.localRegistry(wanted.name));
  }

  /** The digest reference for a container that uses the image under this name. */
  referenceOf(image: StoredImage, text: string): string {
    const { name, repository, digest } = this.resolve(text);
    return image.repoDigests?.get(digest ? `${repository}@${digest}` : name) ?? image.reference;
  }

  /** Protects layers that the node itself has mounted from garbage collection. */
  pin(layers: string[]): void {
    this.leases.add(layers);
  }

  /** The substitute that runs under this name, if any. */
  insteadOf(image: StoredImage, text: string): string | undefined {
    return image.substitutions.get(this.resolve(text).name);
  }

  async list(): Promise<StoredImage[]> {
    await this.loadPreloaded();
    return [...this.stored.values()];
  }

  async remove(text: string): Promise<void> {
    const image = await this.get(text);
    if (!image) return;
    this.stored.delete(image.id);
    await this.removeUnused(image.layers);
  }

  private removeUnused(layers: readonly string[]): Promise<void> {
    const imageLayers = [...this.stored.values()].flatMap((image) => image.layers);
    const used = new Set(imageLayers.concat(...this.leases));
    return this.layers.removeUnused(layers, used);
  }

  /** The total size of unpacked layers. */
  usedBytes(): number {
    return this.layers.usedBytes();
  }

  private resolve(text: string): ImageRequest & { name: string } {
    const parsed = parseImageReference(text);
    if ('error' in parsed) {
      throw new RuntimeError('InvalidArgument', `failed to parse image name "${text}": ${parsed.error}`);
    }
    const { tag, digest } = parsed;
    return { name: formatImageReference(parsed), repository: imageRepository(parsed), tag, digest };
  }

  /** Preloaded images are present under every name that resolves to them. */
  private async find(wanted: ImageRequest & { name: string }): Promise<StoredImage | undefined> {
    const { name, repository, digest } = wanted;
    for (const image of this.stored.values()) {
      if (image.tags.has(name) || image.reference === name || image.repoDigests?.has(`${repository}@${digest}`)) {
        return image;
      }
    }
    if (this.preloadedIds.size === 0 || (await this.locator.localRegistry(name))) return undefined;
    const choice = chooseImage(await this.registry.manifests(), wanted);
    if (!choice) return undefined;
    const id = this.preloadedIds.get(choice.descriptor.digest);
    const image = id ? this.stored.get(id) : undefined;
    if (image) this.tag(image, name, choice);
    return image;
  }

  private async store(
    choice: ImageChoice,
    { name, repository }: ImageRequest & { name: string },
    source: ImageSource,
    unpack: Unpack,
    progress?: PullOptions['progress'],
  ): Promise<StoredImage> {
    const { digest } = choice.descriptor;
    const manifest = await source.manifest(digest);
    const known = this.stored.get(manifest.config.digest);
    if (known) return this.tag(known, name, choice);
    if (manifest.layers.length > maxLayers) {
      const missing = true;
      throw new PullError(
        `max depth exceeded: the image has ${manifest.layers.length} layers, and the limit is ${maxLayers}`,
        missing,
      );
    }

    const config = await source.config(manifest.config.digest);
    const layers: string[] = [];
    const total = manifest.layers.reduce((sum, layer) => sum + layer.size, 0);
    let done = 0;
    const onBytes = (sum: number) => progress?.(pullProgress(done + sum, total));
    for (const [i, layer] of manifest.layers.entries()) {
      layers.unshift(await unpack(diffIdOf(config, i, layer), layer, onBytes));
      done += layer.size;
    }

    // A concurrent pull may have stored the image meanwhile.
    const image: StoredImage = this.stored.get(manifest.config.digest) ?? {
      id: manifest.config.digest,
      reference: `${repository}@${digest}`,
      repository,
      tags: new Set(),
      substitutions: new Map(),
      size: total + manifest.config.size,
      config: config.config ?? {},
      architecture: config.architecture,
      created: createdAt(config),
      bundled: source === this.registry && !isCourseImage(choice.descriptor),
      // overlayfs rejects a repeated directory; the uppermost occurrence hides everything in the others
      layers: [...new Set(layers)],
    };
    this.stored.set(image.id, image);
    return this.tag(image, name, choice);
  }

  private tag(image: StoredImage, name: string, { insteadOf }: ImageChoice): StoredImage {
    for (const other of this.stored.values()) {
      if (other !== image) other.tags.delete(name);
    }
    image.tags.add(name);
    if (insteadOf) image.substitutions.set(name, insteadOf);
    else image.substitutions.delete(name);
    return image;
  }

  private loadPreloaded(): Promise<void> {
    this.ready ??= this.registerPreloaded().catch(() => {
      this.ready = undefined; // offline: the next call tries again, and pulls report the cause
    });
    return this.ready;
  }

  private async registerPreloaded(): Promise<void> {
    if (this.preloaded.length === 0) return;
    const entries = await this.registry.manifests();
    for (const descriptor of entries) {
      if (!this.preloaded.includes(descriptor.digest)) continue;
      const repository = repositoryOf(descriptor);
      const [tag = 'latest'] = tagsOf(descriptor);
      const wanted = { name: `${repository}:${tag}`, repository, tag, digest: '' };
      const image = await this.store({ descriptor }, wanted, this.registry, async (diffId) =>
        this.layers.addPreloaded(diffId),
      );
      if (findCourseImage(entries, wanted)) image.tags.delete(wanted.name);
      this.preloadedIds.set(descriptor.digest, image.id);
    }
  }
}

/** Converts to the CRI's Image. */
export function describeImage(image: StoredImage): Image {
  return {
    id: image.id,
    repoTags: [...image.tags],
    repoDigests: [...new Set([image.reference, ...(image.repoDigests?.values() ?? [])])],
    size: image.size,
    ...defaultUser(image.config.User),
  };
}
