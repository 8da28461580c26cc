// The stored versions of one assignment's program (docs/contributing/storage-formats.md), and the rules that update
// them.
//
// Invariant: a version is replaced only by a live edit of that same version. Any other text is added.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { checksum } from '../../base/lib/encoding/checksum.ts';
import { isObject } from '../../base/lib/is-object.ts';

export interface Version {
  /** A teacher's lesson may set the same assignment, with its own starter code and program. */
  lesson: string;
  source: string;
  /** Milliseconds since the Unix epoch. */
  saved: number;
  /** The title of a sandbox or the name of a file. */
  origin: string;
  /** Set on at most one version per lesson. The next edit replaces an 'edited' one, and keeps a 'chosen' one. */
  current?: 'chosen' | 'edited';
}

export interface ProgramRecord {
  format: 1;
  assignment: string;
  versions: Version[];
  /** The digest of each working copy when it was last seen, by "SANDBOX/LESSON/FILE". */
  copies: Record<string, string>;
}

/** The `lesson` of an edit in someone else's sandbox, which is therefore listed but never becomes current unasked. */
export const noLesson = '';

export const copyKey = (sandbox: string, lesson: string, file: string): string => `${sandbox}/${lesson}/${file}`;

export const digestOf = (source: string): string => `${source.length}:${checksum(toBytes(source))}`;

export const currentVersion = ({ versions }: ProgramRecord, lesson: string): Version | undefined =>
  versions.find((each) => each.lesson === lesson && each.current);

export const findVersion = ({ versions }: ProgramRecord, { lesson, source }: Pick<Version, 'lesson' | 'source'>) =>
  versions.find((each) => each.lesson === lesson && each.source === source);

/** Returns the record's version with this text. */
function addVersion(record: ProgramRecord, { lesson, source, saved, origin }: Version): Version {
  const version = findVersion(record, { lesson, source }) ?? { lesson, source, saved, origin };
  if (!record.versions.includes(version)) record.versions.push(version);
  return version;
}

export function makeCurrent(record: ProgramRecord, version: Version, how: Version['current'] = 'chosen'): void {
  delete currentVersion(record, version.lesson)?.current;
  addVersion(record, version).current = how;
}

/** Records a working copy that may have changed while its assignment was not open. */
export function recordCopy(record: ProgramRecord, key: string, copy: Version): void {
  const lastDigest = record.copies[key];
  const digest = digestOf(copy.source);
  if (lastDigest === digest) return;
  record.copies[key] = digest;
  const current = currentVersion(record, copy.lesson);
  // An unknown copy may be someone else's, and an outdated one lacks later work.
  const continuesCurrent = current && lastDigest === digestOf(current.source) && copy.saved >= current.saved;
  if (continuesCurrent) makeCurrent(record, copy);
  else addVersion(record, copy);
}

/** Records the working copy that the learner is editing. */
export function recordEdit(record: ProgramRecord, key: string, copy: Version): void {
  const lastDigest = record.copies[key];
  const digest = digestOf(copy.source);
  if (lastDigest === digest) return;
  record.copies[key] = digest;
  const current = currentVersion(record, copy.lesson);
  const isNew = !findVersion(record, copy);
  const continuesEdit = current?.current === 'edited' && lastDigest === digestOf(current.source);
  if (isNew && continuesEdit) record.versions = record.versions.filter((each) => each !== current);
  makeCurrent(record, copy, isNew ? 'edited' : 'chosen');
}

/** Records a live edit in place of that working copy's previous one, without making it current. */
export function replaceVersion(record: ProgramRecord, key: string, copy: Version): void {
  const isPrevious = ({ lesson, source }: Version) => lesson === copy.lesson && digestOf(source) === record.copies[key];
  record.versions = record.versions.filter((each) => !isPrevious(each));
  record.copies[key] = digestOf(addVersion(record, copy).source);
}

export const emptyProgram = (assignment: string): ProgramRecord => ({
  format: 1,
  assignment,
  versions: [],
  copies: {},
});

/** Adds the versions from another browser, whose IDs of sandboxes and lessons are translated. */
export function mergePrograms(
  own: ProgramRecord | undefined,
  { assignment, versions, copies }: ProgramRecord,
  sandboxIds: (id: string) => string | undefined,
  lessonIds: ReadonlyMap<string, string>,
): ProgramRecord {
  const localId = (lesson: string) => lessonIds.get(lesson) ?? lesson;
  const record = structuredClone(own) ?? emptyProgram(assignment);
  for (const version of versions.map((each) => ({ ...each, lesson: localId(each.lesson) }))) {
    if (version.current && !currentVersion(record, version.lesson)) makeCurrent(record, version, version.current);
    else addVersion(record, version);
  }
  // Without these, each outdated working copy in a restored sandbox would become a version.
  for (const [key, digest] of Object.entries(copies)) {
    const [sandbox = '', lesson = '', ...file] = key.split('/');
    const id = sandboxIds(sandbox);
    if (id) record.copies[copyKey(id, localId(lesson), file.join('/'))] ??= digest;
  }
  return record;
}

const isVersion = (value: unknown) =>
  isObject(value) &&
  ['lesson', 'source', 'origin'].every((field) => typeof value[field] === 'string') &&
  Number.isFinite(value['saved']) &&
  [undefined, 'chosen', 'edited'].some((each) => each === value['current']);

/** Throws unless the value is a list of records. */
export function readRecords(value: unknown): ProgramRecord[] {
  const isRecord = (each: unknown) => {
    if (!isObject(each)) return false;
    const { format, assignment, versions, copies } = each;
    if (typeof format === 'number' && format > 1)
      throw new Error(`the assignment programs have format ${format}: update Drydock`);
    const hasCopies = isObject(copies) && Object.values(copies).every((digest) => typeof digest === 'string');
    return (
      format === 1 &&
      typeof assignment === 'string' &&
      hasCopies &&
      Array.isArray(versions) &&
      versions.every(isVersion)
    );
  };
  if (!Array.isArray(value) || !value.every(isRecord)) throw new Error('the assignment programs are damaged');
  return value;
}
