// Adds a course's images and packages to the site's image index. Each is built once and then read from a cache.

import { readFileSync, statSync } from 'node:fs';
import type { OutboundRouteOptions } from '../../bridge/outbound/route.ts';
import { packEntries } from '../../cri/v86/build/file-tree.ts';
import { referencedImages } from '../../cri/v86/build/referenced-images.ts';
import { fullName } from '../../cri/v86/engine/api.ts';
import { checkArchiveSize } from '../../cri/v86/images/image-archive.ts';
import type { Course } from '../../lessons/courses/format.ts';
import { attempt, messageOf, wrapError } from '../../lib/errors.ts';
import { resolveInside } from './folder.ts';
import { importArchive } from './images/archive.ts';
import { buildImage } from './images/builder.ts';
import { cachedImage } from './images/cache.ts';
import { readContext } from './images/context.ts';
import { packageImages } from './images/packages.ts';
import { type CourseImage, SiteImages } from './images/site-images.ts';
import type { SiteFiles } from './site-files.ts';

interface CourseImagesOptions extends Pick<Course, 'images' | 'packages'> {
  /** The built page. */
  site: string;
  folder: string;
  outside: OutboundRouteOptions;
  print: (line: string) => void;
}

type ImageEntry = Course['images'][number];

const locationOf = ({ name, line }: ImageEntry) => `course.yaml:${line}: image ${name}`;

/** Reads every folder before the first build starts, so that a mistake is reported at once. */
function readSources({ images, folder, print }: CourseImagesOptions) {
  return images.map((entry, position) => {
    const name = fullName(entry.name);
    try {
      if (name.includes('@')) throw new Error('name it with a tag instead of a digest');
      if (name.startsWith('drydock.dev/')) throw new Error('names in drydock.dev are reserved');
      const same = images.slice(0, position).find((other) => fullName(other.name) === name);
      if (same) throw new Error(`it is the same name as ${same.name}`);
      const file = resolveInside(folder, entry.path);
      const stats = statSync(file);
      if (stats.isFile() && /(docker|container)file$/i.test(file)) throw new Error("name the Dockerfile's folder");
      if (stats.isFile()) checkArchiveSize(stats.size);
      const warn = (text: string) => print(`Warning: ${locationOf(entry)}: ${text}`);
      const context = stats.isFile() ? undefined : readContext(folder, entry.path, warn);
      // The build reports an invalid reference.
      const bases = (context ? referencedImages(context.dockerfile) : []).flatMap(
        (base) => attempt(() => fullName(base)) ?? [],
      );
      return { entry, name, file, context, bases, warn };
    } catch (error) {
      throw new Error(`${locationOf(entry)}: ${messageOf(error)}`);
    }
  });
}

type Source = ReturnType<typeof readSources>[number];

/** Base images come first. An image's own name in its Dockerfile means the bundled image that it replaces. */
function inBuildOrder(sources: Source[]): Set<Source> {
  const ordered = new Set<Source>();
  function visit(source: Source, dependents: Source[]): void {
    if (ordered.has(source)) return;
    const chain = [...dependents, source];
    if (dependents.includes(source))
      throw new Error(
        `${locationOf(source.entry)}: circular dependency: ${chain.map(({ entry }) => entry.name).join(' -> ')}`,
      );
    for (const base of sources) if (base !== source && source.bases.includes(base.name)) visit(base, chain);
    ordered.add(source);
  }
  for (const source of sources) visit(source, []);
  return ordered;
}

async function imageOf(
  source: Source,
  site: SiteImages,
  { outside, print }: CourseImagesOptions,
): Promise<CourseImage> {
  const { entry, name, context } = source;
  if (!context) {
    const archive = readFileSync(source.file);
    return cachedImage(site, [name, archive], () => {
      print(`Importing ${entry.name} from ${entry.path}`);
      return importArchive(archive, name);
    });
  }
  const bases = source.bases.map((base) => site.digestOf(base) ?? base);
  return cachedImage(site, [context.dockerfile, await packEntries(context.entries), ...bases], () => {
    print(`Building ${entry.name} from ${entry.path}`);
    return buildImage(context, { site, outside, print });
  });
}

export async function courseImages(options: CourseImagesOptions): Promise<SiteFiles> {
  const { images, packages } = options;
  if (images.length + packages.python.length + packages.npm.length === 0) return new Map();
  const sources = inBuildOrder(readSources(options));
  const site = new SiteImages(options.site);
  for (const [name, image] of await packageImages(packages, { ...options, site })) site.add(name, image);
  for (const source of sources) {
    const image = await imageOf(source, site, options).catch(wrapError(locationOf(source.entry)));
    site.add(source.name, image);
    if (image.architecture === 'amd64')
      source.warn(
        'it is an amd64 image, which needs the add-on amd64-emulation and can take minutes to start. An image built FROM a bundled one is much faster',
      );
  }
  return site.files;
}
