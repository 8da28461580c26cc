// A workspace with its own image cache, and a node's view of the images that it publishes.

import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { BundledRegistry } from '../../../nodes/image-store/bundled-registry.ts';
import { FileTree, readEntries } from '../../../nodes/image-store/file-tree.ts';
import { ImageStore } from '../../../nodes/image-store/image-store.ts';
import type { Mirror } from '../../bridge/outbound/mirrors.ts';
import { courseImages } from '../images.ts';
import { Problems } from '../problems.ts';
import { siteFetch } from '../site-files.ts';
import { workspace, writeFiles } from './workspace.ts';

export function imageWorkspace(builtSite?: string, mirrors: Mirror[] = []) {
  const space = workspace();
  const site = builtSite ?? space.site;
  writeFiles(space.site, { 'images/index.json': '{"manifests":[]}' });
  vi.stubEnv('XDG_CACHE_HOME', join(space.root, 'cache'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const entries = (names: string[] = []) => names.map((name) => ({ name, line: 9 }));

  async function publish(
    images: Record<string, string>,
    packages: { python?: string[]; npm?: string[]; apt?: string[] } = {},
  ) {
    space.printed.length = 0;
    const problems = new Problems('k8s');
    const files = await courseImages({
      problems,
      site,
      folder: space.course,
      images: Object.entries(images).map(([name, path], index) => ({ name, path, line: index + 1 })),
      packages: { python: entries(packages.python), npm: entries(packages.npm), apt: entries(packages.apt) },
      outside: { offline: true, mirrors },
      print: space.options.print,
    });
    const registry = new BundledRegistry(siteFetch(site, files));
    const store = new ImageStore({} as never, registry, []);
    /** A file in the image's top layer. */
    async function read(image: string, path: string): Promise<Buffer> {
      const { layers } = await registry.manifest((await store.open(image)).choice.descriptor.digest);
      const tree = new FileTree().apply(await readEntries(await registry.blob(layers.at(-1)?.digest ?? '')));
      return Buffer.from(tree.stat(path)?.data ?? []);
    }
    return { files, read, warnings: problems.warnings };
  }
  return { ...space, publish };
}
