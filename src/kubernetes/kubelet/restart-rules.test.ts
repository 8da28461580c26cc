// A container's own restartPolicy and restartPolicyRules, on a hollow node against the real API server.

import { describe, expect, test } from 'vitest';
import type { Pod } from '../api/generated/types.ts';
import { pods } from '../client/resources.ts';
import { boundPod } from './testing/node-world.ts';
import { condition, containersOf, sharedWorld, status, worldWithNode } from './testing/shared-node.ts';

const rule = (action: string, ...values: number[]) => ({ action, exitCodes: { operator: 'In', values } });
const onExit = (action: string, ...values: number[]) => ({
  restartPolicy: 'Never',
  restartPolicyRules: [rule(action, ...values)],
});
const mounted = { image: 'busybox', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
const shell = (name: string, script: string) => ({ name, ...mounted, command: ['sh', '-c', script] });
const never = { restartPolicy: 'Never', volumes: [{ name: 'data', emptyDir: {} }] };
/** Exits with 88 after five seconds in its first run, and then runs `later`. */
const failsOnce = (later: string) => `cat /data/ran && ${later} && exit 0; echo > /data/ran; sleep 5; exit 88`;
const hasEnded = ({ status }: Pod) => status?.phase === 'Succeeded' || status?.phase === 'Failed';
const restartCounts = (pod: Pod, ...names: string[]) => names.map((name) => status(pod, name)?.restartCount);

describe('RestartAllContainers', () => {
  test('reruns init containers, sidecars and finished containers in the same sandbox, without a grace period', async () => {
    const { world, node } = await worldWithNode();
    const readinessProbe = { exec: { command: ['true'] }, periodSeconds: 1 };
    const lifecycle = { preStop: { sleep: { seconds: 25 } } };
    const initContainers = [
      shell('setup', 'echo run >> /data/setups; sleep 2'),
      { ...shell('side', 'sleep 1000'), restartPolicy: 'Always', lifecycle },
    ];
    const containers = [
      { ...shell('main', failsOnce('sleep 1000')), ...onExit('RestartAllContainers', 88) },
      { ...shell('peer', 'sleep 1000'), readinessProbe, lifecycle },
      shell('done', 'true'),
    ];
    await world.create(pods, boundPod('all', {}, { ...never, initContainers, containers }));
    const before = await world.until('all', (pod) => status(pod, 'peer')?.ready === true);
    expect(condition(before, 'AllContainersRestarting')?.status).toBe('False');
    const [{ podSandboxId } = { podSandboxId: '' }] = await containersOf(node, 'all');

    const versions: Pod[] = [];
    const watching = new AbortController();
    const options = { resourceVersion: before.metadata.resourceVersion, signal: watching.signal };
    void (async () => {
      for await (const { object } of world.client.watch(pods, 'default', options)) versions.push(object as Pod);
    })().catch(() => {});
    const isBack = (pod: Pod) => status(pod, 'peer')?.restartCount === 1 && status(pod, 'peer')?.ready === true;
    const after = await world.until('all', isBack, 20_000);
    watching.abort();

    expect(restartCounts(after, 'setup', 'side', 'main', 'peer', 'done')).toEqual([1, 1, 1, 1, 1]);
    expect(status(after, 'peer')?.lastState?.terminated).toMatchObject({ reason: 'RestartingAllContainers' });
    expect(new Set(versions.map((pod) => pod.status?.phase))).toEqual(new Set(['Running']));
    expect(versions.map((pod) => condition(pod, 'AllContainersRestarting')?.reason)).toContain(
      'RestartAllContainersStarted',
    );
    expect(condition(after, 'AllContainersRestarting')?.status).toBe('False');
    const startOf = (name: string) => status(after, name)?.state?.running?.startedAt ?? '';
    expect(startOf('side') >= (status(after, 'setup')?.state?.terminated?.finishedAt ?? 'z')).toBe(true);
    expect((await containersOf(node, 'all')).map((each) => each.podSandboxId)).toEqual(Array(5).fill(podSandboxId));
  });

  test.each([
    ['init', {}],
    ['sidecar', { restartPolicy: 'Always' }],
  ])('the exit of the %s container triggers it', async (kind, policy) => {
    const { world } = await sharedWorld();
    const later = kind === 'init' ? 'true' : 'sleep 1000';
    const trigger = { ...shell('trigger', failsOnce(later)), ...onExit('RestartAllContainers', 88), ...policy };
    const spec = { ...never, initContainers: [shell('setup', 'true'), trigger] };
    await world.create(pods, boundPod(`by-${kind}`, shell('main', 'sleep 20'), spec));
    const pod = await world.until(`by-${kind}`, hasEnded);
    expect(pod.status?.phase).toBe('Succeeded');
    expect(restartCounts(pod, 'setup', 'trigger', 'main')).toEqual([1, 1, kind === 'init' ? 0 : 1]);
    expect(condition(pod, 'AllContainersRestarting')).toMatchObject({ status: 'False', reason: 'PodCompleted' });
  });

  test('a failed liveness probe can trigger it', async () => {
    const { world } = await sharedWorld();
    const livenessProbe = { exec: { command: ['false'] }, initialDelaySeconds: 5, terminationGracePeriodSeconds: 2 };
    const main = { ...shell('main', 'sleep 1000'), ...onExit('RestartAllContainers', 0, 137), livenessProbe };
    await world.create(pods, boundPod('probed', main, { ...never, initContainers: [shell('setup', 'true')] }));
    const pod = await world.until('probed', (pod) => status(pod)?.restartCount === 1);
    expect(status(pod, 'setup')?.restartCount).toBe(1);
  });

  test('a pod that never succeeds backs off, and can be deleted meanwhile', async () => {
    const { world, node } = await worldWithNode();
    await world.create(
      pods,
      boundPod('loop', { ...shell('main', 'exit 88'), ...onExit('RestartAllContainers', 88) }, never),
    );
    await world.simulation.run(60_000);
    expect(status(await world.pod('loop'))).toMatchObject({
      restartCount: 3,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 88 } },
    });
    await world.call(world.client.delete(pods, { namespace: 'default', name: 'loop' }));
    await world.simulation.run(10_000);
    expect(await containersOf(node, 'loop')).toEqual([]);
  });
});

test.each([
  ['other-code', onExit('RestartAllContainers', 1), 'Never', 'Failed', 0],
  ['rule', onExit('Restart', 88), 'Never', 'Succeeded', 1],
  ['own-on-failure', { restartPolicy: 'OnFailure' }, 'Never', 'Succeeded', 1],
  ['own-never', { restartPolicy: 'Never' }, 'OnFailure', 'Failed', 0],
])("%s: a container's settings decide the pod's phase", async (name, own, restartPolicy, phase, restarts) => {
  const { world } = await sharedWorld();
  const subject = { ...shell('subject', failsOnce('true')), ...own };
  await world.create(pods, boundPod(name, subject, { ...never, restartPolicy }));
  const asInit = { ...never, restartPolicy, initContainers: [subject] };
  await world.create(pods, boundPod(`${name}-init`, shell('main', 'true'), asInit));
  for (const each of [name, `${name}-init`]) {
    const pod = await world.until(each, hasEnded);
    expect([pod.status?.phase, status(pod, 'subject')?.restartCount]).toEqual([phase, restarts]);
  }
});
