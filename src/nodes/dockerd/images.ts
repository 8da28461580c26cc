// The daemon's images and build cache, in the blob store that all nodes share. Built, tagged and loaded images are that
// store's imported images, so pods find them and sandbox files contain them. Pulled and untagged images and cached
// layers are listed separately. Only pulled images are evicted when storage is full.

import { Serial } from '../../base/lib/async/serial.ts';
import { approvalWaitMessage } from '../../base/lib/http/restricted-egress.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import { dockerNodes } from '../../kubernetes/api/docker-nodes.ts';
import { localhostPortOf } from '../../kubernetes/api/localhost-service.ts';
import { type ImageMap, mappedImage } from '../../kubernetes/cri/image-map.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import type { BuildImages, CachedStep } from '../image-builder/host.ts';
import { type BlobCache, dockerdKey, type LoadedImage } from '../image-store/blob-cache.ts';
import { type Descriptor, DigestMismatchError, digestOf } from '../image-store/bundled-registry.ts';
import { maxImageSize } from '../image-store/decompress.ts';
import { type Bytes, type Entry, readEntries } from '../image-store/file-tree.ts';
import { encodeJson, manifestOf, mediaTypes } from '../image-store/image-archive.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import type { OciImage } from '../image-store/oci-image.ts';
import { PullError } from '../image-store/pull-error.ts';
import { credentialsFor, familiarName, type ImageRecord, type Logins, repositoryOf, shortId } from './api.ts';

interface DockerdState {
  format: 1;
  /** The name of an untagged image is empty. */
  images: (LoadedImage & { note?: string | undefined })[];
  /** Most recently used first. */
  steps: CachedStep[];
  /** The repository digests, by image ID. Earlier releases did not write this field. */
  repoDigests?: Record<string, string[]>;
}

const maxCachedSteps = 500;

const blobsOf = ({ id, manifest, layers }: ImageRecord) => [id, manifest.digest, ...layers.map(({ digest }) => digest)];

/** The names that a reference can mean, in order of preference. */
const namesFor = (name: string, podman: boolean) => (podman ? [`localhost/${familiarName(name)}`, name] : [name]);
/** Other errors may be temporary, and must not make an image look unusable. */
const ignoreDamage = (error: unknown) => (error instanceof DigestMismatchError ? undefined : Promise.reject(error));

function substitutionNote(reference: string, mapped?: string, nearest?: string): string | undefined {
  if (mapped) return `The cluster's image map replaces "${reference}" with "${mapped}"`;
  if (nearest) return `There is no build of "${reference}" here: the nearest, ${nearest}, is used instead`;
  return undefined;
}

function recommendDocker(error: unknown): never {
  if (!(error instanceof PullError) || (error.reason !== 'not-bundled' && error.reason !== 'no-platform')) throw error;
  const advice = `For an image that this page cannot pull or run, use your own Docker and ${dockerNodes}.`;
  throw new PullError(`${error.message}\n${advice}`, error.missing, error);
}

const maxBaseLayers = 6;

export class DockerdImages implements BuildImages {
  /** The last base image, decompressed, which would otherwise be most of the work of a rebuild. */
  readonly baseLayers = new Map<string, Entry[]>();
  readonly blobs: BlobCache;
  private readonly registry: Pick<ImageStore, 'open'>;
  readonly imageMap: ImageMap | undefined;
  private readonly updates = new Serial();

  constructor(blobs: BlobCache, registry: Pick<ImageStore, 'open'>, imageMap?: ImageMap) {
    this.blobs = blobs;
    this.registry = registry;
    this.imageMap = imageMap;
  }

