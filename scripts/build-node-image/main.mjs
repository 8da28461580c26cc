// The order of the build: first the node, with the images that need no download, so that the page can start; then the other images, each published when it is done.

import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { bundle } from '../lib/bundle.mjs';
import { renameWhenClosed } from '../lib/rename.mjs';
import { ContainerImages } from './container-images.mjs';
import { assembled, images, locked, program, recipeHash, root, say, sha256 } from './context.mjs';
import { inputsHash, snapshotSources, wasmPath } from './inputs.ts';
import { kernel, kernelFacts, kernelHashes } from './kernel.mjs';
import { buildRootfs } from './rootfs.mjs';

const publicDirectory = join(root, 'public');
const recipe = JSON.parse(readFileSync(join(images, 'node', 'packages.json'), 'utf8'));

/** What public/images was made from, so that a build with nothing to do ends at once; absent while images are missing in it. */
const imagesRecord = join(publicDirectory, 'images', 'recipe');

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
  const hash = recipeHash(
    ['scripts/build-node-image/snapshot.ts', 'scripts/build-node-image/rehearsal.ts', ...snapshotSources],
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

/** Puts the node together under a temporary name and moves it into place, the manifest last. */
function installNode({ rootfs, layouts, snapshot }) {
  const version = basename(snapshot);
  if (installedNode() === version) return;
  const place = join(publicDirectory, 'node');
  const next = `${place}.next`;
  rmSync(next, { recursive: true, force: true });
  mkdirSync(next, { recursive: true });
  const put = (name, from) => {
    copyFileSync(from, join(next, name));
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
    agentSeccomp: true,
    files: {
      state: put('state.bin.gz', join(snapshot, 'state.bin.gz')),
      coldIndex: { ...put('cold-index.bin', join(snapshot, 'state.bin.index')), checksum: facts.indexChecksum },
      coldPages: { ...put('cold-pages.bin', join(snapshot, 'state.bin.cold')), checksum: facts.coldChecksum },
      deferredPages: {
        ...put('deferred-pages.bin', join(snapshot, 'state.bin.deferred')),
        checksum: facts.deferredChecksum,
      },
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
  renameWhenClosed(next, place);
  writeFileSync(join(place, 'manifest.json.next'), JSON.stringify(manifest, null, 1));
  renameWhenClosed(join(place, 'manifest.json.next'), join(place, 'manifest.json'));
  const total = Object.values(manifest.files).reduce((sum, file) => sum + file.size, 0);
  say('image', `ready: ${(total / 1048576).toFixed(1)} MiB in public/node, kernel ${manifest.kernelVersion}`);
}

async function build(version, { ready, site }) {
  const layouts = join(publicDirectory, 'images');
  const containers = new ContainerImages();
  const publish = () => {
    containers.write(layouts);
    if (site) containers.write(join(site, 'images'));
  };
  rmSync(imagesRecord, { force: true });
  await containers.buildReady();
  for (const name of recipe.preload) await containers.buildRepository(name.split(':')[0]);
  publish();
  const rootfs = await buildRootfs(recipe);
  installNode({ rootfs, layouts, snapshot: await buildSnapshot(rootfs, layouts) });

  if (containers.missing.length > 0) {
    say('images', `${ready ? 'not built yet' : 'building'}: ${containers.missing.join(', ')}`);
    if (ready) return;
  }
  const failures = new Set();
  for (const name of containers.missing) {
    await containers.build(name).catch((error) => {
      if (!failures.has(error)) say('images', `layer ${name} failed: ${error.message}`);
      failures.add(error);
    });
    publish();
  }
  if (failures.size > 0) throw new Error(`not built: ${containers.missing.join(', ')}`);
  writeFileSync(imagesRecord, version);
  say('images', 'all images are built');
}

try {
  const { values } = parseArgs({ options: { ready: { type: 'boolean' }, site: { type: 'string' } } });
  const version = inputsHash();
  if (isComplete(version)) say('image', 'public/node is up to date');
  else await locked(() => build(version, values));
} catch (error) {
  console.error(`the image build failed: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
}
