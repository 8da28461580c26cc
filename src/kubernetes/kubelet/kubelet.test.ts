// Tests the pod lifecycle, in-place resize and restart recovery on a hollow node.

import { describe, expect, test } from 'vitest';
import { intentOf } from '../../base/trace/intents.ts';
import type { Pod } from '../api/generated/types.ts';
import { nodes, pods } from '../client/resources.ts';
import { boundPod } from './testing/node-world.ts';
import { running, sharedWorld, status, waiting, worldWithNode } from './testing/shared-node.ts';

describe('a pod', () => {
  test('starts and reports its status, Events and causal trace', async () => {
    const { world } = await sharedWorld();
    const created = await world.create(pods, boundPod('web-3', { image: 'nginx:1.27' }));
    const pod = await world.until('web-3', running);
    expect(pod.status).toMatchObject({
      podIP: expect.stringMatching(/^10\.244\.1\.\d+$/),
      podIPs: [{ ip: expect.any(String) }],
      hostIP: '172.18.0.2',
      qosClass: 'BestEffort',
      observedGeneration: 1,
      startTime: expect.any(String),
    });
    expect(status(pod)).toMatchObject({
      ready: true,
      started: true,
      restartCount: 0,
      image: 'docker.io/library/nginx:1.27',
      imageID: expect.stringMatching(/^docker.io\/library\/nginx@sha256:/),
      containerID: expect.stringMatching(/^hollow:\/\/[0-9a-f]{64}$/),
      state: { running: { startedAt: expect.any(String) } },
    });
    expect(pod.status?.conditions?.map((c) => `${c.type}=${c.status}`).sort()).toEqual([
      'ContainersReady=True',
      'Initialized=True',
      'PodReadyToStartContainers=True',
      'PodScheduled=True',
      'Ready=True',
    ]);
    expect(await world.events('web-3')).toEqual([
      'Pulled Container image "nginx:1.27" already present on machine and can be accessed by the pod',
      'Created Container created',
      'Started Container started',
    ]);
    const sync = world.records.find((record) => record.gate === 'sync pod' && record.subject?.name === 'web-3');
    expect(sync).toMatchObject({
      intents: [{ type: 'createSandbox' }, { type: 'start', container: 'main' }],
      causes: [{ resourceVersion: created.metadata.resourceVersion }],
    });
    const calls = world.records
      .filter((record) => record.gate === 'runtime')
      .filter((record) => record.subject?.name === created.metadata.name);
    expect(calls.map((record) => record.detail?.call)).toEqual(['RunPodSandbox', 'CreateContainer', 'StartContainer']);
    for (const call of calls) expect(call.parentSpanId).toBe(sync?.spanId);
    const runs = world.records.find(
      (record) => record.gate === 'container' && record.subject?.name === created.metadata.name,
    );
    expect(runs).toMatchObject({
      intents: [{ type: 'containerStarted', container: 'main' }],
      causes: [{ spanId: calls[2]?.spanId }],
    });
  });

  test('that keeps failing is restarted after 10, 20, 40 seconds', async () => {
    const { world } = await sharedWorld();
    await world.create(pods, boundPod('crash-8', { command: ['false'] }));
    const pod = await world.until('crash-8', waiting('CrashLoopBackOff'));
    const uid = pod.metadata.uid;
    expect(status(pod)).toMatchObject({
      restartCount: 1,
      state: { waiting: { message: `back-off 10s restarting failed container=main pod=crash-8_default(${uid})` } },
      lastState: { terminated: { exitCode: 1, reason: 'Error' } },
    });
    expect(pod.status?.phase).toBe('Running');
    expect(await world.events('crash-8')).toContain(
      `BackOff Back-off restarting failed container main in pod crash-8_default(${uid})`,
    );
    const second = await world.until('crash-8', (p) => status(p)?.restartCount === 2);
    await world.until('crash-8', (p) => status(p)?.state?.waiting?.message?.startsWith('back-off 20s') ?? false, 5000);
    const third = await world.until('crash-8', (p) => status(p)?.restartCount === 3);
    const started = world.records.filter((record) => intentOf(record, 'containerStarted')?.container === 'main');
    expect(second.status?.phase).toBe('Running');
    expect(third).toBeDefined();
    expect(started.length).toBeGreaterThanOrEqual(3);
  });

  test('reports its termination message', async () => {
    const { world } = await sharedWorld();
    await world.create(
      pods,
      boundPod(
        'words',
        { command: ['sh', '-c', 'echo no cheese > /dev/termination-log; exit 1'] },
        { restartPolicy: 'Never' },
      ),
    );
    const pod = await world.until('words', (p) => p.status?.phase === 'Failed');
    expect(status(pod)?.state?.terminated?.message).toBe('no cheese\n');
    await world.create(
      pods,
      boundPod(
        'log',
        { command: ['sh', '-c', 'echo from the log; exit 1'], terminationMessagePolicy: 'FallbackToLogsOnError' },
        { restartPolicy: 'Never' },
      ),
    );
    expect(status(await world.until('log', (p) => p.status?.phase === 'Failed'))?.state?.terminated?.message).toBe(
      'from the log\n',
    );
  });

  test.each([
    ['unfinished', 'DONE', 'DONE'],
    ['wide', 'é'.repeat(1500), 'é'.repeat(1024)],
  ])(
    'takes the last 2048 bytes of the log as they are for its termination message: %s',
    async (name, text, message) => {
      const { world } = await sharedWorld();
      const command = ['sh', '-c', `echo -n ${text}; exit 1`];
      await world.create(
        pods,
        boundPod(name, { command, terminationMessagePolicy: 'FallbackToLogsOnError' }, { restartPolicy: 'Never' }),
      );
      expect(status(await world.until(name, (p) => p.status?.phase === 'Failed'))?.state?.terminated?.message).toBe(
        message,
      );
    },
  );

  test('fails after activeDeadlineSeconds', async () => {
    const { world } = await sharedWorld();
    await world.create(pods, boundPod('late', { image: 'nginx' }, { activeDeadlineSeconds: 5 }));
    const pod = await world.until('late', (p) => p.status?.phase === 'Failed', 20_000);
    expect(pod.status).toMatchObject({
      reason: 'DeadlineExceeded',
      message: 'Pod was active on the node longer than the specified deadline',
    });
  });

  test('is rejected if it fails kubelet admission', async () => {
    const { world } = await sharedWorld();
    await world.create(pods, boundPod('big', { image: 'nginx', resources: { requests: { cpu: '5' } } }));
    const pod = await world.until('big', (p) => p.status?.phase === 'Failed');
    expect(pod.status).toMatchObject({
      reason: 'OutOfcpu',
      message: "Pod was rejected: Node didn't have enough resource: cpu, requested: 5000, used: 0, capacity: 4000",
    });
    await world.create(pods, boundPod('picky', { image: 'nginx' }, { nodeSelector: { disk: 'ssd' } }));
    expect((await world.until('picky', (p) => p.status?.phase === 'Failed')).status?.reason).toBe('NodeAffinity');
    const sysctls = [
      { name: 'net.ipv4.tcp_fin_timeout', value: '30' },
      { name: 'net.core.somaxconn', value: '1024' },
    ];
    await world.create(pods, boundPod('unsafe', { image: 'nginx' }, { securityContext: { sysctls } }));
    expect((await world.until('unsafe', (p) => p.status?.phase === 'Failed')).status).toMatchObject({
      reason: 'SysctlForbidden',
      message: 'Pod was rejected: forbidden sysctl: "net.core.somaxconn" not allowlisted',
    });
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'big' }));
    await world.simulation.run(3000);
    await expect(world.pod('big')).rejects.toMatchObject({ reason: 'NotFound' });
  });
});

