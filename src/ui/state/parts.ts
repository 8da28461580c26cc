// Selects the visible panes of an embedded page from its URL: `?show=picture,terminal`.
// A view's ID stands for the cluster pane with that view open: `?show=raft,terminal`.

import { isViewId, type ViewId } from './view-ids.ts';

export const parts = {
  bar: 'Top bar',
  editor: 'Editor',
  picture: 'Cluster view',
  terminal: 'Terminal',
  timeline: 'Timeline',
  preview: 'Preview',
} as const;

export type Part = keyof typeof parts;

export const figureParts: readonly Part[] = ['picture', 'terminal', 'timeline'];

export const wordsIn = (query: string) =>
  (new URLSearchParams(query).get('show') ?? '').split(',').map((word) => word.trim());

/** The first view that a query string names. */
export const viewIn = (query: string): ViewId => wordsIn(query).find(isViewId) ?? 'cluster';

/** The parts that a query string names, or the default ones if it names no valid pane. */
export function partsIn(query: string): readonly Part[] {
  const isFigure = new URLSearchParams(query).has('figure');
  const all = isFigure ? figureParts : (Object.keys(parts) as Part[]);
  const requested = wordsIn(query).map((word) => (isViewId(word) ? 'picture' : word));
  const found = all.filter((part) => requested.includes(part));
  if (found.some((part) => part !== 'bar')) return found;
  return isFigure ? ['picture'] : all;
}

/** The URL of a page that shows only these parts. */
export function addressOf(page: string, shown: readonly Part[], view: ViewId = 'cluster'): string {
  const url = new URL(page);
  const words = shown.map((part) => (part === 'picture' && view !== 'cluster' ? view : part));
  const isDefault = view === 'cluster' && shown.length >= Object.keys(parts).length;
  url.search = isDefault ? '' : `?show=${words.join(',')}`;
  return url.href;
}
