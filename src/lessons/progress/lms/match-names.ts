// Matches rows to a roster, by the names of their files and those that students typed. Whatever is not certain is left to the teacher.

import type { GradeRow } from './grade-sheet.ts';
import { comparableId } from './lms-csv.ts';
import { comparableName, looseWords } from './name-words.ts';
import type { RosterEntry } from './roster.ts';
import { uploaderFinder } from './uploader.ts';

export type Match =
  | { kind: 'certain'; id: string }
  /** `candidates` are suggestions. */
  | { kind: 'open'; reason: string; candidates: RosterEntry[] }
  /** The row has an ID, and the roster disagrees with it. */
  | { kind: 'contradicted'; reason: string; candidates: RosterEntry[] };

const maxSimilar = 3;
const otherUploader = 'By its file names, another student handed this in.';

const isInitial = (word: string) => /^\p{Ll}$/u.test(word);

/** How many typed words begin a word of the full name. A typed word may be an initial or a short form, such as "Alex". */
function similarity(typed: readonly string[], full: readonly string[]): number {
  const shared = typed.filter((start) => full.some((word) => word.startsWith(start)));
  // One letter, such as the O of O'Brien, begins many unrelated names.
  const isCoincidence = shared.every(isInitial) && shared.length < typed.length;
  return isCoincidence ? 0 : shared.length;
}

/** The students whose names are the most similar to the typed one. Empty if none is similar. */
function mostSimilar<Student extends { words: string[] }>(typed: string, students: readonly Student[]): Student[] {
  const typedWords = looseWords(typed);
  const scores = students.map(({ words }) => similarity(typedWords, words));
  const best = scores.reduce((highest, score) => Math.max(highest, score), 1);
  return students.filter((_, index) => scores[index] === best);
}

/** Returns a match for each row that has no ID yet, or whose ID contradicts the roster, by the row's key. */
export function matchNames(
  rows: readonly GradeRow[],
  ids: ReadonlyMap<string, string>,
  roster: readonly RosterEntry[],
): Map<string, Match> {
  const indexed = roster.map((entry) => ({ entry, name: comparableName(entry.name), words: looseWords(entry.name) }));

  /** Some students type their ID or email address as their name. */
  function exactEntries(typed: string): RosterEntry[] {
    const name = comparableName(typed);
    const id = comparableId(typed);
    return indexed.filter((each) => each.name === name || comparableId(each.entry.id) === id).map(({ entry }) => entry);
  }

  const uploadersOf = uploaderFinder(roster);
  const uploaders = ({ files = [] }: GradeRow) => [...new Set(files.flatMap(uploadersOf))];

  const open = rows.filter(({ key }) => !ids.has(key)).map((row) => ({ row, exact: exactEntries(row.name) }));
  const assigned = rows.flatMap(({ key }) => ids.get(key) ?? []);
  const wanted = open.flatMap(({ row, exact }) => [...new Set([...exact, ...uploaders(row)])].map(({ id }) => id));
  const claimed = [...assigned, ...wanted].map(comparableId);

  /** The most similar entries. Those that no other row has come first. */
  function similarEntries(typed: string): RosterEntry[] {
    const isClaimed = ({ id }: RosterEntry) => Number(claimed.includes(comparableId(id)));
    const withId = indexed.filter(({ entry }) => entry.id !== '');
    return mostSimilar(typed, withId)
      .map(({ entry }) => entry)
      .sort((a, b) => isClaimed(a) - isClaimed(b))
      .slice(0, maxSimilar);
  }

  function matchOf(row: GradeRow, named: RosterEntry[]): Match {
    const { name } = row;
    const uploaded = uploaders(row);
    if (named.length > 0 && uploaded.some((entry) => !named.includes(entry))) {
      const candidates = [...new Set([...uploaded, ...named])].filter(({ id }) => id !== '');
      return { kind: 'open', reason: otherUploader, candidates };
    }
    const exact = uploaded.length > 0 ? uploaded : named;
    const [entry] = exact;
    const candidates = exact.filter(({ id }) => id !== '');
    if (!entry) return { kind: 'open', reason: 'This name is not in the roster.', candidates: similarEntries(name) };
    if (exact.length > 1) return { kind: 'open', reason: 'Several students in the roster match.', candidates };
    if (entry.id === '') return { kind: 'open', reason: 'The roster has no ID for this student.', candidates };
    // This is either one student with two browsers, or someone who typed another's name. The LMS knows who uploaded.
    const isContested = claimed.filter((id) => id === comparableId(entry.id)).length > 1;
    if (isContested && uploaded.length === 0)
      return { kind: 'open', reason: 'Another row matches the same student.', candidates };
    return { kind: 'certain', id: entry.id };
  }

  /** A stored ID may come from another course, and belong to someone else here. */
  function contradictionOf(row: GradeRow, id: string): Match | undefined {
    const { name } = row;
    const hasId = (entry: RosterEntry) => comparableId(entry.id) === comparableId(id);
    const uploaded = uploaders(row).filter((entry) => entry.id !== '');
    if (uploaded.some(hasId)) return undefined;
    if (uploaded.length > 0) return { kind: 'contradicted', reason: otherUploader, candidates: uploaded };
    const exact = exactEntries(name).filter((entry) => entry.id !== '');
    if (exact.some(hasId)) return undefined;
    if (exact.length > 0)
      return { kind: 'contradicted', reason: 'The roster has another ID for this name.', candidates: exact };
    const closest = mostSimilar(name, indexed).map(({ entry }) => entry);
    if (closest.some(hasId)) {
      if (closest.every(hasId)) return undefined;
      // None of the tied names is a better suggestion than the current one.
      return { kind: 'contradicted', reason: 'Other names in the roster are just as similar.', candidates: [] };
    }
    const reason = roster.some(hasId) ? 'The roster has another name for this ID.' : 'This ID is not in the roster.';
    return { kind: 'contradicted', reason, candidates: similarEntries(name).filter((entry) => !hasId(entry)) };
  }

  const matches = new Map(open.map(({ row, exact }) => [row.key, matchOf(row, exact)]));
  for (const row of rows) {
    const id = ids.get(row.key);
    const contradiction = id && contradictionOf(row, id);
    if (contradiction) matches.set(row.key, contradiction);
  }
  return matches;
}
