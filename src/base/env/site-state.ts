// Distinguishes a site that is gone from a file that is missing, for the service workers. The page learns the result
// from a meta element.

import { isTransient } from './file-response.ts';

/** Its content is the HTTP status with which the host responded instead of the page. */
export const hostStatusMeta = 'drydock-host-status';

/** Matches the loading screen in Drydock's index.html. */
const loadingScreen = /Loading Drydock|class="?boot\b/;

/** Whether this is another page than the index.html of any release, such as an error page or a parked domain's. */
export async function replacesPage(response: Response, site: string): Promise<boolean> {
  // A redirect and a 401 may be the way to sign in.
  if (response.type === 'opaqueredirect' || response.status === 401) return false;
  if (!response.ok) return true;
  // On localhost, another program may be using the port for now, and the user can start Drydock again.
  if (['localhost', '127.0.0.1', '[::1]'].includes(new URL(site).hostname)) return false;
  return !loadingScreen.test(await response.clone().text());
}

/** Whether a cached file should replace this response, which is not the file. `site` is the page's URL. */
export async function isSiteDown({ status }: Response, site: string): Promise<boolean> {
  if (isTransient(status)) return true;
  return fetch(site, { cache: 'no-cache' })
    .then((response) => replacesPage(response, site))
    .catch(() => true);
}
