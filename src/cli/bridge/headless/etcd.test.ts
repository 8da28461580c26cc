import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nullDisk } from '../../../base/env/null-disk.ts';
import { poll } from '../../../base/lib/testing/poll.ts';
import { assembleCluster } from '../../../cluster/assembly/assemble.ts';
import { nodeHost } from '../../../cluster/in-process/node-host.ts';
import { apiServerProcess } from '../../../cluster/processes/kube-apiserver.ts';
import type { EtcdClient } from '../../../kubernetes/etcd/client/types.ts';
import { parseFlags } from '../../dispatch.ts';
import { readServeOptions } from '../../serve-flags.ts';
import { checkMemberCount, RaftStore } from './etcd.ts';
import { headlessConfig } from './plan.ts';
import { tuningFor } from './tuning.ts';

async function localEtcd(count: number, quotaBytes?: number) {
  const store = new RaftStore({ durable: false, member: { ...tuningFor({ hollowNodes: 0 }).etcd, quotaBytes } });
  let client!: EtcdClient;
  const keepClient = apiServerProcess(async (_, { etcd }) => {
    client = etcd;
    return { handle: async () => new Response(), decryptionFailure: () => undefined, stop: async () => {} };
  });
  const cluster = assembleCluster({
    config: headlessConfig(readServeOptions(parseFlags(['serve', `--etcd-members=${count}`]))),
    host: nodeHost(),
    store,
    components: { 'kube-apiserver': keepClient },
  });
  onTestFinished(() => cluster.stop());
  await store.start(cluster, nullDisk);
  await cluster.launch('kube-apiserver');
  return { cluster, client };
}

test('calls and watches fail over when any of three members dies', async () => {
  const { client, cluster } = await localEtcd(3);
  const stop = new AbortController();
  const seen: string[] = [];
  const follow = async () => {
    const request = { key: 'a', rangeEnd: 'b', startRevision: 1 };
    for await (const { events } of client.watch(request, stop.signal)) for (const { kv } of events) seen.push(kv.value);
  };
  // Writes fail while there is no leader.
  await poll(() => client.put('a', 'before'));
  cluster.faults.kill('etcd-1');
  const watching = poll(follow);
  await poll(() => client.put('a', 'after'));
  await expect.poll(() => seen).toContain('after');
  expect(seen[0]).toBe('before');
  expect((await client.range({ key: 'a' })).kvs[0]?.value).toBe('after');
  stop.abort();
  await watching;
});

test('rejects a directory with more members than requested', () => {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-store-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  expect(() => checkMemberCount(directory, 1)).not.toThrow();
  for (const name of ['etcd-1', 'etcd-2', 'etcd-3', 'kube-apiserver-1']) mkdirSync(join(directory, name));
  expect(() => checkMemberCount(directory, 1)).toThrow(
    `the data directory ${directory} holds an etcd cluster of 3 members: start it with --etcd-members=3`,
  );
  for (const count of [3, 5]) expect(() => checkMemberCount(directory, count)).not.toThrow();
});

test('enforces the configured quota', async () => {
  const { client } = await localEtcd(1, 100_000);
  await expect(client.put('k', 'x'.repeat(200_000))).rejects.toThrow('database space exceeded');
});
