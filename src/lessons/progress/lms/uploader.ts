// Finds who handed in a file, from the name that an LMS gave it in its download of an assignment's submissions.

import { pushTo } from '../../../base/lib/maps.ts';
import { looseWords } from './name-words.ts';
import type { RosterEntry } from './roster.ts';

/** "lovelaceada_LATE_12_345_replicaset.ts": the sortable name, the user's ID, the file's ID and the file's name. */
const canvasFile = /(^|[\\/])(?<name>[^\\/]+?)(_LATE)?_(?<id>\d+)_\d+_[^\\/]+$/;
/** "Ada Lovelace_12_assignsubmission_file", as a folder or a prefix. The number is not the user's ID. */
const moodleFile = /(^|[\\/])(?<name>[^\\/]+)_\d+_assignsubmission_file/;

/** The name without spaces or punctuation, starting at each of its words, since any may begin the last name. */
function spellingsOf(name: string): Set<string> {
  const words = looseWords(name);
  return new Set(words.map((_, at) => [...words.slice(at), ...words.slice(0, at)].join('')));
}

/** Tells Canvas's names from one like "replicaset_34_2_final.ts". Canvas may respell a name in another script. */
function mayBeNameOf(spelling: string, { name }: RosterEntry): boolean {
  const words = looseWords(name).filter((word) => /^[a-z]{2,}$/.test(word));
  return words.length === 0 || words.some((word) => looseWords(spelling).join('').includes(word));
}

/** Returns a function that gives the students whom a path names: none, one, or several with the same name. */
export function uploaderFinder(roster: readonly RosterEntry[]): (path: string) => RosterEntry[] {
  const hasCanvasIds = roster.some(({ canvasId }) => canvasId);
  const bySpelling = new Map<string, RosterEntry[]>();
  for (const entry of roster) for (const spelling of spellingsOf(entry.name)) pushTo(bySpelling, spelling, entry);

  return (path) => {
    const { name, id } = (moodleFile.exec(path) ?? canvasFile.exec(path))?.groups ?? {};
    // Anonymous grading replaces the name, and the number is then not the user's ID.
    if (!name || name === 'anon') return [];
    if (id && hasCanvasIds) return roster.filter((entry) => entry.canvasId === id && mayBeNameOf(name, entry));

    // In any other roster, the same number may be another kind of ID, so it only tells namesakes apart.
    const named = bySpelling.get(looseWords(name).join('')) ?? [];
    const withId = named.filter((entry) => entry.id === id);
    return withId.length > 0 ? withId : named;
  };
}
