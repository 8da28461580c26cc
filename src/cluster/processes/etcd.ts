// The process of one etcd member.

import type { Json } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { NotMemberError } from '../../kubernetes/etcd/errors.ts';
import { type EtcdMemberConfig, startEtcdMember } from '../../kubernetes/etcd/index.ts';
import { type Damage, describeDamage, describeDiskSpace } from '../../kubernetes/etcd/server/damage.ts';
import { nodeOfProcess, processes } from '../config/config.ts';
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
      compressesDisk: true,
      onDamage,
      onDiskFull: (message) => progress(message ? describeDiskSpace(message) : ''),
      onMembership: (membership, at) => progress('', undefined, { membership, ...at }),
      ...settings?.etcd?.options,
    };
    const loadStarter = () => loadModule(() => import('../static-control-plane/start-etcd.ts'));
    const member = dataDirectory
      ? await (await loadStarter()).startInDirectory(start, env, config, dataDirectory)
      : await start(env, config);
    onKill(host, member.faults.kill);
    // A damaged member stays in the state 'starting' until there is a quorum that it can rejoin.
    if (isDamaged) await Promise.race([member.joined, member.failed]);
    return {
      inspect: () => ({ ...member.inspect() }) as unknown as Json,
      debugRaft: async (request) => (await member.raftDebugger()).handle(request),
      // Resuming releases held messages even if the Raft view fails to.
      setPaused: (paused) => {
        if (!paused) member.server.peers.hold(false, false);
      },
      failed: new Promise((resolve) =>
        member.failed.then((error) =>
          // A static pod's container exits and is restarted.
          error instanceof NotMemberError && !plan.launch ? progress('', undefined, 'removed') : resolve(error),
        ),
      ),
      stop: () => member.stop(),
    };
  };
