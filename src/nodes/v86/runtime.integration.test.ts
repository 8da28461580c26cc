// Runtime features beyond the conformance suite: terminals, attach, shared PID namespaces, users and pausing.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { plainContainer } from '../../kubernetes/cri/plain-config.ts';
import type { ContainerConfig, PodSandboxConfig } from '../../kubernetes/cri/runtime.ts';
import { noImage } from '../machine/testing/image.ts';
import { startTestNodes } from './testing/node.ts';
import { sandboxConfig } from './testing/pods.ts';

skipIf(noImage).describe('containers of a v86 node', { timeout: 120_000 }, () => {
  let node: Awaited<ReturnType<typeof startTestNodes>>[number];
  const decoder = new TextDecoder();
  const encode = (text: string) => new TextEncoder().encode(text);

  beforeAll(async () => {
    [node] = (await startTestNodes(1)) as [typeof node];
  }, 180_000);
  afterAll(() => node?.machine.stop());

  const start = async (
    command: string[],
    change: Partial<ContainerConfig> = {},
    pod: Partial<PodSandboxConfig> = {},
  ) => {
    const sandbox = await node.runtime.runPodSandbox(sandboxConfig('pod', pod));
    const id = await node.runtime.createContainer(sandbox, plainContainer('busybox', command, change));
    await node.runtime.startContainer(id);
    return { sandbox, id };
  };
  const run = async (id: string, script: string) => {
    const { stdout, stderr } = await node.runtime.execSync(id, ['sh', '-c', script], 60);
    return decoder.decode(stdout) + decoder.decode(stderr);
  };

  test('the kernel drops the dentries of removed pods', async () => {
    const retained: number[] = [];
    for (let created = 0; created < 100; created++) {
      const config = sandboxConfig('pod', { hostNetwork: true, resources: { pids: 9 } });
      await node.runtime.removePodSandbox(await node.runtime.runPodSandbox(config));
      const state = await node.os.readFile('/proc/sys/fs/dentry-state', 100);
      retained.push(Number(decoder.decode(state).split('\t')[1]));
    }
    expect(Math.max(...retained)).toBeGreaterThan(200);
    expect(Math.min(...retained)).toBeLessThan(50);
  });

  test('node usage is at least that of a busy container', async () => {
    const { sandbox, id } = await start(['sh', '-c', 'while :; do :; done']);
    const sample = async () => {
      const [machine, stats] = await Promise.all([node.os.usage!(), node.runtime.stats()]);
      return { machine, container: stats.find(({ containerId }) => containerId === id)! };
    };
    const before = await sample();
    await new Promise((resolve) => setTimeout(resolve, 3000));
    const after = await sample();
    const busy = after.container.cpuUsageNanos - before.container.cpuUsageNanos;
    expect(busy).toBeGreaterThan(3e8);
    expect(after.machine.cpuUsageNanos - before.machine.cpuUsageNanos).toBeGreaterThan(busy * 0.8);
    expect(after.machine.memoryWorkingSetBytes).toBeGreaterThan(after.container.memoryWorkingSetBytes);
    await node.runtime.stopPodSandbox(sandbox);
    await node.runtime.removePodSandbox(sandbox);
  });

  test('a program that is stopped before it installs its handler still receives the signal', async () => {
    const { sandbox, id } = await start(['sh', '-c', 'sleep 1; trap "exit 7" TERM; sleep 999 & wait']);
    await node.runtime.stopContainer(id, 30);
    expect((await node.runtime.containerStatus(id)).exitCode).toBe(7);
    await node.runtime.removePodSandbox(sandbox);
  });

  test('a container with a terminal keeps running after attach, input, resize and detach', async () => {
    const { sandbox, id } = await start(['sh'], { tty: true, stdin: true });
    const attached = await node.runtime.attach(id, { stdin: true, tty: true });
    attached.resize(100, 30);
    const writer = attached.stdin.getWriter();
    await writer.write(encode('tty; stty size; echo se""en\n'));
    const reader = attached.stdout.getReader();
    let text = '';
    while (!/30 100[\s\S]*seen\r\n/.test(text)) text += decoder.decode((await reader.read()).value);
    expect(text).toContain('/dev/pts/0');
    attached.kill();
    expect((await node.runtime.containerStatus(id)).state).toBe('running');
    await node.runtime.removePodSandbox(sandbox);
  });

  test('attach without a terminal carries stdin once, and succeeds although the container fails', async () => {
    const { sandbox, id } = await start(['sh', '-c', 'cat; exit 6'], { stdin: true, stdinOnce: true });
    const attached = await node.runtime.attach(id, { stdin: true, tty: false });
    const writer = attached.stdin.getWriter();
    await writer.write(encode('through\n'));
    await writer.close();
    expect(await new Response(attached.stdout).text()).toBe('through\n');
    expect(await attached.exited).toBe(0);
    await node.runtime.removePodSandbox(sandbox);
  });

  test('without stdinOnce, the end of the input detaches and leaves the container running', async () => {
    const { sandbox, id } = await start(['cat'], { stdin: true });
    const attached = await node.runtime.attach(id, { stdin: true, tty: false });
    const writer = attached.stdin.getWriter();
    await writer.write(encode('through\n'));
    expect(decoder.decode((await attached.stdout.getReader().read()).value)).toBe('through\n');
    await writer.close();
    expect(await attached.exited).toBe(0);
    expect((await node.runtime.containerStatus(id)).state).toBe('running');
    await node.runtime.removePodSandbox(sandbox);
  });

  test('a shared process namespace shows every container, and its first process is the pause', async () => {
    const { sandbox, id } = await start(['sleep', '4321'], {}, { shareProcessNamespace: true });
    expect(await run(id, 'ps -o pid,args')).toMatch(/1 .*\/pause\n[\s\S]*sleep 4321/);
    await node.runtime.removePodSandbox(sandbox);
    expect(decoder.decode((await node.os.run(['ps'])).stdout)).not.toContain('/pause');
  });

  test('making a sandbox, or failing to, leaves the agent in the namespaces of the node', async () => {
    const home = async () =>
      decoder.decode(
        (await node.os.run(['sh', '-c', 'hostname; for n in uts ipc net pid; do readlink /proc/self/ns/$n; done']))
          .stdout,
      );
    const before = await home();
    expect(before).toContain('net:[');
    const refused = node.runtime.runPodSandbox(sandboxConfig('pod', { sysctls: { 'net.ipv4.no_such': '1' } }));
    await expect(refused).rejects.toThrow('write /proc/sys/net/ipv4/no_such: No such file or directory');
    const pod = { shareProcessNamespace: true, sysctls: { 'kernel.shm_rmid_forced': '1' } };
    const { sandbox, id } = await start(['sleep', '99'], {}, pod);
    expect(await run(id, 'cat /proc/sys/kernel/shm_rmid_forced')).toBe('1\n');
    expect(await home()).toBe(before);
    await node.runtime.removePodSandbox(sandbox);
  });

  test('user, group, read-only root and dropped capabilities hold for the process and for exec', async () => {
    const { sandbox, id } = await start(['sh', '-c', 'id; touch /x; sleep 1000'], {
      securityContext: {
        runAsUser: 1000,
        runAsGroup: 2000,
        supplementalGroups: [3000],
        privileged: false,
        readonlyRootfs: true,
        noNewPrivs: true,
        addCapabilities: [],
        dropCapabilities: ['ALL'],
      },
    });
    const text = await run(id, 'id; touch /y; grep -E "Cap(Bnd|Eff)|NoNewPrivs" /proc/self/status /proc/1/status');
    expect(text).toContain('uid=1000 gid=2000 groups=2000,3000');
    expect(text).toContain('Read-only file system');
    expect(text.match(/Cap(Bnd|Eff):\s+0000000000000000/g)).toHaveLength(4);
    expect(text.match(/NoNewPrivs:\s+1/g)).toHaveLength(2);
    await node.runtime.removePodSandbox(sandbox);
  });

  test('pod limits cover all containers together, and stop a fork bomb', async () => {
    const cgroupParent = '/kubepods/burstable/podbomb';
    const resources = { pids: 20, memoryLimitInBytes: 64 << 20, cpuQuota: 50_000 };
    const { sandbox, id } = await start(
      ['sh', '-c', 'bomb() { bomb | bomb & }; bomb; sleep 1000'],
      {},
      { cgroupParent, resources },
    );
    const sample = `cd /sys/fs/cgroup${cgroupParent}; cat pids.max memory.max cpu.max`;
    expect(decoder.decode((await node.os.run(['sh', '-c', sample])).stdout)).toBe('20\n67108864\n50000 100000\n');
    let output = '';
    for await (const { content } of node.runtime.logs(id, { follow: true })) {
      output += decoder.decode(content);
      if (output.includes('\n')) break;
    }
    expect(output).toContain("can't fork: Resource temporarily unavailable");
    await node.runtime.removePodSandbox(sandbox);
  });

  test('logs are linked under /var/log/containers', async () => {
    const { sandbox, id } = await start(['echo', 'hello']);
    const read = async () =>
      (await node.os.run(['sh', '-c', `cat /var/log/containers/pod*_default_*-${id}.log`])).stdout;
    await expect.poll(async () => decoder.decode(await read())).toMatch(/Z stdout F hello\n$/);
    await node.runtime.removePodSandbox(sandbox);
  });

  test("a paused machine's clock stops, but it still serves agent calls", async () => {
    const { sandbox, id } = await start(['sleep', '1000']);
    await node.machine.pause();
    const before = node.os.clock?.now() ?? 0;
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(node.os.clock?.now()).toBe(before);
    expect(await run(id, 'echo still here')).toBe('still here\n');
    expect(node.os.clock?.now()).toBeGreaterThan(before);
    node.machine.resume();
    await node.runtime.removePodSandbox(sandbox);
  });

  test('nothing is left of a removed pod', async () => {
    const script =
      'ls /run/sandboxes /run/containers /run/crun; ls /sys/class/net | grep veth; find /sys/fs/cgroup/kubepods -name "pod*"; ls /var/log/containers; grep /run/sandboxes /proc/mounts';
    const left = async () => {
      const { stdout } = await node.os.run(['sh', '-c', script]);
      return decoder
        .decode(stdout)
        .replace(/\/run\/\w+:\n+/g, '')
        .trim();
    };
    // The kernel removes a network namespace and its interfaces asynchronously.
    await expect.poll(left, { timeout: 20_000 }).toBe('');
  });

  test('an image that is in no registry, and one that is malformed', async () => {
    await expect(node.runtime.pullImage('nope')).rejects.toMatchObject({
      reason: 'NotFound',
      // The message also suggests alternatives.
      message: expect.stringContaining(
        'failed to resolve reference "docker.io/library/nope:latest": docker.io/library/nope:latest: not found',
      ),
    });
    await expect(node.runtime.pullImage('Nginx')).rejects.toMatchObject({ reason: 'InvalidArgument' });
  });
});
