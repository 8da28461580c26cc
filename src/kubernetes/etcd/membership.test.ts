import { expect, test } from 'vitest';
import type { Json } from '../../base/env/env.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { NotMemberError } from './errors.ts';
import { membersIn } from './server/backup.ts';
import { planRecovery, readMemberState } from './server/recovery.ts';
import { activeBlob } from './server/storage.ts';
import { backupOfState } from './testing/backup.ts';
import { b64, startCluster, type TestCluster, unb64 } from './testing/cluster.ts';

const newMember = { name: 'etcd-4', client: 'etcd-4:2379' };

test('the JSON API adds a learner, promotes it and removes a voter', async () => {
  const c = await startCluster({ seed: 11 });
  const members = [...c.names.map((name) => ({ name, client: `${name}:2379` })), newMember];
  await c.call('/v3/kv/put', { key: b64('a'), value: b64('1') });

  const added = await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-4:2380'], isLearner: true });
  const { member } = added.body as { member: { ID: string; isLearner: boolean; peerURLs: string[] } };
  expect(member).toEqual({ ID: member.ID, peerURLs: ['http://etcd-4:2380'], isLearner: true });
  expect((await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-4:2380'] })).body['message']).toBe(
    'etcdserver: Peer URLs already exists',
  );
  expect((await c.call('/v3/cluster/member/add', { peerURLs: ['http://x:1'], isLearner: true })).body['message']).toBe(
    'etcdserver: too many learner members in cluster',
  );
  // it does not run yet, so it cannot be up to date
  expect((await c.call('/v3/cluster/member/promote', { ID: member.ID })).body['message']).toBe(
    'etcdserver: can only promote a learner member which is in sync with leader',
  );

  await c.simulation.finish(c.start('etcd-4', { members }));
  await c.until(() => c.member('etcd-4').inspect().revision === 2);
  // It uses the ID from `member add`, and stays a learner until an operator promotes it.
  await c.simulation.run(5000);
  expect(c.member('etcd-4').inspect()).toMatchObject({ id: member.ID, role: 'follower', learners: ['etcd-4'] });
  const refused = await c.call('/v3/kv/range', { key: b64('a') }, 'etcd-4');
  expect(refused.body['message']).toBe('etcdserver: rpc not supported for learner');
  const local = await c.call('/v3/kv/range', { key: b64('a'), serializable: true }, 'etcd-4');
  expect(unb64((local.body['kvs'] as { value: string }[])[0]?.value)).toBe('1');

  const promoted = await c.call('/v3/cluster/member/promote', { ID: member.ID });
  expect(promoted.status).toBe(200);
  expect((promoted.body['members'] as object[]).length).toBe(4);
  expect(c.member(c.leader()).inspect().voters.length).toBe(4);
  await c.simulation.run(500);
  expect((await c.call('/v3/cluster/member/promote', { ID: member.ID })).body['message']).toBe(
    'etcdserver: can only promote a learner member',
  );

  const victim = c.names.find((name) => name !== c.leader()) as string;
  const { id } = c.member(victim).inspect();
  const removed = await c.call('/v3/cluster/member/remove', { ID: id });
  expect((removed.body['members'] as { name: string }[]).map(({ name }) => name).sort()).toEqual(
    [...c.names.filter((name) => name !== victim), 'etcd-4'].sort(),
  );
  c.kill(victim);
  expect((await c.call('/v3/kv/put', { key: b64('a'), value: b64('2') })).status).toBe(200);
  expect((await c.call('/v3/cluster/member/remove', { ID: id })).body['message']).toBe('etcdserver: member not found');
});

test('rejects a removal that would lose quorum', async () => {
  const c = await startCluster({ seed: 12 });
  const [one, two] = c.names.filter((name) => name !== c.leader()) as [string, string];
  c.kill(one);
  // Wait for the leader to mark it inactive.
  await c.simulation.run(3000);
  const { id } = c.member(two).inspect();
  const response = await c.call('/v3/cluster/member/remove', { ID: id });
  expect(response.body).toMatchObject({ code: 14, message: 'etcdserver: unhealthy cluster' });
  expect((await c.call('/v3/cluster/member/remove', { ID: c.member(one).inspect().id })).status).toBe(200);
});

test('transfers leadership', async () => {
  const c = await startCluster({ seed: 13 });
  const successor = c.names.find((name) => name !== c.leader()) as string;
  const { id } = c.member(successor).inspect();
  expect((await c.call('/v3/maintenance/transfer-leadership', { targetID: id })).status).toBe(200);
  expect(c.leader()).toBe(successor);
});

test('a member with a corrupt WAL moves it aside and rejoins with a new ID', async () => {
  let damaged = '';
  const { CorruptLogError } = await import('../../base/env/disk.ts');
  const c = await startCluster({
    seed: 14,
    wrap: (name, disk) => ({
      ...disk,
      get: (blob) => disk.get(blob),
      put: (blob, value) => disk.put(blob, value),
      delete: (blob) => disk.delete(blob),
      list: () => disk.list(),
      wipe: () => Promise.reject(new Error('damaged data must not be deleted')),
      setAside: () => {
        damaged = '';
        return disk.setAside();
      },
      openLog: async (log) => {
        const opened = await disk.openLog(log);
        const read = () => (damaged === name ? Promise.reject(new CorruptLogError(log, 'damaged')) : opened.read());
        return { ...opened, read };
      },
    }),
  });
  for (let i = 0; i < 10; i++) await c.simulation.finish(c.client.put(`k${i}`, 'v'));
  const victim = c.names.find((name) => name !== c.leader()) as string;
  const { id } = c.member(victim).inspect();
  c.kill(victim);
  damaged = victim;
  await c.simulation.finish(c.start(victim));
  await c.until(() => c.member(victim).inspect().voters.includes(victim) && c.member(victim).inspect().revision === 11);
  const view = c.member(victim).inspect();
  expect(view.id).not.toBe(id);
  expect(view.voters.length).toBe(3);
});

test('any member rejects an addition while a voter is unavailable', async () => {
  const c = await startCluster({ seed: 15 });
  await c.simulation.run(500);
  const [dead, other] = c.names.filter((name) => name !== c.leader()) as [string, string];
  c.kill(dead);
  await c.simulation.run(3000);
  // Two members are up, and four would need a quorum of three. Even learners are rejected.
  for (const name of [c.leader(), other])
    for (const isLearner of [false, true]) {
      const added = await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-4:2380'], isLearner }, name);
      expect(added.body).toMatchObject({ code: 14, message: 'etcdserver: unhealthy cluster' });
    }
  await c.simulation.finish(c.start(dead));
  await c.simulation.run(1000);
  const first = await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-4:2380'] }, other);
  expect(first.status).toBe(200);
  // The fourth voter has not started, so the cluster is unhealthy again.
  const refused = await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-5:2380'], isLearner: true }, other);
  expect(refused.body).toMatchObject({ code: 14, message: 'etcdserver: unhealthy cluster' });
  const { ID } = first.body['member'] as { ID: string };
  expect((await c.call('/v3/cluster/member/remove', { ID }, other)).status).toBe(200);
  expect((await c.call('/v3/cluster/member/list', {}, other)).body['members']).toHaveLength(3);
});

test('an unstarted third member blocks other membership changes', async () => {
  const c = await startCluster({ seed: 18, count: 2 });
  await c.simulation.run(1000);
  const change = (what: string, body: { [key: string]: Json }) => c.call(`/v3/cluster/member/${what}`, body);
  const { status, body } = await change('add', { peerURLs: ['http://etcd-3:2380'] });
  expect(status).toBe(200);
  const notEnough = { code: 2, message: 'etcdserver: re-configuration failed due to not enough started members' };
  expect((await change('add', { peerURLs: ['http://etcd-4:2380'] })).body).toMatchObject(notEnough);
  for (const name of c.names) {
    const { id } = c.member(name).inspect();
    expect((await change('remove', { ID: id })).body).toMatchObject(notEnough);
  }
  expect((await c.call('/v3/kv/put', { key: b64('a') })).status).toBe(200);
  expect((await change('remove', { ID: (body['member'] as { ID: string }).ID })).status).toBe(200);
});

test('updates peer URLs, and rejects unknown member IDs', async () => {
  const c = await startCluster({ seed: 16 });
  const { id } = c.member('etcd-2').inspect();
  const peerURLs = ['http://elsewhere:2380'];
  expect((await c.call('/v3/cluster/member/update', { ID: id, peerURLs })).status).toBe(200);
  await c.simulation.run(500);
  for (const name of c.names) {
    const members = (await c.call('/v3/cluster/member/list', {}, name)).body['members'] as {
      ID: string;
      peerURLs: string[];
    }[];
    expect(members.find(({ ID }) => ID === id)?.peerURLs).toEqual(peerURLs);
  }
  const missing = { code: 5, message: 'etcdserver: member not found' };
  for (const call of ['remove', 'promote', 'update'])
    expect((await c.call(`/v3/cluster/member/${call}`, { ID: '77', peerURLs })).body).toMatchObject(missing);
  expect((await c.call('/v3/maintenance/transfer-leadership', { targetID: '77' })).body['message']).toBe(
    'etcdserver: bad leader transferee',
  );
  const follower = c.names.find((name) => name !== c.leader()) as string;
  expect((await c.call('/v3/maintenance/transfer-leadership', { targetID: id }, follower)).body['message']).toBe(
    'etcdserver: not leader',
  );
});

test('a removed leader exits, and the others elect a new one', async () => {
  const c = await startCluster({ seed: 17 });
  await c.simulation.run(500);
  const old = c.leader();
  const { id } = c.member(old).inspect();
  const rest = c.names.filter((name) => name !== old);
  expect((await c.call('/v3/cluster/member/remove', { ID: id }, rest[0])).status).toBe(200);
  await c.until(() => rest.some((name) => c.member(name).inspect().role === 'leader'));
  expect(await c.simulation.finish(c.member(old).failed)).toBeInstanceOf(NotMemberError);
  for (const name of rest) {
    expect((await c.call('/v3/kv/put', { key: b64('a'), value: b64(name) }, name)).status).toBe(200);
    expect([...c.member(name).inspect().voters].sort()).toEqual(rest);
  }
});

test('a learner can be promoted across a leader change', async () => {
  const c = await startCluster({ seed: 18 });
  const members = [...c.names.map((name) => ({ name, client: `${name}:2379` })), newMember];
  await c.call('/v3/kv/put', { key: b64('a'), value: b64('1') });
  const added = await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-4:2380'], isLearner: true });
  const { ID } = added.body['member'] as { ID: string };
  await c.simulation.finish(c.start('etcd-4', { members }));
  await c.until(() => c.member('etcd-4').inspect().revision === 2);
  await c.simulation.run(1000);
  const old = c.leader();
  const rest = c.names.filter((name) => name !== old);
  c.kill(old);
  // The request waits for the next leader, which may not know the learner's progress yet.
  const promote = async () => (await c.call('/v3/cluster/member/promote', { ID }, rest[0])).status;
  const first = await promote();
  await c.simulation.run(500);
  expect([first, await promote()].sort()).toEqual([200, 412]);
  await c.simulation.run(1000);
  expect([...c.member(rest[1] as string).inspect().voters].sort()).toEqual([...c.names, 'etcd-4'].sort());
  expect((await c.call('/v3/kv/range', { key: b64('a') }, 'etcd-4')).status).toBe(200);
});

test('a voter that is added to a cluster of one restores the quorum by starting', async () => {
  const c = await startCluster({ count: 1 });
  await c.call('/v3/cluster/member/add', { peerURLs: ['http://etcd-4:2380'] });
  await c.simulation.run(3000);
  expect(c.leader).toThrow('nobody leads');
  await c.start('etcd-4', { members: [{ name: 'etcd-1', client: 'etcd-1:2379' }, newMember] });
  await c.simulation.run(5000);
  const { members } = (await c.call('/v3/cluster/member/list', {})).body;
  expect((members as { name: string }[]).map(({ name }) => name).sort()).toEqual(['etcd-1', 'etcd-4']);
});

test('of two changes at once, the second is dropped and times out', async () => {
  const c = await startCluster({ count: 5 });
  await c.simulation.run(1000);
  const removals = c.names
    .filter((name) => name !== c.leader())
    .slice(0, 2)
    .map((name) => c.send('/v3/cluster/member/remove', { ID: c.member(name).inspect().id }));
  const [first, second] = await c.simulation.finish(Promise.all(removals));
  expect([first?.status, second?.body['message']]).toEqual([200, 'etcdserver: request timed out']);
  expect(c.member(c.leader()).inspect().voters).toHaveLength(4);
});

test('a new member catches up by snapshot at its updated URL, and the membership survives a restart', async () => {
  const c = await startCluster({ config: { snapshotBytes: 2000 } });
  const members = [...c.names.map((name) => ({ name, client: `${name}:2379` })), newMember];
  await c.simulation.run(1000);
  await c.call('/v3/cluster/member/remove', { ID: c.member('etcd-3').inspect().id });
  await c.simulation.run(5000);
  const added = await c.call('/v3/cluster/member/add', { peerURLs: ['http://typo:2380'], isLearner: true });
  await c.call('/v3/cluster/member/update', { ...(added.body['member'] as object), peerURLs: ['http://etcd-4:2380'] });
  for (let i = 0; i < 50; i++) await c.call('/v3/kv/put', { key: b64(`${i}`), value: b64('v'.repeat(100)) });
  const restart = async (names: string[]) => {
    for (const name of names) c.kill(name);
    await c.simulation.finish(Promise.all(names.map((name) => c.start(name, { members }))));
    await c.simulation.run(10_000);
  };
  await restart([...c.names]);
  await restart(['etcd-4']);
  expect(c.member('etcd-4').inspect().firstIndex).toBeGreaterThan(1);
  await restart([...c.names, 'etcd-4']);
  for (const name of ['etcd-1', 'etcd-2', 'etcd-4'])
    expect(c.member(name).inspect()).toMatchObject({ keys: 50, learners: ['etcd-4'] });
  expect(c.member('etcd-3').inspect().role).toBe('stopped');
  const refused = await c.call('/v3/kv/put', { key: b64('a') }, 'etcd-4');
  expect(refused.body['message']).toBe('etcdserver: rpc not supported for learner');
});

test('a backup names those that are members', async () => {
  const c = await startCluster();
  await c.simulation.run(1000);
  await c.call('/v3/cluster/member/remove', { ID: c.member('etcd-3').inspect().id });
  await c.simulation.run(5000);
  const processes = c.names.map((name) => ({ name }));
  expect(membersIn(backupOfState(c.member('etcd-1').server.backend.state), processes)).toEqual(processes.slice(0, 2));
});

const disksOf = (c: TestCluster) => new Map(c.names.map((name) => [name, c.disk(name)]));

/** Stops all members, and starts them after a recovery. */
async function recover(c: TestCluster, start: readonly string[]) {
  for (const name of c.names) c.kill(name);
  await (await planRecovery(disksOf(c))).apply();
  await c.simulation.finish(Promise.all(start.map((name) => c.start(name))));
  await c.simulation.run(15_000);
}

test('members that were removed neither found a cluster nor return after a recovery', async () => {
  const c = await startCluster();
  for (const name of ['etcd-3', 'etcd-2']) {
    await c.simulation.run(5000);
    await c.call('/v3/cluster/member/remove', { ID: c.member(name).inspect().id });
  }
  await c.simulation.run(5000);
  await recover(c, ['etcd-2', 'etcd-3']);
  expect(c.leader).toThrow('nobody leads');
  await recover(c, c.names);
  expect(c.member(c.leader()).inspect().voters).toEqual(['etcd-1']);
});

test.each([
  ['forced', false, 'new-1'],
  ['forced', true, 'new-1'],
  ['founded', false, 'old-1 old-2 old-3'],
  ['founded', true, 'new-1 new-2 new-3 new-4 new-5'],
])(
  'a recovery does not merge the log of a %s cluster with that of another (%#)',
  async (how, isOnlyActive, recovered) => {
    const c = await startCluster();
    const put = (key: string) => c.call('/v3/kv/put', { key: b64(key) });
    c.kill('etcd-1');
    for (const key of ['old-1', 'old-2', 'old-3']) {
      for (const name of ['etcd-2', 'etcd-3']) c.kill(name);
      await c.simulation.finish(Promise.all([c.start('etcd-2'), c.start('etcd-3')]));
      await c.simulation.run(5000);
      await put(key);
    }
    for (const name of c.names) c.kill(name);
    if (how === 'founded') c.wipe('etcd-1');
    const initialCluster = { members: [{ name: 'etcd-1', client: 'etcd-1:2379' }], state: 'new' as const };
    for (const key of ['new-1', 'new-2', 'new-3', 'new-4', 'new-5']) {
      await c.simulation.finish(
        c.start('etcd-1', { initialCluster, forceNewCluster: how === 'forced' && key === 'new-1' }),
      );
      await c.simulation.run(3000);
      await put(key);
      c.kill('etcd-1');
      if (how === 'forced') break;
    }
    // The other two have had no leader for an hour.
    if (isOnlyActive)
      for (const name of c.names) await c.disk(name).put(activeBlob, toBytes(name === 'etcd-1' ? '3600000' : '1'));
    await (await planRecovery(disksOf(c))).apply();
    const member = how === 'forced' || isOnlyActive ? 'etcd-1' : 'etcd-2';
    const backup = backupOfState(await readMemberState(c.disk(member)));
    expect(backup.match(/(old|new)-\d/g)?.join(' ')).toBe(recovered);
  },
);
