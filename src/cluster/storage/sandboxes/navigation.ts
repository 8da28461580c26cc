// Decides which sandbox a URL shows, and switches to another one, which is a navigation.
//
// Access to sessionStorage goes through `attempt`, since it may be blocked.

import { wallNow } from '../../../base/env/scaled-clock.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { sitePrefix } from '../../browser/site.ts';
import { dockerClusterOf, lessonSlot, type Sandbox } from '../../sandbox/kinds.ts';
import { isPresetSlot, presets } from '../../sandbox/presets.ts';
import { records } from '../learner/records.ts';
import { learnerSettings } from '../learner/settings.ts';
import { running } from './access.ts';
import {
  currentSandbox,
  findSandbox,
  listing,
  listSandboxes,
  newEntry,
  newSandboxId,
  requireSandbox,
  setCurrentSandbox,
  updateSandbox,
} from './list.ts';
import { readStored, writeStored } from './settings.ts';
import { mayShowRealCluster } from './trust.ts';

const query = () => new URLSearchParams(globalThis.location?.search);
/** With ?window, the parameter ?cluster= names a cluster of the local server. */
const requested = () => (query().has('window') ? '' : (query().get('cluster') ?? ''));
const lessonRoute = /^#(?<route>(?:lessons?|exams?|assignments|teaching)\b.*)/;

/** In sessionStorage: the sandbox that ?cluster=`name` means in this tab. */
const tabKey = (name: string) => `${sitePrefix}drydock-sandbox/${name}`;
const ofTab = (name: string) => findSandbox(attempt(() => sessionStorage.getItem(tabKey(name))) ?? '');

/** Whether this tab has shown a sandbox of a slot. */
export const hasShown = (slot: string): boolean => ofTab(slot) !== undefined;

/** The most recently opened sandbox, as of this page's load. */
export let lastOpenedSandbox: Sandbox | undefined;

/** The value of ?cluster= if the page cannot open it, or ''. */
export let missingSandbox = '';

/** How the current sandbox was chosen: the URL names it, it is the default, or `redirectTo` has overruled the URL. */
let origin: 'named' | 'home' | 'redirect' = 'home';
/** The current sandbox is yet to be listed. */
let isNew = true;

const isSideSandbox = ({ isolated, fromLesson }: Sandbox) => Boolean(isolated || fromLesson);
const canBeHome = (sandbox: Sandbox) =>
  !isSideSandbox(sandbox) && (!query().has('window') || mayShowRealCluster(sandbox));

/** What the URL without ?cluster= shows: never a lesson's or preset's sandbox. Undefined if it would start a new one. */
export const homeSandbox = (): Sandbox | undefined =>
  [ofTab(''), findSandbox(learnerSettings.get('home-sandbox') ?? ''), ...listSandboxes()].find(
    (each) => each && canBeHome(each),
  );

function findRequested(name: string, fragment: string | undefined): Sandbox | undefined {
  if (fragment?.startsWith('exam/')) return listSandboxes().find(({ owner }) => owner === fragment);
  // An exam's sandbox would show its own paper if that is due for marking.
  if (fragment) return listSandboxes().find(({ slot, owner }) => slot === lessonSlot && !owner?.startsWith('exam/'));
  const stored = findSandbox(name);
  if (stored) return stored;
  const created = { ...newEntry(newSandboxId()), slot: name, isolated: true };
  // `enterSandbox` stores its configuration.
  if (isPresetSlot(name)) return { ...created, title: presets[name].title };
  if (!dockerClusterOf(created)) return undefined;
  const earlier = listSandboxes().filter(dockerClusterOf).length;
  return { ...created, title: earlier > 0 ? `Docker cluster ${earlier + 1}` : 'Docker cluster' };
}

/** Makes the sandbox that the URL names the current one. `unusedId` is for a learner who has no home sandbox. */
export function chooseSandbox(unusedId: string): void {
  const name = requested();
  // In the lessons' slot, the fragment says what to open, and the page finds or creates its sandbox.
  const fragment = name === lessonSlot ? lessonRoute.exec(location.hash)?.groups?.['route'] : undefined;
  const named = name ? (ofTab(name) ?? findRequested(name, fragment)) : undefined;
  setCurrentSandbox(named ?? homeSandbox() ?? newEntry(unusedId));
  [lastOpenedSandbox] = listSandboxes();
  missingSandbox = named || fragment ? '' : name;
  origin = named ? 'named' : 'home';
  isNew = !findSandbox(currentSandbox.id);
}

/** Lists the current sandbox as opened now, and keeps this tab on it across reloads. */
export function enterSandbox(): void {
  const { id, slot } = currentSandbox;
  if (isNew) records.write(...listing({ ...currentSandbox }));
  else updateSandbox(id, { opened: wallNow() });
  isNew = false;
  if (isPresetSlot(slot) && readStored('config', undefined) === undefined) {
    writeStored('config', presets[slot].config());
    writeStored('guide-away', true);
  }
  if (origin === 'redirect') return;
  if (origin === 'home' && !learnerSettings.get('home-sandbox')) learnerSettings.set('home-sandbox', id);
  attempt(() => sessionStorage.setItem(tabKey(origin === 'named' ? requested() : ''), id));
  if (origin === 'home' && requested()) history.replaceState(history.state, '', sandboxUrl(undefined, location.hash));
}

/** The URL of a sandbox in this browser, or the URL without ?cluster=. */
export function sandboxUrl(idOrSlot: string | undefined, hash = ''): string {
  const url = new URL(location.href);
  if (idOrSlot) url.searchParams.set('cluster', idOrSlot);
  else if (!query().has('window')) url.searchParams.delete('cluster');
  url.hash = hash;
  return url.href;
}

/** Points this tab at a sandbox, and new tabs too unless it is a lesson's or preset's. Returns the URL to load. */
export function selectSandbox(idOrSlot: string, hash = ''): string {
  const sandbox = findSandbox(idOrSlot) ?? requireSandbox(idOrSlot);
  const { id, slot } = sandbox;
  const name = isSideSandbox(sandbox) ? (slot ?? id) : '';
  if (!name) learnerSettings.set('home-sandbox', id);
  attempt(() => sessionStorage.setItem(tabKey(name), id));
  return sandboxUrl(ofTab(name)?.id === id ? name : id, hash);
}

/** Makes another sandbox the current one without a reload. Call it before any data of the current one is read. */
export function redirectTo(id: string): void {
  setCurrentSandbox(requireSandbox(id));
  missingSandbox = '';
  origin = 'redirect';
  isNew = false;
  // An embedded page does not change what its host's tab or new tabs open.
  const url = globalThis.window === globalThis.top ? selectSandbox(id, location.hash) : sandboxUrl(id, location.hash);
  history.replaceState(history.state, '', url);
}

/** Loads a URL of this page once the pending changes are stored. `replace`: in place of the current history entry. */
export async function loadPage(url = location.href, replace = false): Promise<void> {
  await running.get(currentSandbox.id)?.disconnectDatabases?.();
  await records.flush();
  // A navigation that changes only the fragment would not reload.
  if (new URL(url).search === location.search) {
    if (url !== location.href) history.replaceState(null, '', url);
    location.reload();
  } else if (replace) {
    location.replace(url);
  } else {
    location.assign(url);
  }
}

/** Loads the page with a sandbox, or with `homeSandbox()`. */
export const switchSandbox = (idOrSlot: string | undefined, hash = '', replace = false): Promise<void> =>
  loadPage(idOrSlot ? selectSandbox(idOrSlot, hash) : sandboxUrl(undefined, hash), replace);
