// Which images the nodes of a course's site have without a registry.

import { mappedImage } from '../../cri/image-map.ts';
import { formatImageReference, parseImageReference } from '../../cri/image-reference.ts';
import type { Course } from '../../lessons/courses/format.ts';
import { LessonWarning } from '../../lessons/format/lesson-warning.ts';
import { loadAvailable } from '../../lessons/killercoda/available.ts';
import { imagePattern } from '../../lessons/killercoda/requirements.ts';
import { siteFetch } from '../course/site-files.ts';
import type { Contents } from './contents.ts';

export type ImageOrigin = (image: string) => 'course' | 'bundled' | undefined;

function fullName(image: string): string {
  const parsed = parseImageReference(image);
  return 'error' in parsed ? image : formatImageReference(parsed);
}

/** A site without images has only hollow nodes, which accept any. */
export async function loadImageOrigin(site: string, course: Course | undefined): Promise<ImageOrigin> {
  const { hasImage = () => true } = await loadAvailable(siteFetch(site, new Map()));
  const own = new Set(course?.images.map(({ name }) => fullName(name)));
  return (image) => (own.has(fullName(image)) ? 'course' : hasImage(image) ? 'bundled' : undefined);
}

/** The name that a build, a build stage or a tag command gives to an image. */
const builtName =
  /(?:\s(?:-t|--tag)[ =]|^FROM .* AS |\b(?:docker|podman) (?:image )?(?:tag|commit) \S+ )["']?([\w./:-]+)/gim;
const otherUse = /(?:\bset image \S+ \S+=|[{,]\s*"?image"?: *)["']?([a-z\d][\w./:@-]*)(?=["'\s,}]|$)/gm;

export function* missingImages({ lesson, files }: Contents, originOf: ImageOrigin): Generator<LessonWarning> {
  const built = [...files.values()].flatMap((text) => [...text.matchAll(builtName)].map(([, name = '']) => name));
  const known = new Set(['scratch', ...built].map(fullName));
  for (const [file, text] of files) {
    if (file.startsWith('wrong/')) continue;
    for (const { 0: match, 1: name = '', index } of [...text.matchAll(imagePattern), ...text.matchAll(otherUse)]) {
      const image = mappedImage(lesson.cluster?.imageMap, name) ?? name;
      const isMeantToFail = /^[^/]*\.invalid\/|:does-not-exist$/.test(image);
      if (isMeantToFail || known.has(fullName(image)) || originOf(image)) continue;
      yield new LessonWarning(
        'unknown-container-image',
        file,
        text.slice(0, index + match.length).split('\n').length,
        `no node has the image ${image}: correct its name, or add it to "images" in course.yaml`,
      );
    }
  }
}
