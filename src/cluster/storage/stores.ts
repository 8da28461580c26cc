// Everything that Drydock stores in a browser. This list decides what is scoped to a sandbox, what a sandbox file and
// a backup carry, and what deleting a sandbox erases. A course's names may also have its prefix (site/course.ts).

import {
  asideDisk,
  dataOf,
  diskOf,
  filesDatabaseOf,
  firstId,
  imageDiskOf,
  layerDisk,
  packageDisk,
  whatIfDiskOf,
} from './names.ts';
import { coursePrefix } from './site/course.ts';

type Area = 'localStorage' | 'sessionStorage' | 'indexedDB' | 'opfs' | 'caches';

export type LearnerKind =
  'importedLessons' | 'progress' | 'review' | 'programs' | 'examResults' | 'preferences' | 'shellProfile' | 'class';

type Store = {
  area: Area;
  /** Each also covers the names that continue it after a slash or a space. A function takes a sandbox's ID. */
  names: string[] | ((id: string) => string[]);
  /** Numbered in docs/contributing/storage-formats.md. */
  format: number;
  /** Changes through mere use, so it does not make two versions of a sandbox differ. */
  volatile?: true;
  /** A sandbox's setting that records the learner's work. */
  work?: true;
  /** A sandbox's setting that other sandboxes read synchronously, so it should stay in localStorage. */
  inline?: true;
} & (
  | { owner: 'learner'; backup: LearnerKind }
  /** 'file': in sandbox files and backups. 'private': only in backups. Otherwise it stays in this browser. */
  | { owner: 'sandbox'; backup?: 'file' | 'private' }
  | { owner: 'browser' | 'cache'; backup?: never }
);

export const settingPrefix = 'drydock/';

const named = (area: Area, names: Store['names'], format = 1) => ({ area, names, format });

/** `names`: separated by spaces, without the prefix. */
function settings(names: string, format = 1) {
  const keys = names.split(' ').map((name) => settingPrefix + name);
  return named('localStorage', keys, format);
}

/** The first match applies. */
const stores: Store[] = [
  { owner: 'learner', backup: 'progress', ...settings('lesson lesson-path lessons-aside', 4) },
  { owner: 'learner', backup: 'review', ...settings('review') },
  { owner: 'learner', backup: 'importedLessons', ...settings('lessons-brought lessons-stored lessons-imported') },
  { owner: 'learner', backup: 'importedLessons', ...named('indexedDB', ['drydock-learner/lessons']) },
  { owner: 'learner', backup: 'programs', ...named('indexedDB', ['drydock-learner/programs']) },
  { owner: 'learner', backup: 'examResults', ...settings('exam-results') },
  { owner: 'learner', backup: 'preferences', ...settings('layout zoom vim-keys picture-as-text') },
  { owner: 'learner', backup: 'preferences', ...settings('replay-speed replay-known') },
  { owner: 'learner', backup: 'preferences', ...settings('exam-extra-time') },
  { owner: 'learner', backup: 'preferences', ...settings('stepping-predict stepping-every-step') },
  { owner: 'learner', backup: 'shellProfile', ...settings('shell-history shell-aliases dotfile') },
  { owner: 'learner', backup: 'class', ...settings('class student-name student-id') },

  // Credentials for the local server.
  { owner: 'browser', ...settings('bridge window board docker/cluster') },
  { owner: 'browser', ...named('localStorage', ['drydock-sandbox', 'drydock-migrated'], 2) },
  { owner: 'browser', ...named('sessionStorage', ['drydock-sandbox'], 2) },
  { owner: 'browser', ...named('sessionStorage', ['drydock-other-site', 'drydock-presenting', 'drydock-hand-in']) },
  { owner: 'browser', ...settings('earlier-sites') },
  // A teacher's list of students' IDs. It is other people's data, so no backup or sandbox file carries it.
  { owner: 'browser', ...settings('gradebook-ids') },
  // Settings that localStorage had no room for. Backups have them under their own keys.
  { owner: 'browser', ...named('indexedDB', ['drydock-learner/overflow']) },
  // sandboxes/migrate.ts turns it into a sandbox.
  { owner: 'browser', ...named('indexedDB', [asideDisk]) },

  { owner: 'sandbox', backup: 'private', ...named('localStorage', ['drydock-clusters'], 2) },
  { owner: 'sandbox', backup: 'file', ...settings('config kubeconfig unsaved') },
  { owner: 'sandbox', backup: 'file', work: true, inline: true, ...settings('exam-sitting', 4) },
  { owner: 'sandbox', backup: 'file', ...settings('exam-draw') },
  { owner: 'sandbox', backup: 'file', work: true, inline: true, ...settings('lesson-state', 4) },
  { owner: 'sandbox', work: true, ...settings('program-chosen') },
  // Files that are not yet in the file system.
  { owner: 'sandbox', backup: 'file', ...settings('file file-binary lesson-files-away') },
  { owner: 'sandbox', backup: 'file', ...named('localStorage', ['drydock-journal/1']) },
  ...[
    'seed rewind history arriving shared-note guide-away namespace predict every-step',
    'files file-open file-tabs file-tree applied rendered-open course',
    'lesson-open lesson-shown lesson-last lesson-files',
    'exam-foreign foreign whatif-replay',
  ].map((names): Store => ({ owner: 'sandbox', backup: 'file', volatile: true, ...settings(names) })),
  { owner: 'sandbox', backup: 'private', volatile: true, ...settings('pki breakpoints') },
  { owner: 'sandbox', ...settings('election clock volumes docker etcd dotfile-base') },
  // The reader's decisions on hosts. Content must not be able to bring its own.
  { owner: 'sandbox', inline: true, ...settings('hosts') },
  // The disks of processes and volumes. The newest records of their logs are in the journals.
  { owner: 'sandbox', backup: 'file', ...named('indexedDB', (id) => [diskOf(id)], 3) },
  { owner: 'sandbox', backup: 'file', ...named('opfs', ['journals']) },
  { owner: 'sandbox', backup: 'file', ...named('indexedDB', (id) => [filesDatabaseOf(id)]) },
  { owner: 'sandbox', backup: 'file', ...named('indexedDB', (id) => [imageDiskOf(id), `${dataOf(id)}settings`], 2) },
  { owner: 'sandbox', ...named('indexedDB', (id) => [`${dataOf(id)}commit`, `${dataOf(id)}etcd-backup`], 2) },
  { owner: 'sandbox', ...named('indexedDB', (id) => [whatIfDiskOf(id)]) },
  { owner: 'sandbox', ...named('indexedDB', (id) => [`damaged/${diskOf(id)}`], 2) },

  { owner: 'cache', ...named('opfs', ['scratch', 'backup']) },
  { owner: 'cache', ...named('indexedDB', [packageDisk, layerDisk]) },
  { owner: 'cache', ...named('caches', ['drydock page', 'drydock manual', 'drydock nodes']) },
];

