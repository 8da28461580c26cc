// Chooses among an image's builds: linux/386 always wins, and linux/amd64 needs emulation.

import { imageRepository, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import type { LoadedImage } from './blob-cache.ts';
import type { BundledRegistry, ImageSource } from './bundled-registry.ts';
import { chooseImage, isCourseImage } from './catalogue.ts';

export interface Platform {
  architecture?: string | undefined;
  os?: string | undefined;
  variant?: string | undefined;
}

export const nodePlatform = 'linux/386';
export const emulatedPlatform = 'linux/amd64';

export const platformName = ({ os = 'linux', architecture = 'unknown' }: Platform): string => `${os}/${architecture}`;

/** Among amd64 builds, the baseline is preferred to those for newer processors, such as v3. */
export function bestBuild<T>(builds: readonly T[], platformOf: (build: T) => Platform): T | undefined {
  const named = (name: string) => builds.filter((build) => platformName(platformOf(build)) === name);
  const level = (build: T) => platformOf(build).variant ?? 'v1';
  const [native] = named(nodePlatform);
  if (native) return native;
  return named(emulatedPlatform).sort((a, b) => level(a).localeCompare(level(b)))[0];
}

/**
 * How pods run an image that was imported, built or tagged. 'superseded' means that its name resolves to a bundled
 * 386 build, which pods run instead.
 */
export async function platformUse(
  { name, descriptor }: LoadedImage,
  source: ImageSource,
  bundled: Pick<BundledRegistry, 'manifests'>,
): Promise<'native' | 'emulated' | 'superseded'> {
  const manifest = await source.manifest(descriptor.digest);
  const { architecture } = await source.config(manifest.config.digest);
  if (architecture !== 'amd64') return 'native';
  const parsed = parseImageReference(name);
  // Without the index, no bundled image can be pulled.
  const entries = await bundled.manifests().catch(() => []);
  if ('error' in parsed) return 'emulated';
  const choice = chooseImage(entries, { ...parsed, repository: imageRepository(parsed) });
  return choice && !isCourseImage(choice.descriptor) ? 'superseded' : 'emulated';
}

/** `name` is the short form of a superseded image's name. No bundled image matches the suggested tag. */
export function supersededNotice(name: string): string {
  const tagAndDigest = /(:[^:/@]*)?(@.*)?$/;
  const repository = name.replace(tagAndDigest, '');
  return `Pods that use ${name} run the bundled 386 image, not this amd64 one. To run it, give it another tag: docker tag ${name} ${repository}:imported`;
}
