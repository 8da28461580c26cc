// The container images that go into the npm package: those without `"apart": true` in their recipe, which together fit into its size.

import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Takes the large images out of an OCI layout, with what only they need. Their names lead to their own registries then, by way of the local server.
 * @param {string} layout
 */
export function keepSmallImages(layout) {
  const blobs = join(layout, 'blobs', 'sha256');
  /** @param {string} path */
  const json = (path) => JSON.parse(readFileSync(path, 'utf8'));
  const index = json(join(layout, 'index.json'));
  /** @param {{ annotations: Record<string, string> }} manifest */
  const isSmall = ({ annotations }) => annotations['dev.drydock.apart'] !== 'true';
  index.manifests = index.manifests.filter(isSmall);
  const used = new Set();
  for (const { digest } of index.manifests) {
    const { config, layers } = json(join(blobs, digest.slice('sha256:'.length)));
    for (const part of [
      digest,
      config.digest,
      ...layers.map((/** @type {{ digest: string }} */ layer) => layer.digest),
    ])
      used.add(part.slice('sha256:'.length));
  }
  for (const name of readdirSync(blobs)) if (!used.has(name)) rmSync(join(blobs, name));
  if (existsSync(join(layout, 'copyright-small')))
    renameSync(join(layout, 'copyright-small'), join(layout, 'copyright'));
  writeFileSync(join(layout, 'index.json'), JSON.stringify(index, null, 1));
}