  /** Omits images that have lost a blob, or whose manifest or configuration is damaged. */
  async list(): Promise<ImageRecord[]> {
    const source = this.blobs.source();
    const stored = await this.blobs.digests();
    const { images, repoDigests } = await this.state();
    const entries = [...(await this.blobs.loaded()), ...images];
    const records = new Map<string, ImageRecord>();
    const taken = new Set<string>();
    for (const { name, descriptor: manifest } of entries) {
      if (!stored.has(manifest.digest)) continue;
      const content = await source.manifest(manifest.digest).catch(ignoreDamage);
      if (!content) continue;
      const { config, layers } = content;
      if (![config, ...layers].every(({ digest }) => stored.has(digest))) continue;
      const id = config.digest;
      const document = records.get(id)?.document ?? (await source.config(id).catch(ignoreDamage));
      if (!document) continue;
      const record: ImageRecord = records.get(id) ?? {
        id,
        manifest,
        layers,
        names: [],
        repoDigests: repoDigests?.[id] ?? [],
        document,
      };
      if (name && !taken.has(name)) record.names.push(name);
      taken.add(name);
      records.set(id, record);
    }
    return [...records.values()];
  }

  /** Finds an image by name, by digest, or by a prefix of the ID. */
  async find(reference: string, podman = false): Promise<ImageRecord | undefined> {
    const all = await this.list();
    const name = fullName(reference);
    for (const matched of namesFor(name, podman)) {
      const image = all.find(({ names }) => names.includes(matched));
      if (!image) continue;
      const pulled = (await this.state()).images.find((each) => each.name === matched);
      return { ...image, matched, note: pulled?.note };
    }

    // "@sha256:...", or empty if the name has no digest.
    const digestSuffix = name.replace(/^[^@]*/, '');
    const repoDigest = repositoryOf(name) + digestSuffix;
    const idPrefix = reference.startsWith('sha256:') ? reference : `sha256:${reference}`;
    const matches = all.filter(({ id, repoDigests }) => repoDigests.includes(repoDigest) || id.startsWith(idPrefix));
    return matches.length === 1 ? matches[0] : undefined;
  }

  async get(reference: string): Promise<ImageRecord> {
    const image = await this.find(reference);
    if (!image) throw new Error(`No such image: ${familiarName(fullName(reference))}`);
    return image;
  }

  /** A built, tagged or loaded image is replaced only by one from a registry on localhost. */
  async pull(
    reference: string,
    progress: (line: string) => Promise<void>,
    logins: Logins = {},
    /** Receives a line that the user must see even if the progress is hidden. */
    notify?: (line: string) => void,
  ): Promise<ImageRecord & { digest: string }> {
    const name = fullName(reference);
    const loaded = (await this.blobs.loaded()).find((image) => image.name === name);
    const keepLoaded = async (digest: string) => ({ ...(await this.get(name)), digest });
    if (loaded && !localhostPortOf(name)) return keepLoaded(loaded.descriptor.digest);

    const mapped = loaded ? undefined : mappedImage(this.imageMap, reference);
    const wanted = mapped ?? reference;
    const { choice, source, inLocalRegistry } = await this.registry
      .open(wanted, credentialsFor(logins, fullName(wanted)), (host) => notify?.(approvalWaitMessage(host)))
      .catch(recommendDocker);
    const { digest } = choice.descriptor;
    if (loaded && !inLocalRegistry) return keepLoaded(digest);

    const before = await this.find(name);
    const stored = await this.blobs.digests();
    const { config, layers } = await source.manifest(digest);
    const document = await source.config(config.digest);
    if (loaded && before?.id === config.digest) {
      await this.addRepoDigest(before.id, `${repositoryOf(name)}@${digest}`);
      return keepLoaded(digest);
    }

    // The daemon's images have their blobs in this store, whereas a source may cache them elsewhere.
    await this.blobs.get(config.digest, () => source.blob(config.digest));
    if (document.rootfs.diff_ids.length !== layers.length) {
      throw new Error('mismatched image rootfs and manifest layers');
    }
    for (const { digest } of layers) {
      const isStored = stored.has(digest);
      if (!isStored) await this.blobs.get(digest, () => source.blob(digest));
      const outcome = isStored ? 'Already exists' : 'Pull complete';
      await progress(`${shortId(digest)}: ${outcome}`);
    }
    const descriptor = await this.keep(manifestOf(config, layers), mediaTypes.manifest);
    await this.blobs.requireComplete([{ name, descriptor }]);

    const note = substitutionNote(reference, mapped, choice.insteadOf);
    await this.update(async (state) => {
      state.images = [...state.images.filter((image) => image.name !== name), { name, descriptor, note }];
      if (inLocalRegistry && before && before.id !== config.digest) {
        state.images.push({ name: '', descriptor: before.manifest });
      }
      if (loaded) await this.blobs.removeLoaded([name]);
    });
    await this.addRepoDigest(config.digest, `${repositoryOf(name)}@${digest}`);
    return { ...(await this.get(name)), digest };
  }

