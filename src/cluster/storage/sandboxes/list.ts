// The list of this site's sandboxes, and the one that this tab shows. Switching is a navigation.
// docs/contributing/storage-formats.md describes the storage layout.
//
// Invariant: one write of one localStorage key lists or unlists a sandbox.
// Storage access goes through `attempt`, since storage may be blocked, full or damaged.

import { randomHex } from '../../../env/random.ts';
import { wallNow } from '../../../env/scaled-clock.ts';
import { systemRandom } from '../../../env/system-random.ts';
import { fnv1a64 } from '../../../lib/encoding/checksum.ts';
import { attempt } from '../../../lib/errors.ts';
import { firstId, idPrefix } from '../names.ts';
import { siteKey, sitePrefix } from '../site/course.ts';
import { allNames, keyOfName, siteStorage } from '../site/site-storage.ts';
import { isSandboxKey, settingPrefix } from '../stores.ts';
import { wasImported } from './earlier-imports.ts';
import { dockerClusterOf, lessonSlot } from './kinds.ts';
import { isPresetSlot, presets } from './presets.ts';
import { mayShowRealCluster } from './trust.ts';

export interface Sandbox {
  /** Also its cluster's `config.name`. */
  id: string;
  title: string;
  created: number;
  opened: number;
  /** What ?cluster=SLOT names: a preset, a lesson or a Docker cluster. Of several in one slot, the last opened is meant. */
  slot?: string | undefined;
  /** Identifies the lesson that it was created for. */
  owner?: string | undefined;
  /** In a scenario, the node on which terminals and scripts run. */
  loginNode?: string | undefined;
  /** Made for a lesson or preset, or copied from such a sandbox. A new tab never opens it by default. */
  isolated?: boolean | undefined;
  /** Its content came from someone else. Read it through trust.ts. Missing in what earlier releases stored. */
  foreign?: boolean | undefined;
  /** The page may replace it without asking, and says so. No other sandbox is ever replaced. */
  disposable?: boolean | undefined;
  /** The digest of the link or set-aside file that it was made from. */
  source?: string | undefined;
  /** The sandbox that this tab showed when this one was opened. */
  previous?: string | undefined;
}

/** Followed by a sandbox's ID or, in format 1, by a slot. */
export const entryPrefix = 'drydock-clusters/';
/** The entry of a sandbox that is being written or deleted. Short, so that deleting works when storage is full. */
const unlisted = 'null';
const pointerKey = 'drydock-sandbox';

const read = (key: string) => attempt(() => siteStorage.getItem(key)) ?? undefined;

/** This site's localStorage keys that begin with `prefix`. */
export const keysUnder = (prefix: string): string[] =>
  allNames()
    .map((name) => keyOfName(name, prefix))
    .filter(Boolean);

const entryNames = () => keysUnder(entryPrefix).map((key) => key.slice(entryPrefix.length));
const hasEntry = (id: string) => read(entryPrefix + id) !== undefined;
const defaults = (id: string): Sandbox => ({ id, title: 'My sandbox', created: wallNow(), opened: wallNow() });
const hasSetting = (id: string, prefix: string) => keysUnder(scopedKey(settingPrefix + prefix, id)).length > 0;

const withMark = (sandbox: Sandbox): Sandbox => ({
  ...sandbox,
  foreign: sandbox.foreign ?? wasImported(sandbox, (prefix) => hasSetting(sandbox.id, prefix)),
});

function readEntry(key: string): Sandbox | undefined {
  const stored = attempt(() => JSON.parse(read(entryPrefix + key) ?? ''));
  const { name, format: _, disposableAs, ...entry } = stored ?? {};
  if (typeof name !== 'string') return undefined;
  // The mark names the title, and lapses with it.
  if (disposableAs && disposableAs === entry.title) entry.disposable = true;
  const isSlotOfFormat1 = name !== key;
  return withMark({ ...defaults(name), ...entry, ...(isSlotOfFormat1 && { slot: key, isolated: true }) });
}

/** Dispatches "change" when this tab writes an entry. Other tabs get a storage event. */
export const listEvents = new EventTarget();

function setEntry(id: string, value: string): void {
  siteStorage.setItem(entryPrefix + id, value);
  listEvents.dispatchEvent(new Event('change'));
}

/** Lists a sandbox or updates its entry. Throws if storage is full or blocked. */
export function writeEntry(sandbox: Sandbox): void {
  const { id, disposable, ...entry } = withMark(sandbox);
  setEntry(id, JSON.stringify({ format: 2, name: id, ...entry, ...(disposable && { disposableAs: entry.title }) }));
}

