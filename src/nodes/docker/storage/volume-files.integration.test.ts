// A pod can replace any file of its volumes with a symlink, at any moment. The symlinks here lead to a folder of the
// test, which stands for the host's files.

import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import type { ContainerConfig, Mount } from '../../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import { pinDirectory } from '../host/node-resources.ts';
import { createDockerNode, type DockerNode } from '../index.ts';
import { noEngine, startTestEngine, type TestEngine } from '../testing/engine.ts';

const escapes = 'it leads out of the volume';
const decoder = new TextDecoder();

skipIf(noEngine).describe('symlinks in the volumes of a Docker node', { timeout: 120_000 }, () => {
  let engine: TestEngine;
  let node: DockerNode;
  let outside = '';
  let sandbox = '';
  let containers = 0;

  beforeAll(async () => {
    outside = mkdtempSync(join(tmpdir(), 'drydock-outside-'));
    writeFileSync(join(outside, 'marker'), 'of the host', { mode: 0o600 });
    engine = await startTestEngine();
    const nodeName = 'node-1';
    node = createDockerNode(new ScaledClock(), { socketPath: engine.socketPath, nodeName, cluster: 'test' });
    const addresses = { nodeIp: '10.244.1.2', podCidr: '10.244.1.0/24', clusterCidr: '10.244.0.0/16' };
    await node.os.configureNetwork({ nodeName, ...addresses, routes: [] });
    sandbox = await node.runtime.runPodSandbox(exampleSandbox(1, { shareProcessNamespace: true }));
  }, 120_000);
  afterEach(() => {
    const { mode, gid } = statSync(join(outside, 'marker'));
    expect([readdirSync(outside), mode & 0o7777, gid]).toEqual([['marker'], 0o600, 0]);
  });
  afterAll(async () => {
    node?.close();
    await engine?.stop();
    rmSync(outside, { recursive: true });
  }, 60_000);

  function create(mount: Omit<Mount, 'containerPath' | 'readonly'>, change?: Partial<ContainerConfig>) {
    const mounts = [{ containerPath: '/data', readonly: false, ...mount }];
    const metadata = { name: 'main', attempt: containers++ };
    const config = { ...exampleContainer('busybox', ['sleep', '3600']), metadata, mounts, ...change };
    return node.runtime.createContainer(sandbox, config);
  }

  const sh = async (id: string, script: string) =>
    decoder.decode((await node.runtime.execSync(id, ['sh', '-c', script], 60)).stdout);

  /** What a pod with the parent directory can do. */
  function swap(path: string, target = outside): void {
    renameSync(path, `${path}.moved`);
    symlinkSync(target, path);
  }

  async function subPathOf(volumePath: string, subPath: string) {
    await node.os.prepareSubPath(volumePath, subPath);
    return { volumePath, hostPath: `${volumePath}/${subPath}` };
  }

  async function disk(name: string): Promise<string> {
    await node.control.createDisk(name);
    return (await node.os.stageDisk({ name, block: false, bytes: 1 })).path;
  }

  const pinned = () => readFileSync(`/proc/${engine.enter[1]}/mounts`, 'utf8').match(/drydock-node-1-mounts/g) ?? [];

  test.each([
    ['a hostPath', async () => ({ hostPath: await node.os.hostPath('/mnt/a/b', '') })],
    ['a subPath of a hostPath', async () => subPathOf(await node.os.hostPath('/mnt/c', ''), 'part')],
    ['a subPath of an emptyDir', async () => subPathOf(await node.os.volumePath('uid', 'scratch'), 'part')],
    ['a subPath of a disk', async () => subPathOf(await disk('db'), 'part')],
  ])('%s that becomes a symlink before a start or a restart still has its own files', async (_, prepare) => {
    const mount = await prepare();
    writeFileSync(join(mount.hostPath, 'marker'), 'of the volume');
    const id = await create(mount);
    swap(mount.hostPath);
    await node.runtime.startContainer(id);
    expect(await sh(id, 'cat /data/marker')).toBe('of the volume');

    await engine.docker.json('POST', `/containers/${id}/restart`, { query: { t: 0 }, timeout: 0 });
    expect(await sh(id, 'cat /data/marker')).toBe('of the volume');
    await expect(create(mount)).rejects.toThrow(escapes);

    await node.runtime.removeContainer(id);
    expect(pinned()).toEqual([]);
    expect(readFileSync(`${mount.hostPath}.moved/marker`, 'utf8')).toBe('of the volume');
  });

  test("a subPath does not lead to another hostPath in the node's folder", async () => {
    await node.os.hostPath('/srv/other', '');
    const mount = await subPathOf(await node.os.hostPath('/srv/own', ''), 'part');
    swap(mount.hostPath, '../other');
    await expect(create(mount)).rejects.toThrow(escapes);
  });

  test('nothing is created, read, written or given to a group through a symlink', async () => {
    const { os } = node;
    const [folder, emptyDir, data] = [await os.hostPath('/opt', ''), await os.volumePath('uid', 'v'), await disk('v')];
    const relative = '../'.repeat(20) + outside;
    for (const volume of [folder, emptyDir, data]) {
      symlinkSync(outside, `${volume}/absolute`);
      symlinkSync(relative, `${volume}/relative`);
      symlinkSync(`${relative}/new`, `${volume}/dangling`);
    }
    for (const link of ['absolute', 'relative', 'dangling']) {
      await expect(os.hostPath(`/opt/${link}/new`, 'DirectoryOrCreate')).rejects.toThrow(escapes);
      await expect(os.hostPath(`/opt/${link}`, 'FileOrCreate')).rejects.toThrow(escapes);
      await expect(os.prepareSubPath(data, `${link}/new`)).rejects.toThrow(escapes);
      await expect(os.readFile(`${emptyDir}/${link}/marker`, 100)).rejects.toThrow(escapes);
      const files = [{ path: 'key', content: new Uint8Array(), mode: 0o644 }];
      await expect(os.writeVolume(`${emptyDir}/${link}`, files)).rejects.toThrow('No such file or directory');
    }
    symlinkSync(join(outside, 'marker'), `${data}/file-link`);
    writeFileSync(`${data}/file`, '', { mode: 0o600 });
    await os.setVolumeGroup(data, 2000, false);
    expect(statSync(`${data}/file`)).toMatchObject({ gid: 2000, mode: 0o100660 });
    expect(statSync(data)).toMatchObject({ gid: 2000, mode: 0o42777 });
  });

  test('names that no API server has validated do not lead to the host', async () => {
    const path = '../'.repeat(20) + outside;
    await expect(node.os.volumePath(path, 'v')).rejects.toThrow('invalid name');
    await expect(node.os.volumePath('uid', `${path}/new`)).rejects.toThrow('invalid name');
    await expect(node.os.removeVolumes(path)).rejects.toThrow('invalid name');
    await expect(create({ hostPath: outside })).rejects.toThrow('--allow-host-access');
    const volume = await node.os.volumePath('uid', 'v');
    await expect(create({ hostPath: `${volume}/${path}` })).rejects.toThrow(escapes);
    await expect(create({ hostPath: `${dirname(volume)}/..` })).rejects.toThrow('--allow-host-access');
    const ofKubelet = await node.os.volumePath('uid', 'termination-log.main.0');
    await expect(create({ hostPath: ofKubelet })).rejects.toThrow('invalid name');
  });

  test("a pod that traces its sandbox's process cannot give it capabilities again", async () => {
    const id = await create({ hostPath: await node.os.volumePath('uid', 'v') });
    await node.runtime.startContainer(id);
    expect(await sh(id, 'grep -e CapPrm -e NoNewPrivs /proc/1/status')).toMatch(/^CapPrm:\s+0+\nNoNewPrivs:\s+1\n$/);
  });

  test('removing a node removes its mount points, and keeps the data behind them', async () => {
    const mount = await subPathOf(await disk('kept'), 'part');
    writeFileSync(join(mount.hostPath, 'marker'), 'of the volume');
    await node.runtime.startContainer(await create(mount));
    expect(pinned()).toHaveLength(1);
    const { Mountpoint } = await engine.docker.json<{ Mountpoint: string }>('GET', '/volumes/drydock-node-1');
    await node.control.powerOff();
    await node.clear();
    expect([pinned(), statSync(pinDirectory(Mountpoint), { throwIfNoEntry: false })]).toEqual([[], undefined]);
    expect(readFileSync(join(mount.hostPath, 'marker'), 'utf8')).toBe('of the volume');
  });
});
