// The parts of a container's image reference.

const tagAndDigest = /(?::([^:/@]+))?(?:@.*)?$/;

export function splitImage(image: string): { repository: string; tag: string | undefined } {
  const match = tagAndDigest.exec(image)!;
  return { repository: image.slice(0, match.index), tag: match[1] };
}
