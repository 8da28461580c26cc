// The names that Drydock may store in a browser. A course's names may also have its prefix.

import { coursePrefix } from '../../src/cluster/browser/site.ts';
import { databasesOf, firstId, layerDisk, packageDisk } from '../../src/cluster/storage/names.ts';

export type Area = 'localStorage' | 'sessionStorage' | 'indexedDB' | 'opfs' | 'caches';

/** Each name also covers those that continue it after a slash or a space. */
const shared: Record<Area, string[]> = {
  localStorage: ['drydock-learner', 'drydock/layout'],
  sessionStorage: [
    'drydock-learner',
    'drydock-sandbox',
    'drydock-other-site',
    'drydock-presenting',
    'drydock-hand-in',
    'drydock-joining',
  ],
  indexedDB: ['drydock-learners', 'drydock-browser', packageDisk, layerDisk],
  opfs: ['scratch', 'backup'],
  caches: ['drydock page', 'drydock manual', 'drydock nodes'],
};

const ofSandbox = (id: string): Partial<Record<Area, string[]>> => ({
  localStorage: ['drydock-journal'],
  indexedDB: databasesOf(id),
  opfs: ['journals'],
});

const sandboxDatabase = /^(?:damaged\/)?drydock(?:-data)?\/(?<id>[^/]+)/;
/** Releases up to 0.7 had these among a sandbox's databases. */
const formerDatabase = /^drydock-data\/[^/]+\/(commit|settings)$/;

function covers(listed: string, name: string): boolean {
  if (!name.startsWith(listed)) return false;
  const next = name[listed.length];
  return listed.endsWith('/') || next === undefined || next === '/' || next === ' ';
}

/** `stored`: a key, database, path or cache, as the browser names it. */
export function isListed(area: Area, stored: string): boolean {
  const name = stored.replace(coursePrefix, '');
  const id = sandboxDatabase.exec(name)?.groups?.['id'] ?? firstId;
  const names = [...shared[area], ...(ofSandbox(id)[area] ?? [])];
  return !formerDatabase.test(name) && names.some((listed) => covers(listed, name));
}

/** The names that outlive a sandbox. docs/reference/privacy.md must list each. */
export const sharedNames = (): string[] => [...new Set(Object.values(shared).flat())];
