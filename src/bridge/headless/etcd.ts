// The built-in etcd members of a headless cluster.

import { readdirSync } from 'node:fs';
import type { OpenDisk } from '../../cluster/in-process/host.ts';
import type { InProcessCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { etcdProcess } from '../../cluster/processes/etcd.ts';
import type { Env } from '../../env/env.ts';
import { createDirectEtcdClient } from '../../etcd/client/direct.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';
import { type RunningEtcdMember, startEtcdMember } from '../../etcd/index.ts';
import { type MemberHooks, type RecoveryOptions, startMembers } from './etcd-startup.ts';

/** Returns a faster replacement for an API server's etcd client. */
export type ConnectEtcd = (env: Env, overNetwork: EtcdClient) => EtcdClient;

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

/** Starts the cluster's etcd members and resolves when all have joined. `durable`: the disks store what is written. */
export async function startLocalEtcd(
  cluster: InProcessCluster,
  openDisk: OpenDisk,
  { durable, quotaBytes, ...recovery }: RecoveryOptions & { durable: boolean; quotaBytes?: number | undefined },
): Promise<ConnectEtcd> {
  const names = cluster
    .processes()
    .filter(({ role }) => role === 'etcd')
    .map(({ name }) => name);
  const members = new Map<string, RunningEtcdMember>();
  const hooks = new Map<string, MemberHooks>();
  const omitsCommands = !durable && names.length === 1;
  cluster.starters.etcd = etcdProcess(async (env, config) => {
    if (omitsCommands && members.has(env.name))
      throw new Error('its data was in memory: a restart requires --data-dir');
    const member = await startEtcdMember(env, {
      ...config,
      // Members in one thread are slow or fast together, so the election timeout can be short.
      tick: 20,
      heartbeatTicks: 1,
      foldsHistory: false,
      compressesDisk: false,
      quotaBytes,
      ...(!durable && { snapshotBytes: Number.POSITIVE_INFINITY, omitsCommands }),
      ...hooks.get(env.name),
      onDamage(damage) {
        config.onDamage?.(damage);
        hooks.get(env.name)?.onDamage?.(damage);
      },
    });
    members.set(env.name, member);
    return member;
  });
  await startMembers(
    new Map(names.map((name) => [name, openDisk(name)])),
    async (name, memberHooks) => {
      hooks.set(name, memberHooks);
      const launched = cluster.launch(name);
      const when = (event: 'joined' | 'failed') => launched.then(() => members.get(name)?.[event]);
      return { member: name, joined: when('joined'), failed: when('failed'), halt: () => cluster.faults.kill(name) };
    },
    recovery,
  );
  return connectDirectly(cluster, members);
}

/** Calls the leader without HTTP, for throughput. That bypasses the network, so it is suspended during faults. */
function connectDirectly({ faults, trace }: InProcessCluster, members: Map<string, RunningEtcdMember>): ConnectEtcd {
  const servers = () => [...members.values()].map(({ server }) => server);
  const leader = () => servers().reduce((found, each) => (each.replica?.raft.role === 'leader' ? each : found));
  const isHealthy = () => !faults.cuts.length && !faults.troubles?.size && !servers().some(({ halted }) => halted);
  let healthy = true;
  // Every fault is recorded in the trace.
  trace.subscribe(([event]) => {
    if (event?.gate !== 'process' || healthy === isHealthy()) return;
    healthy = !healthy;
    // Watchers resume through the other client.
    for (const { streams } of servers()) {
      for (const stream of [...streams]) stream.noLeader();
    }
  });
  return ({ clock }, overNetwork) => {
    const direct = createDirectEtcdClient({ member: leader, clock, defer: (work) => void setImmediate(work) });
    const get = (_: EtcdClient, method: keyof EtcdClient) => {
      const client = healthy ? direct : overNetwork;
      return client[method].bind(client);
    };
    return new Proxy(direct, { get });
  };
}
