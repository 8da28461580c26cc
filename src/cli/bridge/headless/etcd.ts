// The etcd of a headless cluster that has several members or a data directory.

import { readdirSync } from 'node:fs';
import type { Store, StoreContext } from '../../../cluster/assembly/assemble.ts';
import { connectDirectly } from '../../../cluster/in-process/direct-etcd.ts';
import type { InProcessCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import type { OpenDisk } from '../../../cluster/in-process/thread-host.ts';
import { etcdProcess } from '../../../cluster/processes/etcd.ts';
import type { ConnectEtcd, StartProcess } from '../../../cluster/processes/process.ts';
import { type EtcdMemberConfig, type RunningEtcdMember, startEtcdMember } from '../../../kubernetes/etcd/index.ts';
import { type MemberHooks, type RecoveryOptions, startMembers } from './etcd-startup.ts';

const memberDirectory = /^etcd-(?<number>\d+)$/;

/** Throws if the directory holds more than `count` members, because etcd would wait for the missing ones forever. */
export function checkMemberCount(directory: string, count: number): void {
  let stored = 0;
  for (const name of readdirSync(directory)) {
    const number = memberDirectory.exec(name)?.groups?.['number'];
    if (number) stored = Math.max(stored, Number(number));
  }
  if (stored <= count) return;
  const start = [1, 3, 5].includes(stored)
    ? `start it with --etcd-members=${stored}`
    : `run drydock etcd --members=${stored} and pass its URLs to --etcd-servers`;
  throw new Error(`the data directory ${directory} holds an etcd cluster of ${stored} members: ${start}`);
}

interface RaftStoreOptions extends RecoveryOptions {
  /** Whether the disks store what is written. */
  durable: boolean;
  /** Overrides the settings that a page's members have. */
  member: Partial<EtcdMemberConfig>;
}

export class RaftStore implements Store<StartProcess> {
  readonly #options: RaftStoreOptions;
  readonly #members = new Map<string, RunningEtcdMember>();
  readonly #hooks = new Map<string, MemberHooks>();

  constructor(options: RaftStoreOptions) {
    this.#options = options;
  }

  readonly member = etcdProcess(async (env, config) => {
    const member = await startEtcdMember(env, {
      ...config,
      ...this.#options.member,
      ...(!this.#options.durable && { snapshotBytes: Number.POSITIVE_INFINITY }),
      ...this.#hooks.get(env.name),
      onDiskFull: (message) => {
        config.onDiskFull?.(message);
        this.#hooks.get(env.name)?.onDiskFull?.(message);
      },
      onDamage: (damage) => {
        config.onDamage?.(damage);
        this.#hooks.get(env.name)?.onDamage?.(damage);
      },
    });
    this.#members.set(env.name, member);
    return member;
  });

  open(cluster: StoreContext): ConnectEtcd {
    const servers = () => [...this.#members.values()].map(({ server }) => server);
    // On full disks there may be no leader, and only the members with the newest state serve reads.
    const rank = ({ replica }: RunningEtcdMember['server']) =>
      replica?.raft.role === 'leader' ? Infinity : (replica?.applied ?? 0);
    const leader = () => servers().reduce((found, each) => (rank(each) >= rank(found) ? each : found));
    return connectDirectly(cluster, { member: leader, backends: servers, defer: (work) => void setImmediate(work) });
  }

  /** Starts the cluster's members and resolves when all have joined. Rejects if their data is damaged. */
  async start({ table }: InProcessCluster, openDisk: OpenDisk): Promise<void> {
    const members = table.processes().filter(({ role }) => role === 'etcd');
    await startMembers(
      new Map(members.map(({ name }) => [name, openDisk(name)])),
      async (name, hooks) => {
        this.#hooks.set(name, hooks);
        const launched = table.start(name);
        const when = (event: 'joined' | 'failed') => launched.then(() => this.#members.get(name)?.[event]);
        return { member: name, joined: when('joined'), failed: when('failed'), halt: () => table.kill(name) };
      },
      this.#options,
    );
  }
}
