// Cases that test when a scheduler reserves a node's capacity, and when it releases it.

import type { ScriptedFault } from '../faults.ts';
import type { Case, Driver } from './driver.ts';

/** Any node has room for exactly one pod of this size. */
const large = { cpu: 2500, memory: 1024 };
const inZone = (zone: string) => ({ ...large, nodeSelector: { zone } });
const binding = /binding/;
/** Far longer than a program can sleep per pod and still meet the deadline. */
const stall: ScriptedFault = { kind: 'stale caches', at: /WATCH pods/, ms: 330_000 };

/** Two pods that the program has already seen compete for one place, and the faults hit the first binding. */
const contention =
  (...faults: ScriptedFault[]): Case =>
  async (driver) => {
    const { cell } = driver;
    const node = driver.node({ cordoned: true });
    driver.closeOtherNodes();
    await driver.round(async () => {
      for (const name of ['frontend', 'api']) await cell.createPod(name, large);
    });
    await driver.round(async () => {
      cell.update(node, { cordoned: false });
      await driver.untilScheduled();
    }, faults);
  };

/** Every binding of a pod fails until `resolve` has run. */
function whileBindingsFail(driver: Driver, name: string, zone: string, resolve?: () => Promise<void>): Promise<void> {
  const { world, cell } = driver;
  return driver.round(async () => {
    await cell.createPod(name, inZone(zone));
    await world.sleep(20_000);
    await resolve?.();
  }, [{ kind: 'failed requests', at: binding, times: Number.POSITIVE_INFINITY }]);
}

const failedBindings: Case = async (driver) => {
  const { world, cell } = driver;
  for (const zone of ['east', 'west', 'north']) driver.node({ labels: { zone } });
  await whileBindingsFail(driver, 'api', 'east');
  // The reservation of a deleted pod must neither remain nor pass to a new pod of the same name.
  await whileBindingsFail(driver, 'db-0', 'west', async () => {
    world.faults.nextPhase([
      { kind: 'failed requests', at: binding },
      { ...stall, ms: 5000 },
    ]);
    await driver.deletePod('db-0');
    await cell.createPod('db-0', inZone('north'));
    await cell.createPod('frontend', inZone('west'));
  });
};

/** Another scheduler binds a pod that the program has assumed on a different node. */
const boundElsewhere: Case = async (driver) => {
  const { cell } = driver;
  driver.node({ labels: { zone: 'east' } });
  const other = driver.node({ labels: { zone: 'east' }, cordoned: true });
  await whileBindingsFail(driver, 'api', 'east', () => driver.bind('api', other));
  cell.update(other, { cordoned: false });
  await driver.round(() => cell.createPod('frontend', inZone('east')));
};

const finishedPods: Case = async (driver) => {
  const { cell } = driver;
  const node = driver.node({ cordoned: true });
  driver.closeOtherNodes();
  await cell.createPod('cancelled', { ...large, finalizers: ['example.com/audit'] });
  await driver.deletePod('cancelled');
  await driver.round(() => cell.update(node, { cordoned: false }));
  await driver.round(() => cell.createPod('job-1', large));
  for (const [i, phase] of ['Succeeded', 'Failed'].entries())
    await driver.round(async () => {
      await cell.createPod(`job-${i + 2}`, large);
      await driver.world.sleep(1000);
      await driver.setPhase(`job-${i + 1}`, phase);
    });
};

export const reservationCases: Case[] = [
  contention(stall),
  contention(stall, { kind: 'lost responses', at: binding }),
  contention({ ...stall, ms: 90_000 }, { kind: 'slow responses', at: binding, ms: 45_000 }),
  contention({ kind: 'crashes', at: binding }),
  failedBindings,
  boundElsewhere,
  finishedPods,
];
