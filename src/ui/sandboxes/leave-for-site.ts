import { loadPage, sandboxUrl } from '../../cluster/storage/index.ts';
import { isUnconverted, selectSite } from '../../cluster/storage/operations.ts';
import type { Features } from '../state/features.ts';
import { prepareToLeave } from './sandboxes.svelte.ts';

/** Stores pending edits, then loads the page with the home sandbox of a site. */
export async function leaveForSite(files: Features['files'], key: string): Promise<undefined> {
  const warning =
    'An earlier version of Drydock stored that work, and opening it here converts it. If that site is still in use, it will not show the work until it is upgraded. Open it anyway?';
  if (isUnconverted(key) && !confirm(warning)) throw new Error('open that site itself, and back up your work there');
  await prepareToLeave(files);
  selectSite(key);
  await loadPage(sandboxUrl(undefined), true);
}
