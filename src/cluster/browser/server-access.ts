// This browser's keys to the local server, and what the current sandbox may do with them.

import { randomHex } from '../../base/env/random.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import type { LocalServer } from '../config/plan.ts';
import { dockerClusterOf } from '../sandbox/kinds.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { mayUseLocalServer } from '../storage/sandboxes/trust.ts';
import { storedKey } from '../storage/site/server-keys.ts';
import { dockerClusterKey, redeemInvitation, serverAddress } from './local-server.ts';

/** The key for a plain `drydock`. */
export const ownKey = storedKey('bridge');
/** Identifies this browser's cluster to the server, Docker Engines and external etcds. */
const ownCluster = storedKey('docker/cluster');

/** Redeems invitations in the URL (#bridge=...), now or later, and notifies the tab that runs the cluster. */
export function acceptInvitations(): Promise<void> {
  addEventListener('hashchange', () => void acceptInvitation());
  return acceptInvitation();
}

async function acceptInvitation(): Promise<void> {
  const key = await redeemInvitation();
  if (key === undefined) return;
  await (dockerClusterOf(currentSandbox) ? dockerClusterKey : ownKey).write(key);
}

/** How processes connect to the local server. Undefined until this browser is authorized. */
export function localServer(): LocalServer | undefined {
  const key = ownKey.read();
  if (key === null || !mayUseLocalServer(currentSandbox)) return undefined;
  const stored = ownCluster.read();
  const cluster = stored ?? randomHex(systemRandom, 16);
  if (stored === null) void ownCluster.write(cluster);
  return { url: serverAddress(`/${cluster}/${currentSandbox.id}`), key, cluster };
}
