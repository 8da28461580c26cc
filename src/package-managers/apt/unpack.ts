// Downloads .deb files and reads their contents into memory, within the limits.

import type { TarHeader } from 'modern-tar';
import { messageOf } from '../../base/lib/errors.ts';
import { type Bytes, type Entry, parseTar } from '../../nodes/image-store/file-tree.ts';
import { cleanPath, parentOf } from '../../nodes/image-store/patterns.ts';
import { MirrorError } from '../mirror/upstream.ts';
import type { Repository } from './archive.ts';
import { alternativeLinks } from './configure.ts';
import { field, memberOf, sizeLimit } from './deb.ts';
import { debianLimits, type UnpackBudget } from './limits.ts';

export interface Unpacked {
  name: string;
  version: string;
  entries: Entry[];
  postinst: string;
}

function checkPath(path: string): void {
  const { pathLength, pathDepth } = debianLimits;
  if (path.length > pathLength || path.split('/').length > pathDepth) {
    throw new Error(`a path exceeds the limit of ${pathLength} characters or ${pathDepth} levels`);
  }
}

/** Refuses a path that is both a directory and something else, which dpkg-deb never packs. */
async function readMember(tar: Bytes, budget: UnpackBudget): Promise<Entry[]> {
  /** Includes the parent directories that the archive does not list. */
  const isDirectoryAt = new Map([['', true]]);
  function addPath(path: string, isDirectory: boolean): void {
    const known = isDirectoryAt.get(path);
    if (known === !isDirectory) throw new Error(`/${path} is both a directory and a file`);
    if (known && isDirectory) return;
    budget.addEntries(1);
    isDirectoryAt.set(path, isDirectory);
    addPath(parentOf(path), true);
  }

  budget.addBytes(tar.length);
  return parseTar(tar, ({ name, type, linkname = '' }: TarHeader) => {
    checkPath(name);
    checkPath(linkname);
    addPath(cleanPath(name), type === 'directory');
    return true;
  });
}

export async function readDeb(deb: Bytes, budget: UnpackBudget): Promise<Pick<Unpacked, 'entries' | 'postinst'>> {
  const controlTar = await memberOf(deb, 'control.tar', sizeLimit('control.tar', debianLimits.controlBytes));
  const control = await readMember(controlTar, budget);
  const script = control.find(({ header }) => header.name === 'postinst');
  const postinst = new TextDecoder().decode(script?.data);
  // Each level of a link's path may become a directory.
  for (const { header } of alternativeLinks(postinst)) budget.addEntries(header.name.split('/').length);

  const dataTar = await memberOf(deb, 'data.tar', (bytes) => budget.check(bytes));
  return { entries: await readMember(dataTar, budget), postinst };
}

/** The stanzas must have passed `checkSizes`. */
export async function unpack(repository: Repository, stanzas: string[], budget: UnpackBudget): Promise<Unpacked[]> {
  const debs = await Promise.all(stanzas.map(repository.download));
  const unpacked: Unpacked[] = [];
  for (const [i, stanza] of stanzas.entries()) {
    const name = field(stanza, 'Package');
    const contents = await readDeb(debs[i] as Bytes, budget).catch((error) => {
      throw new MirrorError(502, `Failed to unpack ${name}: ${messageOf(error)}`);
    });
    unpacked.push({ name, version: field(stanza, 'Version'), ...contents });
  }
  return unpacked;
}
