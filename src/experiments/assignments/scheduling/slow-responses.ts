// A node that the program has examined is cordoned while the program waits for a list, a pod or an earlier binding.

import type { Case } from './driver.ts';

const small = { cpu: 100, memory: 128 };
const responseMs = 5000;
/** Longer than a binding takes to reach the API server. */
const inFlightMs = 50;

export const cordonDuringResponse: Case = async (driver) => {
  const { world, cell } = driver;
  const node = driver.node({});
  driver.closeOtherNodes();
  await driver.round(() => cell.createPod('db', small));

  let lastBinding = 0;
  let maintenance: Promise<void> | undefined;
  async function cordonForAWhile(): Promise<void> {
    do await world.sleep(1000);
    while (world.elapsed() - lastBinding < inFlightMs);
    cell.update(node, { cordoned: true });
    await world.sleep(2 * responseMs);
    cell.update(node, { cordoned: false });
  }
  const { delayResponse } = world.replicas;
  world.replicas.delayResponse = (replica, method, url) => {
    if (url.includes('/binding')) lastBinding = world.elapsed();
    const delay = delayResponse?.(replica, method, url);
    if (delay) maintenance = cordonForAWhile();
    return delay;
  };

  for (const [i, at] of [/GET pods$/, /GET pods\//, /binding/].entries())
    await driver.round(async () => {
      await Promise.all(['api', 'frontend'].map((app) => cell.createPod(`${app}-${i + 1}`, small)));
      world.faults.nextPhase([{ kind: 'slow responses', at, ms: responseMs }]);
      await driver.untilScheduled();
      world.faults.stop();
      await maintenance;
    });
};
