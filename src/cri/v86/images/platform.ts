// Chooses among an image's builds: linux/386 always wins, and linux/amd64 needs emulation.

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
  return named(nodePlatform)[0] ?? named(emulatedPlatform).sort((a, b) => level(a).localeCompare(level(b)))[0];
}
