// Reads a course's Dockerfiles and archives, and finds the problems that need no build.

import { readFileSync, statSync } from 'node:fs';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import type { Course } from '../../../lessons/courses/format.ts';
import { courseError } from '../../../lessons/courses/yaml-reader.ts';
import { LessonError } from '../../../lessons/format/lesson-error.ts';
import { LessonWarning } from '../../../lessons/format/lesson-warning.ts';
import { inputsOf } from '../../../nodes/image-builder/inputs.ts';
import { DockerfileError } from '../../../nodes/image-builder/problems.ts';
import { checkArchiveSize } from '../../../nodes/image-store/image-archive.ts';
import { resolveInside } from '../folder.ts';
import type { Problems } from '../problems.ts';
import { importArchive } from './archive.ts';
import { cachedImage } from './cache.ts';
import { type BuildContext, readContext } from './context.ts';
import { copyErrors } from './copied-files.ts';
import { packageErrors } from './packages.ts';
import { type CourseImage, SiteImages } from './site-images.ts';

export interface SourceOptions extends Pick<Course, 'images' | 'packages'> {
  /** The built page. */
  site: string;
  folder: string;
  problems: Problems;
  print: (line: string) => void;
}

type ImageEntry = Course['images'][number];

export interface ImageSource {
  entry: ImageEntry;
  name: string;
  bases: string[];
  /** A Dockerfile's folder, or an imported archive. */
  content: BuildContext | CourseImage;
}

export const imageProblem = ({ name, line }: ImageEntry, problem: string): LessonError =>
  courseError(line, `image ${name}: ${problem}`);

export function warnIfEmulated(entry: ImageEntry, { architecture }: CourseImage, problems: Problems): void {
  const problem =
    'it is an amd64 image, which needs the add-on amd64-emulation and can take minutes to start. An image built FROM a bundled one is much faster';
  if (architecture !== 'amd64') return;
  const found = imageProblem(entry, problem);
  problems.addWarnings(new LessonWarning(found.file, found.line, found.problem));
}

function readFolder(path: string, { folder, problems }: SourceOptions): Pick<ImageSource, 'bases' | 'content'> {
  const content = readContext(folder, path);
  const report = ({ line, message }: DockerfileError) =>
    problems.under(path).addErrors(new LessonError(content.filename, line, message));
  try {
    const { images, copied } = inputsOf(content.dockerfile);
    for (const error of copyErrors(copied, content.entries, content.ignoreFile)) report(error);
    // The build reports an invalid reference.
    return { content, bases: images.flatMap((base) => attempt(() => fullName(base)) ?? []) };
  } catch (error) {
    if (!(error instanceof DockerfileError)) throw error;
    report(error);
    return { content, bases: [] };
  }
}

async function readSource(entry: ImageEntry, file: string, options: SourceOptions): Promise<ImageSource> {
  const name = fullName(entry.name);
  if (name.includes('@')) throw new Error('name it with a tag instead of a digest');
  if (name.startsWith('drydock.dev/')) throw new Error('names in drydock.dev are reserved');
  const first = options.images.find((other) => attempt(() => fullName(other.name)) === name);
  if (first !== entry) throw new Error(`it is the same name as ${first?.name}`);
  const stats = statSync(file);
  if (!stats.isFile()) return { entry, name, ...readFolder(entry.path, options) };
  if (/(docker|container)file$/i.test(file)) throw new Error("name the Dockerfile's folder");
  checkArchiveSize(stats.size);
  const archive = readFileSync(file);
  const content = await cachedImage(new SiteImages(options.site), [name, archive], () => {
    options.print(`Importing ${entry.name} from ${entry.path}`);
    return importArchive(archive, name);
  });
  warnIfEmulated(entry, content, options.problems);
  return { entry, name, bases: [], content };
}

/** Base images come first. An image's own name in its Dockerfile means the bundled image that it replaces. */
function inBuildOrder(sources: ImageSource[]): ImageSource[] {
  const ordered = new Set<ImageSource>();
  function visit(source: ImageSource, dependents: ImageSource[]): void {
    if (ordered.has(source)) return;
    const chain = [...dependents, source];
    if (dependents.includes(source))
      throw imageProblem(source.entry, `circular dependency: ${chain.map(({ entry }) => entry.name).join(' -> ')}`);
    for (const base of sources) if (base !== source && source.bases.includes(base.name)) visit(base, chain);
    ordered.add(source);
  }
  for (const source of sources) visit(source, []);
  return [...ordered];
}

/** Resolves with the images in build order. Adds to `problems`, also for the lists of packages. */
export async function readImageSources(options: SourceOptions): Promise<ImageSource[]> {
  const { images, packages, folder, problems } = options;
  const sources: ImageSource[] = [];
  for (const entry of images) {
    const file = problems.attempt('course.yaml', entry.line, () => resolveInside(folder, entry.path));
    try {
      if (file) sources.push(await readSource(entry, file, options));
    } catch (error) {
      problems.addErrors(imageProblem(entry, messageOf(error)));
    }
  }
  problems.addErrors(...packageErrors(packages));
  return problems.attempt('course.yaml', 1, () => inBuildOrder(sources)) ?? [];
}
