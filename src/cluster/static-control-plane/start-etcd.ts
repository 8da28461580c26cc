// Starts a static pod's etcd member on the data that its data directory selects.

import { every } from '../../base/env/clock.ts';
import type { Disk } from '../../base/env/disk.ts';
import type { Env } from '../../base/env/env.ts';
import { heartbeatClock } from '../../base/env/heartbeat.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import type { EtcdMemberConfig, startEtcdMember } from '../../kubernetes/etcd/index.ts';
import { membersIn, restoreBackup } from '../../kubernetes/etcd/server/backup.ts';
import { activeBlob, activeInterval } from '../../kubernetes/etcd/server/storage.ts';
import { type DataDirectory, openDataDirectory, rejoinPrefix } from './data-directory.ts';

const leaderPollMs = 200;
const activityPollMs = 1000;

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

  const memberConfig = { ...config };
  if (data.forcesNewCluster) memberConfig.forceNewCluster = true;
  if (directory.id.startsWith(rejoinPrefix)) memberConfig.initialCluster = { members, state: 'rejoin' };
  const member = await start({ ...env, disk: data.disk }, memberConfig);

  // Marks the data as working once the member knows a leader.
  const cancel = every(env.clock, leaderPollMs, () => {
    if (!member.server.replica?.raft.leader) return;
    cancel();
    const { id, initial = [] } = member.server.identity ?? {};
    const hasJoined = !initial.some((founder) => founder.id === id);
    // On a full disk, the member itself fails.
    data.markWorking(hasJoined).catch(() => {});
  });

  // Records when the data was last in use. This polls, because the date can jump.
  let markedAt = 0;
  every(heartbeatClock(env.clock), activityPollMs, () => {
    const { halted, replica } = member.server;
    if (halted || !replica?.raft.leader) return;
    // A blank directory may be a mistyped path, and must not displace real data.
    if (data.isBlank()) return;
    if (Math.abs(env.clock.now() - markedAt) < activeInterval) return;
    markedAt = env.clock.now();
    data.disk.put(activeBlob, toBytes(String(markedAt))).catch(() => {});
  });
  return member;
}
