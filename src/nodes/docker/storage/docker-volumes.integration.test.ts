// What keeps a node's Docker volumes from being pruned and from outliving their owner, and how pods get them.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import type { Mount } from '../../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { DockerClient, type RequestOptions } from '../client/client.ts';
import { clusterLabel, kindLabel, labelsOf } from '../client/labels.ts';
import { removeNodeResources, removeVolume } from '../host/node-resources.ts';
import { createDockerNode, type DockerNode } from '../index.ts';
import { noEngine, startTestEngine, type TestEngine } from '../testing/engine.ts';
import { type Interceptor, startEngineProxy } from '../testing/engine-proxy.ts';
import { prune } from '../testing/prune.ts';
import type { EngineMount } from './link-volumes.ts';
import { type DockerVolume, protectVolumes } from './protected-volumes.ts';

skipIf(noEngine).describe('the volumes of Docker nodes', { timeout: 180_000 }, () => {
  let engine: TestEngine;
  const started: DockerNode[] = [];

  beforeAll(async () => {
    engine = await startTestEngine();
  }, 120_000);
  afterEach(async () => {
    for (const node of started.splice(0)) node.close();
    for (const name of ['node-1', 'node-2']) await removeNodeResources(engine.docker, name);
    for (const name of await volumes()) await removeVolume(engine.docker, name);
  }, 120_000);
  afterAll(() => engine?.stop(), 60_000);

  async function startNode(index: number, cluster = '', socketPath = engine.socketPath) {
    const nodeName = `node-${index}`;
    const node = createDockerNode(new ScaledClock(), { socketPath, nodeName, cluster });
    started.push(node);
    const addresses = { nodeIp: `10.244.${index}.2`, podCidr: `10.244.${index}.0/24`, clusterCidr: '10.244.0.0/16' };
    await node.os.configureNetwork({ nodeName, ...addresses, routes: [] });
    return node;
  }

  async function startProxy(intercept: Interceptor): Promise<string> {
    const proxy = await startEngineProxy(engine.socketPath, intercept);
    onTestFinished(proxy.stop);
    return proxy.socketPath;
  }

  async function startPod({ runtime }: DockerNode, mounts: Omit<Mount, 'readonly'>[], index = 1, workingDir = '') {
    const config = exampleSandbox(index);
    const sandbox = await runtime.runPodSandbox(config);
    const container = { ...exampleContainer('busybox', ['sleep', '3600']), workingDir };
    container.mounts = mounts.map((mount) => ({ readonly: false, ...mount }));
    const id = await runtime.createContainer(sandbox, container);
    await runtime.startContainer(id);
    const sh = async (script: string) => {
      const { stdout, stderr } = await runtime.execSync(id, ['sh', '-c', script], 60);
      return Buffer.concat([stdout, stderr]).toString();
    };
    return { sandbox, id, sh, config };
  }

  async function volumes(): Promise<string[]> {
    const { Volumes } = await engine.docker.json<{ Volumes: { Name: string }[] | null }>('GET', '/volumes');
    return (Volumes ?? []).map(({ Name }) => Name).sort();
  }

  const containers = () => engine.docker.json('GET', '/containers/json', { query: { all: true } });
  const engineMounts = () => readFileSync(`/proc/${engine.enter[1]}/mounts`, 'utf8');
  const stage = async ({ os }: DockerNode, name: string) => (await os.stageDisk({ name, block: false, bytes: 1 })).path;

  /** A volume with a file and a holder, as release 0.7 creates them. Resolves with the file's path. */
  async function oldVolume(Name: string, Labels: Record<string, string> = { [kindLabel]: 'data' }): Promise<string> {
    const body = { Name, Labels: { ...Labels, [clusterLabel]: 'old' } };
    const { Mountpoint } = await engine.docker.json<DockerVolume>('POST', '/volumes/create', { body });
    mkdirSync(`${Mountpoint}/data`);
    writeFileSync(`${Mountpoint}/data/file`, 'rows');
    await createUser(Name, { ...labelsOf('node-1', 'node'), [kindLabel]: 'volume-holder' });
    return `${Mountpoint}/data/file`;
  }

  async function createUser(Source: string, Labels = {}): Promise<string> {
    const HostConfig = { Mounts: [{ Type: 'volume', Source, Target: '/volume' }] };
    const body = { Image: 'busybox', Cmd: ['true'], Labels, HostConfig };
    return (await engine.docker.json<{ Id: string }>('POST', '/containers/create', { body })).Id;
  }

  test('no prune removes them, and the node comes back after any', async () => {
    const node = await startNode(1, 'one');
    const disk = await node.control.createDisk('db');
    const paths = [
      await stage(node, 'db'),
      await node.os.hostPath('/mnt/data', ''),
      await node.os.volumePath('uid', 'v'),
    ];
    for (const path of paths) writeFileSync(`${path}/file`, 'rows');
    await prune(engine.docker);

    await node.control.powerOff();
    await engine.kill();
    await engine.start();
    await prune(engine.docker, ['networks']);
    await (await startNode(1, 'one')).control.powerOff();
    await prune(engine.docker);
    expect(await containers()).toEqual([]);
    const next = await startNode(1, 'one');
    for (const path of paths) expect(readFileSync(`${path}/file`, 'utf8')).toBe('rows');

    await next.clear();
    await prune(engine.docker);
    expect(await volumes()).toEqual(['drydock-one-files-node-1', disk]);
    await (await startNode(1, 'one')).control.removeDisk('db');
    expect(await volumes()).not.toContain(disk);
  });

  test('those of an earlier release keep their names and files, and become protected', async () => {
    const names = ['drydock-node-1', 'drydock-old-files-node-1', 'drydock-old-volume-db'];
    const files = [await oldVolume('drydock-node-1', labelsOf('node-1', 'node'))];
    for (const name of names.slice(1)) files.push(await oldVolume(name));
    const [node] = await Promise.all([startNode(1, 'old'), startNode(2, 'old')]);
    expect(`${await stage(node, 'db')}/file`).toBe(files[2]);
    await node.control.powerOff();
    await prune(engine.docker);
    expect(await volumes()).toEqual([...names, 'drydock-node-2'].sort());
    for (const file of files) expect(readFileSync(file, 'utf8')).toBe('rows');
  });

  test.each([1, 2, 3, 4, 5])('a conversion that is interrupted at its change %i ends later', async (failing) => {
    const name = 'drydock-old-volume-db';
    const file = await oldVolume(name);
    let changes = 0;
    const socketPath = await startProxy(async ({ method, path }) => {
      const isChange = method === 'DELETE' || path === '/volumes/create';
      return isChange && ++changes === failing ? { status: 500, message: 'interrupted' } : undefined;
    });
    await expect(protectVolumes(new DockerClient(socketPath), 'node-1', () => true)).rejects.toThrow('interrupted');
    await protectVolumes(engine.docker, 'node-1', () => true);
    await prune(engine.docker, ['containers', 'volumes']);
    expect([await volumes(), readFileSync(file, 'utf8')]).toEqual([[name], 'rows']);
  });

  test("one that the user's container has is converted only when that is gone", async () => {
    const file = await oldVolume('drydock-old-volume-db');
    const id = await createUser('drydock-old-volume-db');
    await protectVolumes(engine.docker, 'node-1', () => true);
    expect(readFileSync(file, 'utf8')).toBe('rows');
    await engine.docker.json('DELETE', `/containers/${id}`);
    await protectVolumes(engine.docker, 'node-1', () => true);
    await prune(engine.docker, ['containers', 'volumes']);
    expect(readFileSync(file, 'utf8')).toBe('rows');
  });

  test("an ephemeral cluster's volume goes with the node that created it", async () => {
    const [first, second] = [await startNode(1), await startNode(2)];
    await first.control.createDisk('db');
    await stage(second, 'db');
    await first.clear();
    await second.clear();
    expect([await containers(), await volumes()]).toEqual([[], []]);
  });

  test('a container does not start with a volume that was removed by its name', async () => {
    const node = await startNode(1, 'one');
    const name = await node.control.createDisk('db');
    const hostPath = await stage(node, 'db');
    await removeVolume(engine.docker, name);
    const lost = `the Docker volume ${name} with its data no longer exists`;
    await expect(startPod(node, [{ hostPath, containerPath: '/data' }])).rejects.toThrow(lost);
    await expect(node.os.prepareSubPath(hostPath, 'part')).rejects.toThrow(lost);
    await expect(stage(node, 'db')).rejects.toThrow(lost);
    expect(await volumes()).not.toContain(name);
  });

  test('a volume in memory is mounted once, again after a reboot, and is removed with its node', async () => {
    const node = await startNode(1);
    const onDisk = await node.os.volumePath('uid', 'token');
    const create = () => node.os.volumePath('uid', 'token', { medium: 'Memory' });
    const path = await create();
    expect(existsSync(onDisk)).toBe(false);
    await create();
    execFileSync('nsenter', [...engine.enter, 'umount', path]);
    expect(engineMounts()).not.toContain(path);
    await create();
    expect(engineMounts()).toContain(`tmpfs ${path} `);
    await node.clear();
    expect(engineMounts()).not.toContain('/pods/uid/');
    expect([await containers(), await volumes()]).toEqual([[], []]);
  });

  test.each(['/data', '/data/rows'])('an exec in %s names the volume that was removed', async (workingDir) => {
    const node = await startNode(1, 'one');
    const name = await node.control.createDisk('db');
    const { id, sh } = await startPod(
      node,
      [{ hostPath: await stage(node, 'db'), containerPath: '/data' }],
      1,
      workingDir,
    );
    expect(await sh('pwd')).toBe(`${workingDir}\n`);
    await removeVolume(engine.docker, name);
    const cause = `${workingDir} is gone, because the Docker volume ${name} with its data no longer exists`;
    await expect(sh('pwd')).rejects.toThrow(cause);
    await expect(node.runtime.exec(id, { command: ['sh'], tty: true, stdin: true })).rejects.toThrow(cause);
  });

  test('a removal that fails because of a mount says why that remains, and can be repeated', async () => {
    const node = await startNode(1);
    await node.os.volumePath('uid', 'token', { medium: 'Memory' });
    node.close();
    const socketPath = await startProxy(async ({ path }) =>
      path === '/containers/create' ? { status: 500, message: 'no space left on device' } : undefined,
    );
    await expect(removeNodeResources(new DockerClient(socketPath), 'node-1')).rejects.toThrow(/no space left.*busy/);
    await removeNodeResources(engine.docker, 'node-1');
    expect(engineMounts()).not.toContain('/pods/uid/');
    expect([await containers(), await volumes()]).toEqual([[], []]);
  });

  // Rancher Desktop refuses a source that the user's distribution lacks. Its older releases mount an empty directory.
  test.each(['refuses', 'replaces'])("pods get their volumes if a proxy %s the engine's paths", async (behaviour) => {
    const socketPath = await startProxy(async (request) => {
      if (request.path !== '/containers/create') return;
      const body = JSON.parse(request.body.toString()) as { HostConfig: { Mounts?: EngineMount[] } };
      for (const mount of body.HostConfig.Mounts?.filter(({ Type }) => Type === 'bind') ?? []) {
        if (behaviour === 'refuses') return { status: 500, message: `host path (${mount.Source}) doesn't exist` };
        mount.Source = `${engine.socketPath}.empty`;
        mkdirSync(mount.Source, { recursive: true });
      }
      request.body = Buffer.from(JSON.stringify(body));
      return undefined;
    });
    const node = await startNode(1, 'one', socketPath);
    const { os, runtime } = node;
    const disk = await node.control.createDisk('db');
    const [data, folder] = [await stage(node, 'db'), await os.hostPath('/mnt/data', '')];
    const secret = await os.volumePath('uid', 'secret', { medium: 'Memory' });
    await os.writeVolume(secret, [{ path: 'key', content: Buffer.from('value\n'), mode: 0o644 }]);
    const { sh, id, sandbox, config } = await startPod(node, [
      { hostPath: data, containerPath: '/data' },
      { hostPath: folder, containerPath: '/folder', propagation: 'HostToContainer' },
      { hostPath: secret, containerPath: '/secret' },
      { hostPath: `${secret}/key`, volumePath: secret, containerPath: '/etc/key' },
    ]);
    expect(await sh('cat /secret/key /etc/key /etc/hostname')).toBe(`value\nvalue\n${config.hostname}\n`);
    expect(await sh('echo rows | tee /data/file >/folder/file; stat -f -c %T /secret')).toBe('tmpfs\n');

    await runtime.stopContainer(id, 0);
    await prune(engine.docker, ['containers', 'volumes']);
    for (const name of await volumes())
      if (name.startsWith('drydock-mount-')) await expect(removeVolume(engine.docker, name)).rejects.toThrow();
    await runtime.removePodSandbox(sandbox);
    expect(await volumes()).toEqual(['drydock-node-1', 'drydock-one-files-node-1', disk]);

    const next = await startPod(node, [{ hostPath: data, containerPath: '/data' }], 2);
    await runtime.removeContainer(next.id);
    expect(await volumes()).toHaveLength(3);
    await startPod(node, [{ hostPath: data, containerPath: '/data' }], 3);
    await node.clear();
    expect([await containers(), await volumes()]).toEqual([[], ['drydock-one-files-node-1', disk]]);
    for (const path of [data, folder]) expect(readFileSync(`${path}/file`, 'utf8')).toBe('rows\n');
  });

  test('a node is removed from an engine that takes longer than the timeout of a request', async () => {
    const node = await startNode(1);
    await node.control.createDisk('db');
    const hostPath = await node.os.volumePath('uid', 'v', { medium: 'Memory' });
    const { id, sandbox } = await startPod(node, [{ hostPath, containerPath: '/data' }]);
    expect(await volumes(), 'no link volumes on a plain engine').toHaveLength(2);
    node.close();
    const timeout = 200;
    class HastyClient extends DockerClient {
      override open(method: string, path: string, call?: RequestOptions) {
        return super.open(method, path, method === 'DELETE' ? { timeout, ...call } : call);
      }
    }
    let hasFailedKill = false;
    const socketPath = await startProxy(async ({ method, path }) => {
      await sleep(method === 'DELETE' ? 2 * timeout : 0);
      // Another client, such as the cluster's last process, has begun to remove it.
      if (method === 'DELETE' && path === `/containers/${id}`)
        return { status: 409, message: `removal of container ${id} is already in progress` };
      if (path === `/containers/${id}/wait`)
        await engine.docker.json('DELETE', `/containers/${id}`, { query: { force: true } });
      if (path !== `/containers/${sandbox}` || hasFailedKill) return undefined;
      hasFailedKill = true;
      return { status: 500, message: 'tried to kill container, but did not receive an exit event' };
    });
    await removeNodeResources(new HastyClient(socketPath), 'node-1');
    expect([await containers(), await volumes()]).toEqual([[], []]);
  });
});
