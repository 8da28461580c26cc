// Compares containers started by the agent with those started by crun. A Localhost seccomp profile forces the use of
// crun.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { fetchPublic, noImage } from '../../machine/testing/image.ts';
import { startTestNodes } from '../testing/node.ts';
import { sandboxConfig } from '../testing/pods.ts';

const inspectScript = `exec 2>&1
echo pid $$ session $(cut -d' ' -f6 /proc/1/stat) in $(pwd) as $(hostname) oom $(cat /proc/1/oom_score_adj); env | sort; ls /proc/1/fd
grep -E '^(Umask|Uid|Gid|Groups|Cap|NoNewPrivs|SigBlk)' /proc/self/status; grep -c . /proc/net/dev; cat /proc/1/cgroup
awk '{print $5, $7 == "-" ? "private" : "shared", $5 ~ "^/proc/" ? "" : $6 " " $(NF - 2)}' /proc/self/mountinfo | sort
stat -c '%N %A %t:%T' /dev/*; (cd /sys/fs/cgroup; cat cpu.max cpu.weight memory.max memory.oom.group)
for device in 'c 1 3' 'c 1 9' 'c 1 1' 'c 1 11' 'b 43 0' 'b 1 3'; do mknod /dev/d $device && head -c1 /dev/d | wc -c; rm -f /dev/d; done
cat /var/run/secrets/inner/file /etc/hosts /new/file /proc/timer_list; echo again > /dev/stdout
for path in /x /var/run/secrets/x /var/run/secrets/inner/x /proc/sys/kernel/hostname /sys/fs/cgroup/cpu.max; do echo 1 > $path; done; true`;

