import { describe, expect, test } from 'vitest';
import { pods } from '../client/index.ts';
import { boundPod } from './testing/node-world.ts';
import { condition, running, sharedWorld, status, worldWithNode } from './testing/shared-node.ts';

describe('probes on a hollow node', () => {
  test.each([
    ['http', { httpGet: { port: 9100 } }],
    ['loopback', { httpGet: { host: '127.0.0.1', port: 9100 } }],
    ['localhost', { tcpSocket: { host: 'localhost', port: 9100 } }],
    ['grpc', { grpc: { port: 9100 } }],
  ])('reach a hostNetwork pod: %s', async (name, readinessProbe) => {
    const { world } = await sharedWorld();
    await world.create(pods, boundPod(name, { image: 'nginx', readinessProbe }, { hostNetwork: true }));
    const pod = await world.until(name, (each) => condition(each, 'Ready')?.status === 'True');
    expect(pod.status?.podIP).toBe(pod.status?.hostIP);
  });

  test("do not reach other pods at the node's loopback address", async () => {
    const { world } = await worldWithNode();
    const livenessProbe = { httpGet: { host: '127.0.0.1', port: 80 } };
    await world.create(pods, boundPod('web', { image: 'nginx', livenessProbe }));
    await world.until('web', (pod) => status(pod)?.restartCount === 1);
    expect(await world.events('web')).toContainEqual(expect.stringContaining('connection refused'));
  });
});

describe('unknown programs on a hollow node', () => {
  const migrate = { image: 'shop', command: ['sh', '-c', 'sleep 1; migrate up'] };

  test('keep running by default, and an Event names the option', async () => {
    const { world } = await sharedWorld();
    await world.create(pods, boundPod('job', migrate, { restartPolicy: 'Never', activeDeadlineSeconds: 60 }));
    await world.until('job', (pod) => pod.status?.reason === 'DeadlineExceeded');
    expect(await world.events('job')).toContainEqual(
      expect.stringMatching(/^HollowNodeWaiting .* the command "migrate", .* --hollow-unknown-programs=complete/),
    );
  });

  test('complete on request, while servers, sidecars and known failures behave as before', async () => {
    const { world } = await worldWithNode({ hollow: { unknownPrograms: 'complete' } });
    const initContainers = [
      { name: 'proxy', image: 'envoy', restartPolicy: 'Always' },
      { name: 'setup', image: 'shop' },
    ];
    await world.create(pods, boundPod('web', { image: 'nginx' }, { initContainers }));
    await world.until('web', running);
    await world.create(pods, boundPod('job', migrate, { restartPolicy: 'OnFailure' }));
    await world.create(pods, boundPod('broken', { command: ['false'] }, { restartPolicy: 'Never' }));
    await world.until('job', (pod) => pod.status?.phase === 'Succeeded');
    await world.until('broken', (pod) => pod.status?.phase === 'Failed');
    expect(await world.events('job')).toContainEqual(expect.stringMatching(/^HollowNodeCompleted /));
    for (const name of ['main', 'proxy'])
      expect(status(await world.pod('web'), name)).toMatchObject({ restartCount: 0, state: { running: {} } });
  });
});

describe('writes of a simulated command', () => {
  const volumeMounts = [
    { name: 'data', mountPath: '/data' },
    { name: 'data', mountPath: '/readonly', readOnly: true },
  ];
  const writer = (name: string, script: string) =>
    boundPod(
      name,
      { image: 'busybox', command: ['sh', '-ec', script], workingDir: '/data', volumeMounts },
      { restartPolicy: 'Never', activeDeadlineSeconds: 60, volumes: [{ name: 'data', emptyDir: {} }] },
    );

  test('succeed in directories that the image may have', async () => {
    const { world } = await sharedWorld();
    await world.create(pods, writer('assumed', 'echo $RANDOM > /app/f; echo $PATH > $HOME/f; sync /app/f $PWD'));
    const pod = await world.until('assumed', (each) => each.status?.phase === 'Succeeded');
    expect(status(pod)?.state?.terminated?.exitCode).toBe(0);
  });

  test('reach the volume through the working directory and new directories', async () => {
    const { world } = await sharedWorld();
    await world.create(pods, writer('tee', 'mkdir -p a/b/; echo 7 | tee a/f /tmp/f /f; exit $(cat /readonly/a/f)'));
    const pod = await world.until('tee', (each) => each.status?.phase === 'Failed');
    expect(status(pod)?.state?.terminated?.exitCode).toBe(7);
  });

  test.each([
    ['read-only', '/readonly/f'],
    ['no-parent', '/data/a/f'],
    ['no-volume', '/site/f'],
    ['directory', '/data'],
  ])('are declined if they may fail: %s', async (name, path) => {
    const { world } = await sharedWorld();
    await world.create(pods, writer(name, `echo x | tee ${path}`));
    await world.until(name, (pod) => pod.status?.reason === 'DeadlineExceeded');
    expect(await world.events(name)).toContainEqual(expect.stringContaining(`cannot simulate writing to "${path}"`));
  });
});
