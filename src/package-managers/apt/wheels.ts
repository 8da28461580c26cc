// Repackages Debian's builds of large native Python libraries as wheels, since PyPI has none for linux/386.

import { zipSync } from 'fflate';
import { type Bytes, FileTree } from '../../image-store/file-tree.ts';
import { toBytes } from '../../lib/encoding/bytes.ts';
import { messageOf } from '../../lib/errors.ts';
import type { Client } from '../mirror/upstream.ts';
import { type DebianArchive, type Repository, unpack } from './archive.ts';
import { configure } from './configure.ts';
import { field } from './deb.ts';

/** By project: the module that it is imported as, and its Debian packages. */
const projects = new Map([
  ['numpy', ['numpy', 'python3-numpy']],
  ['pandas', ['pandas', 'python3-pandas', 'python3-pandas-lib']],
  ['pillow', ['PIL', 'python3-pil']],
  ['scipy', ['scipy', 'python3-scipy']],
]);

/** Not "1debian", which marks the bundled wheels. */
const buildTag = '2debian';
const tag = 'cp313-cp313-linux_i686';
const sitePackages = 'usr/lib/python3/dist-packages/';
const inImage = /^lib(c6|gcc-s1|stdc\+\+6|zstd1|python.*)$/;

/** The loader reuses a library that is already loaded under the wanted name. Each round loads those whose own are. */
const preloader = `import ctypes, glob, os
pending = glob.glob(os.path.join(glob.escape(os.path.dirname(__file__)), '.libs', '*'))
for path in pending * len(pending):
    try:
        ctypes.CDLL(path)
    except OSError:
        pass
`;

async function buildWheel(repository: Repository, stem: string, version: string, [module, ...names]: string[]) {
  const isProvided = (name: string) => !name.startsWith('lib') || inImage.test(name);
  const packages = await unpack(repository, repository.index.withDependencies(names, isProvided));
  const tree = new FileTree().apply(packages.flatMap((each) => [...each.entries, ...configure(each)]));
  const info = `${stem}.dist-info`;
  const files: Record<string, Uint8Array> = {};
  for (const path of tree.entries.keys()) {
    const { header, data = new Uint8Array() } = tree.stat(path) ?? {};
    if (header?.type !== 'file') continue;
    const library = /^usr\/lib\/i386-linux-gnu\/([^/]+\.so\.\d+)$/.exec(path)?.[1];
    const name = path.startsWith(sitePackages) ? path.slice(sitePackages.length) : '';
    if (library) files[`${module}/.libs/${library}`] = data;
    else if (/^usr\/share\/doc\/[^/]+\/copyright$/.test(path)) files[`${info}/licenses/${path.split('/')[3]}`] = data;
    else if (/^[^/]+-info\/(METADATA|PKG-INFO)$/.test(name)) files[`${info}/METADATA`] = data;
    else if (name.startsWith(`${module}/`) && !name.includes('/tests/')) files[name] = data;
  }
  const edit = (name: string, pattern: RegExp, replacement: string) => {
    files[name] = toBytes(new TextDecoder().decode(files[name]).replace(pattern, replacement));
  };
  edit(`${info}/METADATA`, /^Version: .*/m, `Version: ${version}`);
  edit(
    `${module}/__init__.py`,
    /^(?=(import|from) (?!__future__)\S+( import |$| as ))/m,
    'from . import _drydock_libs\n',
  );
  files[`${module}/_drydock_libs.py`] = toBytes(preloader);
  files[`${info}/WHEEL`] = toBytes(`Wheel-Version: 1.0\nRoot-Is-Purelib: false\nBuild: ${buildTag}\nTag: ${tag}\n`);
  files[`${info}/RECORD`] = toBytes([...Object.keys(files), `${info}/RECORD`].map((name) => `${name},,\n`).join(''));
  // Not deflated: a node inflates slowly.
  return zipSync(files, { level: 0, mtime: new Date(2000, 0) }) as Bytes;
}

/** The wheel of Debian's one version, if the project is among these and the archive can be read. */
export async function debianWheel(archive: DebianArchive, project: string, client: Client) {
  const recipe = projects.get(project);
  const repository = recipe && (await archive.open(client).catch((error) => void client.note(messageOf(error))));
  const [name] = (recipe?.[1] && repository?.index.candidates(recipe[1])) || [];
  if (!recipe || !repository || !name) return undefined;
  const version = /^(?:\d+:)?([\d.]*\d)/.exec(field(repository.index.get(name), 'Version'))?.[1] ?? '';
  const stem = `${project}-${version}`;
  const build = () => {
    client.note(`${project} ${version} is Debian's build, which has only this version`);
    return buildWheel(repository, stem, version, recipe);
  };
  return { filename: `${stem}-${buildTag}-${tag}.whl`, url: '', hashes: {}, build };
}