skipIf(noImage).describe('launch', { timeout: 120_000 }, () => {
  let node: Awaited<ReturnType<typeof startTestNodes>>[number];
  const decoder = new TextDecoder();
  const onNode = async (script: string, { machine } = node) =>
    decoder.decode((await machine.agent.run({ command: ['/bin/sh', '-c', script] })).stdout);

  beforeAll(async () => {
    [node] = (await startTestNodes(1)) as [typeof node];
    await onNode('mkdir -pm 777 /tmp/outer /tmp/inner; echo mounted > /tmp/inner/file');
    await onNode(`echo '{"defaultAction": "SCMP_ACT_ALLOW"}' > /tmp/allow.json`);
  }, 180_000);
  afterAll(() => node?.machine.stop());

  async function run(config: ContainerConfig, hostNetwork = false, target = node) {
    const { runtime } = target;
    const podSandbox = await runtime.runPodSandbox(sandboxConfig('pod', { hostNetwork }));
    const id = await runtime.createContainer(podSandbox, config);
    await runtime.startContainer(id);
    let output = '';
    for await (const { content } of runtime.logs(id, { follow: true })) output += decoder.decode(content);
    const byCrun = (await onNode('ls /run/crun', target)).includes(id);
    await runtime.removePodSandbox(podSandbox);
    return { output: output.replace(/10\.244\.\d+\.\d+/g, 'address'), byCrun };
  }

  const mounts = [
    { containerPath: '/var/run/secrets/inner', hostPath: '/tmp/inner', readonly: true },
    { containerPath: '/var/run/secrets', hostPath: '/tmp/outer', readonly: false },
    { containerPath: '/new/file', hostPath: '/tmp/inner/file', readonly: true },
  ];
  const resources = { cpuShares: 512, cpuQuota: 90_000, memoryLimitInBytes: 1 << 26, oomScoreAdj: 900 };
  const guarded = { runAsUser: 65534, runAsGroup: 7, supplementalGroups: [8], readonlyRootfs: true, noNewPrivs: true };

  test.each<[string, Partial<ContainerConfig>, Partial<ContainerConfig['securityContext']>, boolean]>([
    ['a plain container', {}, {}, false],
    [
      'one with limits, capabilities and a new directory',
      { resources, workingDir: '/a/b' },
      { addCapabilities: ['NET_ADMIN'] },
      true,
    ],
    ['a guarded one', { envs: [{ key: 'A', value: 'b c' }] }, guarded, false],
  ])('%s sees what it sees under crun', async (_, change, security, hostNetwork) => {
    const config = plainContainer('busybox:1.37', ['sh', '-c', inspectScript], { mounts, ...change });
    const securityContext = { ...config.securityContext, ...security };
    const seccomp = { type: 'Localhost', path: '/tmp/allow.json' } as const;
    const ours = await run({ ...config, securityContext }, hostNetwork);
    const theirs = await run({ ...config, securityContext: { ...securityContext, seccomp } }, hostNetwork);
    expect([ours.byCrun, theirs.byCrun]).toEqual([false, true]);
    expect(ours.output).toContain('\nmounted\n');
    expect(ours.output).toBe(theirs.output);
  });

  test.each([
    ['root', {}, /unshare.*not permitted/],
    ['an unprivileged user', guarded, /unshare.*not permitted/],
    ['CAP_SYS_ADMIN', { addCapabilities: ['SYS_ADMIN'] }, /^unshared$/m],
  ])('enforces RuntimeDefault for %s without crun', async (_, security, expected) => {
    // Without flags, unshare(2) needs no capability, so only the filter can deny it.
    const script = 'exec 2>&1; grep Seccomp: /proc/1/status; unshare echo unshared; true';
    const config = plainContainer('busybox:1.37', ['sh', '-c', script]);
    config.securityContext = { ...config.securityContext, ...security };
    expect((await run(config)).output).toBe('Seccomp:\t0\nunshared\n');
    config.securityContext.seccomp = { type: 'RuntimeDefault' };
    const { output, byCrun } = await run(config);
    expect(byCrun).toBe(false);
    expect(output).toContain('Seccomp:\t2');
    expect(output).toMatch(expected);
  });

  test('leaves RuntimeDefault to crun on an older node image', async ({ onTestFinished }) => {
    const assets = async (path: string) => {
      const response = await fetchPublic(path);
      if (path !== 'node/manifest.json') return response;
      return Response.json({ ...(await response.json()), agentSeccomp: undefined });
    };
    const [older] = await startTestNodes(1, undefined, { assets });
    onTestFinished(() => older?.machine.stop());
    const config = plainContainer('busybox:1.37', ['grep', 'Seccomp:', '/proc/1/status']);
    config.securityContext = { ...config.securityContext, seccomp: { type: 'RuntimeDefault' } };
    expect(await run(config, false, older)).toEqual({ output: 'Seccomp:\t2\n', byCrun: true });
  });

  test('falls back to crun, and its error, when the agent cannot start a container', async () => {
    await expect(run(plainContainer('busybox:1.37', ['nothing']))).rejects.toThrow(/crun.*`nothing` not found/);
  });

  test('an OOM kill ends all processes of the container', async () => {
    const script = '(head -c 99000000 /dev/zero | tail -n1); echo survived';
    const config = plainContainer('busybox:1.37', ['sh', '-c', script], { resources: { memoryLimitInBytes: 1 << 23 } });
    expect((await run(config)).output).toBe('');
  });

  test('rules apply through the resident nft, across its restart, while it dies, and without it', async () => {
    const table = (port: number) =>
      `table ip t\ndelete table ip t\ntable ip t { chain c { tcp dport ${port} drop; }; }\n`;
    for (let port = 1; port <= 305; port++) await node.os.applyNftables(table(port));
    expect(await onNode('/usr/sbin/nft list table ip t; ps')).toMatch(/dport 305 [\s\S]*nft-server again/);
    await expect(node.os.applyNftables(`${table(1)}nonsense\n`)).rejects.toThrow(/nft: .*syntax error/);
    expect(await onNode('/usr/sbin/nft list table ip t; killall -STOP nft-server')).toContain('dport 305 ');
    const waiting = node.os.applyNftables(table(2));
    await onNode('until [ $(grep -c /run/nft.sock /proc/net/unix) = 2 ]; do sleep 0.1; done; killall -KILL nft-server');
    await waiting;
    expect(await onNode('/usr/sbin/nft list table ip t')).toContain('dport 2 ');
    await node.os.applyNftables(table(3));
    expect(await onNode('/usr/sbin/nft list table ip t')).toContain('dport 3 ');
  });
});
