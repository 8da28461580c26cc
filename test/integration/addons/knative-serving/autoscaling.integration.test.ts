// Knative's autoscaler, activator and queue-proxy on hollow nodes, in virtual time.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { describeIntents } from '../../../../src/base/trace/intent-text.ts';
import { narrate } from '../../../../src/explain/narrate/narrate.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';
import { configureAutoscaler, cycle, deploy, image, twoPerPod } from './autoscaling-support.ts';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 300_000 });

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: ['knative-serving'] });
});
afterAll(() => c?.stop());

const publicEndpoints = (revision: string) =>
  c.ok(`kubectl get endpoints ${revision} -o jsonpath='{..targetRef.name}'`);

test('with the default windows: panics, shows its arithmetic, scales to zero and then does nothing', async () => {
  const app = await deploy(c, 'burst', { target: '10' });
  expect(await app.underLoad(34, () => app.scaledTo(5).then(() => c.sleep(6000)), 4000)).toEqual(['200']);
  const { history, mode } = await app.report();
  expect(mode).toBe('Proxy');
  expect(history.at(-1)).toMatchObject({ target: 7, desired: 5, ready: 5, panicking: true });
  expect(Math.max(...history.map(({ inFlight }) => inFlight))).toBeCloseTo(34, 0);
  const plan = c.cluster.trace
    .events()
    .find((event) => describeIntents(event)?.includes('burst-00001-deployment to 5:'));
  expect(narrate(plan!)).toMatch(/to 5 replicas.*: [\d.]+ concurrent requests \/ target 7 = 5 pods/);

  await app.blockedBy('PanicMode');
  await app.scaledTo(0);
  await c.eventually(async () => expect(await app.pods()).toEqual([]), 45_000);
  await c.sleep(5000);
  const activity = () => c.cluster.trace.events().findLast(({ pod }) => /autoscaler|activator/.test(pod ?? ''))!.seq;
  const before = [await app.report(), activity()];
  await c.sleep(60_000);
  expect([await app.report(), activity()]).toEqual(before);
  expect(await app.request()).toBe('200');
  await app.delete();
});

test('no request fails in 20 cycles between zero and three pods', () => cycle(c, 'cycles', 20));

test('no request fails while switching between Proxy and Serve mode', async () => {
  await cycle(c, 'switching', 2, { 'target-burst-capacity': '0', 'max-scale': '3' });
});

test('Serve mode bypasses the activator and scales on scraped requests per second', async () => {
  const app = await deploy(c, 'rps', { ...twoPerPod, metric: 'rps', 'target-burst-capacity': '0' });
  await app.underLoad(
    1,
    async () => {
      await c.sleep(20_000);
      await app.scaledTo(3);
      expect(await publicEndpoints(app.revision)).toMatch(/^(rps-\S+ ?){3}$/);
    },
    190,
  );
  await app.blockedBy('GracePeriod');
  expect(await publicEndpoints(app.revision)).toMatch(/^activator-/);
  await c.sleep(20_000);
  expect(await app.replicas()).toBe(1);
  await app.scaledTo(0);
});

test('initial, minimum and maximum scale; the minimum ends with the last route', async () => {
  const app = await deploy(c, 'bounds', { ...twoPerPod, 'initial-scale': '3', 'min-scale': '2', 'max-scale': '4' });
  expect(await app.pods()).toHaveLength(3);
  await app.underLoad(20, () => c.sleep(8000).then(() => app.scaledTo(4)), 4000);
  await app.scaledTo(2);
  await app.blockedBy('MinScale');
  await deploy(c, 'bounds', twoPerPod);
  await app.scaledTo(0);
});

test('config-autoscaler applies to running Revisions', async () => {
  await configureAutoscaler(c, { 'allow-zero-initial-scale': 'true' });
  await c.sleep(1000);
  const app = await deploy(c, 'live', { window: '6s', 'initial-scale': '0' });
  expect(await app.pods()).toEqual([]);
  await configureAutoscaler(c, { 'scale-to-zero-pod-retention-period': '10m' });
  expect(await app.request()).toBe('200');
  await c.sleep(60_000);
  await app.blockedBy('RetentionPeriod');
  await configureAutoscaler(c, { 'scale-to-zero-pod-retention-period': null, 'enable-scale-to-zero': 'false' });
  await app.blockedBy('ScaleToZeroDisabled');
  await configureAutoscaler(c, { 'enable-scale-to-zero': null });
  await app.scaledTo(0);
});

test('the HPA class delegates to a HorizontalPodAutoscaler', async () => {
  const settings = { class: 'hpa.autoscaling.knative.dev', metric: 'memory', target: '1024', 'min-scale': '2' };
  const app = await deploy(c, 'hpa', settings);
  await app.scaledTo(2);
  expect(await c.get(`hpa ${app.revision}`)).toMatchObject({
    spec: { minReplicas: 2, metrics: [{ resource: { name: 'memory', target: { averageValue: '1Gi' } } }] },
  });
  expect(await app.request()).toBe('200');
  await app.delete();
});

test('a Revision whose readiness probe never passes is scaled to zero after its progress deadline', async () => {
  const template = {
    metadata: { annotations: { 'serving.knative.dev/progress-deadline': '20s' } },
    spec: { containers: [{ image, readinessProbe: { httpGet: { path: '/?sleep=invalid' } } }] },
  };
  await c.apply({
    apiVersion: 'serving.knative.dev/v1',
    kind: 'Service',
    metadata: { name: 'unready' },
    spec: { template },
  });
  await c.sleep(19_000);
  expect(await c.ok('kubectl logs deploy/unready-00001-deployment -c queue-proxy')).toContain('got status code: 400');
  await c.sleep(40_000);
  expect(await c.ok('kubectl get podautoscaler unready-00001')).toMatch(/0 +0 +False +TimedOut/);
  expect(await c.get('deploy unready-00001-deployment')).toMatchObject({ spec: { replicas: 0 } });
});