const namesOf = ({ names }: Store, id: string) => (Array.isArray(names) ? names : names(id));

function covers(listed: string, name: string): boolean {
  if (!name.startsWith(listed)) return false;
  const next = name[listed.length];
  return listed.endsWith('/') || next === undefined || next === '/' || next === ' ';
}

const sandboxDatabase = /^(?:damaged\/)?drydock(?:-data)?\/(?<id>[^/]+)/;
const sandboxScope = /^(sandbox|separate)-[^/]+\/(?=drydock\/)/;

/** The entry for a key, database, path or cache, as the browser names it. */
export function findStore(area: Area, stored: string): Store | undefined {
  const name = stored.replace(coursePrefix, '');
  const id = sandboxDatabase.exec(name)?.groups?.['id'] ?? firstId;
  const unscoped = name.replace(sandboxScope, '');
  return stores.find((store) => {
    if (store.area !== area) return false;
    const wanted = store.owner === 'sandbox' ? unscoped : name;
    return namesOf(store, id).some((listed) => covers(listed, wanted));
  });
}

/** An unlisted "drydock/..." key, as another release may write, stays with its sandbox and travels in its file. */
export const storeOfSetting = (key: string): Partial<Store> =>
  key.startsWith(settingPrefix) ? (findStore('localStorage', key) ?? { owner: 'sandbox', backup: 'file' }) : {};

export const isSandboxKey = (key: string): boolean => storeOfSetting(key).owner === 'sandbox';

/** Whether a setting must be kept even if localStorage is full. */
export function isWork(key: string): boolean {
  const { owner, backup, work } = storeOfSetting(key);
  return work ?? (owner === 'learner' && backup !== 'preferences');
}

/** The prefixes of all databases of a sandbox. */
export const databasesOf = (id: string): string[] =>
  stores
    .filter(({ owner, area }) => owner === 'sandbox' && area === 'indexedDB')
    .flatMap((store) => namesOf(store, id));

/** The names of the stores that belong to no sandbox. docs/reference/privacy.md must list each. */
export const sharedNames = (): string[] =>
  stores.filter(({ owner }) => owner !== 'sandbox').flatMap((store) => namesOf(store, firstId));