  /** Pulled images outlive a reload, so `docker run` and FROM would keep using a course's earlier image. */
  async forgetRepublished(store: Pick<ImageStore, 'isRepublished'>): Promise<void> {
    for (const { name, descriptor } of (await this.state()).images) {
      if (name && (await store.isRepublished(name, descriptor.digest))) {
        await this.update((state) => {
          state.images = state.images.filter((image) => image.name !== name);
        });
      }
    }
  }

  addRepoDigest(id: string, reference: string): Promise<void> {
    return this.update((state) => {
      const others = state.repoDigests?.[id]?.filter((each) => each !== reference) ?? [];
      state.repoDigests = { ...state.repoDigests, [id]: [reference, ...others] };
    });
  }

  /** Stores a built image and resolves with its ID. */
  async commit({ document, layers }: OciImage, names: string[]): Promise<string> {
    const config = await this.keep(encodeJson(document), mediaTypes.config);
    const descriptor = await this.keep(manifestOf(config, layers), mediaTypes.manifest);
    await this.tag(descriptor, names);
    return config.digest;
  }

  /** An image that loses its last name stays, untagged. */
  tag(descriptor: Descriptor, names: string[]): Promise<void> {
    return this.update(async (state) => {
      const replaced = (await this.blobs.loadedExcept([])).filter(({ name }) => names.includes(name));
      await this.blobs.addLoaded([...new Set(names)].map((name) => ({ name, descriptor })));
      if (names.length === 0) await this.blobs.requireComplete([{ name: '', descriptor }]);

      const untagged = names.length > 0 ? replaced.map((image) => image.descriptor) : [descriptor];
      const all = [...state.images, ...untagged.map((each) => ({ name: '', descriptor: each }))];
      const entries = all.map((image) => (names.includes(image.name) ? { ...image, name: '' } : image));
      const distinct = new Map(entries.map((image) => [image.name + image.descriptor.digest, image]));
      state.images = [...distinct.values()];
    });
  }

  /** Removes names, and with the last one the image. Resolves with the lines to print. */
  async remove(image: ImageRecord, names: string[]): Promise<string[]> {
    const isLast = names.length === image.names.length;
    const unused = isLast ? blobsOf(image) : [];
    await this.update(async (state) => {
      if (isLast) delete state.repoDigests?.[image.id];
      const stored = await this.blobs.digests();
      const entries = state.images;
      state.images = [];
      for (const entry of entries) {
        if (!stored.has(entry.descriptor.digest) || names.includes(entry.name)) continue;
        // Compare IDs, because an image that was saved and loaded has the same ID but a different manifest.
        const manifest = await this.blobs.source().manifest(entry.descriptor.digest).catch(ignoreDamage);
        if (!isLast || manifest?.config.digest !== image.id) state.images.push(entry);
      }
      await this.blobs.removeLoaded(names);
    });
    await this.deleteUnused(unused);

    const lines = names.map((name) => `Untagged: ${familiarName(name)}`);
    if (isLast) lines.push(`Deleted: ${image.id}`);
    return lines;
  }

