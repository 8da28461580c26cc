// Synced data survives a power loss, whichever node attaches the disk next.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { createMemoryBlocks } from '../../../base/env/simulated/memory-blocks.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import type { Mount } from '../../../kubernetes/cri/runtime.ts';
import { noImage } from '../../machine/testing/image.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';

type TestNode = Awaited<ReturnType<typeof startTestNodes>>[number];
const mebibyte = 2 ** 20;

skipIf(noImage).describe('disks of v86 nodes', { timeout: 180_000 }, () => {
  const blocks = createMemoryBlocks();
  let one: TestNode;
  let two: TestNode;
  const decoder = new TextDecoder();
  const run = async (node: TestNode, script: string) => {
    const { stdout, stderr } = await node.os.run(['/bin/sh', '-c', script]);
    return (decoder.decode(stdout) + decoder.decode(stderr)).trim();
  };
  const inContainer = async (node: TestNode, mounts: Mount[], script: string) => {
    const pod = await node.runtime.runPodSandbox(sandboxConfig('user'));
    const id = await node.runtime.createContainer(pod, plainContainer('busybox', ['sleep', '1000'], { mounts }));
    await node.runtime.startContainer(id);
    const { stdout, stderr } = await node.runtime.execSync(id, ['sh', '-c', script], 60);
    await node.runtime.removePodSandbox(pod);
    return (decoder.decode(stdout) + decoder.decode(stderr)).trim();
  };

  beforeAll(async () => {
    [one, two] = (await startTestNodes(2, blocks)) as [TestNode, TestNode];
  }, 180_000);
  afterAll(() => Promise.all([one, two].map((node) => node?.machine.stop())));

  test('a disk has its size, keeps synced data across a power loss, and expands online', async () => {
    const disk = { name: 'data', bytes: 64 * mebibyte, block: false };
    const { path } = await one.os.stageDisk(disk);
    expect((await one.os.stageDisk(disk)).path).toBe(path);
    expect(Number(await run(one, `df -m ${path} | awk 'END {print $2}'`))).toBeGreaterThan(50);
    const mounts = [{ containerPath: '/data', hostPath: path, readonly: false }];
    const written =
      'ls -A /data; echo soon > /data/soon; for i in $(seq 20); do echo line $i >> /data/log; done; sync /data/log; wc -l < /data/log';
    expect(await inContainer(one, mounts, written)).toBe('20');
    // Unsynced data is written back within seconds.
    await new Promise((resolve) => setTimeout(resolve, 4000));
    await blocks.copy('data', 'snapshot');
    await one.machine.stop();
    const copy = await two.os.stageDisk({ name: 'snapshot', bytes: 128 * mebibyte, block: false });
    expect(await run(two, `cat ${copy.path}/soon; df -m ${copy.path} | awk 'END {print ($2 > 100)}'`)).toBe('soon\n1');
    await two.os.unstageDisk('snapshot');

    const { path: there } = await two.os.stageDisk(disk);
    expect(await run(two, `tail -n 1 ${there}/log; wc -l < ${there}/log`)).toBe('line 20\n20');
    expect(
      await run(two, `dd if=/dev/zero of=${there}/big bs=1M count=100 2>&1 | grep -o 'No space left on device'`),
    ).toBe('No space left on device');
    expect(await run(two, `rm ${there}/big; echo more >> ${there}/log && tail -n 1 ${there}/log`)).toBe('more');
    await two.os.growDisk('data', 256 * mebibyte);
    expect(Number(await run(two, `df -m ${there} | awk 'END {print $2}'`))).toBeGreaterThan(200);
    await two.os.unstageDisk('data');
    expect(await run(two, `ls ${there}`)).toBe('');
  });

  test('a raw block volume is a device in the container', async () => {
    const { path, device } = await two.os.stageDisk({ name: 'raw', bytes: 16 * mebibyte, block: true });
    const mounts = [{ containerPath: '/dev/xvda', hostPath: path, readonly: false, ...(device && { device }) }];
    const script = 'echo hello | dd of=/dev/xvda bs=512 conv=sync,fsync 2> /dev/null; head -c 5 /dev/xvda';
    expect(await inContainer(two, mounts, script)).toBe('hello');
    await two.os.unstageDisk('raw');
  });

  test("checking a hostPath's type creates nothing", async () => {
    await expect(two.os.hostPath('/nope', 'Directory')).rejects.toThrow('/nope is not a directory');
    await expect(two.os.hostPath('/nope/a', 'File')).rejects.toThrow('/nope/a is not a file');
    await expect(two.os.hostPath('/nope/a', 'FileOrCreate')).rejects.toThrow('/nope/a is not a file');
    expect(await run(two, '[ -e /nope ] || echo none')).toBe('none');
    await two.os.hostPath('/nope/a', 'DirectoryOrCreate');
    await two.os.hostPath('/nope', 'Directory');
  });

  test('hostPath directories survive a node restart', async () => {
    await run(two, 'mkdir -p /disks/ssd && echo early > /disks/ssd/a');
    await two.os.hostPath('/disks/ssd', 'Directory');
    await two.os.hostPath('/note', 'FileOrCreate');
    await run(two, 'echo file > /note');
    await two.os.hostPath('/note', '');
    await run(two, 'echo late > /disks/ssd/b; mkdir -p /mnt/data; echo page > /mnt/data/index.html; sync');
    await two.machine.stop();
    [one, two] = (await startTestNodes(2, blocks)) as [TestNode, TestNode];
    await two.os.hostPath('/mnt/data', 'Directory');
    expect(await run(two, 'cat /disks/ssd/a /disks/ssd/b /mnt/data/index.html /note')).toBe('early\nlate\npage\nfile');
  });
});
