// Releases up to 0.7 stored no mark for foreign content. This derives it from what an import left behind.

import type { Sandbox } from '../../sandbox/kinds.ts';
import { firstId } from '../names.ts';

/** The owner of an imported lesson, or of a paper with imported tasks. */
const importedOwner = /^(exam\/.*\/)?~/;
/** The digest of a link. That of a set-aside sandbox names its algorithm. */
const linkDigest = /^[\da-f]+$/;
/** Prefixes of the settings that a link, someone else's file or an imported lesson wrote. */
const importSettings = ['arriving', 'shared-note', 'foreign', 'exam-foreign', 'lesson-state/~'];
/** Storage format 1 opened everything in the first sandbox, with a new set of volumes. */
const firstSandboxSettings = ['volumes', 'lessons-brought'];

/** The `hasSetting` of a sandbox. */
export const hasSettingIn = (kept: Record<string, string>) => (prefix: string) =>
  Object.keys(kept).some((key) => key.startsWith(`drydock/${prefix}`));

/** Forks and replays count too, because they have a `previous` just as opened files do. */
export function wasImported(
  { id, owner = '', source = '', previous }: Pick<Sandbox, 'id' | 'owner' | 'source' | 'previous'>,
  hasSetting: (prefix: string) => boolean,
): boolean {
  if (previous || importedOwner.test(owner) || linkDigest.test(source)) return true;
  return importSettings.some(hasSetting) || (id === firstId && firstSandboxSettings.some(hasSetting));
}
