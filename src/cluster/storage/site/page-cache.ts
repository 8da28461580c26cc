// A page in the back/forward cache may be that of a learner who has since left. It also cannot close a connection, and
// in WebKit that blocks the deletion of the database, and every later attempt to open it.

import { connections } from '../../../base/env/indexeddb-connection.ts';

/** For `pagehide` and `pageshow`. */
export const usesPageCache = (event: Event): boolean => (event as PageTransitionEvent).persisted;

function closeConnections(event: Event): void {
  if (usesPageCache(event)) for (const connection of connections) connection.close();
}

/** Such a page gives up its connections, and reloads if it is shown again. */
export function leavePageCache(): void {
  // A listener that is added while capturing runs last, after the others have begun their writes.
  addEventListener('pagehide', () => addEventListener('pagehide', closeConnections), { capture: true });
  addEventListener('pageshow', (event) => usesPageCache(event) && location.reload());
}
