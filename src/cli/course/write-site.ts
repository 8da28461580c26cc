// Writes an exported site, or updates one in place.
//
// Invariants: only files of an earlier export are replaced or deleted. Nothing changes until all new files are staged.
// They are then renamed into place, each before the files that refer to it, and a failed rename restores the others.

import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { attempt, withErrorContext, wrapError } from '../../base/lib/errors.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { lockDirectory } from '../bridge/files/directory-lock.ts';
import { isClutter, isInside, listFiles } from './folder.ts';
import { checkSize, contentOf, maxFileBytes, type SiteFile, type SiteFiles, sizeOf } from './site-files.ts';

const recordName = '.drydock-export.json';
const stagingName = '.drydock-staging';
/** How long a file stays after the site has stopped using it, for open tabs and cached copies of index.html. */
export const retentionDays = 7;
const retentionMs = retentionDays * 24 * 60 * 60 * 1000;

/** For each exported path, the time at which the site stopped using it, or null. */
type Exported = Map<string, number | null>;

const encodeRecord = (exported: Exported) =>
  Buffer.from(`${JSON.stringify({ format: 1, files: Object.fromEntries(exported) }, null, 1)}\n`);

/** The real path of a file that need not exist yet. */
export const realPathOf = (path: string): string =>
  existsSync(path) || dirname(path) === path
    ? realpathSync.native(path)
    : join(realPathOf(dirname(path)), basename(path));

const serviceWorkerOf = (target: string) =>
  attempt(() => readFileSync(join(target, 'service-worker.js'), 'utf8')) ?? '';
const isSite = (target: string) => serviceWorkerOf(target).includes('drydock page ');

/** Throws unless `target` is new, a previous export, or empty apart from the files of Git and GitHub Pages. */
export function checkTarget(target: string): void {
  if (!existsSync(target) || existsSync(join(target, recordName)) || isSite(target)) return;
  if (!statSync(target).isDirectory()) throw new Error(`${target} is not a directory`);
  const other = readdirSync(target).find(
    (name) => !isClutter(name) && ![stagingName, 'CNAME', '.nojekyll'].includes(name),
  );
  if (other)
    throw new Error(
      `${target} is not empty (it contains ${other}) and is not a previous export: choose a new directory`,
    );
}

function readRecord(target: string, files: SiteFiles): Exported {
  const file = join(target, recordName);
  if (existsSync(file)) {
    const record = attempt(() => JSON.parse(readFileSync(file, 'utf8')));
    if (record?.format === 1 && isObject(record.files)) return new Map(Object.entries(record.files)) as Exported;
    throw new Error(`${file} is damaged or was written by a newer Drydock: delete it and export again`);
  }
  if (!isSite(target)) return new Map();
  // Older releases wrote no record. Only their layers cannot be mistaken for the publisher's own files.
  const layers = [...(attempt(() => listFiles(target, 'images/blobs').keys()) ?? [])];
  // Releases without courses did not export these names.
  const supportsCourses = serviceWorkerOf(target).startsWith('const release');
  const exported: Exported = new Map();
  for (const path of files.keys()) {
    const isCourseFile = path === 'lessons.json' || path.startsWith('course/');
    if (supportsCourses || !isCourseFile) exported.set(path, null);
  }
  for (const name of layers) exported.set(`images/blobs/${name}`, null);
  return exported;
}

const staysInside = (target: string, path: string) => isInside(target, realPathOf(join(target, path)));

function needsWriting(target: string, path: string, source: SiteFile, previous: Exported): boolean {
  const file = join(target, path);
  if (!staysInside(target, path)) throw new Error('a link leads outside the site');
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (!stats) return true;
  if (path === '.nojekyll') return false;
  if (stats.isFile() && stats.size === sizeOf(source) && readFileSync(file).equals(contentOf(source))) return false;
  if (stats.isFile() && previous.has(path)) return true;
  throw new Error('it exists and is not from an export. Move or rename it');
}

interface Change {
  file: string;
  staged: string;
  /** A copy of the file that it replaces. */
  backup: string | undefined;
}

function stage(file: string, source: SiteFile, staged: string): Change {
  if ('file' in source) copyFileSync(source.file, staged);
  else writeFileSync(staged, source);
  const backup = existsSync(file) ? `${staged}.old` : undefined;
  if (backup) copyFileSync(file, backup);
  return { file, staged, backup };
}

/** Synchronous, so that no signal handler runs in between. */
function commit(changes: readonly Change[]): void {
  const undo: (() => void)[] = [];
  try {
    for (const { file, staged, backup } of changes) {
      const created = mkdirSync(dirname(file), { recursive: true });
      if (created) undo.push(() => rmSync(created, { recursive: true }));
      renameSync(staged, file);
      undo.push(() => (backup ? renameSync(backup, file) : rmSync(file)));
    }
  } catch (error) {
    for (const step of undo.reverse()) attempt(step);
    throw error;
  }
}

/** Files that refer to others, in the order in which they are replaced. */
const referrers = [/\/(index|manifest)\.\w+$/, /^index\.html$/, /^service-worker\.js$/];
const rankOf = (path: string) => referrers.findIndex((pattern) => pattern.test(path));

interface WriteOptions {
  now: number;
  /** Deletes unused files at once. */
  prune?: boolean;
  signal?: AbortSignal;
}

async function update(target: string, staging: string, files: SiteFiles, { now, prune, signal }: WriteOptions) {
  const previous = readRecord(target, files);
  const unused = new Map<string, number>();
  for (const [path, since] of previous) {
    if (files.has(path) || !staysInside(target, path)) continue;
    const isFile = attempt(() => lstatSync(join(target, path)).isFile());
    if (isFile) unused.set(path, since ?? now);
  }
  const exported: Exported = new Map();
  for (const path of files.keys()) exported.set(path, null);
  for (const [path, since] of unused) exported.set(path, since);

  const stageRecord = () => stage(join(target, recordName), encodeRecord(exported), join(staging, 'record'));
  // The record goes first, so that the next export recognizes the files of one that was killed.
  const changes = [stageRecord()];
  for (const [path, source] of [...files].sort(([a], [b]) => rankOf(a) - rankOf(b))) {
    const file = join(target, path);
    withErrorContext(`cannot write ${file}`, () => {
      if (needsWriting(target, path, source, previous))
        changes.push(stage(file, source, join(staging, `${changes.length}`)));
    });
    await setImmediate();
    signal?.throwIfAborted();
  }
  commit(changes);

  // The new site is complete. The next export deletes whatever cannot be deleted now.
  for (const [path, since] of unused)
    attempt(() => {
      const file = join(target, path);
      const isRetained = !prune && now - since < retentionMs && sizeOf({ file }) <= maxFileBytes;
      if (isRetained) return;
      rmSync(file);
      exported.delete(path);
    });
  attempt(() => commit([stageRecord()]));
  return exported.size - files.size;
}

/** `target` is a real path. Returns the number of unused files that were kept. */
export async function writeSite(target: string, files: SiteFiles, options: WriteOptions): Promise<number> {
  checkTarget(target);
  for (const [path, source] of files) checkSize(path, source);
  withErrorContext(`cannot create ${target}`, () => mkdirSync(target, { recursive: true }));
  const lock = await lockDirectory(target).catch(wrapError('cannot start the export'));
  const staging = join(target, stagingName);
  const removeStaging = () => rmSync(staging, { recursive: true, force: true });
  try {
    removeStaging();
    mkdirSync(staging);
    writeFileSync(join(staging, '.gitignore'), '*\n');
    return await update(target, staging, files, options);
  } finally {
    attempt(removeStaging);
    await lock.release();
  }
}
