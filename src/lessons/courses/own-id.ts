// The IDs of a course's own lessons and exam tasks: "course.FOLDER". They depend only on the folder's name, so URLs and
// progress survive moving it. Bundled IDs have no dot, and imported ones start with "~".

import { ownIdPrefix } from '../../cluster/browser/site.ts';
import { currentId } from '../progress/former-ids.ts';

export const isOwnId = (id: string): boolean => id.startsWith(ownIdPrefix);

const combiningAccent = /[\u0300-\u036f]/g;
const nonAsciiLetter = /(?!\w)[\p{L}\p{M}\p{N}]/gu;

/** Ignores case and accents, which file systems store differently, and encodes other non-ASCII letters. */
export function ownId(path: string): string {
  const folder = path.split(/[/\\]/).findLast((segment) => segment !== '') ?? '';
  const folded = folder.normalize('NFKD').toLowerCase().replace(combiningAccent, '');
  const encoded = folded.replace(nonAsciiLetter, (letter) => letter.codePointAt(0)!.toString(36));
  return ownIdPrefix + encoded.replace(/[^\w.-]+/g, '-');
}

/** The IDs that renamed lessons keep, by the ID that their new folder names would give them. */
export type KeptIds = Record<string, string>;

/**
 * Resolves a name in `after` or `revisit` of `from`. If `from` is a course's own lesson or task, the course's other
 * folders take precedence over bundled lessons.
 */
export function resolveLessonName(
  name: string,
  from: string,
  courseIds: { has(id: string): boolean },
  keptIds: KeptIds | undefined,
): string {
  const named = ownId(name.replace(/^~/, ''));
  const own = keptIds?.[named] ?? named;
  const isOtherOwnLesson = isOwnId(from) && own !== from && courseIds.has(own);
  return isOtherOwnLesson ? own : currentId(name);
}
