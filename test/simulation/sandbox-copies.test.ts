// The law of copies: whatever can be read or recovered in a sandbox can be in its file, duplicate or backup.

import { afterEach, expect, test, vi } from 'vitest';
import { randomInt, seededRandom } from '../../src/base/env/random.ts';
import { kubeadmConfig } from '../../src/cluster/config/config.ts';
import { backupAtRevision } from '../../src/cluster/storage/etcd/etcd-backup.ts';
import { takeStep } from './copies/history.ts';
import { configMapsOf, observe, waitForBoot } from './copies/observe.ts';
import { copyKinds, World } from './copies/world.ts';
import { seedCount } from './seed-count.ts';

const timeout = 600_000;
const stepCount = 7;
const preset = (controlPlanes: number) => kubeadmConfig({ controlPlanes, workers: 0 });

afterEach(() => void vi.unstubAllGlobals());

test('a file has the objects that kubectl shows beside a new cluster on the first node', { timeout }, async () => {
  const world = await World.start(preset(3), 1);
  const { c } = world;
  await c.sh("ssh controlplane 'kubeadm reset -f; kubeadm init'");
  // After another election, the new cluster's term is as high as the old one's.
  c.cluster.faults.kill('controlplane');
  c.cluster.faults.start('controlplane');
  await waitForBoot(c);
  expect(await configMapsOf(c)).toEqual(['homework']);
  await expect(backupAtRevision(world.asPageCluster(), 2), 'a fork').rejects.toThrow('several etcd clusters');
  const disks = await world.copy(world.disksNow(), 'file');
  await world.stop();

  const copy = await world.boot(disks);
  // As after a reload, kubectl may reach the API server of either cluster.
  copy.cluster.faults.kill('controlplane');
  await waitForBoot(copy);
  expect(await configMapsOf(copy).finally(copy.stop)).toEqual(['homework']);
});

test.each([
  ['kubeadm reset', 'kubeadm reset -f'],
  ['a mistyped --data-dir', 'sed -i s#-dir=/var/lib/etcd#-dir=/var/lib/ectd# /etc/kubernetes/manifests/etcd.yaml'],
])('after %s, the objects can be recovered from a file', { timeout }, async (_, command) => {
  const world = await World.start(preset(1), 1);
  await world.c.ok(`ssh controlplane ${command}; sleep 10`);
  const disks = await world.copy(world.disksNow(), 'file');
  await world.stop();
  const { readable, recovered } = await observe(await world.boot(disks));
  expect(readable.configMaps ?? []).toEqual([]);
  expect(recovered.configMaps).toEqual(['homework']);
});

const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: seedCount(2) }, (_, at) => firstSeed + at);

test.each(seeds)('a copy is as good as its original after the history of seed %i', { timeout }, async (seed) => {
  const random = seededRandom(seed);
  const world = await World.start(preset(randomInt(random, 3) === 0 ? 1 : 3), seed);
  const history: string[] = [];
  for (let step = 1; step < stepCount; step++) await takeStep(world.c, random, history);
  // The running sandbox is copied in the middle of the last step.
  const [running] = await Promise.all([
    world.c.sleep(randomInt(random, 3000)).then(() => world.disksNow()),
    takeStep(world.c, random, history),
  ]);
  const whileRunning = { original: running, copy: await world.copy(running, copyKinds[seed % 3]!) };
  await world.stop();
  const stopped = world.disksNow();
  const whileStopped = { original: stopped, copy: await world.copy(stopped, copyKinds[(seed + 1) % 3]!) };

  const message = history.join('; ');
  for (const { original, copy } of [whileRunning, whileStopped])
    expect(await world.checksums(copy), message).toEqual(await world.checksums(original));
  const { original, copy } = seed % 2 === 0 ? whileRunning : whileStopped;
  const expected = await observe(await world.boot(original));
  expect(await observe(await world.boot(copy)), message).toEqual(expected);
});
