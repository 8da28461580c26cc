// Debian packages: the build tools on this machine, and i386 packages in a private apt state that leaves the machine's own alone.

import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cache, program, say } from './context.mjs';

export const hasApt = () => existsSync('/usr/bin/apt-get') && process.getuid?.() === 0;

const tools = {
  'xz-utils': '/usr/bin/xz',
  zstd: '/usr/bin/zstd',
  binutils: '/usr/bin/readelf',
  seabios: '/usr/share/seabios/bios.bin',
  'debian-archive-keyring': '/usr/share/keyrings/debian-archive-keyring.gpg',
};

/** What compiling a kernel needs besides. */
export const kernelTools = {
  gcc: '/usr/bin/gcc',
  'xz-utils': '/usr/bin/xz',
  make: '/usr/bin/make',
  flex: '/usr/bin/flex',
  bison: '/usr/bin/bison',
  bc: '/usr/bin/bc',
  lz4: '/usr/bin/lz4',
  'linux-source-6.1': '/usr/src/linux-source-6.1.tar.xz',
};

/** Installs what is missing on this machine of `wanted`: package names, each with a file that shows that it is there. */
export async function install(wanted = tools) {
  const missing = Object.entries(wanted)
    .filter(([, path]) => !existsSync(path))
    .map(([name]) => name);
  if (missing.length === 0) return;
  say('tools', `installing ${missing.join(' ')}`);
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const wait = ['-o', 'DPkg::Lock::Timeout=600'];
  await program('apt-get', [...wait, 'update', '-qq'], { env });
  // what is here stays: a compiler for another machine may be somebody's work
  const careful = ['--no-install-recommends', '--no-remove'];
  await program('apt-get', [...wait, 'install', '-y', '-qq', ...careful, ...missing], { env });
}

const updated = new Set();

