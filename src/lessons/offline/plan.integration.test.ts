// The core path against the images that are built. The lessons' scenarios check that no image is overlooked.

import { expect } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { BundledRegistry } from '../../nodes/image-store/bundled-registry.ts';
import { blobsOfImages, entryOf } from '../../nodes/image-store/image-blobs.ts';
import { downloadManifest } from '../../nodes/machine/image.ts';
import { fetchPublic, noImage } from '../../nodes/machine/testing/image.ts';
import { bundledCourse } from '../courses/bundled.ts';
import { missingImages } from '../format/image-names.ts';
import { lessonIds, lessonText, loadLesson } from '../library.ts';
import { needsOfLesson, textsOf } from './needs.ts';

const { test } = skipIf(noImage);
const coreIds = lessonIds().filter((id) => lessonText(id).paths.includes('core'));
const registry = new BundledRegistry(fetchPublic);

/** A budget, since every first visit downloads it. It is well below `maxAutomaticBytes`. */
const maxBytes = 3e6;
/** A download by the terminal or a pod. The hosts of a cluster have no such top-level domain. */
const download = /\b(?:curl|wget|-f|-k|clone|repo add \S+) [^\n`]*https?:\/\/[\w.-]+\.(?:com|org|net|io|dev|sh)\b/;

test('the images of the core path fit into the first visit', async () => {
  const { preloaded = [] } = (await downloadManifest(fetchPublic)) ?? {};
  const sizes = new Map<string, number>();
  for (const id of coreIds) {
    const { images, usesDocker } = await needsOfLesson((await loadLesson(id)).lesson, bundledCourse);
    const blobs = await blobsOfImages(registry, images, { preloaded, asFiles: usesDocker });
    for (const { digest, size } of blobs) sizes.set(digest, size);
    expect(
      [...sizes.values()].reduce((sum, size) => sum + size),
      `up to ${id}`,
    ).toBeLessThan(maxBytes);
  }
});

for (const id of coreIds)
  test(`${id} needs nothing that cannot be saved`, async () => {
    const { lesson } = await loadLesson(id);
    const texts = new Map(textsOf(lesson).map(({ name, text }) => [name, text]));
    const entries = await registry.manifests();
    const missing = [...missingImages(texts, lesson.cluster?.imageMap, (image) => entryOf(entries, image))];
    expect(missing.map(({ image }) => image)).toEqual([]);
    expect([...texts.values()].flatMap((text) => download.exec(text)?.[0] ?? [])).toEqual([]);
  });