/** Marks a sandbox's data as garbage, unless it has a commit record or a tab holds its lock. */
export const unlist = (id: string): void => setEntry(id, unlisted);

export const unlistedIds = (): string[] => entryNames().filter((id) => read(entryPrefix + id) === unlisted);

/** The last step of collecting an unlisted sandbox. */
export function removeEntry(id: string): void {
  const keys = entryNames().filter((slot) => readEntry(slot)?.id === id);
  for (const key of [...keys, id]) siteStorage.removeItem(entryPrefix + key);
}

/** Most recently opened first. Includes those of format 1, which have no entry of their own. */
export function listSandboxes(): Sandbox[] {
  const all: Sandbox[] = [];
  for (const key of entryNames()) {
    const entry = readEntry(key);
    if (entry && (entry.id === key || !hasEntry(entry.id))) all.push(entry);
  }
  // The first sandbox exists without an entry if it has settings.
  if (!hasEntry(initialId) && ['file', 'config', 'seed', 'election'].some((name) => hasSetting(initialId, name)))
    all.push(withMark(defaults(initialId)));
  return all.sort((a, b) => b.opened - a.opened);
}

export const findSandbox = (idOrSlot: string): Sandbox | undefined =>
  listSandboxes().find(({ id, slot }) => id === idOrSlot || slot === idOrSlot);

export function requireSandbox(id: string): Sandbox {
  const sandbox = [...listSandboxes(), currentSandbox].find((each) => each.id === id);
  if (!sandbox || unlistedIds().includes(id)) throw new Error(`the sandbox ${JSON.stringify(id)} does not exist`);
  return sandbox;
}

export function renameSandbox(id: string, title: string): void {
  if (!title.trim()) throw new Error('the name of a sandbox may not be empty');
  writeEntry({ ...requireSandbox(id), title: title.trim(), disposable: false });
  if (id === currentSandbox.id) currentSandbox.title = title.trim();
}

/** Clears the disposable mark. Works when storage is full, because the entry shrinks. */
export function keepSandbox(id: string): void {
  const sandbox = findSandbox(id);
  if (sandbox?.disposable) writeEntry({ ...sandbox, disposable: false });
}

/** Clears the foreign mark. Only the learner's explicit statement may lead here. */
export function adoptAsOwn(id: string): void {
  writeEntry({ ...requireSandbox(id), foreign: false });
}

export const newSandboxId = (): string => idPrefix + randomHex(systemRandom, 12);

/** Not random, so that a site finds its first sandbox again if the entry is lost or cannot be stored. */
const initialId = siteKey ? idPrefix + fnv1a64(siteKey).toString(16) : firstId;

/** In sessionStorage: the sandbox that ?cluster=`name` means in this tab. */
const tabKey = (name: string) => `${sitePrefix}${pointerKey}/${name}`;
const ofTab = (name: string) => findSandbox(attempt(() => sessionStorage.getItem(tabKey(name))) ?? '');

/** Whether this tab has shown a sandbox of a slot. */
export const hasShown = (slot: string): boolean => ofTab(slot) !== undefined;

/** The most recently opened sandbox, as of this page's load. */
export const lastOpenedSandbox: Sandbox | undefined = listSandboxes()[0];

const query = new URLSearchParams(globalThis.location?.search);

const canBeHome = (sandbox: Sandbox) => !sandbox.isolated && (!query.has('window') || mayShowRealCluster(sandbox));

/** What the URL without ?cluster= shows: never an isolated sandbox. Undefined if it would start a new one. */
export const homeSandbox = (): Sandbox | undefined =>
  [ofTab(''), findSandbox(read(pointerKey) ?? initialId), ...listSandboxes()].find((each) => each && canBeHome(each));

/** With ?window, the parameter names a cluster of the local server. */
const requested = query.has('window') ? '' : (query.get('cluster') ?? '');
const lessonRoute = /^#(?<route>(?:lessons?|exams?|assignments|teaching)\b.*)/;
/** In the lessons' slot, the fragment says what to open, and the page finds or creates its sandbox. */
const fragment = requested === lessonSlot ? lessonRoute.exec(location.hash)?.groups?.['route'] : undefined;

