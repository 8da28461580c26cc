// Stores the page's cluster in Debian's etcd, through the local server. Skipped if etcd is not installed.

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LocalNetwork } from '../../../src/base/env/node/local-network.ts';
import { createNodeEnv } from '../../../src/base/env/node/node-env.ts';
import { nullDisk } from '../../../src/base/env/null-disk.ts';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../../src/base/env/simulated/memory-disk.ts';
import { systemRandom } from '../../../src/base/env/system-random.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { type InvitedPage, openInvitedPage } from '../../../src/cli/bridge/testing/invited-page.ts';
import { defaultClusterConfig } from '../../../src/cluster/config/config.ts';
import type { ClusterPlan } from '../../../src/cluster/config/plan.ts';
import { startExternalEtcd } from '../../../src/cluster/processes/external-etcd.ts';
import { backupFrom, type EtcdAccess, openTarget } from '../../../src/cluster/storage/etcd/migrate-etcd.ts';
import { createEtcdClient } from '../../../src/kubernetes/etcd/client/index.ts';
import { startEtcdMember } from '../../../src/kubernetes/etcd/index.ts';
import { restoreBackup } from '../../../src/kubernetes/etcd/server/backup.ts';
import { startStandaloneEtcd } from '../../../src/kubernetes/etcd/standalone.ts';
import { hasRealEtcd, type RealEtcd, startRealEtcd } from '../../support/real-etcd.ts';

skipIf(!hasRealEtcd() && 'etcd is not installed').describe('a real etcd behind the page', () => {
  const clock = new ScaledClock();
  const network = new LocalNetwork();
  const disks = createMemoryDisks();
  const envOf = (name: string) => createNodeEnv(name, { network, clock, disk: nullDisk() });
  const own = startStandaloneEtcd({ clock, random: systemRandom });
  const source: EtcdAccess = {
    endpoints: ['http://etcd-1:2379'],
    fetch: (url, init) => own.handler(new Request(url, init)),
  };
  const all = { key: '/registry/', rangeEnd: '/registry0' };
  let etcd: RealEtcd;
  let page: InvitedPage;
  let pretender: Server;
  let version = '';

  beforeAll(async () => {
    etcd = await startRealEtcd();
    page = await openInvitedPage(clock, {});
    pretender = createServer((_, response) => response.end(version)).listen(0, '127.0.0.1');
    for (const name of ['zoë', 'ada', 'bob']) await own.client.put(`/registry/pods/${name}`, `{"name":"${name}"}`);
    await own.client.put('/registry/pods/bob', '{"again":true}');
    await own.client.put('history_notes', '[]');
    const { id } = await own.client.leaseGrant(3600);
    await own.client.put('/registry/events/one', '{}', { lease: id });
  });
  afterAll(async () => {
    await page?.close();
    await etcd?.stop();
    pretender?.close();
    clock.close();
  });

  /** The external etcd proxy of a cluster with this owner marker. */
  const line = (holder: string) => {
    const config = { ...defaultClusterConfig, etcd: { external: { endpoints: etcd.endpoints }, holder } };
    const plan: ClusterPlan = { config, credentials: [], localServer: page.server };
    return startExternalEtcd(envOf('etcd-1'), plan, () => {});
  };
  const refusal = (endpoint: string, holder = 'mine') =>
    openTarget(page.server, [endpoint], holder).then(
      () => 'taken',
      (error: Error) => error.message,
    );

  test('imports objects in revision order, serves and watches them, and exports them', async () => {
    const target = await openTarget(page.server, etcd.endpoints, 'mine');
    await target.fill(source);
    target.close();
    const running = await line('mine');
    const fetch = (url: string, init?: RequestInit) => network.for('kube-apiserver-1').fetch(url, init);
    const access = { endpoints: ['http://etcd-1:2379'], fetch };
    const client = createEtcdClient({ ...access, clock, random: systemRandom });
    const { kvs } = await client.range(all);
    const byAge = kvs.toSorted((a, b) => a.modRevision - b.modRevision);
    expect(byAge.map(({ key, value }) => [key, value])).toEqual([
      ['/registry/pods/zoë', '{"name":"zoë"}'],
      ['/registry/pods/ada', '{"name":"ada"}'],
      ['/registry/pods/bob', '{"again":true}'],
      ['/registry/events/one', '{}'],
    ]);

    const ending = new AbortController();
    const seen: string[] = [];
    const watching = (async () => {
      for await (const { events } of client.watch({ ...all, startRevision: 0 }, ending.signal)) {
        seen.push(...events.map(({ type, kv }) => `${type} ${kv.key}`));
        if (seen.length === 0) await client.put('/registry/pods/new', '{}');
      }
    })();
    await expect.poll(() => seen).toEqual(['put /registry/pods/new']);
    ending.abort();
    await watching;
    expect(await running.inspect?.()).toMatchObject({ role: 'leader', endpoint: etcd.endpoints[0] });

    const backup = await backupFrom(access);
    await running.stop();
    const members = [{ name: 'etcd-1', client: 'etcd-1:2379' }];
    await restoreBackup(disks.open('etcd-1'), backup, { name: 'etcd-1', members });
    network.takeDown('etcd-1');
    const env = createNodeEnv('etcd-1', { network, clock, disk: disks.open('etcd-1') });
    const member = await startEtcdMember(env, { name: 'etcd-1', members });
    const back = await createEtcdClient({ ...access, clock, random: systemRandom }).range(all);
    const plain = (pairs: typeof kvs) => pairs.map(({ key, value, modRevision }) => ({ key, value, modRevision }));
    expect(plain(back.kvs.filter(({ key }) => key !== '/registry/pods/new'))).toEqual(plain(kvs));
    expect(back.kvs.find(({ key }) => key === '/registry/events/one')?.lease).not.toBe('0');
    await member.stop();
  }, 120_000);

  test('reports its owning sandbox, and is rejected with a reason if it is not etcd or too old', async () => {
    const [endpoint = ''] = etcd.endpoints;
    expect(await refusal(endpoint)).toBe('taken');
    const seenByAnother = await openTarget(page.server, [endpoint], 'of another');
    expect(seenByAnother.holds).toBe('mine');
    seenByAnother.close();
    await expect(line('of another')).rejects.toThrow(`${endpoint} does not hold this sandbox any more`);
    const other = `http://127.0.0.1:${(pretender.address() as AddressInfo).port}`;
    expect(await refusal(other)).toBe(`${other} is not an etcd server`);
    version = '{"etcdserver":"3.3.27","etcdcluster":"3.3.0"}';
    expect(await refusal(other)).toBe(`${other} is etcd 3.3.27: 3.4 or newer is needed`);
    pretender.close();
    pretender.closeAllConnections();
    expect(await refusal(other)).toContain(`${other} is not responding: connect ECONNREFUSED`);
    const away = 'http://etcd.example:2379';
    expect(await refusal(away)).toBe(
      `the local server is not allowed to connect to ${away}: start it with --etcd-servers=${away}`,
    );
  }, 120_000);
});