test('a resize is applied once it fits; until then the pod keeps its current resources', async () => {
  const { world } = await worldWithNode();
  const cpu = (amount: string) => ({ image: 'nginx', resources: { requests: { cpu: amount, memory: '64Mi' } } });
  await world.create(pods, boundPod('grows', cpu('1')));
  const has = (amount: string) => (pod: Pod) =>
    pod.status?.containerStatuses?.[0]?.resources?.requests?.['cpu'] === amount;
  const pending = (pod: Pod) => pod.status?.conditions?.find(({ type }) => type === 'PodResizePending');
  const resize = (amount: string) =>
    world.call(
      world.client.patch(
        pods,
        { namespace: 'default', name: 'grows' },
        'application/strategic-merge-patch+json',
        { spec: { containers: [{ name: 'main', resources: { requests: { cpu: amount } } }] } },
        { subresource: 'resize' },
      ),
    );
  await world.until('grows', has('1'));
  await resize('2');
  const grown = await world.until('grows', has('2'));
  expect([grown.status?.containerStatuses?.[0]?.restartCount, pending(grown)]).toEqual([0, undefined]);

  await resize('5');
  const refused = await world.until('grows', (pod) => pending(pod) !== undefined);
  expect(pending(refused)).toMatchObject({
    status: 'True',
    reason: 'Infeasible',
    message: "Node didn't have enough capacity: cpu, requested: 5000, capacity: 4000",
  });
  expect(has('2')(refused)).toBe(true);

  await world.create(pods, boundPod('neighbour', cpu('2')));
  await world.until('neighbour', (pod) => pod.status?.phase === 'Running');
  await resize('3');
  const waits = await world.until('grows', (pod) => pending(pod)?.reason === 'Deferred');
  expect(pending(waits)?.message).toBe(
    "Node didn't have enough resource: cpu, requested: 3000, used: 2000, capacity: 4000",
  );
  expect(has('2')(waits)).toBe(true);
  await world.call(world.client.delete(pods, { namespace: 'default', name: 'neighbour' }));
  expect(pending(await world.until('grows', has('3')))).toBeUndefined();
  await world.simulation.run(2000);
  const events = (await world.events('grows')).filter((event) => event.startsWith('Resize'));
  expect(events.map((event) => event.split(' ')[0])).toEqual([
    'ResizeStarted',
    'ResizeCompleted',
    'ResizeInfeasible',
    'ResizeDeferred',
    'ResizeStarted',
    'ResizeCompleted',
  ]);
  const resizePatch = (amount: string) =>
    `{"containers":[{"name":"main","resources":{"requests":{"cpu":"${amount}","memory":"64Mi"}}}]`;
  expect(events[1]).toBe(`ResizeCompleted Pod resize completed: ${resizePatch('2')},"generation":2}`);
  expect(events[2]).toBe(
    `ResizeInfeasible Pod resize Infeasible: ${resizePatch('5')},"generation":3,"error":"Node didn't have enough capacity: cpu, requested: 5000, capacity: 4000"}`,
  );
});