function findRequested(): Sandbox | undefined {
  if (fragment?.startsWith('exam/')) return listSandboxes().find(({ owner }) => owner === fragment);
  // An exam's sandbox would show its own paper if that is due for marking.
  if (fragment) return listSandboxes().find(({ slot, owner }) => slot === lessonSlot && !owner?.startsWith('exam/'));
  const stored = findSandbox(requested);
  if (stored) return stored;
  const created = { ...defaults(newSandboxId()), slot: requested, isolated: true };
  // `enterSandbox` stores its configuration.
  if (isPresetSlot(requested)) return { ...created, title: presets[requested].title };
  if (!dockerClusterOf(created)) return undefined;
  const earlier = listSandboxes().filter(dockerClusterOf).length;
  return { ...created, title: earlier > 0 ? `Docker cluster ${earlier + 1}` : 'Docker cluster' };
}

/** The sandbox that the URL names, if there is one. */
const named = requested ? (ofTab(requested) ?? findRequested()) : undefined;
/** `redirectTo` has overruled the URL. */
let isRedirected = false;

export let currentSandbox: Sandbox =
  named ?? homeSandbox() ?? defaults(hasEntry(initialId) ? newSandboxId() : initialId);

/** The value of ?cluster= if the page cannot open it, or ''. */
export let missingSandbox: string = named || fragment ? '' : requested;

/** Stores the marks of earlier releases' sandboxes. Those of format 1 get entries of their own, and outlive their slots. */
export function adoptSandboxes(): void {
  const isStoredWithMark = ({ id }: Sandbox) => attempt(() => 'foreign' in JSON.parse(read(entryPrefix + id) ?? ''));
  for (const sandbox of listSandboxes()) if (!isStoredWithMark(sandbox)) attempt(() => writeEntry(sandbox));
}

/** Lists the current sandbox as opened now, and keeps this tab on it across reloads. */
export function markOpened(): void {
  attempt(() => writeEntry({ ...requireSandbox(currentSandbox.id), opened: wallNow() }));
  if (isRedirected) return;
  attempt(() => sessionStorage.setItem(tabKey(named ? requested : ''), currentSandbox.id));
  if (requested && !named) history.replaceState(history.state, '', sandboxUrl(undefined, location.hash));
}

/** Where a sandbox stores a "drydock/..." setting. */
export function scopedKey(key: string, id = currentSandbox.id): string {
  return id !== firstId && isSandboxKey(key) ? `${id}/${key}` : key;
}

/** The inverse of `scopedKey`. Undefined for a key of another sandbox. */
export function unscopedKey(stored: string, id = currentSandbox.id): string | undefined {
  const key = stored.slice(Math.max(0, stored.indexOf(settingPrefix)));
  return key.startsWith(settingPrefix) && scopedKey(key, id) === stored ? key : undefined;
}

/** The URL of a sandbox in this browser, or the URL without ?cluster=. */
export function sandboxUrl(idOrSlot: string | undefined, hash = ''): string {
  const url = new URL(location.href);
  if (idOrSlot) url.searchParams.set('cluster', idOrSlot);
  else if (!query.has('window')) url.searchParams.delete('cluster');
  url.hash = hash;
  return url.href;
}

/** Points this tab at a sandbox, and new tabs too unless it is isolated. Returns the URL to load. */
export function selectSandbox(idOrSlot: string, hash = ''): string {
  const { id, slot, isolated } = findSandbox(idOrSlot) ?? requireSandbox(idOrSlot);
  const name = isolated ? (slot ?? id) : '';
  if (!isolated) attempt(() => siteStorage.setItem(pointerKey, id));
  attempt(() => sessionStorage.setItem(tabKey(name), id));
  return sandboxUrl(ofTab(name)?.id === id ? name : id, hash);
}

/** Makes another sandbox the current one without a reload. Call it before any data of the current one is read. */
export function redirectTo(id: string): void {
  currentSandbox = requireSandbox(id);
  missingSandbox = '';
  isRedirected = true;
  // An embedded page does not change what its host's tab or new tabs open.
  const url = globalThis.window === globalThis.top ? selectSandbox(id, location.hash) : sandboxUrl(id, location.hash);
  history.replaceState(history.state, '', url);
}

/** Loads the page with a sandbox, or with `homeSandbox()`. `replace`: in place of the current history entry. */
export function switchSandbox(idOrSlot: string | undefined, hash = '', replace = false): void {
  const url = idOrSlot ? selectSandbox(idOrSlot, hash) : sandboxUrl(undefined, hash);
  // A navigation that changes only the fragment would not reload.
  if (new URL(url).search === location.search) {
    history.replaceState(null, '', url);
    location.reload();
  } else if (replace) {
    location.replace(url);
  } else {
    location.assign(url);
  }
}
