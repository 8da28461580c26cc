// Looks up a source package by version at snapshot.debian.org. Debian's suites retain the sources named in Built-Using,
// but not those in Static-Built-Using, so no signed index may list them. The .dsc is trusted because it comes over
// HTTPS; it has the SHA-256 of the other files.

import { createHash } from 'node:crypto';
import { checksums, field } from '../../src/package-managers/apt/deb.ts';
import { sha256 } from '../build-node-image/context.mjs';
import type { Mirror } from '../build-node-image/mirror.ts';
import type { PackageVersion, SourcePackage } from './resolve.ts';

export async function findInSnapshots(mirror: Mirror, { name, version }: PackageVersion): Promise<SourcePackage> {
  const listing = await mirror.unverified(`mr/package/${name}/${encodeURIComponent(version)}/srcfiles?fileinfo=1`);
  const namesBySha1: Record<string, { name: string }[]> = JSON.parse(listing.toString()).fileinfo;
  const pathOf = (file: string) => {
    if (!/^\w[\w.+~-]*$/.test(file)) throw new Error(`invalid file name "${file}"`);
    const entry = Object.entries(namesBySha1).find(([, names]) => names.some((each) => each.name === file));
    if (!entry) throw new Error(`the snapshot service does not list ${file}`);
    return `file/${entry[0]}`;
  };
  // file names omit the epoch
  const dscName = `${name}_${version.replace(/^\d+:/, '')}.dsc`;
  const dsc = await mirror.unverified(pathOf(dscName));
  if (pathOf(dscName) !== `file/${createHash('sha1').update(dsc).digest('hex')}`)
    throw new Error(`${dscName}: SHA-1 mismatch`);
  if (field(dsc.toString(), 'Version') !== version) throw new Error(`${dscName} describes another version`);
  const files = [
    { name: dscName, size: dsc.length, hash: sha256(dsc) },
    ...checksums(field(dsc.toString(), 'Checksums-Sha256')),
  ];
  return { name, version, mirror, files: files.map((file) => ({ ...file, remotePath: pathOf(file.name) })) };
}
