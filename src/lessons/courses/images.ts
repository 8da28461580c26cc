// Reads `images` and `imageMap` in course.yaml.

import { limits } from '../../cluster/config/config.ts';
import type { ImageMap } from '../../kubernetes/cri/image-map.ts';
import { parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import { type PathEntry, readPath } from './paths.ts';
import type { Field, YamlReader } from './yaml-reader.ts';

export interface ImageEntry extends PathEntry {
  name: string;
}

export interface ImageMapEntry {
  name: string;
  replacement: string;
  line: number;
}

/** Reports an invalid name. */
function checkImageName(yaml: YamlReader, field: Field, name: string): boolean {
  const reference = parseImageReference(name);
  if (!('error' in reference)) return true;
  yaml.fail(field, `invalid image name "${name}": ${reference.error}`);
  return false;
}

export function readImages(yaml: YamlReader, field: Field): ImageEntry[] {
  return yaml.pairs(field, '{acme/web:1.0: ./images/web}').flatMap((image) => {
    const { name } = image;
    if (!checkImageName(yaml, image, name)) return [];
    const source = readPath(yaml, { ...image, name: `the path of ${name}` }, { allowRoot: true });
    return source ? { ...source, name } : [];
  });
}

export function readImageMap(yaml: YamlReader, field: Field): ImageMapEntry[] {
  const pairs = yaml.pairs(field, '{acme/shop: nginx}');
  if (pairs.length > limits.mappedImages) yaml.fail(field, `imageMap must have at most ${limits.mappedImages} entries`);
  return pairs.flatMap((pair) => {
    const { name, line } = pair;
    if (!checkImageName(yaml, pair, name)) return [];
    const replacement = yaml.required({ ...pair, name: `the replacement of ${name}` });
    return replacement && checkImageName(yaml, pair, replacement) ? { name, replacement, line } : [];
  });
}

export const imageMapOf = (entries: readonly ImageMapEntry[] = []): ImageMap | undefined =>
  entries.length > 0 ? Object.fromEntries(entries.map(({ name, replacement }) => [name, replacement])) : undefined;
