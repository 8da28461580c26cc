// The page as a viewer of the cluster that `drydock up` runs. Its sandbox has only the editor's files and the page's
// settings, and any number of tabs can show it.
//
// Invariant: the sandbox's disks are never written. They may hold the objects of a cluster from release 0.7.

import { realClock } from '../../base/env/scaled-clock.ts';
import type { Cluster, NodePool } from '../cluster.ts';
import { shareableConfig } from '../config/config.ts';
import { LinkedCluster, type LinkedClusterOptions } from '../link/linked-cluster.ts';
import { configKey, storedConfig } from '../sandbox/stored-config.ts';
import { PageStorage } from '../storage/page-storage.ts';
import { running } from '../storage/sandboxes/access.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';
import { maintainStorage } from '../storage/sandboxes/maintenance.ts';
import { readSetting, writeSetting } from '../storage/sandboxes/settings.ts';
import { dockerLink } from './docker-link.ts';
import { type ClusterLock, shareLock } from './page-lock.ts';
import { collectTraceGarbage } from './trace-garbage.ts';

const fixedNodes = 'Set the number of nodes with drydock up --nodes=N';
const refuse = (): never => {
  throw new Error(fixedNodes);
};

class DockerViewer extends LinkedCluster {
  readonly dockerLink = dockerLink;
  readonly storage = new PageStorage(this);
  readonly nodePool: NodePool = { whyNot: () => fixedNodes, add: refuse, remove: async () => refuse() };
}

/** Resolves once it has attached to the cluster with this ID. Until then, `dockerLink` has the reason. */
export function viewDockerCluster(id: string): Promise<Cluster> {
  const { promise: attached, resolve } = Promise.withResolvers<Cluster>();
  const options: LinkedClusterOptions = {
    config: { ...storedConfig(readSetting), name: currentSandbox.id },
    connect: (signal) => dockerLink.connect(id, signal),
    real: realClock,
    readOnly: false,
    unavailableMessage: 'this page has no connection to the cluster: run drydock up',
    onChange() {
      const { isAttached, visitors } = cluster;
      dockerLink.update({ state: isAttached ? 'connected' : 'connecting', visitors });
      if (!isAttached) return;
      storeNodes(cluster);
      resolve(cluster);
    },
  };
  const cluster = new DockerViewer(options);
  holdSandbox(cluster);
  // A page in the back/forward cache might keep its connection, and with it a pause. It reloads if it is shown again.
  addEventListener('pagehide', () => running.get(currentSandbox.id)?.halt());
  collectTraceGarbage(cluster.trace);
  void maintainStorage();
  return attached;
}

/** A copy of the sandbox, or its file, starts with as many Linux nodes. */
function storeNodes({ config }: Cluster): void {
  const wanted = JSON.stringify({ ...storedConfig(readSetting), nodes: shareableConfig(config).nodes });
  if (wanted !== readSetting(configKey)) writeSetting(configKey, wanted);
}

/** While it is attached, a copy of the sandbox gets the cluster's objects, and no other tab can delete the sandbox. */
function holdSandbox(cluster: LinkedCluster): void {
  const { id } = currentSandbox;
  let lock: Promise<ClusterLock> | undefined;
  const release = () => {
    running.delete(id);
    void lock?.then((held) => held.release());
    lock = undefined;
  };
  const halt = () => {
    void cluster.stop();
    release();
  };
  dockerLink.subscribe(() => {
    if (!cluster.isAttached) return release();
    lock ??= shareLock(id);
    running.set(id, { cluster, halt });
  });
}