/** The mirror of Debian's main archive in a file of apt's sources, of either format: an address, or as cloud images have it a file with addresses. */
export function mirrorIn(text) {
  const words = text.replace(/^\s*#.*$/gm, '').split(/\s+/);
  return words.find((word) => /^https?:\/\/.+\/debian\/?$/.test(word) || /^mirror\+file:.*\/debian\.list$/.test(word));
}

/** The mirror that this machine uses. */
function mirror() {
  const more = '/etc/apt/sources.list.d';
  const files = [
    '/etc/apt/sources.list',
    ...(existsSync(more) ? readdirSync(more).map((name) => join(more, name)) : []),
  ];
  for (const file of files) {
    const found = existsSync(file) && mirrorIn(readFileSync(file, 'utf8'));
    if (found) return found;
  }
  throw new Error('no Debian mirror in /etc/apt');
}

/** apt-get for i386 packages of a suite, or with `kind` deb-src for its sources, with a state of its own; package lists are fetched once. */
async function aptOf(suite, kind = 'deb') {
  await install();
  const state = join(cache, `apt-${suite}-${kind === 'deb' ? 'i386' : 'source'}`);
  for (const part of ['lists/partial', 'archives/partial', 'debs']) mkdirSync(join(state, part), { recursive: true });
  writeFileSync(join(state, 'status'), '');
  const key = '/usr/share/keyrings/debian-archive-keyring.gpg';
  writeFileSync(join(state, 'sources.list'), `${kind} [signed-by=${key}] ${mirror()} ${suite} main\n`);
  const settings = {
    'APT::Architecture': 'i386',
    'APT::Architectures': 'i386',
    'APT::Sandbox::User': 'root',
    'Dir::State': state,
    'Dir::State::Lists': join(state, 'lists'),
    'Dir::State::status': join(state, 'status'),
    'Dir::Cache': state,
    'Dir::Etc::sourcelist': join(state, 'sources.list'),
    'Dir::Etc::sourceparts': '/dev/null',
    'Dir::Etc::preferencesparts': '/dev/null',
  };
  const apt = (args, cwd = join(state, 'debs')) =>
    program('apt-get', [...Object.entries(settings).flatMap(([k, v]) => ['-o', `${k}=${v}`]), ...args], {
      cwd,
    });
  if (!updated.has(state)) await apt(['update', '-qq']);
  updated.add(state);
  return { apt, state };
}

/**
 * Unpacks i386 packages of a suite with all that they depend on into one directory per suite, which later calls add to.
 * Resolves with that directory and the packages' names and versions.
 */
export async function unpackWithDependencies(suite, names) {
  const { apt, state } = await aptOf(suite);
  const install = ['install', '-y', '--no-install-recommends', ...names];
  // "Inst libc6 (2.41-12+deb13u5 Debian:13.2/stable [i386])"
  const plan = [...(await apt(['--simulate', '-qq', ...install])).matchAll(/^Inst (\S+) \((\S+) .*\[(\w+)\]\)/gm)];
  const packages = plan.map(([, name, version, arch]) => ({
    name,
    version,
    file: `${name}_${version.replaceAll(':', '%3a')}_${arch}.deb`,
  }));
  const directory = join(state, 'tree');
  const record = join(state, 'tree.json');
  let present = new Map(existsSync(record) ? JSON.parse(readFileSync(record, 'utf8')) : []);
  if (!existsSync(directory) || packages.some(({ name, file }) => (present.get(name) ?? file) !== file)) {
    rmSync(directory, { recursive: true, force: true }); // a newer version of something: nothing of the old one may stay
    present = new Map();
  }
  const missing = packages.filter(({ name }) => !present.has(name));
  if (missing.length > 0) {
    say('packages', `fetching ${missing.length} of ${suite} (i386)`);
    await apt(['--download-only', '-qq', ...install]);
    mkdirSync(directory, { recursive: true });
    for (const { name, file } of missing) {
      await program('dpkg-deb', ['-x', join(state, 'archives', file), directory]);
      present.set(name, file);
    }
    writeFileSync(record, JSON.stringify([...present]));
  }
  return { directory, packages: packages.map(({ name, version }) => ({ name, version, suite })) };
}

/**
 * Downloads i386 packages of a suite and unpacks them into `directory`.
 * Resolves with their names and versions, in the given order.
 */
export async function unpackPackages(suite, names, directory) {
  if (names.length === 0) return [];
  const { apt, state } = await aptOf(suite);
  say('packages', `fetching ${names.length} of ${suite} (i386)`);
  await apt(['download', '-qq', ...names]);
  const files = readdirSync(join(state, 'debs'));
  const versions = [];
  mkdirSync(directory, { recursive: true });
  for (const name of names) {
    const candidates = files.filter((file) => file.startsWith(`${name}_`));
    let newest;
    for (const file of candidates) {
      const path = join(state, 'debs', file);
      const version = (await program('dpkg-deb', ['-f', path, 'Version'])).trim();
      const later =
        newest &&
        (await program('dpkg', ['--compare-versions', version, 'gt', newest.version]).then(
          () => true,
          () => false,
        ));
      if (!newest || later) newest = { path, version };
    }
    if (!newest) throw new Error(`package ${name} was not downloaded`);
    await program('dpkg-deb', ['-x', newest.path, directory]);
    versions.push({ name, version: newest.version });
  }
  return versions;
}

/** Unpacks the source of a package below `directory`, with Debian's patches applied. Resolves with where it is and its version. */
export async function unpackSource(suite, name, directory) {
  await install({ 'dpkg-dev': '/usr/bin/dpkg-source', bzip2: '/bin/bzip2' });
  const { apt } = await aptOf(suite, 'deb-src');
  await apt(['source', '-qq', name], directory);
  const files = readdirSync(directory, { withFileTypes: true });
  const description = readFileSync(join(directory, files.find((file) => file.name.endsWith('.dsc')).name), 'utf8');
  const source = files.find((file) => file.isDirectory()).name;
  return { directory: join(directory, source), version: /^Version: (\S+)/m.exec(description)[1] };
}

/** What Debian says of the copyright in these unpacked packages: it goes with every copy of them. */
export function copyrightsOf(directory, names) {
  const texts = [...names].sort().map((name) => {
    const file = join(directory, 'usr/share/doc', name, 'copyright');
    if (!existsSync(file)) throw new Error(`package ${name} says nothing of its copyright`);
    return `==== ${name}\n\n${readFileSync(file, 'utf8').trim()}\n`;
  });
  return texts.join('\n');
}

/** The licences that Debian's statements of copyright refer to by name. */
export function commonLicences() {
  const folder = '/usr/share/common-licenses';
  const names = readdirSync(folder).filter((name) => !lstatSync(join(folder, name)).isSymbolicLink());
  const texts = names.sort().map((name) => `==== ${folder}/${name}\n\n${readFileSync(join(folder, name), 'utf8')}`);
  return texts.join('\n');
}
