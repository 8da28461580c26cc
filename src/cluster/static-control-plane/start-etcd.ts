// Starts a static pod's etcd member on the data that its data directory selects.

import { every } from '../../env/clock.ts';
import type { Disk } from '../../env/disk.ts';
import type { Env } from '../../env/env.ts';
import type { EtcdMemberConfig, startEtcdMember } from '../../etcd/index.ts';
import { membersIn, restoreBackup } from '../../etcd/server/backup.ts';
import { activeBlob, activeInterval } from '../../etcd/server/storage.ts';
import { toBytes } from '../../lib/encoding/bytes.ts';
import { type DataDirectory, openDataDirectory, rejoinPrefix } from './data-directory.ts';

export async function startInDirectory(
  start: typeof startEtcdMember,
  env: Env,
  config: EtcdMemberConfig,
  directory: DataDirectory,
) {
  const { name, members, initialCluster } = config;
  const restore = (disk: Disk, snapshot: string) => {
    // --initial-cluster is not updated when a member is added or removed.
    const current = directory.voters ?? initialCluster?.members.map((each) => each.name) ?? [];
    const listed = [name, ...membersIn(snapshot, members).map((each) => each.name), ...current];
    return restoreBackup(disk, snapshot, { name, members: members.filter((each) => listed.includes(each.name)) });
  };
  const data = await openDataDirectory(env.disk, directory, restore);
  const member = await start(
    { ...env, disk: data.disk },
    {
      ...config,
      ...(data.forcesNewCluster && { forceNewCluster: true }),
      ...(directory.id.startsWith(rejoinPrefix) && { initialCluster: { members, state: 'rejoin' } }),
    },
  );
  const cancel = every(env.clock, 200, () => {
    if (!member.server.replica?.raft.leader) return;
    cancel();
    const { id, initial = [] } = member.server.identity ?? {};
    // On a full disk, the member itself fails.
    data.markWorking(!initial.some((founder) => founder.id === id)).catch(() => {});
  });
  let marked = 0;
  // Polled, because the date can jump. A blank directory may be a mistyped path, and must not displace real data.
  every(env.clock, 1000, () => {
    const { halted, replica } = member.server;
    if (halted || !replica?.raft.leader || data.isBlank() || Math.abs(env.clock.now() - marked) < activeInterval)
      return;
    marked = env.clock.now();
    data.disk.put(activeBlob, toBytes(String(marked))).catch(() => {});
  });
  return member;
}
