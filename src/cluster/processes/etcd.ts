// The process of one etcd member.

import { every } from '../../env/clock.ts';
import type { Disk } from '../../env/disk.ts';
import type { Json } from '../../env/env.ts';
import { NotMemberError } from '../../etcd/errors.ts';
import { type EtcdMemberConfig, membersIn, restoreBackup, startEtcdMember } from '../../etcd/index.ts';
import { type Damage, describeDamage } from '../../etcd/server/damage.ts';
import { nodeOfProcess, processes } from '../config/config.ts';
import { openDataDirectory, rejoinPrefix } from '../kubeadm/data-directory.ts';
import { onKill, type StartProcess } from './process.ts';

/**
 * Heartbeats dominate the cost of an idle cluster. Members in one browser respond within milliseconds, so three per
 * minimum election timeout are enough.
 */
const heartbeatTicks = 3;

/** Pass `start` to adjust the member's configuration or to get hold of the member. */
export const etcdProcess =
  (start = startEtcdMember): StartProcess =>
  async (env, plan, progress, host = {}) => {
    const members = processes(plan.config)
      .filter(({ role }) => role === 'etcd')
      .map(({ name }) => {
        const node = nodeOfProcess(plan.config, name);
        return { name, client: `${name}:2379`, ...(node && { hosts: [node.name, node.ip] }) };
      });
    let isDamaged = false;
    const onDamage = (damage: Damage) => {
      isDamaged = true;
      progress(damage.state === 'rejoined' ? '' : describeDamage(damage), damage);
    };
    const { settings, dataDirectory } = plan.launch ?? {};
    const config: EtcdMemberConfig = {
      name: env.name,
      members,
      heartbeatTicks,
      foldsHistory: true,
      onDamage,
      onMembership: (membership, at) => progress('', undefined, { membership, ...at }),
      ...settings?.etcd?.options,
    };
    const restore = (disk: Disk, snapshot: string) => {
      const listed = [{ name: env.name }, ...membersIn(snapshot, members), ...(config.initialCluster?.members ?? [])];
      const restored = members.filter(({ name }) => listed.some((each) => each.name === name));
      return restoreBackup(disk, snapshot, { name: env.name, members: restored });
    };
    const data = dataDirectory && (await openDataDirectory(env.disk, dataDirectory, restore));
    if (data?.forcesNewCluster) config.forceNewCluster = true;
    if (dataDirectory?.id.startsWith(rejoinPrefix)) config.initialCluster = { members, state: 'rejoin' };
    const member = await start(data ? { ...env, disk: data.disk } : env, config);
    if (data) {
      const cancel = every(env.clock, 200, () => {
        if (!member.server.replica?.raft.leader) return;
        cancel();
        const { id, initial = [] } = member.server.identity ?? {};
        // On a full disk, the member itself fails.
        data.markWorking(!initial.some((founder) => founder.id === id)).catch(() => {});
      });
    }
    onKill(host, member.faults.kill);
    // it stays in the state 'starting', and rejoins whenever a quorum appears
    if (isDamaged) await Promise.race([member.joined, member.failed]);
    return {
      inspect: () => ({ ...member.inspect() }) as unknown as Json,
      debugRaft: member.debugRaft,
      // Resuming releases held messages even if the Raft view fails to.
      setPaused: (paused) => void (paused || member.debugRaft({ hold: false })),
      failed: new Promise((resolve) =>
        member.failed.then((error) =>
          // A static pod's container exits and is restarted.
          error instanceof NotMemberError && !plan.launch ? progress('', undefined, 'removed') : resolve(error),
        ),
      ),
      stop: () => member.stop(),
    };
  };
