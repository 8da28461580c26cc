// Reads the paths in course.yaml, which must stay inside the course's folder.

import { resolvePath } from '../../cluster/learner/imported-lesson.ts';
import type { Field, YamlReader } from './yaml-reader.ts';

export interface PathEntry {
  /** Normalized, and relative to the course's folder: "tasks/scale". Only an image's can be ".". */
  path: string;
  line: number;
}

const controlCharacter = /[\x00-\x1f]/;
/** Matches a leading slash, "~/", drive letter or URL scheme. */
const absolutePathOrUrl = /^(~?[/\\]|[a-z]+:)/i;

/** `base` is empty or ends with a slash. Returns "." for the top folder itself, and undefined for a path outside it. */
export function resolveCoursePath(base: string, written: string): string | undefined {
  // resolvePath returns '' both for the folder itself and for a path that leaves it. An extra segment tells them apart.
  const extraSegment = '/x';
  const resolved = resolvePath(base, written + extraSegment);
  if (!resolved) return undefined;
  return resolved.slice(0, -extraSegment.length) || '.';
}

export function readPath(yaml: YamlReader, field: Field, { allowRoot = false } = {}): PathEntry | undefined {
  const written = yaml.required(field);
  if (!written) return undefined;
  if (controlCharacter.test(written))
    return yaml.fail(field, `${JSON.stringify(written)} contains a control character: write paths with "/"`);
  const path = absolutePathOrUrl.test(written) ? undefined : resolveCoursePath('', written);
  if (!path) return yaml.fail(field, `${written} is outside the course's folder: move it there, and write ./NAME`);
  if (path === '.' && !allowRoot) return yaml.fail(field, `${written} is the whole course: name a folder inside it`);
  return { path, line: field.line };
}
