// Finds the container images that manifests, commands and Dockerfiles name, and those of them that no node has.

import { lineAt } from '../../base/lib/line-at.ts';
import { type ImageMap, mappedImage } from '../../kubernetes/cri/image-map.ts';
import { formatImageReference, parseImageReference } from '../../kubernetes/cri/image-reference.ts';

/** Captures an image reference in YAML, a flag, a Dockerfile, a pull command or a variable such as APP_IMAGE. */
export const imagePattern =
  /(?:^[ -]*image: +|--image[= ]|^FROM +|\b(?:docker|podman) pull +|^\w{0,30}(?:IMAGE|IMG)=)["']?([a-z\d][\w./:@-]*)(?=["'\s]|$)/gm;

export function fullName(image: string): string {
  const parsed = parseImageReference(image);
  return 'error' in parsed ? image : formatImageReference(parsed);
}

/** The name that a build, a build stage or a tag command gives to an image. */
const builtName =
  /(?:\s(?:-t|--tag)[ =]|^FROM .* AS |\b(?:docker|podman) (?:image )?(?:tag|commit) \S+ )["']?([\w./:-]+)/gim;
/** An image in `kubectl set image`, in JSON or in a YAML flow mapping. */
const otherUse = /(?:\bset image \S+ \S+=|[{,]\s*"?image"?: *)["']?([a-z\d][\w./:@-]*)(?=["'\s,}]|$)/gm;

/** The first group of each match is an image. */
export const imageUses = (text: string) => [...text.matchAll(imagePattern), ...text.matchAll(otherUse)];

/** A registry under .invalid, or the tag does-not-exist. */
const deliberatelyMissing = /^[^/]*\.invalid\/|:does-not-exist$/;

export const builtImages = (text: string): string[] => [...text.matchAll(builtName)].map((match) => match[1] ?? '');

/** `files` are texts by name. `built` are the images that students build, by default in those files. */
export function* missingImages(
  files: ReadonlyMap<string, string>,
  imageMap: ImageMap | undefined,
  hasImage: (image: string) => unknown,
  built: readonly string[] = [...files.values()].flatMap(builtImages),
): Generator<{ file: string; line: number; image: string }> {
  const known = new Set(['scratch', ...built].map(fullName));

  for (const [file, text] of files) {
    if (file.startsWith('wrong/')) continue;
    for (const match of imageUses(text)) {
      const name = match[1] ?? '';
      const image = mappedImage(imageMap, name) ?? name;
      const isMeantToFail = deliberatelyMissing.test(image);
      if (isMeantToFail || known.has(fullName(image)) || hasImage(image)) continue;
      const end = match.index + match[0].length;
      const line = lineAt(text, end);
      yield { file, line, image };
    }
  }
}
