// Runs the builder without a node. RUN is recorded, not executed.

import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import { DockerdImages } from '../../dockerd/images.ts';
import { BlobCache } from '../../image-store/blob-cache.ts';
import { FileTree, fileEntry } from '../../image-store/file-tree.ts';
import { Build } from '../build.ts';
import type { RunStep, SolveOptions } from '../host.ts';

export const emptyImageStore = (): DockerdImages =>
  new DockerdImages(new BlobCache(createMemoryDisks().open('images')), {
    open: () => Promise.reject(new Error('offline')),
  });

/** A store with a "busybox" that has no files. */
async function defaultImageStore(): Promise<DockerdImages> {
  const images = emptyImageStore();
  const document = { config: { Env: ['PATH=/bin'] }, rootfs: { type: 'layers', diff_ids: [] } };
  await images.commit({ document, layers: [] }, [fullName('busybox')]);
  return images;
}

interface Surroundings {
  files?: Record<string, string | Uint8Array>;
  images?: DockerdImages;
  /** Receives the warnings, also if the build fails. */
  warnings?: string[];
}

export async function buildInMemory(
  options: Partial<SolveOptions>,
  { files = {}, images, warnings = [] }: Surroundings = {},
) {
  const store = images ?? (await defaultImageStore());
  const steps: RunStep[] = [];
  const image = await new Build(
    {
      images: store,
      clock: { now: () => 0 },
      context: new FileTree().apply(Object.entries(files).map(([name, content]) => fileEntry(name, toBytes(content)))),
      signal: new AbortController().signal,
      async print() {},
      warn: async (text) => void warnings.push(text),
      async runStep(step) {
        steps.push(step);
        return [];
      },
    },
    { dockerfile: '', filename: 'Dockerfile', args: {}, labels: {}, ...options },
  ).solve();
  const tree = new FileTree();
  for (const layer of image.layers) tree.apply(await store.entriesOf(layer));
  return { image, steps, warnings, tree };
}
