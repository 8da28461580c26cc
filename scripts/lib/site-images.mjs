// Builds the node image and the container images, and puts them into the built site, which may be served meanwhile.

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { copyTree } from './copy.mjs';
import { updateImages } from './image-update.mjs';
import { renameWhenClosed } from './rename.mjs';
import { root, run } from './run.mjs';

const imageScript = join('scripts', 'build-node-image.mjs');

/** Builds the node image, and the images that need no download. */
export const buildFirstImages = () => run(process.execPath, [imageScript, '--ready']);

/** Puts a folder of public/ into the served site, whole or not at all, unless `mark`, a file in it, says that it is there. */
function publish(folder, mark) {
  const source = join(root, 'public', folder);
  const target = join(root, 'dist', folder);
  const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined);
  if (!existsSync(source) || read(join(source, mark)) === read(join(target, mark))) return;
  const fresh = `${target}.new`;
  rmSync(fresh, { recursive: true, force: true });
  copyTree(source, fresh);
  // on Windows, a file that is being served cannot be removed at once
  rmSync(target, { recursive: true, force: true, maxRetries: 10 });
  renameWhenClosed(fresh, target);
}

export function publishImages() {
  publish('images', 'index.json');
  publish('node', 'manifest.json');
}

export async function buildRemainingImages() {
  await run(process.execPath, [imageScript, '--site=dist']);
  publishImages();
}

/** Resolves when the site has the images that need no download. Docker nodes need no node image. */
export async function buildImagesInBackground() {
  const { inputsHash } = await import('../build-node-image/inputs.ts');
  await updateImages([import.meta.filename], {
    index: join(root, 'dist', 'images', 'index.json'),
    version: inputsHash(),
    folder: join(root, 'node_modules', '.cache', 'drydock'),
    print: (text) => process.stdout.write(text),
  });
}

if (import.meta.main) await buildRemainingImages();
