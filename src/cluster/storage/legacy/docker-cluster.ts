// Sends the objects of a `drydock up` cluster whose control plane ran in this browser, as in release 0.7, to the process
// that now runs it (the other end is src/cli/bridge/up/migration.ts). The sandbox is not changed.

import { mountImage } from '../../../base/env/disk-image.ts';
import type { KeyPairPem } from '../../../kubernetes/controllers/certificates/authority.ts';
import { salvageBackup } from '../../../kubernetes/etcd/server/recovery.ts';
import type { ClusterPki } from '../../config/pki.ts';
import { isEtcdMember, readProcessDisks } from '../sandbox-file/process-disks.ts';
import { currentSandbox } from '../sandboxes/list.ts';
import { configOf, readStored } from '../sandboxes/settings.ts';

export interface StoredDockerCluster {
  /** A snapshot of etcd, with its history. */
  backup: string;
  authority: KeyPairPem;
  /** How far the cluster's date was ahead, in ms. */
  clockOffset: number;
  /** Keys whose last writes were on damaged disks. */
  lostKeys: string[];
}

/** The caller must hold the sandbox's lock. Rejects with a message for the user. */
export async function uploadStoredCluster(send: (path: string, init: RequestInit) => Promise<Response>): Promise<void> {
  const { id } = currentSandbox;
  const members = [...(await readProcessDisks(id))].filter(([name]) => isEtcdMember(name));
  const salvaged = await salvageBackup(new Map(members.map(([name, image]) => [name, mountImage(image)])));
  const pki = readStored<ClusterPki | undefined>(`pki/${id}/${configOf().networking.serviceSubnet}`, undefined);
  // An empty control plane would remove the running pods.
  if (!salvaged || !pki) throw new Error("this browser no longer has the cluster's objects");
  const stored: StoredDockerCluster = {
    ...salvaged,
    authority: pki.authority,
    clockOffset: readStored(`clock/${id}`, 0),
  };
  const response = await send('/drydock/migrate', { method: 'POST', body: JSON.stringify(stored) });
  const message = await response.text();
  if (!response.ok) throw new Error(message);
}
