// The node's root file system as an initramfs: Debian's programs and their libraries (the base, which hardly ever changes), and ours.

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { buildAgent } from './agent.mjs';
import { addBusyboxLinks, addPrograms, cpio, Tree } from './archive.ts';
import { busyboxHash, unpackBusybox } from './busybox.mjs';
import { assembled, cached, images, recipeHash, say } from './context.mjs';
import { commonLicences, copyrightsOf, unpackPackages } from './packages.ts';

const node = join(images, 'node');
const iptables = ['iptables', 'iptables-save', 'iptables-restore', 'ip6tables', 'ip6tables-save', 'ip6tables-restore'];

/** Our stand-ins for libraries that Debian's programs are linked with but do not need here, by name. */
function stubLibraries(agent) {
  const files = {
    'libsystemd.so.0': 'libsystemd.so.0',
    'libselinux.so.1': 'stub-ss.so',
    'libtirpc.so.3': 'stub-ss.so',
  };
  return new Map(Object.entries(files).map(([name, file]) => [name, readFileSync(join(agent, file))]));
}

/** Debian's programs for the node. `agent`: the directory of our own. */
function baseTree(recipe, packages, agent) {
  const tree = new Tree();
  const empty = [
    '/bin',
    '/dev',
    '/etc',
    '/lib',
    '/newroot',
    '/proc',
    '/root',
    '/sbin',
    '/sys',
    '/usr/bin',
    '/usr/sbin',
  ];
  for (const path of [...empty, '/var/lib', '/var/log']) tree.directory(path);
  const provided = stubLibraries(agent);
  addPrograms(tree, packages, ['/bin/busybox', ...Object.values(recipe.programs).flat()], provided);
  addBusyboxLinks(tree, packages);
  for (const name of iptables) tree.link(`/usr/sbin/${name}`, 'xtables-nft-multi');
  const extensions = recipe.xtables.map((name) => `/usr/lib/i386-linux-gnu/xtables/${name}.so`);
  for (const path of [...extensions, ...Object.values(recipe.files).flat()]) tree.file(path, packages.read(path));
  return tree;
}

/** Resolves with a directory that holds `base.cpio.br`, `packages.json`, `copyright` and the two BIOS images. */
function buildBase(recipe, agent) {
  const { suite, programs, libraries, files, xtables } = recipe;
  const hash = recipeHash([], JSON.stringify({ suite, programs, libraries, files, xtables }), busyboxHash());
  return cached('node-base', hash, async (out) => {
    const names = [...new Set([...Object.keys(programs), ...libraries, ...Object.keys(files)])];
    const unpacked = await unpackPackages(suite, names);
    const versions = [...unpacked.packages, await unpackBusybox(unpacked.files)];
    const { files: extras } = await unpackPackages(suite, ['seabios', 'base-files']);
    writeFileSync(join(out, 'packages.json'), JSON.stringify(versions, null, 1));
    const packages = versions.map(({ name }) => name);
    const copyrights = [
      copyrightsOf(unpacked.files, packages),
      copyrightsOf(extras, ['seabios']),
      commonLicences(extras),
    ];
    writeFileSync(join(out, 'copyright'), copyrights.join('\n'));
    say('node-base', 'packing');
    const archive = cpio(baseTree(recipe, unpacked.files, agent));
    const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 9 }; // 11 takes ten times as long
    writeFileSync(join(out, 'base.cpio.br'), brotliCompressSync(archive, { params }));
    writeFileSync(join(out, 'bios.bin'), extras.read('/usr/share/seabios/bios.bin'));
    writeFileSync(join(out, 'vgabios.bin'), extras.read('/usr/share/seabios/vgabios-stdvga.bin'));
  });
}

/** What we add to the base. */
function ownTree(agent) {
  const tree = new Tree();
  tree.file('/etc/passwd', 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/nonexistent:/bin/false\n');
  tree.file('/etc/group', 'root:x:0:\nnogroup:x:65534:\n');
  tree.file('/etc/hosts', '127.0.0.1 localhost\n');
  tree.file('/etc/resolv.conf', '');
  tree.file(
    '/etc/os-release',
    'PRETTY_NAME="Debian GNU/Linux 12 (bookworm), Drydock node"\nNAME="Debian GNU/Linux"\nVERSION_ID="12"\nVERSION_CODENAME=bookworm\nID=debian\n',
  );
  tree.file('/etc/profile', "PS1='\\u@\\h:\\w\\$ '\n");
  tree.link('/usr/local', '.');
  for (const [name, bytes] of stubLibraries(agent)) tree.file(`/lib/${name}`, bytes, 0o755);
  tree.file('/init', readFileSync(join(agent, 'agent')), 0o755);
  tree.file('/sbin/nft-server', readFileSync(join(agent, 'nft-server')), 0o755);
  tree.file('/sbin/docker-init', readFileSync(join(agent, 'docker-init')), 0o755);
  tree.file('/sbin/node-start', readFileSync(join(node, 'start.sh')), 0o755);
  return tree;
}

/** Resolves with a directory that holds `initramfs.cpio`, `packages.json`, `copyright` and the two BIOS images. */
export async function buildRootfs(recipe) {
  const agent = await buildAgent();
  const base = await buildBase(recipe, agent);
  const hash = recipeHash(
    ['images/node/start.sh', 'scripts/build-node-image/rootfs.mjs', 'scripts/build-node-image/archive.ts'],
    basename(agent),
    basename(base),
  );
  return assembled('rootfs', hash, async (out) => {
    // the kernel unpacks one archive after the other
    const parts = [brotliDecompressSync(readFileSync(join(base, 'base.cpio.br'))), cpio(ownTree(agent))];
    writeFileSync(join(out, 'initramfs.cpio'), Buffer.concat(parts));
    for (const name of ['packages.json', 'copyright', 'bios.bin', 'vgabios.bin'])
      copyFileSync(join(base, name), join(out, name));
  });
}
