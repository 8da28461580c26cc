// Data stored by earlier versions opens intact: test/fixtures/format-*.

import { nodeHost } from '../../../src/cluster/in-process/node-host.ts';
import 'fake-indexeddb/auto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { openDB } from 'idb';
import { unpackTar } from 'modern-tar';
import { expect, onTestFinished, test } from 'vitest';
import { openIndexedDbDisk } from '../../../src/base/env/worker/indexeddb-disk.ts';
import { startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { startInProcessCluster } from '../../../src/cluster/in-process/in-process-cluster.ts';
import { expectHarbour } from '../support/stored-objects.ts';

const fixture = (name: string) => brotliDecompressSync(readFileSync(join('test/fixtures/format-1', name)));

test('a data directory of format 1', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'drydock-format-1-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }));
  for (const { header, data } of await unpackTar(fixture('data-directory.tar.br'))) {
    const path = join(dataDir, header.name);
    if (header.type === 'directory') mkdirSync(path, { recursive: true });
    else {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, data as Uint8Array);
    }
  }
  const { adminToken } = JSON.parse(readFileSync(join(dataDir, 'pki.json'), 'utf8')) as { adminToken: string };
  const options = {
    port: 0,
    bindAddress: '127.0.0.1',
    kubeconfigOut: undefined,
    tokenAuthFile: undefined,
    etcdServers: [],
    dataDir,
    hollowNodes: 0,
    controllers: false,
    authorizationMode: 'RBAC',
  } as const;
  // the second time it opens what this version wrote over it
  for (const [replicas, next] of [
    [3, 4],
    [4, 5],
  ] as const) {
    const cluster = await startHeadless({ ...options, etcdServers: [] });
    try {
      // Existing kubeconfigs stay valid.
      const headers = { authorization: `Bearer ${adminToken}` };
      await expectHarbour(
        (path, init) =>
          cluster.handle(
            new Request(`https://127.0.0.1${path}`, { ...init, headers: { ...headers, ...init?.headers } }),
          ),
        replicas,
        next,
      );
    } finally {
      await cluster.stop();
    }
  }
});

/** A browser's databases as the fixture has them: entries by store, bytes in base64. */
interface Profile {
  databases: { name: string; version: number; stores: Record<string, [IDBValidKey, unknown][]> }[];
}

async function restoreProfile({ databases }: Profile): Promise<void> {
  for (const { name, version, stores } of databases) {
    const database = await openDB(name, version, {
      upgrade: (opened) => {
        for (const store of Object.keys(stores)) opened.createObjectStore(store);
      },
    });
    for (const [store, entries] of Object.entries(stores)) {
      const tx = database.transaction(store, 'readwrite');
      for (const [key, value] of entries) {
        const { bytes } = value as { bytes?: string };
        void tx.store.put(bytes === undefined ? value : new Uint8Array(Buffer.from(bytes, 'base64')), key);
      }
      await tx.done;
    }
    database.close();
  }
}

test("a browser profile's databases of format 1", async () => {
  await restoreProfile(JSON.parse(fixture('browser-profile.json.br').toString()) as Profile);
  const cluster = startInProcessCluster({
    host: nodeHost({ openDisk: (name) => openIndexedDbDisk(`drydock/drydock/${name}`) }),
  });
  try {
    await expect
      .poll(
        () =>
          cluster.fetch('/readyz').then(
            ({ ok }) => ok,
            () => false,
          ),
        { timeout: 60_000 },
      )
      .toBe(true);
    await expectHarbour(cluster.fetch, 3, 4);
  } finally {
    await cluster.stop();
  }
});
