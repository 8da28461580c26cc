// Tests graceful and forced pod termination, in virtual time.

import { describe, expect, test, vi } from 'vitest';
import { pods } from '../client/resources.ts';
import { boundPod, NodeWorld } from './testing/node-world.ts';
import { condition, containersOf, running, sharedWorld, status } from './testing/shared-node.ts';

describe('pod termination', () => {
  test('removes the containers, the sandbox and the Pod object', async () => {
    const { world, node } = await sharedWorld();
    await world.create(pods, boundPod('web-4', { image: 'nginx' }));
    await world.until('web-4', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'web-4' }));
    await world.simulation.run(3000);
    await expect(world.pod('web-4')).rejects.toMatchObject({ reason: 'NotFound' });
    expect(await containersOf(node, 'web-4')).toEqual([]);
    expect((await node.hollow.runtime.listPodSandboxes()).map((sandbox) => sandbox.metadata.name)).not.toContain(
      'web-4',
    );
    expect(await world.events('web-4')).toContain('Killing Stopping container main');
  });

  test('logs why a preStop hook failed', async () => {
    const world = await NodeWorld.start();
    const journal: unknown[] = [];
    await world.node('node-1', { kubelet: { log: (_severity, _source, ...entry) => journal.push(entry) } });
    const lifecycle = { preStop: { exec: { command: ['sh', '-c', 'echo refused; exit 1'] } } };
    await world.create(pods, boundPod('hooked', { image: 'nginx', lifecycle }));
    await world.until('hooked', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'hooked' }));
    await world.simulation.run(3000);
    const err = "command 'sh -c echo refused; exit 1' exited with 1: refused\n";
    expect(journal).toContainEqual(['PreStop hook failed', { err, pod: 'default/hooked', containerName: 'main' }]);
    expect(await world.events('hooked')).toContain('FailedPreStopHook PreStopHook failed');
  });

  test('logs why the containers of a deleted pod could not be removed', async () => {
    const world = await NodeWorld.start();
    const journal: unknown[] = [];
    const log = (_severity: string, _source: string, ...entry: unknown[]) => journal.push(entry);
    const { hollow } = await world.node('node-1', { kubelet: { log } });
    await world.create(pods, boundPod('stuck', { image: 'nginx' }));
    const { metadata } = await world.until('stuck', running);
    vi.spyOn(hollow.runtime, 'removeContainer').mockRejectedValue(new Error('device is busy'));
    await world.call(world.client.delete(pods, metadata));
    await world.simulation.run(3000);
    expect(journal).toContainEqual(['Failed cleaning pods', { err: 'device is busy', podUID: metadata.uid }]);
  });

  test('reports the final status of a pod that has a finalizer', async () => {
    const { world } = await sharedWorld();
    const pod = boundPod('held', { image: 'nginx' }, { restartPolicy: 'Never' });
    const metadata = { name: 'held', namespace: 'default', finalizers: ['example.com/hold'] };
    await world.create(pods, { ...pod, metadata });
    await world.until('held', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'held' }));
    await world.simulation.run(3000);
    const { status: last } = await world.pod('held');
    expect(last?.phase).toMatch(/Succeeded|Failed/);
    expect(last?.containerStatuses?.[0]?.state?.terminated).toBeDefined();
  });

  test('reports the final status of a pod that never started', async () => {
    const { world } = await sharedWorld();
    const volumes = [{ name: 'v', configMap: { name: 'none' } }];
    const pod = boundPod('unborn', { image: 'nginx' }, { volumes });
    const metadata = { name: 'unborn', namespace: 'default', finalizers: ['example.com/hold'] };
    await world.create(pods, { ...pod, metadata });
    await world.simulation.run(3000);
    expect((await world.pod('unborn')).status?.phase).toBe('Pending');
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'unborn' }));
    await world.simulation.run(3000);
    const { status: last } = await world.pod('unborn');
    expect(last?.phase).toBe('Failed');
    expect(last?.containerStatuses?.[0]?.state?.terminated?.exitCode).toBe(137);
  });

  test('sends SIGTERM once the proxies have synced, or after a timeout within the grace period', async () => {
    const world = await NodeWorld.start();
    const synced = new Map<string | undefined, () => void>();
    const node = await world.node('node-1', {
      kubelet: { waitForProxies: (pod) => new Promise((resolve) => synced.set(pod.metadata.name, resolve)) },
    });
    const grace = { synced: 30, short: 5, stuck: 30 };
    const names = Object.keys(grace);
    for (const [name, terminationGracePeriodSeconds] of Object.entries(grace)) {
      await world.create(pods, boundPod(name, { image: 'nginx' }, { terminationGracePeriodSeconds }));
      await world.until(name, running);
    }
    for (const name of names) await world.call(world.client.delete(pods, { namespace: 'default', name }));
    const runningAfter = async (milliseconds: number) => {
      await world.simulation.run(milliseconds);
      const found: string[] = [];
      for (const name of names) if ((await containersOf(node, name))[0]?.state === 'running') found.push(name);
      return found;
    };
    expect(await runningAfter(1000)).toEqual(names);
    synced.get('synced')?.();
    expect(await runningAfter(500)).toEqual(['short', 'stuck']);
    expect(await runningAfter(2500)).toEqual(['stuck']);
    expect(await runningAfter(7000)).toEqual([]);
  });

  test('waits the full grace period for a container that ignores SIGTERM', async () => {
    const { world } = await sharedWorld();
    await world.create(
      pods,
      boundPod(
        'stubborn',
        { command: ['sh', '-c', "trap '' TERM; sleep 10000"] },
        { terminationGracePeriodSeconds: 20 },
      ),
    );
    await world.until('stubborn', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'stubborn' }));
    await world.simulation.run(15_000);
    expect((await world.pod('stubborn')).metadata.deletionTimestamp).toBeDefined();
    await world.simulation.run(10_000);
    await expect(world.pod('stubborn')).rejects.toMatchObject({ reason: 'NotFound' });
  });

  test('does not wait for a running postStart hook, and starts no further containers', async () => {
    const { world, node } = await sharedWorld();
    const lifecycle = { postStart: { sleep: { seconds: 25 } } };
    const containers = [
      { name: 'slow', image: 'nginx', lifecycle },
      { name: 'next', image: 'nginx' },
    ];
    await world.create(pods, boundPod('begun', {}, { containers }));
    await world.simulation.run(3000);
    expect((await containersOf(node, 'begun')).map(({ metadata }) => metadata.name)).toEqual(['slow']);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'begun' }));
    await world.simulation.run(3000);
    await expect(world.pod('begun')).rejects.toMatchObject({ reason: 'NotFound' });
    expect(await containersOf(node, 'begun')).toEqual([]);
    const events = await world.events('begun');
    expect(events).toContain('Killing Stopping container slow');
    expect(events.filter((event) => /Fail|next/.test(event))).toEqual([]);
  });

  test('stops sidecars last, within one shared grace period', async () => {
    const { world, node } = await sharedWorld();
    const command = ['sh', '-c', "trap '' TERM; sleep 10000"];
    const sidecar = (name: string) => ({ name, image: 'busybox', restartPolicy: 'Always', command });
    await world.create(
      pods,
      boundPod('team', { command }, { terminationGracePeriodSeconds: 20, initContainers: ['s1', 's2'].map(sidecar) }),
    );
    await world.until('team', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'team' }));
    await world.simulation.run(15_000);
    expect((await containersOf(node, 'team')).map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    await world.simulation.run(10_000);
    await expect(world.pod('team')).rejects.toMatchObject({ reason: 'NotFound' });
  });

  test('finishes sooner after a second deletion with a shorter grace period', async () => {
    const { world } = await sharedWorld();
    await world.create(
      pods,
      boundPod(
        'patient',
        { command: ['sh', '-c', "trap '' TERM; sleep 10000"] },
        { terminationGracePeriodSeconds: 600 },
      ),
    );
    await world.until('patient', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'patient' }));
    await world.simulation.run(5000);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'patient' }, { gracePeriodSeconds: 1 }));
    await world.simulation.run(5000);
    await expect(world.pod('patient')).rejects.toMatchObject({ reason: 'NotFound' });
  });

  test('force deletion removes the object immediately and the containers shortly after', async () => {
    const { world, node } = await sharedWorld();
    await world.create(pods, boundPod('web-6', { image: 'nginx' }));
    await world.until('web-6', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'web-6' }, { gracePeriodSeconds: 0 }));
    await expect(world.pod('web-6')).rejects.toMatchObject({ reason: 'NotFound' });
    await world.simulation.run(5000);
    expect(await containersOf(node, 'web-6')).toEqual([]);
  });

  test('force deletion still gives containers terminationGracePeriodSeconds', async () => {
    const { world, node } = await sharedWorld();
    const command = ['sh', '-c', "trap '' TERM; sleep 10000"];
    await world.create(pods, boundPod('writer', { command }, { terminationGracePeriodSeconds: 20 }));
    await world.until('writer', running);
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'writer' }, { gracePeriodSeconds: 0 }));
    await world.simulation.run(15_000);
    expect((await containersOf(node, 'writer')).map(({ state }) => state)).toEqual(['running']);
    await world.simulation.run(10_000);
    expect(await containersOf(node, 'writer')).toEqual([]);
  });

  test.each([
    ['Never', 'exit 0', 'Succeeded', 'Completed'],
    ['Never', 'exit 3', 'Failed', 'Error'],
    ['OnFailure', 'exit 0', 'Succeeded', 'Completed'],
  ])('a pod with restartPolicy %s that runs "%s" ends as %s', async (restartPolicy, script, phase, reason) => {
    const name = `once-${restartPolicy.toLowerCase()}-${script.slice(5)}`;
    const { world } = await sharedWorld();
    await world.create(pods, boundPod(name, { command: ['sh', '-c', script] }, { restartPolicy }));
    const pod = await world.until(name, (p) => p.status?.phase === phase);
    expect(status(pod)).toMatchObject({
      ready: false,
      state: { terminated: { reason, exitCode: Number(script.slice(5)) } },
    });
    expect(condition(pod, 'Ready')).toMatchObject({
      status: 'False',
      reason: phase === 'Succeeded' ? 'PodCompleted' : 'PodFailed',
    });
    await world.call(world.client.delete(pods, { namespace: 'default', name }));
    await world.simulation.run(3000);
    await expect(world.pod(name)).rejects.toMatchObject({ reason: 'NotFound' });
  });
});
