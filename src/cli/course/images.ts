// Adds a course's images and packages to the site's image index. Each is built once and then read from a cache.

import { messageOf } from '../../base/lib/errors.ts';
import { LessonError } from '../../lessons/format/lesson-error.ts';
import { packEntries } from '../../nodes/image-store/file-tree.ts';
import type { OutboundRouteOptions } from '../bridge/outbound/route.ts';
import { buildImage } from './images/builder.ts';
import { cachedImage } from './images/cache.ts';
import { packageImages } from './images/packages.ts';
import { type CourseImage, SiteImages } from './images/site-images.ts';
import {
  type ImageSource,
  imageProblem,
  readImageSources,
  type SourceOptions,
  warnIfEmulated,
} from './images/sources.ts';
import type { SiteFiles } from './site-files.ts';

interface CourseImagesOptions extends SourceOptions {
  outside: OutboundRouteOptions;
}

async function imageOf(
  { entry, bases, content }: ImageSource,
  site: SiteImages,
  { outside, problems, print }: CourseImagesOptions,
): Promise<CourseImage> {
  if ('manifest' in content) return content;
  const digests = bases.map((base) => site.digestOf(base) ?? base);
  const inputs = [content.dockerfile, await packEntries(content.entries), ...digests];
  const build = () => {
    print(`Building ${entry.name} from ${entry.path}`);
    return buildImage(content, { site, outside, print });
  };
  const image = await cachedImage(site, inputs, build).catch((error) =>
    Promise.reject(imageProblem(entry, messageOf(error))),
  );
  warnIfEmulated(entry, image, problems);
  return image;
}

/** Adds to `problems`, and rejects with their errors. Builds nothing unless all files are valid. */
export async function courseImages(options: CourseImagesOptions): Promise<SiteFiles> {
  const { images, packages, problems } = options;
  if (images.length + Object.values(packages).flat().length === 0) return new Map();
  const failure = () => new Error(problems.errors.join('\n'));
  const sources = await readImageSources(options);
  if (problems.errors.length > 0) throw failure();
  const site = new SiteImages(options.site);
  try {
    for (const [name, image] of await packageImages(packages, { ...options, site })) site.add(name, image);
    for (const source of sources) site.add(source.name, await imageOf(source, site, options));
  } catch (error) {
    if (!(error instanceof LessonError)) throw error;
    problems.addErrors(error);
    throw failure();
  }
  return site.files;
}
