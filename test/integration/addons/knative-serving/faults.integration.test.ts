// Knative under overload and with failing components: every request ends, and the system converges.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { deploy, twoPerPod } from './autoscaling-support.ts';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 300_000 });

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: ['knative-serving'] });
});
afterAll(() => c?.stop());

const onePod = { 'min-scale': '1', 'max-scale': '1' };
const kill = (app: string) => c.ok(`kubectl -n knative-serving delete pod -l app=${app} --grace-period=1`);
const scale = (app: string, replicas: number) =>
  c.ok(`kubectl -n knative-serving scale deployment ${app} --replicas=${replicas}`);

test('queue-proxy serves one request at a time, queues ten and rejects the rest', async () => {
  const app = await deploy(
    c,
    'full',
    { ...onePod, 'target-burst-capacity': '0' },
    { containerConcurrency: 1, timeoutSeconds: 20 },
  );
  await c.sleep(5000);
  const start = c.now();
  const outcomes = await Promise.all(Array.from({ length: 30 }, () => app.request(1000)));
  expect(outcomes.sort()).toEqual([...Array(11).fill('200'), ...Array(19).fill('503 pending request queue full')]);
  expect(c.now() - start).toBeGreaterThanOrEqual(11_000);
  expect(await app.request(25_000)).toBe('504 request timeout');
  expect(await app.request()).toBe('200');
  await app.delete();
});

test('the activator absorbs the same burst, and a deleted pod finishes its request', async () => {
  const app = await deploy(c, 'buffered', onePod, { containerConcurrency: 1 });
  expect(await app.underLoad(30, () => c.sleep(1000), 100)).toEqual(['200']);
  const slow = app.request(50_000);
  await c.sleep(1000);
  await c.ok('kubectl delete pod -l serving.knative.dev/service=buffered --wait=false');
  expect(await Promise.all([slow, app.request()])).toEqual(['200', '200']);
  await app.delete();
});

test('killing the activator fails only the requests that it holds', async () => {
  const app = await deploy(c, 'no-activator', twoPerPod);
  const outcomes = await app.underLoad(5, async () => {
    await app.scaledTo(3);
    const held = app.request(15_000);
    await c.sleep(1000);
    await kill('activator');
    // The gateway repeats a GET only if it was sent on a reused connection.
    expect(await held).toMatch(/^(200|503 upstream connect error)/);
    await c.sleep(20_000);
    await app.scaledTo(3);
  });
  expect(outcomes).toEqual(['200']);
  await scale('activator', 0);
  await app.blockedBy('ActivatorUnavailable');
  expect(await app.request()).toBe('200');
  await scale('activator', 1);
  await app.scaledTo(0);
});

test('killing the autoscaler fails no request, and its successor waits for a window of data', async () => {
  const app = await deploy(c, 'no-autoscaler', { ...twoPerPod, window: '30s' }, { timeoutSeconds: 40 });
  const podNames = async () => (await app.pods()).map(({ metadata }) => [metadata.name, metadata.deletionTimestamp]);
  const outcomes = await app.underLoad(5, async () => {
    await app.scaledTo(3);
    const before = await podNames();
    await kill('autoscaler');
    await c.sleep(60_000);
    expect(await podNames()).toEqual(before);
  });
  expect(outcomes).toEqual(['200']);
  await kill('autoscaler');
  await app.blockedBy('AutoscalerRestarted');
  await app.scaledTo(0);

  await scale('autoscaler', 0);
  await c.sleep(5000);
  expect(await app.request()).toBe('504 activator request timeout');
  const held = app.request();
  await scale('autoscaler', 1);
  expect(await held).toBe('200');
  await app.delete();
});

test.each([0, 1])('killing node %i under load', async (index) => {
  const app = await deploy(c, `no-node-${index}`, twoPerPod, { timeoutSeconds: 30 });
  const node = c.workers[index]!.name;
  const outcomes = await app.underLoad(
    5,
    async () => {
      await app.scaledTo(3);
      c.cluster.faults.kill(node);
      await c.sleep(60_000);
      // Saves the five minutes until the pods are evicted.
      await c.ok(`kubectl delete pods -A --field-selector spec.nodeName=${node} --wait=false`);
      // The replacements of controllers wait a minute for the old Leases to expire.
      await c.sleep(90_000);
      await app.scaledTo(3);
      expect(await app.underLoad(5, () => c.sleep(2000))).toEqual(['200']);
    },
    10_000,
  );
  for (const outcome of outcomes)
    expect(outcome).toMatch(/^(200$|50[234] \w|connection lost|read: connection reset|dial tcp )/);
  c.cluster.faults.start(node);
  await app.scaledTo(0);
  await c.eventually(async () => expect(await app.pods()).toEqual([]));
});
