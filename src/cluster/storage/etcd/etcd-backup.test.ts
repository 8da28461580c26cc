import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { NotMemberError } from '../../../kubernetes/etcd/errors.ts';
import { backupOf } from '../../../kubernetes/etcd/server/backup.ts';
import { backupOfState } from '../../../kubernetes/etcd/testing/backup.ts';
import { startCluster } from '../../../kubernetes/etcd/testing/cluster.ts';
import type { WorkerCluster } from '../../browser/worker-cluster.ts';
import { controlPlaneNodes, kubeadmConfig } from '../../config/config.ts';
import { filesBlob } from '../../static-control-plane/installed.ts';
import { backupAtRevision, restoreMembers } from './etcd-backup.ts';

test('a sandbox file of format 10 keeps removed members out until they are added, and a fork has all members', async () => {
  const config = kubeadmConfig({ controlPlanes: 3 });
  const single = await startCluster({ count: 1 });
  const backup = backupOfState(single.member('etcd-1').server.backend.state);

  const fork = createMemoryDisks();
  await restoreMembers(backup, config, fork.open);
  expect(await fork.open('etcd-3').list()).toContain('member');

  const c = await startCluster();
  for (const name of c.names) {
    c.kill(name);
    c.wipe(name);
  }
  const nodes = Object.fromEntries(controlPlaneNodes(config).map(({ name }) => [name, { [filesBlob]: 'CA' }]));
  await restoreMembers(backup, config, c.disk, nodes);
  const members = c.names.map((name) => ({ name, client: `${name}:2379` }));
  await c.simulation.finish(
    Promise.all(c.names.map((name) => c.start(name, { initialCluster: { members, state: 'new' } }))),
  );
  expect(await c.simulation.finish(c.member('etcd-2').failed)).toBeInstanceOf(NotMemberError);

  await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-2:2380'], isLearner: true }, 'etcd-1');
  for (let starts = 0; starts < 2; starts++) {
    c.kill('etcd-2');
    await c.simulation.finish(
      c.start('etcd-2', { initialCluster: { members: members.slice(0, 2), state: 'existing' } }),
    );
    await c.until(
      () => c.member('etcd-2').inspect().leader !== '' && c.member('etcd-2').inspect().learners.length === 1,
    );
  }
});

test('a fork comes from a member that has its revision, and is refused if that is ambiguous', async () => {
  const backupFrom = (value: string) =>
    backupOf(9, [{ key: 'from', value, createRevision: 2, modRevision: 2, version: 1, lease: '0' }], []);
  const clusterOf = (members: Record<string, object>, end?: number) =>
    ({
      config: {},
      processes: () => Object.keys(members).map((name) => ({ name, role: 'etcd', state: 'running' })),
      inspect: async (name: string) => members[name],
      fetchEtcd: async (member: string) => {
        const blob = btoa(backupFrom(member).slice(0, end));
        return new Response(`${JSON.stringify({ result: { blob } })}\n`);
      },
    }) as unknown as WorkerCluster;
  const a = { clusterId: '1', voters: ['a', 'b'], revision: 5 };
  const b = { ...a, revision: 9 };
  expect(await backupAtRevision(clusterOf({ a, b }), 9)).toBe(backupFrom('b'));
  await expect(backupAtRevision(clusterOf({ a }), 9)).rejects.toThrow('no running etcd member has revision 9');
  await expect(backupAtRevision(clusterOf({ b }, -9), 9)).rejects.toThrow('damaged or incomplete');
  for (const c of [
    { ...b, clusterId: '2' },
    { ...b, voters: ['c'] },
  ])
    await expect(backupAtRevision(clusterOf({ b, c }), 9)).rejects.toThrow('several etcd clusters');
});
