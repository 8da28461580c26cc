// Replaces images that are unavailable here, as a lesson or the cluster configuration asks.

import { formatImageReference, imageRepository, parseImageReference } from './image-reference.ts';

const tagOrDigest = /:[^/]*$/;

/** The replacement for each image. A key without a tag or digest matches the whole repository. */
export type ImageMap = Readonly<Record<string, string>>;

/** An exact key wins over a repository. Replacements are not mapped again. */
export function mappedImage(map: ImageMap | undefined, image: string): string | undefined {
  const wanted = map && parseImageReference(image);
  if (!wanted || 'error' in wanted) return undefined;
  let byRepository: string | undefined;
  for (const [key, replacement] of Object.entries(map)) {
    const parsed = parseImageReference(key);
    if ('error' in parsed || imageRepository(parsed) !== imageRepository(wanted)) continue;
    if (!tagOrDigest.test(key)) byRepository = replacement;
    else if (formatImageReference(parsed) === formatImageReference(wanted)) return replacement;
  }
  return byRepository;
}
