// The data directories of official images. One bundled build serves many names and versions, so it declares no VOLUME.

import { imageRepository, parseImageReference } from './image-reference.ts';

export const postgresHome = '/var/lib/postgresql';
export const postgresData = `${postgresHome}/data`;

/** Names the official image that an image was built from, whose VOLUME it would have inherited. */
export const baseImageLabel = 'dev.drydock.base';

const libraryRepository = /\/library\/(?<name>[^/]+)$/;
/** From this major version on, the VOLUME of postgres is its home directory. */
const postgresHomeVolumeSince = 18;

const volumes = new Map([
  ['mariadb', '/var/lib/mysql'],
  ['mongo', '/data/db'],
  ['mysql', '/var/lib/mysql'],
  ['percona', '/var/lib/mysql'],
  ['postgres', postgresData],
  ['redis', '/data'],
  ['wordpress', '/var/www/html'],
]);

/** An official image with a VOLUME, also in a mirror. `major` is the version in its tag. */
export function officialImage(reference: string): { name: string; major: number; volume: string } | undefined {
  const parsed = parseImageReference(reference);
  if ('error' in parsed) return undefined;
  const name = libraryRepository.exec(imageRepository(parsed))?.groups?.['name'] ?? '';
  // A tag such as "alpine" is the newest version. A bare digest has no known version.
  const major = parsed.tag ? Number(/^\d+/.exec(parsed.tag)?.[0] ?? Infinity) : Number.NaN;
  const isRecentOrUnknown = Number.isNaN(major) || major >= postgresHomeVolumeSince;
  const volume = name === 'postgres' && isRecentOrUnknown ? postgresHome : volumes.get(name);
  return volume ? { name, major, volume } : undefined;
}
