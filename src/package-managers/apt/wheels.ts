// Repackages Debian's builds of large native Python libraries as wheels, since PyPI has none for linux/386.

import { zipSync } from 'fflate';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { type Bytes, FileTree } from '../../nodes/image-store/file-tree.ts';
import { type Client, isUnreachable } from '../mirror/upstream.ts';
import { checkSizes, type DebianArchive, type Repository } from './archive.ts';
import { configure } from './configure.ts';
import { field } from './deb.ts';
import { UnpackBudget } from './limits.ts';
import { unpack } from './unpack.ts';

interface Recipe {
  /** The name that Python code imports. */
  module: string;
  debianPackage: string;
  extraPackages?: string[];
}

const projects = new Map<string, Recipe>([
  ['numpy', { module: 'numpy', debianPackage: 'python3-numpy' }],
  ['pandas', { module: 'pandas', debianPackage: 'python3-pandas', extraPackages: ['python3-pandas-lib'] }],
  ['pillow', { module: 'PIL', debianPackage: 'python3-pil' }],
  ['scipy', { module: 'scipy', debianPackage: 'python3-scipy' }],
]);

/** Not "1debian", which marks the bundled wheels. */
const buildTag = '2debian';
const tag = 'cp313-cp313-linux_i686';
const sitePackages = 'usr/lib/python3/dist-packages/';
const inImage = /^lib(c6|gcc-s1|stdc\+\+6|zstd1|python.*)$/;

const libraryPath = /^usr\/lib\/i386-linux-gnu\/(?<library>[^/]+\.so\.\d+)$/;
const copyrightPath = /^usr\/share\/doc\/(?<owner>[^/]+)\/copyright$/;
const metadataPath = /^[^/]+-info\/(METADATA|PKG-INFO)$/;
/** The position before a module's first import, apart from those of `__future__`. */
const beforeFirstImport = /^(?=(import|from) (?!__future__)\S+( import |$| as ))/m;
/** "2.2.4" of "1:2.2.4+ds-1". */
const upstreamVersion = /^(?:\d+:)?(?<version>[\d.]*\d)/;

/**
 * The loader reuses a library that is already loaded under the wanted name. Each round loads the libraries whose
 * dependencies are loaded.
 */
const preloader = `import ctypes, glob, os
pending = glob.glob(os.path.join(glob.escape(os.path.dirname(__file__)), '.libs', '*'))
for path in pending * len(pending):
    try:
        ctypes.CDLL(path)
    except OSError:
        pass
`;

/** Where a file of a Debian package goes, if the wheel includes it. `info` is the .dist-info directory. */
function pathInWheel(path: string, module: string, info: string): string | undefined {
  const library = libraryPath.exec(path)?.groups?.library;
  if (library) return `${module}/.libs/${library}`;
  const owner = copyrightPath.exec(path)?.groups?.owner;
  if (owner) return `${info}/licenses/${owner}`;

  if (!path.startsWith(sitePackages)) return undefined;
  const name = path.slice(sitePackages.length);
  if (metadataPath.test(name)) return `${info}/METADATA`;
  if (name.startsWith(`${module}/`) && !name.includes('/tests/')) return name;
  return undefined;
}

async function buildWheel(repository: Repository, stem: string, version: string, recipe: Recipe) {
  const { module, debianPackage, extraPackages = [] } = recipe;
  const names = [debianPackage, ...extraPackages];
  const isProvided = (name: string) => !name.startsWith('lib') || inImage.test(name);
  const stanzas = repository.index.withDependencies(names, isProvided).map((name) => repository.index.get(name));
  checkSizes(stanzas);
  const packages = await unpack(repository, stanzas, new UnpackBudget());
  const tree = new FileTree().apply(packages.flatMap((each) => [...each.entries, ...configure(each)]));

  const info = `${stem}.dist-info`;
  const files: Record<string, Uint8Array> = {};
  // Links become copies, so the wheel may be far larger than the packages.
  const budget = new UnpackBudget();
  for (const path of tree.entries.keys()) {
    const { header, data = new Uint8Array() } = tree.stat(path) ?? {};
    if (header?.type !== 'file') continue;
    const name = pathInWheel(path, module, info);
    if (!name) continue;
    budget.addBytes(data.length);
    files[name] = data;
  }

  const edit = (name: string, pattern: RegExp, replacement: string) => {
    files[name] = toBytes(new TextDecoder().decode(files[name]).replace(pattern, replacement));
  };
  edit(`${info}/METADATA`, /^Version: .*/m, `Version: ${version}`);
  edit(`${module}/__init__.py`, beforeFirstImport, 'from . import _drydock_libs\n');
  files[`${module}/_drydock_libs.py`] = toBytes(preloader);
  files[`${info}/WHEEL`] = toBytes(`Wheel-Version: 1.0\nRoot-Is-Purelib: false\nBuild: ${buildTag}\nTag: ${tag}\n`);
  const recorded = [...Object.keys(files), `${info}/RECORD`];
  files[`${info}/RECORD`] = toBytes(recorded.map((name) => `${name},,\n`).join(''));
  // Not deflated: a node inflates slowly.
  return zipSync(files, { level: 0, mtime: new Date(2000, 0) }) as Bytes;
}

/** The wheel of Debian's one version, if the project is among these and the archive can be read. */
export async function debianWheel(archive: DebianArchive, project: string, client: Client) {
  const recipe = projects.get(project);
  if (!recipe) return undefined;
  let repository: Repository;
  try {
    repository = await archive.open(client);
  } catch (error) {
    // PyPI's own files may do.
    if (!isUnreachable(error)) client.note(messageOf(error));
    return undefined;
  }
  const [name] = repository.index.candidates(recipe.debianPackage);
  if (!name) return undefined;

  const debianVersion = field(repository.index.get(name), 'Version');
  const version = upstreamVersion.exec(debianVersion)?.groups?.version ?? '';
  const stem = `${project}-${version}`;
  const build = () => {
    client.note(`${project} ${version} is Debian's build, which has only this version`);
    return buildWheel(repository, stem, version, recipe);
  };
  return { filename: `${stem}-${buildTag}-${tag}.whl`, url: '', hashes: {}, build };
}
