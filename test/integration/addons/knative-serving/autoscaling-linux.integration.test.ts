// Autoscaling with real traffic on Linux nodes. KNATIVE_CYCLES=20 runs the long version.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { releaseOnly, skipIf } from '../../../../src/base/lib/testing/skip.ts';
import { noImage } from '../../../../src/nodes/machine/testing/image.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { configureAutoscaler, cycle, deploy, twoPerPod } from './autoscaling-support.ts';

const cycles = Number(process.env.KNATIVE_CYCLES ?? 2);
const skipReason = (!process.env.KNATIVE_CYCLES && releaseOnly) || noImage;

skipIf(skipReason).describe('autoscaling on Linux nodes', { timeout: 300_000 * cycles }, () => {
  let c: AddonCluster;
  beforeAll(async () => {
    c = await startAddonCluster({ addons: ['knative-serving'], nodes: 'linux' });
    await configureAutoscaler(c, { 'scale-to-zero-grace-period': '2s' });
  }, 600_000);
  afterAll(() => c?.stop());

  test('the autoscale-go tutorial scales out', async () => {
    const app = await deploy(c, 'autoscale-go', { target: '10' });
    // The default timeout of 20 s would make this a test of speed.
    const summary = await c.ok(`hey -z 30s -c 50 -t 0 "http://${app.host}?sleep=100&prime=10000&bloat=5"`);
    expect(summary.match(/\[\d+\](?=\s+\d+ responses)/g)).toEqual(['[200]']);
    await c.eventually(async () => (await app.report()).history.some(({ ready }) => ready > 1));
    await app.delete();
  });

  test('pausing and fast-forwarding do not change the measured load', async () => {
    const { clock } = c.cluster;
    const app = await deploy(c, 'clock', twoPerPod);
    const outcomes = await app.underLoad(
      4,
      async () => {
        await app.scaledTo(2);
        const start = clock.now();
        clock.setPaused(true);
        await c.sleep(3000);
        clock.setPaused(false);
        await clock.fastForward(20_000);
        const samples = (await app.report()).history.filter(({ time }) => time > start);
        expect(new Set(samples.map(({ desired }) => desired))).toEqual(new Set([2]));
      },
      10_000,
    );
    expect(outcomes).toEqual(['200']);
    await app.delete();
  });

  test(`no request fails in ${cycles} cycles between zero and three pods`, () => cycle(c, 'cycles', cycles));
});
