// The API of a cluster that `drydock up` runs in another process.

import type { Cluster } from '../../../cluster/cluster.ts';
import { fetchWithCa } from '../outbound/tls-client.ts';
import type { Context } from '../site/user-kubeconfig.ts';

/** Tells the requests of `up` and `doctor` from those of the user's programs. */
export const ownUserAgent = 'drydock-cli';

/** Requests are the administrator's. */
export const apiOf = ({ server, caBundle, token }: Context): Pick<Cluster, 'fetch'> => ({
  fetch(path, init = {}) {
    const headers = new Headers(init.headers);
    headers.set('authorization', `Bearer ${token}`);
    headers.set('user-agent', ownUserAgent);
    return fetchWithCa(server + path, { ...init, headers }, caBundle);
  },
});
