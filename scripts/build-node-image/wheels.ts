// Repackages Debian's Python libraries as wheels for the package mirror.

import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { unzipSync, zipSync } from 'fflate';
import { field } from '../../src/package-managers/apt/deb.ts';
import { Tree } from './archive.ts';
import { addBytecode } from './bytecode.ts';
import { isElf, neededLibraries } from './elf.ts';
import { unpackPackages } from './packages.ts';

interface WheelOptions {
  /** A second name under which a project is published. */
  aliases?: Record<string, string>;
  /** Replace a project's dependencies, except those of its extras, where Debian's build needs others than it declares. */
  requires?: Record<string, string[]>;
  /** Further Debian packages that belong in a package's wheel: extension modules, or shared libraries. */
  parts?: Record<string, string[]>;
  /** Lines to add to a module, by its path in site-packages. */
  append?: Record<string, string[]>;
}

/** Distinguishes these files from upstream's, which have other hashes. pip prefers a wheel with a build tag. */
const buildTag = '1debian';
const infoDirectory = /^\/[^/]+\.(dist|egg)-info\//;
/** Tests, files for compilers and Windows, and the set-up of old namespace packages, which needs setuptools. */
const unused = /\/tests\/|\.(cpp|hpp|pxd|pyx|exe)$|^\/(ast\.pickle|zope\/__init__\.py)$|-nspkg\.pth$/;

function addWheel(tree: Tree, files: Tree, metadata: string): void {
  const stem = `${field(metadata, 'Name').toLowerCase().replace(/[-.]/g, '_')}-${field(metadata, 'Version')}`;
  const info = `/${stem}.dist-info/`;
  const wheel = new Tree();
  for (const [path, { content }] of files.sorted())
    if (content && !/-info\/(PKG-INFO|INSTALLER|RECORD)$/.test(path))
      wheel.file(path.replace(infoDirectory, info), content);
  const isNative = wheel.sorted().some(([path]) => path.endsWith('.so'));
  const tag = isNative ? 'cp313-cp313-linux_i686' : 'py3-none-any';
  wheel.file(`${info}METADATA`, metadata);
  wheel.file(`${info}WHEEL`, `Wheel-Version: 1.0\nRoot-Is-Purelib: ${!isNative}\nBuild: ${buildTag}\nTag: ${tag}\n`);

  const members = () =>
    wheel.sorted().flatMap(([path, { content }]) => (content ? { name: path.slice(1), content } : []));
  const record = members().map(
    ({ name, content }) =>
      `${name},sha256=${createHash('sha256').update(content).digest('base64url')},${content.length}\n`,
  );
  wheel.file(`${info}RECORD`, `${record.join('')}${info.slice(1)}RECORD,,\n`);
  // Not deflated: the layer is compressed, and a node inflates slowly.
  const archive = zipSync(Object.fromEntries(members().map(({ name, content }) => [name, content])), {
    level: 0,
    mtime: new Date(2000, 0),
  });
  tree.file(`/${stem}-${buildTag}-${tag}.whl`, archive);
}

/**
 * Puts the packages' shared libraries beside the extension modules that need them, since images lack them.
 * "libev.so.4" and "$ORIGIN/ev" have the same length, so the name can be replaced without a linker.
 */
function embedLibraries(files: Tree, unpacked: Tree): void {
  for (const [path, { content }] of files.sorted()) {
    if (!content || !isElf(content)) continue;
    for (const library of neededLibraries(content)) {
      const bytes = unpacked.find([`/usr/lib/i386-linux-gnu/${library}`]);
      if (!bytes) continue;
      const name = library.slice('lib'.length, -'.so.N'.length);
      content.write(`$ORIGIN/${name}`, content.indexOf(`${library}\0`));
      files.file(posix.join(posix.dirname(path), name), bytes);
    }
  }
}

/** What the packages install in site-packages. */
async function readPackage(suite: string, packages: string[]): Promise<Tree> {
  const unpacked = (await unpackPackages(suite, packages)).files;
  const [, ready] = unpacked.sorted().find(([path]) => path.endsWith('.whl')) ?? [];
  const files = ready ? new Tree() : unpacked.followed('/usr/lib/python3/dist-packages');
  if (ready?.content)
    for (const [name, bytes] of Object.entries(unzipSync(ready.content)))
      if (!name.endsWith('/')) files.file(`/${name}`, bytes);
  for (const path of files.entries.keys()) if (unused.test(path)) files.entries.delete(path);
  embedLibraries(files, unpacked);
  return files;
}

/** Adds a wheel for each Debian package to the root of the tree. */
export async function addWheels(tree: Tree, suite: string, packages: string[], options: WheelOptions): Promise<void> {
  const { aliases = {}, requires = {}, parts = {}, append = {} } = options;
  const partNames = Object.values(parts).flat();
  for (const each of packages.filter((name) => !partNames.includes(name))) {
    const files = await readPackage(suite, [each, ...(parts[each] ?? [])]);
    for (const [path, lines] of Object.entries(append))
      if (files.entries.has(path)) files.file(path, `${files.read(path)}\n${lines.join('\n')}\n`);
    await addBytecode(files, 'CHECKED_HASH');
    const found = files.find(
      [...files.entries.keys()].filter((path) => /^\/[^/]+-info\/(METADATA|PKG-INFO)$/.test(path)),
    );
    if (!found) throw new Error(`${each} has no Python metadata`);
    const name = field(String(found), 'Name');
    const metadata = String(found).replace(/^Requires-Dist: (?!.*extra ==).*\n/gm, (line) =>
      requires[name] ? '' : line,
    );
    const added = (requires[name] ?? []).map((dependency) => `\nRequires-Dist: ${dependency}`).join('');
    for (const published of [name].concat(aliases[name] ?? []))
      addWheel(tree, files, metadata.replace(/^Name: .*/m, `Name: ${published}${added}`));
  }
}
