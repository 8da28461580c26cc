// Switches the current sandbox between its built-in etcd and an external one.

import { randomUuid } from '../../../base/env/random.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { deleteIndexedDbDisks, openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { localServer } from '../../browser/server-access.ts';
import type { Cluster, ConfirmExistingData } from '../../cluster.ts';
import type { ExternalEtcd, ProcessRole } from '../../config/config.ts';
import { externalEtcdKey } from '../../sandbox/stored-config.ts';
import { dataOf, diskOf, firstId, volumeSetKey } from '../names.ts';
import { readSetting, storeSettings } from '../sandboxes/settings.ts';
import { backupOfExternal, etcdAccessOf, restoreMembers } from './etcd-backup.ts';
import { foreignDataMessage, openTarget, sandboxOf } from './migrate-etcd.ts';

/** The blob that holds the external etcd's objects until the built-in members are rebuilt. */
const returning = 'returning';
const backupDisk = ({ config: { name } }: Cluster) => openIndexedDbDisk(`${dataOf(name)}etcd-backup`);

/** The key that is set if the etcd with this ownership marker was abandoned with its objects. */
const leftBehind = (marker: string) => `${externalEtcdKey}/left/${marker}`;

/**
 * Moves the objects to the external etcd at `endpoints`, or without them back to the built-in members. If the target
 * already holds objects of another sandbox, or abandoned ones, `takeUp` decides whether to use those instead.
 */
export async function moveEtcd(
  cluster: Cluster,
  endpoints?: readonly string[],
  takeUp: ConfirmExistingData = () => false,
): Promise<void> {
  const { faults, config } = cluster;
  if (config.kubeadm) throw new Error('a kubeadm-style cluster runs its own etcd and cannot use an external one');
  const server = localServer();
  if (!server) throw new Error('an external etcd requires the local server: start drydock and open its URL');
  if (endpoints && config.etcd) throw new Error('the objects are already in an external etcd: move them back first');

  const localName = config.name === firstId ? (readSetting(volumeSetKey) ?? '') : config.name;
  const sandbox = `${server.cluster}/${localName}`;
  const holder = `${sandbox}#${randomUuid(systemRandom).slice(0, 8)}`;
  const target = endpoints && (await openTarget(server, endpoints, holder));
  const holdsOtherSandbox = target?.holds && sandboxOf(target.holds) !== sandbox;
  if (target && (holdsOtherSandbox || readSetting(leftBehind(target.holds)) !== null)) {
    try {
      if (!takeUp(holdsOtherSandbox ? 'another' : 'left behind'))
        throw new Error(
          holdsOtherSandbox
            ? foreignDataMessage(target.endpoints)
            : 'that etcd still holds objects from before you disconnected it: use another, or empty that one (etcdctl del --prefix /registry/)',
        );
      // If the page closes midway, the user is asked again.
      await storeSettings(config.name, { [leftBehind(holder)]: '' });
      await target.takeUp();
    } finally {
      target.close();
    }
    await backupDisk(cluster).delete(returning);
    const marks = { [leftBehind(holder)]: undefined, [leftBehind(target.holds)]: undefined };
    await useEtcd(cluster, { external: { endpoints: target.endpoints }, holder }, marks);
    return;
  }

  const servers = upProcesses(cluster, 'kube-apiserver');
  const members = upProcesses(cluster, 'etcd');
  // Stop all writes.
  for (const name of servers) faults.kill(name);
  try {
    if (target) await target.fill(etcdAccessOf(cluster));
    else if (config.etcd) {
      const store = await backupOfExternal(cluster);
      for (const name of members) faults.kill(name);
      await rebuildMembers(cluster, store);
    }
    if (target) await backupDisk(cluster).delete(returning);
    // The API server's later writes would be lost.
    if (upProcesses(cluster, 'kube-apiserver').length > 0)
      throw new Error('the API server was started during the migration: move the objects again');
    await useEtcd(cluster, target && { external: { endpoints: target.endpoints }, holder });
  } catch (error) {
    for (const name of [...members, ...servers]) faults.start(name);
    throw error;
  } finally {
    target?.close();
  }
}

export async function abandonEtcd(cluster: Cluster): Promise<void> {
  const store = await backupDisk(cluster).get(returning);
  if (store) {
    const { faults } = cluster;
    const proxies = upProcesses(cluster, 'etcd');
    for (const name of proxies) faults.kill(name);
    await rebuildMembers(cluster, new TextDecoder().decode(store)).catch((error) => {
      for (const name of proxies) faults.start(name);
      throw error;
    });
  }
  const { etcd } = cluster.config;
  await useEtcd(cluster, undefined, etcd && { [leftBehind(etcd.holder)]: '' });
}

/** Takes effect at the next page load. Undefined selects the built-in members. */
function useEtcd({ config }: Cluster, etcd: ExternalEtcd | undefined, marks = {}): Promise<void> {
  // The history refers to revisions that the other etcd does not have.
  const settings = { [externalEtcdKey]: etcd && JSON.stringify(etcd), 'drydock/rewind': undefined };
  return storeSettings(config.name, { ...settings, ...marks });
}

/** Processes that are running or starting. */
function upProcesses(cluster: Cluster, role: ProcessRole): string[] {
  const isUp = (state: string) => state === 'running' || state === 'starting';
  return cluster.processes().flatMap((each) => (each.role === role && isUp(each.state) ? [each.name] : []));
}

/**
 * Rebuilds the built-in members. Until then the external etcd is authoritative; if this is interrupted, the backup is
 * kept for `abandonEtcd`.
 */
async function rebuildMembers(cluster: Cluster, store: string): Promise<void> {
  const { createMemoryDisks } = await import('../../../base/env/simulated/memory-disk.ts');
  const { config } = cluster;
  await restoreMembers(store, config, createMemoryDisks().open);
  const backup = backupDisk(cluster);
  await backup.put(returning, new TextEncoder().encode(store));
  await deleteIndexedDbDisks(diskOf(config.name, 'etcd-'));
  await restoreMembers(store, config, (process) => openIndexedDbDisk(diskOf(config.name, process)));
  await backup.delete(returning);
}
