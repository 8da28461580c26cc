// The scored cases: pods arrive in waves, and between them nodes are cordoned and pods deleted.

import { pick, shuffled } from '../../../base/env/random.ts';
import { pods } from '../../../kubernetes/client/index.ts';
import type { PodOptions } from '../cell.ts';
import { checkPacking } from './checker.ts';
import type { Case, Driver } from './driver.ts';

export const podCount = 30;
const firstWave = 18;
const podsPerGroup = 6;
/** The pause after each pod is drawn from these. */
const pausesMs = [1, 1, 300];

/**
 * Combines four CPU requests (1000m down to 250m) with four memory requests (256 to 2048 MiB). Every third pod needs an
 * SSD. Only the order varies by seed, so that the packing target is equally hard in every run.
 */
const workload: PodOptions[] = Array.from({ length: podCount }, (_, i) => ({
  cpu: 1000 - 250 * (i % 4),
  memory: 256 * 2 ** (Math.floor(i / 4) % 4),
  ...(i % 3 === 0 && { nodeSelector: { disk: 'ssd' } }),
}));

async function createWave({ world, cell }: Driver, wave: PodOptions[], beforeGroup?: () => void): Promise<void> {
  const existing = world.mirror.all(pods).length;
  for (const [i, options] of shuffled(world.random, wave).entries()) {
    if (i % podsPerGroup === 0) beforeGroup?.();
    await cell.createPod(`pod-${existing + i + 1}`, options);
    await world.sleep(pick(world.random, pausesMs));
  }
}

async function twoWaves(driver: Driver, second: PodOptions[]): Promise<void> {
  const { world, cell } = driver;
  const nextPhase = () => world.faults.nextPhase();
  await driver.round(() => createWave(driver, workload.slice(0, firstWave), nextPhase), 'random');
  checkPacking(world, cell);
  const emptiest = cell.emptiest();
  if (emptiest) cell.update(emptiest, { cordoned: true });
  await driver.round(() => createWave(driver, second, nextPhase), 'random');
}

/** Every pod fits on many nodes. */
export const plainWaves: Case = (driver) => twoWaves(driver, workload.slice(firstWave));

/** The GPU pods need both GPU nodes, one of which is cordoned at first. */
export const gpuWaves: Case = async (driver) => {
  const { world, cell } = driver;
  const labels = { gpu: 'true' };
  const [spare] = shuffled(world.random, [...cell.machines.values()])
    .slice(0, 2)
    .map((node, i) => cell.update(node, { labels: { ...node.labels, ...labels }, taints: ['gpu'], cordoned: i === 0 }));
  const gpu = { nodeSelector: labels, tolerates: ['gpu'] };
  await twoWaves(
    driver,
    workload.slice(firstWave).map((pod) => (pod.nodeSelector ? pod : { ...pod, ...gpu })),
  );
  await driver.round(async () => {
    const bound = shuffled(world.random, world.mirror.all(pods)).filter(({ spec }) => spec.nodeName);
    const podsToDelete = 4;
    for (const { metadata } of bound.slice(0, podsToDelete)) await driver.deletePod(metadata.name);
    if (spare) cell.update(spare, { cordoned: false });
  }, 'random');
};

/** A program spreads this wave if it avoids a node after a lost response, or forgets the nodes in use in a crash. */
export const waveWith =
  (kind: 'lost responses' | 'crashes'): Case =>
  async (driver) => {
    await driver.round(async () => {
      await createWave(driver, workload.slice(0, firstWave));
      await driver.untilScheduled();
    }, [{ kind, at: /binding/, times: 10 }]);
    checkPacking(driver.world, driver.cell);
  };