  /** Removes an image that `list` omits, whose name would otherwise stay taken. Resolves with the lines to print. */
  async removeUnusable(reference: string, podman = false): Promise<string[]> {
    if (await this.find(reference, podman)) return [];
    const names = namesFor(fullName(reference), podman);
    const entries = [...(await this.blobs.loadedExcept([])), ...(await this.state()).images];
    const image = entries.find(({ name }) => names.includes(name));
    if (!image) return [];
    await this.update(async (state) => {
      state.images = state.images.filter(({ name, descriptor }) => {
        const isUntaggedCopy = !name && descriptor.digest === image.descriptor.digest;
        return name !== image.name && !isUntaggedCopy;
      });
      await this.blobs.removeLoaded([image.name]);
    });
    await this.deleteUnused(await this.blobs.blobsOf([image]));
    return [`Untagged: ${familiarName(image.name)}`];
  }

  async entriesOf({ digest, mediaType }: Descriptor): Promise<Entry[]> {
    const entries = this.baseLayers.get(digest) ?? (await readEntries(await this.blobs.source().blob(digest)));
    if (mediaType.endsWith('zstd')) setNewest(this.baseLayers, digest, entries, maxBaseLayers);
    return entries;
  }

  async cachedStep(key: string): Promise<CachedStep | undefined> {
    const step = (await this.state()).steps.find((each) => each.key === key);
    if (!step) return undefined;
    const stored = await this.blobs.digests();
    return stored.has(step.layer.digest) ? this.touch(step) : undefined;
  }

  async cacheStep(key: string, archive: Bytes, created: string): Promise<CachedStep> {
    return this.touch({ key, created, layer: await this.keep(archive, mediaTypes.layer) });
  }

  /** Resolves with the bytes freed. */
  pruneCache(): Promise<number> {
    return this.retainSteps(() => []);
  }

  /** Marks a step as the most recently used, and evicts those that exceed the cache's limits. */
  private async touch(step: CachedStep): Promise<CachedStep> {
    // An older layer for the same key stays, because a concurrent build may be about to commit it.
    const isOther = ({ key, layer }: CachedStep) => key !== step.key || layer.digest !== step.layer.digest;
    await this.retainSteps((steps) => withinCacheLimits([step, ...steps.filter(isOther)]));
    return step;
  }

  private async retainSteps(select: (steps: CachedStep[]) => CachedStep[]): Promise<number> {
    const dropped = new Map<string, number>();
    await this.update((state) => {
      for (const { layer } of state.steps) dropped.set(layer.digest, layer.size);
      state.steps = select(state.steps);
      for (const { layer } of state.steps) dropped.delete(layer.digest);
    });
    const deleted = await this.deleteUnused([...dropped.keys()]);
    return deleted.reduce((sum, digest) => sum + (dropped.get(digest) ?? 0), 0);
  }

  private async deleteUnused(digests: string[]): Promise<string[]> {
    if (digests.length === 0) return [];
    const { steps, images } = await this.state();
    const referenced = await this.blobs.blobsOf([...(await this.blobs.loadedExcept([])), ...images]);
    const used = new Set([...referenced, ...steps.map(({ layer }) => layer.digest)]);
    const unused = digests.filter((digest) => !used.has(digest));
    await this.blobs.delete(unused);
    return unused;
  }

  private async keep(bytes: Bytes, mediaType: string): Promise<Descriptor> {
    const digest = await digestOf(bytes);
    await this.blobs.keep(digest, bytes);
    return { mediaType, digest, size: bytes.length };
  }

  private async state(): Promise<DockerdState> {
    const state = await this.blobs.json<DockerdState>(dockerdKey);
    return state?.format === 1 ? state : { format: 1, images: [], steps: [] };
  }

  private update(change: (state: DockerdState) => void | Promise<void>): Promise<void> {
    return this.updates.run(async () => {
      const state = await this.state();
      await change(state);
      await this.blobs.put(dockerdKey, state);
    });
  }
}

function withinCacheLimits(newestFirst: CachedStep[]): CachedStep[] {
  const kept: CachedStep[] = [];
  let size = 0;
  for (const step of newestFirst.slice(0, maxCachedSteps)) {
    size += step.layer.size;
    if (size <= maxImageSize) kept.push(step);
  }
  return kept;
}
