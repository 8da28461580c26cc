import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { FileStore } from './file-store.ts';
import { maxFileBytes } from './node-files.ts';

const manifests = '/etc/kubernetes/manifests';
const newEnv = () => ({ disk: createMemoryDisks().open('node-1'), clock: { now: () => 0, after: () => () => {} } });

test('converts the static pods of earlier releases once', async () => {
  const env = newEnv();
  await env.disk.put(manifests, toBytes(JSON.stringify({ 'a.yaml': 'a', 'b.yaml': 'b' })));
  await new FileStore(env).remove(`${manifests}/a.yaml`);
  const reopened = new FileStore(env);
  expect(await reopened.list(manifests)).toHaveLength(1);
  expect(await reopened.read(`${manifests}/b.yaml`)).toEqual(toBytes('b'));
});

test('a node that is only watched writes nothing to its disk', async () => {
  const env = newEnv();
  await new FileStore(env).watch(manifests, new AbortController().signal, () => {});
  expect(await env.disk.list()).toEqual([]);
});

test('a refused write changes nothing', async () => {
  const env = newEnv();
  const store = new FileStore(env);
  await store.write('/opt/f', '', 0o600);
  await expect(store.write('/opt/f', new Uint8Array(maxFileBytes + 1))).rejects.toThrow('No space left');
  await expect(store.write('/opt/f/a/b', 'x')).rejects.toThrow('Not a directory');
  await expect(store.write('/opt', 'x')).rejects.toThrow('Is a directory');
  expect(await new FileStore(env).list('/opt', 9)).toMatchObject([{ type: 'file', size: 0, mode: 0o600 }]);
});
