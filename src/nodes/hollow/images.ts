// A hollow node's images. Nothing is stored: a known reference is present at once, and others get a registry's error.
// Invariant: imageStatus finds exactly the images that pullImage accepts, except those removed and not pulled again.

import { randomHex, seededRandom } from '../../base/env/random.ts';
import { basename } from '../../base/files/path.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import { formatImageReference, imageRepository, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import { type Image, RuntimeError } from '../../kubernetes/cri/runtime.ts';

/** A known image and its default command. */
export interface HollowImage {
  /** "busybox", "nginx:1.27"; without a tag: every tag. */
  name: string;
  /** ENTRYPOINT and CMD. If omitted, the container keeps running. */
  command?: string[];
}

/** References that fail even without a list of images: reserved hosts (RFC 2606) and the tag does-not-exist. */
const nonexistent = /^[^/]*\.invalid\/|:does-not-exist$/;

/** Images whose default command is a shell, which exits without stdin. */
const shellImages = /\/(busybox|alpine|debian|ubuntu|bash)$/;
const tagSuffix = /:[\w.-]+$/;
const sha256HexDigits = 64;

export class HollowImages {
  private readonly known: HollowImage[] | undefined;
  private readonly removed = new Set<string>();
  private readonly seen = new Map<string, Image>();

  /** Without a list, every well-formed reference is known unless it matches `nonexistent`. */
  constructor(known: HollowImage[] | undefined) {
    this.known = known;
    for (const image of known ?? []) {
      const parsed = parseImageReference(image.name);
      if ('error' in parsed) throw new RuntimeError('InvalidArgument', `image ${image.name}: ${parsed.error}`);
      const name = formatImageReference(parsed);
      this.seen.set(name, describeImage(name, imageRepository(parsed)));
    }
  }

  pull(text: string): Image {
    const { name, repository } = this.resolve(text);
    const image = this.lookup(name, repository);
    if (!image) throw this.pullError(name, repository);
    this.removed.delete(name);
    return image;
  }

  status(text: string): Image | undefined {
    const { name, repository } = this.resolve(text);
    return this.removed.has(name) ? undefined : this.lookup(name, repository);
  }

  list(): Image[] {
    return [...this.seen].filter(([name]) => !this.removed.has(name)).map(([, image]) => image);
  }

  remove(text: string): void {
    this.removed.add(this.resolve(text).name);
  }

  /** Entrypoint and cmd of an image, undefined for a server that keeps running. */
  command(text: string): string[] | undefined {
    const { name, repository } = this.resolve(text);
    const entry = this.match(name, repository);
    return entry?.command ?? (shellImages.test(repository) ? ['sh'] : undefined);
  }

  /** The last component of an image's repository, such as "nginx". */
  shortName(text: string): string {
    return basename(this.resolve(text).repository);
  }

  private resolve(text: string): { name: string; repository: string } {
    const parsed = parseImageReference(text);
    if ('error' in parsed)
      throw new RuntimeError('InvalidArgument', `failed to parse image name "${text}": ${parsed.error}`);
    return { name: formatImageReference(parsed), repository: imageRepository(parsed) };
  }

  private match(name: string, repository: string): HollowImage | undefined {
    return this.known?.find((image) => {
      const parsed = parseImageReference(image.name);
      if ('error' in parsed) return false;
      const everyTag = !tagSuffix.test(image.name) && !image.name.includes('@');
      return everyTag ? imageRepository(parsed) === repository : formatImageReference(parsed) === name;
    });
  }

  private lookup(name: string, repository: string): Image | undefined {
    const exists = this.known ? this.match(name, repository) !== undefined : !nonexistent.test(name);
    if (!exists) return undefined;
    return getOrInsert(this.seen, name, () => describeImage(name, repository));
  }

  private pullError(name: string, repository: string): RuntimeError {
    const context = `failed to pull and unpack image "${name}": failed to resolve reference "${name}": `;
    const knownRepository = this.known
      ? this.known.some((image) => {
          const parsed = parseImageReference(image.name);
          return !('error' in parsed) && imageRepository(parsed) === repository;
        })
      : name.endsWith(':does-not-exist');
    if (knownRepository) return new RuntimeError('NotFound', `${context}${name}: not found`);
    return new RuntimeError(
      'Unavailable',
      `${context}pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed`,
    );
  }
}

/** A 32-bit polynomial string hash. */
const hashCode = (text: string) => [...text].reduce((sum, c) => (Math.imul(sum, 31) + c.charCodeAt(0)) | 0, 7);

/** The image has no content, so its digest is derived from its name. */
function describeImage(name: string, repository: string): Image {
  const random = seededRandom(hashCode(name));
  const digest = randomHex(random, sha256HexDigits);
  const hasDigest = name.includes('@');
  return {
    id: `sha256:${digest}`,
    repoTags: hasDigest ? [] : [name],
    repoDigests: [hasDigest ? name : `${repository}@sha256:${digest}`],
    size: 0,
  };
}
