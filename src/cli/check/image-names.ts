// Which images the nodes of a course's site have without a registry.

import { type ImageMap, mappedImage } from '../../cri/image-map.ts';
import { formatImageReference, parseImageReference } from '../../cri/image-reference.ts';
import type { Course } from '../../lessons/courses/format.ts';
import { loadAvailable } from '../../lessons/killercoda/available.ts';
import { imagePattern } from '../../lessons/killercoda/requirements.ts';
import { lineAt } from '../../lib/line-at.ts';
import { siteFetch } from '../course/site-files.ts';

export type ImageOrigin = (image: string) => 'course' | 'bundled' | undefined;

function fullName(image: string): string {
  const parsed = parseImageReference(image);
  return 'error' in parsed ? image : formatImageReference(parsed);
}

/** A site without images has only hollow nodes, which accept any. */
export async function loadImageOrigin(site: string, course: Course | undefined): Promise<ImageOrigin> {
  const { hasImage = () => true } = await loadAvailable(siteFetch(site, new Map()));
  const own = new Set(course?.images.map(({ name }) => fullName(name)));
  return (image) => {
    if (own.has(fullName(image))) return 'course';
    return hasImage(image) ? 'bundled' : undefined;
  };
}

/** The name that a build, a build stage or a tag command gives to an image. */
const builtName =
  /(?:\s(?:-t|--tag)[ =]|^FROM .* AS |\b(?:docker|podman) (?:image )?(?:tag|commit) \S+ )["']?([\w./:-]+)/gim;
/** An image in `kubectl set image`, in JSON or in a YAML flow mapping. */
const otherUse = /(?:\bset image \S+ \S+=|[{,]\s*"?image"?: *)["']?([a-z\d][\w./:@-]*)(?=["'\s,}]|$)/gm;

/** A registry under .invalid, or the tag does-not-exist. */
const deliberatelyMissing = /^[^/]*\.invalid\/|:does-not-exist$/;

export const missingImageProblem = (image: string): string =>
  `no node has the image ${image}: correct its name, or add it to "images" in course.yaml`;

export const builtImages = (text: string): string[] => [...text.matchAll(builtName)].map((match) => match[1] ?? '');

/** `files` are texts by name. `built` are the images that students build, by default in those files. */
export function* missingImages(
  files: ReadonlyMap<string, string>,
  imageMap: ImageMap | undefined,
  originOf: ImageOrigin,
  built: readonly string[] = [...files.values()].flatMap(builtImages),
): Generator<{ file: string; line: number; image: string }> {
  const known = new Set(['scratch', ...built].map(fullName));

  for (const [file, text] of files) {
    if (file.startsWith('wrong/')) continue;
    for (const match of [...text.matchAll(imagePattern), ...text.matchAll(otherUse)]) {
      const name = match[1] ?? '';
      const image = mappedImage(imageMap, name) ?? name;
      const isMeantToFail = deliberatelyMissing.test(image);
      if (isMeantToFail || known.has(fullName(image)) || originOf(image)) continue;
      const end = match.index + match[0].length;
      const line = lineAt(text, end);
      yield { file, line, image };
    }
  }
}
