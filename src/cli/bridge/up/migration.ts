// Receives the objects of a cluster whose control plane ran in a browser (the other end is
// src/cluster/storage/legacy/docker-cluster.ts).
//
// Invariant: the data directory appears whole or not at all. The browser keeps its copy.

import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { openFileDisk } from '../../../base/env/node/file-disk.ts';
import { type ClusterConfig, processes } from '../../../cluster/config/config.ts';
import type { StoredDockerCluster } from '../../../cluster/storage/legacy/docker-cluster.ts';
import { restoreBackup } from '../../../kubernetes/etcd/server/backup.ts';
import { pkiFileIn } from '../headless/cluster-id.ts';
import { writePkiFile } from '../headless/pki-file.ts';

/** Does nothing if `dataDir` exists, as when two tabs send it. Rejects if the backup is damaged or the disk is full. */
export async function importStoredCluster(
  dataDir: string,
  config: ClusterConfig,
  { backup, authority }: StoredDockerCluster,
  adminToken: string,
): Promise<void> {
  if (existsSync(dataDir)) return;
  const partial = `${dataDir}.new`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(partial, { mode: 0o700 });
  const members = processes(config).flatMap(({ name, role }) =>
    role === 'etcd' ? [{ name, client: `${name}:2379` }] : [],
  );
  for (const { name } of members) await restoreBackup(openFileDisk(join(partial, name)), backup, { name, members });
  // Running pods trust this CA, and users' certificates are signed by it.
  writePkiFile(pkiFileIn(partial), authority, adminToken);
  renameSync(partial, dataDir);
}