describe('recovery', () => {
  test('a restarted kubelet adopts running containers', async () => {
    const { world, node } = await worldWithNode();
    await world.create(pods, boundPod('web', { image: 'nginx' }));
    const before = await world.until('web', running);
    await world.call(node.kubelet.stop());
    world.simulation.kill('node-1');
    await world.simulation.run(5000);
    await world.node('node-1', { on: node });
    await world.simulation.run(5000);
    const after = await world.pod('web');
    expect(status(after)).toEqual(status(before));
    expect(after.status?.podIP).toBe(before.status?.podIP);
  });

  test('pods deleted while the kubelet was down are stopped when it restarts', async () => {
    const { world, node } = await worldWithNode();
    await world.create(pods, boundPod('web', { image: 'nginx' }));
    await world.until('web', running);
    await world.call(node.kubelet.stop());
    world.simulation.kill('node-1');
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'web' }, { gracePeriodSeconds: 0 }));
    await world.node('node-1', { on: node });
    await world.simulation.run(5000);
    expect(await node.hollow.runtime.listContainers()).toEqual([]);
  });

  test('after a reboot the containers are started again in a new sandbox', async () => {
    const { world, node } = await worldWithNode();
    await world.create(pods, boundPod('web', { image: 'nginx' }));
    await world.until('web', running);
    node.hollow.reboot();
    const pod = await world.until(
      'web',
      (p) => status(p)?.restartCount === 1 && running(p) && status(p)?.ready === true,
    );
    expect(pod.status?.podIPs).toEqual([{ ip: pod.status?.podIP }]);
    await world.simulation.run(10_000);
    expect((await world.pod('web')).metadata.resourceVersion).toBe(pod.metadata.resourceVersion);
    expect(status(pod)?.lastState?.terminated?.exitCode).toBe(255);
    expect(await world.events('web')).toContain(
      'SandboxChanged Pod sandbox changed, it will be killed and re-created.',
    );
    expect((await world.call(world.client.get(nodes, { name: 'node-1' }))).status?.conditions?.at(-1)?.status).toBe(
      'True',
    );
  });
});
