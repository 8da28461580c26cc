// Builds the Linux worker node: kernel, root file system, container images, and a snapshot of a booted, warmed machine.
//
//   node scripts/build-node-image.mjs            called by npm start when something is missing, and by npm test
//   node scripts/build-node-image.mjs --ready    only with what is in images/built or the cache
//
// Leaves public/node (manifest.json last) and public/images, both ignored by git. What takes Debian's tools to make is ready in images/built: this joins it, boots it
// once and saves the machine, with Node alone. Only a changed recipe needs the tools: Debian on amd64 as root, or Docker (docker.mjs says what can be set). Every
// part is kept in a cache by the hash of its recipe, so a second clone copies.

import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { buildContainerImages } from './build-node-image/container-images.mjs';
import {
  assembled,
  images,
  locked,
  MissingProduct,
  may,
  program,
  recipeHash,
  root,
  say,
  sha256,
} from './build-node-image/context.mjs';
import { hasApt } from './build-node-image/debian.mjs';
import { buildInDocker, buildsHere, whyNoDocker } from './build-node-image/docker.mjs';
import { kernel, kernelFacts, kernelHashes } from './build-node-image/kernel.mjs';
import { buildRootfs } from './build-node-image/rootfs.mjs';
import { bundle } from './lib/bundle.mjs';

const publicDirectory = join(root, 'public');
const recipe = JSON.parse(readFileSync(join(images, 'node', 'packages.json'), 'utf8'));
const wasmPath = join(root, 'node_modules', 'v86', 'build', 'v86.wasm');

/** What public/images was made from, so that a build with nothing to do ends at once; absent while images are missing in it. */
const imagesRecord = join(publicDirectory, 'images', 'recipe');

/** Sources that decide what is in a saved machine. */
const savers = ['emulator', 'saved-state', 'cold-pages', 'frames'].map((name) => `src/machine/${name}.ts`);

/** A hash over everything that goes into the images. */
const everything = () =>
  recipeHash(['images', 'scripts/build-node-image', 'src/machine/agent.ts', ...savers], sha256(readFileSync(wasmPath)));

const manifestPath = join(publicDirectory, 'node', 'manifest.json');

/** The installed node's version, or undefined. */
const installedNode = () =>
  existsSync(manifestPath) ? JSON.parse(readFileSync(manifestPath, 'utf8')).version : undefined;

const isComplete = (version) =>
  installedNode() !== undefined && existsSync(imagesRecord) && readFileSync(imagesRecord, 'utf8') === version;

/** Digests of the images whose layers the snapshot holds. It depends on these alone: other images come and go without it. */
function preloaded(layouts) {
  const { manifests } = JSON.parse(readFileSync(join(layouts, 'index.json'), 'utf8'));
  const names = ({ annotations: a }) =>
    a['dev.drydock.tags'].split(' ').map((tag) => `${a['org.opencontainers.image.base.name'].split('/').pop()}:${tag}`);
  return manifests
    .filter((manifest) => names(manifest).some((name) => recipe.preload.includes(name)))
    .map(({ digest }) => digest);
}

async function buildSnapshot(rootfs, layouts) {
  if (preloaded(layouts).length < recipe.preload.length) throw new MissingProduct('images that the node starts with');
  const hash = recipeHash(
    ['scripts/build-node-image/snapshot.ts', 'scripts/build-node-image/rehearsal.ts', ...savers],
    kernelHashes().bzImage,
    basename(rootfs),
    ...preloaded(layouts),
    sha256(readFileSync(wasmPath)),
    JSON.stringify(recipe),
  );
  return assembled('snapshot', hash, async (out) => {
    const state = join(out, 'state.bin');
    const parts = [
      join(kernel, 'bzImage'),
      join(rootfs, 'initramfs.cpio'),
      join(rootfs, 'bios.bin'),
      join(rootfs, 'vgabios.bin'),
      wasmPath,
      layouts,
      String(recipe.memoryMiB),
      recipe.preload.join(','),
      state,
    ];
    say('snapshot', 'booting the node');
    await program(process.execPath, [await bundle('scripts/build-node-image/snapshot.ts'), ...parts], {
      line: (text) => say('snapshot', text),
    });
    say('snapshot', 'compressing');
    writeFileSync(`${state}.gz`, gzipSync(readFileSync(state), { level: 6 }));
    rmSync(state);
  });
}

/** Puts the container images into place, whole or not at all. `version`: if they are complete, what they were made from. */
function installImages(layouts, version) {
  const place = join(publicDirectory, 'images');
  const next = `${place}.next`;
  rmSync(next, { recursive: true, force: true });
  cpSync(layouts, next, { recursive: true });
  if (version) writeFileSync(join(next, 'recipe'), version);
  rmSync(place, { recursive: true, force: true });
  renameSync(next, place);
}

