import { expect, test } from 'vitest';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { packSandbox, unpackSandbox } from '../../cluster/sandbox/sandbox-file.ts';
import type { SandboxRecipe } from '../../cluster/sandbox/sandbox-recipe.ts';
import { contentsOf, omissionsOf } from './contents.ts';
import { linkTo, sandboxIn } from './link.ts';
import { readOffer } from './offer.ts';

const manifests = `apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Secret, metadata: {name: key}}
- apiVersion: batch/v1
  kind: CronJob
  metadata: {name: tick}
  spec: {jobTemplate: {spec: {template: {spec: {containers: [{name: a, image: "busybox:1.36"}]}}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {initContainers: [{name: b, image: alpine}], containers: [{name: a, image: nginx}]}}
`;
const recipe: SandboxRecipe = {
  note: 'größe 🌊',
  config: defaultClusterConfig,
  files: { 'web.yaml': 'a: 1' },
  manifests,
  faults: { killed: ['etcd-1'], cuts: [{ a: '*', b: 'node-2' }] },
};

test('a link carries a sandbox in its fragment', async () => {
  const link = await linkTo(await packSandbox(recipe), 'http://localhost:4173/?show=picture#old');
  expect(link).toMatch(/^http:\/\/localhost:4173\/\?show=picture#sandbox=[\w-]+$/);
  expect(await unpackSandbox(sandboxIn(new URL(link).hash)!)).toEqual(recipe);
  expect(sandboxIn('#elsewhere')).toBeUndefined();
  expect(() => sandboxIn('#sandbox=a%20b')).toThrow('The link is damaged');
  await expect(unpackSandbox(sandboxIn(new URL(link).hash.slice(0, -40))!)).rejects.toThrow(/damaged/);
});

test('describes what a sandbox will do, including the contents of lists and templates', () => {
  expect(contentsOf(recipe)).toEqual([
    'It starts an empty cluster with 3 etcd members and 2 nodes.',
    'It has 1 file: web.yaml.',
    'It creates 3 objects: Secret key, CronJob tick and Pod web.',
    'Then it kills etcd-1 and disconnects node-2 from the network.',
    'It runs containers in this page from the images alpine, busybox:1.36 and nginx.',
  ]);
});

test('a sandbox is named after its note, its file or its first workload', async () => {
  const [noted, plain] = [await packSandbox(recipe), await packSandbox({ ...recipe, note: ' ' })];
  expect((await readOffer(noted, 'link')).title).toBe('größe 🌊');
  expect((await readOffer(new File([plain], 'week 3.sandbox'), 'file')).title).toBe('week 3');
  expect((await readOffer(plain, 'link')).title).toBe('Shared CronJob tick');
});

test('a link with deeply nested YAML is refused', () => {
  expect(() => contentsOf({ ...recipe, manifests: '['.repeat(2e6) })).toThrow('exceeded max depth');
});

test('links, older files and forks list the data that they lack', () => {
  const old = { now: 0, kept: {}, store: '' };
  const lacks = (...args: Parameters<typeof omissionsOf>) =>
    omissionsOf(...args)
      .join()
      .match(/PersistentVolumes|Files on nodes|Images|etcd data directory/g);
  expect(lacks(recipe, 'link')).toEqual(['PersistentVolumes', 'Files on nodes', 'etcd data directory', 'Images']);
  expect(lacks(old, 'file')).toEqual(['PersistentVolumes', 'Files on nodes', 'etcd data directory', 'Images']);
  expect(lacks(old, 'fork')).toEqual(['PersistentVolumes', 'Files on nodes', 'etcd data directory']);
  expect(
    lacks({ now: 0, kept: {}, processDisks: new Map(), data: { disks: [], blobs: [], images: [] } }, 'file'),
  ).toBeNull();
});
