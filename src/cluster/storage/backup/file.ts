// The backup file: a header line, a JSON manifest, and then the sandbox files.
// See docs/contributing/storage-formats.md.

import { attempt } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { isBackup, magic } from '../../sandbox/backup-magic.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { isSize, isStringMap } from '../../sandbox/sandbox-recipe.ts';
import { type LearnerData, readLearnerData } from '../learner/learner-data.ts';
import { firstId, idPrefix } from '../names.ts';
import type { Settings } from '../sandboxes/settings.ts';
import { digestOfBlob } from './digest.ts';

const format = 2;
const maxHeaderSize = 256;
const maxCourseTitleLength = 200;
/** In ms since the epoch. Just below the latest time that a Date can hold. */
const maxTime = 8e15;

export interface SavedSandbox {
  entry: Sandbox;
  /** The settings that a sandbox file leaves out, such as the CA. */
  settings: Settings;
  /** Digests of its work. `objects` is empty if etcd could not be read, and `data` if it must be computed again. */
  version: { data: string; objects: string };
  file: Blob;
  /** The digest of `file`. */
  digest: string;
}

export interface Backup {
  created: number;
  /** The key of the site that it was made on (site/course.ts). Missing in early backups. */
  site?: string;
  /** That site's origin, which its key does not include. */
  origin?: string;
  courseTitle?: string;
  learner: LearnerData;
  /** The current one first. */
  sandboxes: SavedSandbox[];
  /** What the backup lacks. */
  warnings: string[];
}

export const damagedBackupError = () => new Error('this backup is truncated or damaged, so nothing was restored');

export async function packBackup({ sandboxes, ...rest }: Backup): Promise<Blob> {
  const index = sandboxes.map(({ file, ...fields }) => ({ ...fields, size: file.size }));
  const manifest = new Blob([JSON.stringify({ ...rest, sandboxes: index })]);
  const header = `${magic}${format} ${manifest.size} ${await digestOfBlob(manifest)}\n`;
  return new Blob([header, manifest, ...sandboxes.map(({ file }) => file)], { type: 'application/octet-stream' });
}

const isTime = (value: unknown): value is number => typeof value === 'number' && value >= 0 && value < maxTime;
const textOf = (value: unknown) => (typeof value === 'string' && value ? value : undefined);

/** Drops the disposable mark: the learner restores a sandbox in order to have it. */
function readEntry(entry: unknown): Sandbox {
  const fields = isObject(entry) ? entry : {};
  const { created, opened } = fields;
  const id = textOf(fields['id']);
  const title = textOf(fields['title']);
  const slot = textOf(fields['slot']);
  const owner = textOf(fields['owner']);
  const loginNode = textOf(fields['loginNode']);
  const source = textOf(fields['source']);
  const previous = textOf(fields['previous']);

  // Slots and IDs are looked up together, so a slot that looks like an ID would hide another sandbox.
  const slotLooksLikeId = slot === firstId || [idPrefix, 'separate-'].some((prefix) => slot?.startsWith(prefix));
  if (!id || !title || !isTime(created) || !isTime(opened) || slotLooksLikeId) throw damagedBackupError();

  let isolated: boolean | undefined;
  if (fields['isolated'] || slot || owner || loginNode) isolated = true;
  else if (fields['isolated'] === false) isolated = false;
  const foreign = typeof fields['foreign'] === 'boolean' ? fields['foreign'] : undefined;
  const fromLesson = fields['fromLesson'] === true || undefined;
  return { id, title, created, opened, slot, owner, loginNode, source, previous, isolated, fromLesson, foreign };
}

/** Reads and verifies the manifest, but not the sandbox files. Rejects with a message for the user. */
export async function openBackup(file: Blob): Promise<Backup> {
  if (!(await isBackup(file)))
    throw new Error('this is not a Drydock backup. Open a .sandbox file with Menu > Sandboxes > Open a file');
  const [header = ''] = (await file.slice(0, maxHeaderSize).text()).split('\n');
  const [, fileFormat, manifestSize, manifestDigest] = header.split(' ');
  if (Number(fileFormat) > format) throw new Error('a newer version of Drydock wrote this backup: restore it there');

  let end = header.length + 1;
  const take = (size: unknown) => {
    if (!isSize(size) || end + Number(size) > file.size) throw damagedBackupError();
    const start = end;
    end += Number(size);
    return file.slice(start, end);
  };
  const manifest = take(Number(manifestSize));
  const isOld = fileFormat === '1';
  if ((!isOld && Number(fileFormat) !== format) || (await digestOfBlob(manifest)) !== manifestDigest)
    throw damagedBackupError();
  const text = await manifest.text();
  const { created, site, origin, courseTitle, learner, sandboxes, warnings } = attempt(() => JSON.parse(text)) ?? {};
  if (!isTime(created) || !isObject(learner) || !Array.isArray(sandboxes) || !Array.isArray(warnings))
    throw damagedBackupError();

  const saved = sandboxes.map((each): SavedSandbox => {
    const { entry, settings, version, digest, size } = each ?? {};
    if (!isStringMap(settings) || !isStringMap(version) || typeof digest !== 'string') throw damagedBackupError();
    const { data = '', objects = '' } = version;
    // The digest of format 1 covers settings that have been converted since.
    return {
      entry: readEntry(entry),
      settings,
      version: { data: isOld ? '' : data, objects },
      digest,
      file: take(size),
    };
  });
  const hasDuplicateIds = new Set(saved.map(({ entry }) => entry.id)).size < saved.length;
  if (end !== file.size || hasDuplicateIds) throw damagedBackupError();

  return {
    created,
    ...(typeof site === 'string' && { site }),
    ...(typeof origin === 'string' && { origin }),
    ...(typeof courseTitle === 'string' && { courseTitle: courseTitle.slice(0, maxCourseTitleLength) }),
    learner: isOld ? (await import('../legacy/backup.ts')).convertBackupData(learner) : readLearnerData(learner),
    sandboxes: saved,
    warnings: warnings.filter((each) => textOf(each) !== undefined),
  };
}