/** Puts the node together under a temporary name and moves it into place, the manifest last. */
function installNode({ rootfs, layouts, snapshot }) {
  const version = basename(snapshot);
  if (installedNode() === version) return;
  const place = join(publicDirectory, 'node');
  const next = `${place}.next`;
  rmSync(next, { recursive: true, force: true });
  mkdirSync(next, { recursive: true });
  const put = (name, from) => {
    cpSync(from, join(next, name));
    return { name, size: statSync(from).size, sha256: sha256(readFileSync(from)) };
  };
  const copyrights = [join(kernel, 'copyright'), join(rootfs, 'copyright')].map((file) => readFileSync(file, 'utf8'));
  writeFileSync(join(next, 'copyright'), `==== the kernel\n\n${copyrights.join('\n')}`);
  const facts = JSON.parse(readFileSync(join(snapshot, 'state.bin.json'), 'utf8'));
  const built = kernelFacts();
  const manifest = {
    version,
    memoryMiB: recipe.memoryMiB,
    kernelVersion: facts.kernel,
    osImage: 'Debian GNU/Linux 12 (bookworm)',
    runtimeVersion: /version (\S+)/.exec(facts.crun)?.[1] ?? 'unknown',
    files: {
      state: put('state.bin.gz', join(snapshot, 'state.bin.gz')),
      coldPages: { ...put('cold-pages.bin', join(snapshot, 'state.bin.cold')), checksum: facts.coldChecksum },
      bios: put('bios.bin', join(rootfs, 'bios.bin')),
      vgaBios: put('vgabios.bin', join(rootfs, 'vgabios.bin')),
      wasm: put('v86.wasm', wasmPath),
    },
    packages: [
      { name: built.package, version: built.source },
      ...JSON.parse(readFileSync(join(rootfs, 'packages.json'), 'utf8')),
    ],
    preloaded: preloaded(layouts),
  };
  rmSync(place, { recursive: true, force: true });
  renameSync(next, place);
  writeFileSync(join(place, 'manifest.json.next'), JSON.stringify(manifest, null, 1));
  renameSync(join(place, 'manifest.json.next'), join(place, 'manifest.json'));
  const total = Object.values(manifest.files).reduce((sum, file) => sum + file.size, 0);
  say('image', `ready: ${(total / 1048576).toFixed(1)} MiB in public/node, kernel ${manifest.kernelVersion}`);
}

/** Makes the node with the images that are ready, and installs both. Resolves with the layers that are not. Throws MissingProduct if one is needed for the node. */
async function buildNode(version) {
  const { directory: layouts, missing } = await buildContainerImages();
  const rootfs = await buildRootfs(recipe);
  const snapshot = await buildSnapshot(rootfs, layouts);
  installImages(layouts, missing.length === 0 ? version : undefined);
  installNode({ rootfs, layouts, snapshot });
  return missing;
}

/** Makes in a container what is missing. Resolves with whether it could; says why not. */
async function makeElsewhere() {
  const why = whyNoDocker();
  if (why) say('image', why);
  else await buildInDocker(['--products']);
  return why === undefined;
}

async function main() {
  const version = everything();
  if (isComplete(version)) {
    say('image', 'public/node is up to date');
    return;
  }
  const osRelease = existsSync('/etc/os-release') ? readFileSync('/etc/os-release', 'utf8') : '';
  const here = buildsHere({ arch: process.arch, isRoot: process.getuid?.() === 0, hasApt: hasApt(), osRelease });
  await locked(async () => {
    if (isComplete(version)) return;
    // a node first, with what is ready
    may.make = false;
    const missing = await buildNode(version).catch((error) => {
      if (error instanceof MissingProduct) return [error.message];
      throw error;
    });
    if (missing.length > 0) say('image', `not made yet: ${missing.join(', ')}`);
    if (missing.length === 0 || onlyReady) return;
    may.make = here;
    if (here || (await makeElsewhere())) await buildNode(version);
  });
}

/** In a container, started by buildInDocker: puts into the cache what takes Debian's tools, no more. */
async function makeProducts() {
  may.keep = false;
  await buildContainerImages();
  await buildRootfs(recipe);
}

const inContainer = process.argv[2] === '--products';
const onlyReady = process.argv[2] === '--ready';
try {
  await (inContainer ? makeProducts() : main());
} catch (error) {
  const what = error instanceof Error ? error.message : error;
  console.error(inContainer ? what : `building the node image failed: ${what}`);
  process.exitCode = 1;
}
