// Conformance tests for the sandbox and container lifecycle, statuses and events.

import { expect, test } from 'vitest';
import type * as cri from '../../runtime.ts';
import type { Kit } from './kit.ts';

export function testLifecycle({
  subject,
  sandboxConfig,
  containerConfig,
  withPod,
  start,
  exited,
  logText,
  reasonOf,
}: Kit): void {
  test('reports its name, version and capacity', async () => {
    const { runtimeName, runtimeVersion } = await subject.runtime.version();
    expect(runtimeName).toMatch(/^[a-z0-9]+$/);
    expect(runtimeVersion).not.toBe('');
    const info = await subject.os.info();
    expect(info.cpu).toBeGreaterThan(0);
    expect(info.memoryBytes).toBeGreaterThan(2 ** 20);
  });

  test('a sandbox has an IP in the pod CIDR until it is stopped, and keeps labels and annotations', async () => {
    const config = sandboxConfig();
    const id = await subject.runtime.runPodSandbox(config);
    const find = async () => (await subject.runtime.listPodSandboxes()).find((sandbox) => sandbox.id === id);
    expect(await find()).toMatchObject({
      state: 'ready',
      metadata: config.metadata,
      labels: config.labels,
      annotations: { note: 'kept' },
    });
    expect((await find())?.ip).toMatch(/^10\.244\.1\.\d+$/);
    await subject.runtime.stopPodSandbox(id);
    expect((await find())?.state).toBe('notready');
    await subject.runtime.stopPodSandbox(id);
    await subject.runtime.removePodSandbox(id);
    await subject.runtime.removePodSandbox(id);
    expect(await find()).toBeUndefined();
  });

  test('two sandboxes have different addresses', async () => {
    await withPod((first) =>
      withPod(async (second) => {
        const all = await subject.runtime.listPodSandboxes();
        const ip = (id: string) => all.find((sandbox) => sandbox.id === id)?.ip;
        expect(ip(first)).not.toBe(ip(second));
      }),
    );
  });

  test('a container goes created, running, exited, removed', async () => {
    await withPod(async (pod) => {
      const id = await subject.runtime.createContainer(pod, containerConfig(['sleep', '1000']));
      expect(await subject.runtime.containerStatus(id)).toMatchObject({
        state: 'created',
        podSandboxId: pod,
        startedAt: 0,
        pid: 0,
      });
      await subject.runtime.startContainer(id);
      const running = await subject.runtime.containerStatus(id);
      expect(running).toMatchObject({
        state: 'running',
        metadata: { name: 'main', attempt: 0 },
        finishedAt: 0,
        reason: '',
      });
      expect(running.startedAt).toBeGreaterThanOrEqual(running.createdAt);
      expect(running.pid).toBeGreaterThan(0);
      expect(running.imageRef).toMatch(/sha256:[0-9a-f]{64}$/);
      expect((await subject.runtime.listContainers()).map((container) => container.id)).toContain(id);
      await subject.runtime.stopContainer(id, 0);
      const stopped = await subject.runtime.containerStatus(id);
      expect(stopped).toMatchObject({ state: 'exited', exitCode: 137, pid: 0 });
      expect(stopped.finishedAt).toBeGreaterThanOrEqual(stopped.startedAt);
      await subject.runtime.removeContainer(id);
      expect(await reasonOf(subject.runtime.containerStatus(id))).toBe('NotFound');
    });
  });

  test('stopping or removing an unknown ID succeeds', async () => {
    await subject.runtime.stopContainer('nothing', 1);
    await subject.runtime.removeContainer('nothing');
    await subject.runtime.stopPodSandbox('nothing');
    await subject.runtime.removePodSandbox('nothing');
  });

  test('other calls with an unknown ID fail with NotFound', async () => {
    const { runtime } = subject;
    expect(await reasonOf(runtime.containerStatus('nothing'))).toBe('NotFound');
    expect(await reasonOf(runtime.startContainer('nothing'))).toBe('NotFound');
    expect(await reasonOf(runtime.createContainer('nothing', containerConfig(['true'])))).toBe('NotFound');
    expect(await reasonOf(runtime.execSync('nothing', ['true'], 1))).toBe('NotFound');
    expect(await reasonOf(runtime.exec('nothing', { command: ['true'], tty: false, stdin: false }))).toBe('NotFound');
    expect(await reasonOf((async () => runtime.logs('nothing', {})[Symbol.asyncIterator]().next())())).toBe('NotFound');
  });

  test.each([
    [['true'], 0, 'Completed'],
    [['false'], 1, 'Error'],
    [['sh', '-c', 'exit 3'], 3, 'Error'],
  ])('%j ends with exit code %i', async (command, exitCode, reason) => {
    await withPod(async (pod) => {
      const status = await exited(await start(pod, command));
      expect(status).toMatchObject({ exitCode, reason });
      expect(status.finishedAt).toBeGreaterThanOrEqual(status.startedAt);
    });
  });

  test('events report start, exit and removal', async () => {
    const controller = new AbortController();
    const events = subject.runtime.events(controller.signal)[Symbol.asyncIterator]();
    await withPod(async (pod, uid) => {
      const id = await start(pod, ['sh', '-c', 'exit 4']);
      await exited(id);
      await subject.runtime.removeContainer(id);
      const seen: cri.ContainerEvent[] = [];
      while (seen.at(-1)?.type !== 'deleted') {
        const { value } = await events.next();
        if (value.containerId === id) seen.push(value);
      }
      expect(seen.map((event) => event.type)).toEqual(['started', 'stopped', 'deleted']);
      expect(seen[0]).toMatchObject({ podSandboxId: pod, podUid: uid, pid: expect.any(Number) });
      expect(seen[1]).toMatchObject({ exitCode: 4 });
    });
    controller.abort();
  });

  test('the same name and attempt twice in one pod is AlreadyExists, a new attempt is a restart', async () => {
    await withPod(async (pod) => {
      const first = await start(pod, ['true']);
      await exited(first);
      expect(await reasonOf(subject.runtime.createContainer(pod, containerConfig(['true'])))).toBe('AlreadyExists');
      const second = await start(pod, ['sh', '-c', 'exit 5'], { metadata: { name: 'main', attempt: 1 } });
      expect((await exited(second)).exitCode).toBe(5);
      expect((await subject.runtime.containerStatus(first)).exitCode).toBe(0);
    });
  });

  test('stopping a sandbox ends its containers; none can be created in it', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sleep', '1000']);
      await subject.runtime.stopPodSandbox(pod);
      expect((await subject.runtime.containerStatus(id)).state).toBe('exited');
      expect(await reasonOf(subject.runtime.createContainer(pod, containerConfig(['true'])))).toBe(
        'FailedPrecondition',
      );
    });
  });

  test('a container that ignores SIGTERM is killed after its grace period', async () => {
    await withPod(async (pod) => {
      const id = await start(pod, ['sh', '-c', "trap '' TERM; echo ready; sleep 1000"]);
      for (let tries = 0; tries < 100 && (await logText(id)) === ''; tries++) await subject.pass(50);
      const stopped = subject.runtime.stopContainer(id, 2);
      await subject.pass(500);
      expect((await subject.runtime.containerStatus(id)).state).toBe('running');
      await subject.pass(2500);
      await stopped;
      expect(await subject.runtime.containerStatus(id)).toMatchObject({ state: 'exited', exitCode: 137 });
    });
  });

  test('stats cover only running containers', async () => {
    await withPod(async (pod, uid) => {
      const id = await start(pod, ['sleep', '1000']);
      const find = async () => (await subject.runtime.stats()).find((stat) => stat.containerId === id);
      expect(await find()).toMatchObject({ podUid: uid, cpuUsageNanos: expect.any(Number) });
      await subject.runtime.stopContainer(id, 0);
      expect(await find()).toBeUndefined();
    });
  });
}
