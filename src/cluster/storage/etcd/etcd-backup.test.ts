import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../../env/simulated/memory-disk.ts';
import { NotMemberError } from '../../../etcd/errors.ts';
import { offlineBackup } from '../../../etcd/server/recovery.ts';
import { startCluster } from '../../../etcd/testing/cluster.ts';
import { controlPlaneNodes, kubeadmConfig } from '../../config/config.ts';
import { filesBlob } from '../../kubeadm/installed.ts';
import { restoreMembers } from './etcd-backup.ts';

test('a sandbox file keeps removed members out until they are added, and a fork has all members', async () => {
  const config = kubeadmConfig({ controlPlanes: 3 });
  const single = await startCluster({ count: 1 });
  single.kill('etcd-1');
  const backup = await offlineBackup(new Map([['etcd-1', single.disk('etcd-1')]]));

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
