// Pods with timing annotations on a hollow node, under the real kubelet.

import { expect, test } from 'vitest';
import { runTimeAnnotation, timingAnnotations } from '../api/helpers/simulated-timing.ts';
import { nodes, pods } from '../client/index.ts';
import { condition, sharedWorld, status, waiting } from './testing/shared-node.ts';

interface Seconds {
  launch?: number;
  startup?: number;
  shutdown?: number;
  run?: number;
}

/** Its command would fail at once if it ran. Times are in seconds, from the pod's creation or deletion. */
async function startPod(
  name: string,
  { launch = 0, startup = 0, shutdown = 0, run }: Seconds,
  container = {},
  spec = {},
) {
  const { world, node } = await sharedWorld();
  const { simulation } = world;
  const { runtime } = node.hollow;
  const annotations = {
    [timingAnnotations.launchMs]: `${launch}s`,
    [timingAnnotations.startupMs]: `${startup}s`,
    [timingAnnotations.shutdownMs]: `${shutdown}s`,
    ...(run && { [runTimeAnnotation]: `${run}s` }),
  };
  const containers = [{ name: 'main', image: 'busybox', command: ['false'], ...container }];
  const { metadata } = await world.create(pods, {
    metadata: { name, namespace: 'default', annotations },
    spec: { nodeName: 'node-1', containers, ...spec },
  });
  let began = simulation.now();
  const elapsed = () => Math.floor((simulation.now() - began + 50) / 1000);
  return {
    world,
    async until(holds: Parameters<typeof world.until>[1]) {
      await world.until(name, holds);
      return elapsed();
    },
    async untilServing(isServing: boolean) {
      await simulation.runUntil(() => runtime.isServing(metadata.uid!) === isServing, 120_000);
      return elapsed();
    },
    async delete() {
      await world.call(world.client.delete(pods, metadata));
      began = simulation.now();
    },
    async untilGone() {
      while (await world.pod(name).catch(() => undefined)) await simulation.run(200);
      return elapsed();
    },
  };
}

const isReady = (pod: Parameters<typeof condition>[0]) => condition(pod, 'Ready')?.status === 'True';

test('without a probe, a pod is Ready after its launch time and serves only after its start-up time', async () => {
  const pod = await startPod('plain', { launch: 3, startup: 10 });
  expect(await pod.until(isReady)).toBe(3);
  expect(await pod.untilServing(true)).toBe(13);
});

test('a pod with a run time is Ready, and then succeeds', async () => {
  const pod = await startPod('task', { launch: 2, run: 20 }, {}, { restartPolicy: 'Never' });
  expect(await pod.until(isReady)).toBe(2);
  expect(await pod.until(({ status }) => status?.phase === 'Succeeded')).toBe(22);
});

test.each([
  ['http', { httpGet: { port: 80 } }],
  ['tcp', { tcpSocket: { port: 80 } }],
  ['grpc', { grpc: { port: 80 } }],
  ['exec', { exec: { command: ['cat', '/tmp/ready'] } }],
])('a probe fails during start-up and after SIGTERM: %s', async (name, handler) => {
  const readinessProbe = { ...handler, periodSeconds: 2, failureThreshold: 1 };
  const pod = await startPod(name, { startup: 5, shutdown: 10 }, { readinessProbe });
  expect(await pod.until(isReady)).toBe(6);
  await pod.delete();
  expect(await pod.untilServing(false)).toBe(0);
  await pod.untilGone();
  const failures = (await pod.world.events(name)).filter((event) => event.startsWith('Unhealthy'));
  expect(failures).toEqual([
    'Unhealthy Readiness probe failed: the simulated container is starting up or shutting down',
  ]);
});

test('a probe of an unknown port name never succeeds', async () => {
  const pod = await startPod('typo', {}, { readinessProbe: { httpGet: { port: 'htpp' } } });
  await pod.world.simulation.run(30_000);
  expect(isReady(await pod.world.pod('typo'))).toBe(false);
});

test('the launch time covers init containers and sidecars', async () => {
  const startupProbe = { tcpSocket: { port: 15021 } };
  const initContainers = [
    { name: 'wait', image: 'busybox', command: ['sleep', '1000'] },
    { name: 'proxy', image: 'envoy', restartPolicy: 'Always', startupProbe },
    { name: 'migrate', image: 'flyway' },
  ];
  const pod = await startPod('init', { launch: 4, startup: 6, shutdown: 3 }, {}, { initContainers });
  expect(await pod.untilServing(true)).toBe(10);
  const running = await pod.world.pod('init');
  expect(status(running, 'wait')?.state?.terminated?.exitCode).toBe(0);
  expect(status(running, 'proxy')?.state?.running).toBeDefined();
  await pod.delete();
  expect(await pod.untilGone()).toBe(3);
});

test('a pod that is deleted during its launch goes at once', async () => {
  const pod = await startPod('early', { launch: 60 });
  await pod.world.simulation.run(1000);
  await pod.delete();
  expect(await pod.untilGone()).toBe(0);
});

test('a preStop hook delays SIGTERM while the container serves', async () => {
  const lifecycle = { preStop: { exec: { command: ['sh', '-c', 'sleep 10; nginx -s quit'] } } };
  const pod = await startPod('draining', { shutdown: 4 }, { lifecycle });
  await pod.untilServing(true);
  await pod.delete();
  expect(await pod.untilServing(false)).toBe(10);
  expect(await pod.untilGone()).toBe(14);
});

test('the grace period ends a hook and a shutdown that take longer', async () => {
  const lifecycle = { preStop: { exec: { command: ['sleep', '60'] } } };
  const pod = await startPod('slow', { shutdown: 100 }, { lifecycle }, { terminationGracePeriodSeconds: 5 });
  await pod.untilServing(true);
  await pod.delete();
  expect(await pod.untilServing(false)).toBe(5);
  expect(await pod.untilGone()).toBe(7);
});

test('a postStart hook delays readiness', async () => {
  const pod = await startPod('warming', {}, { lifecycle: { postStart: { exec: { command: ['sleep', '8'] } } } });
  expect(await pod.until(isReady)).toBe(8);
});

test('the tag does-not-exist still cannot be pulled', async () => {
  const pod = await startPod('broken', {}, { image: 'nginx:does-not-exist' });
  expect(await pod.until(waiting('ImagePullBackOff'))).toBeLessThan(30);
});

test('an idle hollow node with images does not rewrite its status at each heartbeat', async () => {
  const pod = await startPod('idle', {});
  const { world } = pod;
  const version = async () => (await world.call(world.client.get(nodes, { name: 'node-1' }))).metadata.resourceVersion;
  await world.simulation.run(15_000);
  const before = await version();
  await world.simulation.run(60_000);
  expect(await version()).toBe(before);
});
