import { describe, expect, test } from 'vitest';
import { capabilityMask, containerCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import { plainContainer } from '../../../kubernetes/cri/plain-config.ts';
import { hostPortRules } from '../network/host-ports.ts';
import { defaultSeccomp } from './seccomp.ts';
import { signalNumber } from './signal-handlers.ts';
import { containerCommand, containerEnvironment, containerSpec, userOf } from './spec.ts';

const image = {
  Entrypoint: ['/entry'],
  Cmd: ['serve', '--all'],
  Env: ['PATH=/image/bin', 'A=image'],
  WorkingDir: '/srv',
};

describe('containerCommand', () => {
  test.each([
    [[], [], ['/entry', 'serve', '--all']],
    [[], ['x'], ['/entry', 'x']],
    [['run'], [], ['run']],
    [['run'], ['x'], ['run', 'x']],
  ])('command %j and args %j give %j', (command, args, expected) => {
    expect(containerCommand(plainContainer('i', command, { args }), image)).toEqual(expected);
  });
});

test('the pod overrides the environment of the image, HOSTNAME is there, TERM only with a terminal', () => {
  const config = plainContainer('i', [], { envs: [{ key: 'A', value: 'pod=1' }] });
  expect(containerEnvironment(config, image, 'web-0')).toEqual(['PATH=/image/bin', 'HOSTNAME=web-0', 'A=pod=1']);
  expect(containerEnvironment({ ...config, tty: true }, {}, 'h')).toContain('TERM=xterm');
});

describe('capabilities', () => {
  test('defaults are those of containerd', () => {
    const defaults = containerCapabilities([], [], false);
    expect(defaults).toHaveLength(14);
    expect(defaults).toContain('NET_RAW');
    expect(defaults).not.toContain('SYS_ADMIN');
    expect(capabilityMask(defaults)).toBe('a80425fb');
  });

  test.each([
    [['NET_ADMIN'], ['NET_ADMIN'], 14],
    [['cap_net_raw'], ['NET_RAW'], 13],
    [['ALL'], ['all'], 0],
    [['ALL', 'NET_RAW'], ['NET_RAW'], 40],
    [['NET_RAW', 'KILL'], ['ALL', 'NET_RAW'], 1],
  ])('add %j with drop %j drops what is in both', (add, drop, count) => {
    const capabilities = containerCapabilities(add, drop, false);
    expect(capabilities).toHaveLength(count);
    expect(capabilities).not.toContain(drop.at(-1));
  });

  test('drop ALL leaves what is added', () => {
    expect(containerCapabilities(['NET_BIND_SERVICE'], ['ALL'], false)).toEqual(['NET_BIND_SERVICE']);
    expect(containerCapabilities(['CAP_SYS_TIME'], ['net_raw'], false)).toEqual(
      expect.arrayContaining(['SYS_TIME', 'CHOWN']),
    );
    expect(containerCapabilities([], ['net_raw'], false)).not.toContain('NET_RAW');
    expect(containerCapabilities(['ALL'], ['SYS_ADMIN'], false)).toHaveLength(40);
    expect(containerCapabilities([], ['ALL'], true)).toHaveLength(41);
  });
});

describe('containerSpec', () => {
  const input = {
    config: plainContainer('i', [], {
      resources: { cpuShares: 512, cpuQuota: 50000, cpuPeriod: 100000, memoryLimitInBytes: 1 << 24, oomScoreAdj: 900 },
      mounts: [{ containerPath: '/etc/hosts', hostPath: '/x', readonly: true }],
    }),
    image,
    user: { uid: 101, gid: 102, groups: [7] },
    hostname: 'web-0',
    cgroup: '/kubepods/pod1/c',
    podSandbox: '/run/sandboxes/s',
    hostNetwork: false,
    pausePid: 0,
  };
  const spec = (change: Partial<typeof input> = {}) =>
    JSON.parse(JSON.stringify(containerSpec({ ...input, ...change })));

  test('user, limits, directory and shared namespaces', () => {
    const result = spec();
    expect(result.process.user).toEqual({ uid: 101, gid: 102, additionalGids: [7] });
    expect(result.process.cwd).toBe('/srv');
    expect(result.process.oomScoreAdj).toBe(900);
    expect(result.linux.resources).toMatchObject({
      cpu: { shares: 512, quota: 50000, period: 100000 },
      memory: { limit: 1 << 24 },
    });
    expect(result.linux.namespaces).toContainEqual({ type: 'network', path: '/run/sandboxes/s/net' });
    expect(result.linux.namespaces).toContainEqual({ type: 'pid' });
  });

  test('a pod mount overrides the generated file', () => {
    const hosts = spec().mounts.filter(({ destination }: { destination: string }) => destination === '/etc/hosts');
    expect(hosts).toEqual([
      { destination: '/etc/hosts', type: 'bind', source: '/x', options: ['rbind', 'rprivate', 'ro'] },
    ]);
  });

  test('host network has no network namespace, a shared process namespace is joined', () => {
    const result = spec({ hostNetwork: true, pausePid: 42 });
    expect(result.linux.namespaces.some(({ type }: { type: string }) => type === 'network')).toBe(false);
    expect(result.linux.namespaces).toContainEqual({ type: 'pid', path: '/proc/42/ns/pid' });
  });

  test('a hostPID container has no PID namespace of its own', () => {
    const result = spec({ config: { ...input.config, processesOf: 'node' } });
    expect(result.linux.namespaces.some(({ type }: { type: string }) => type === 'pid')).toBe(false);
  });

  test('privileged: every device, nothing masked', () => {
    const config = { ...input.config, securityContext: { ...input.config.securityContext, privileged: true } };
    const result = spec({ config });
    expect(result.linux.resources.devices).toEqual([{ allow: true, access: 'rwm' }]);
    expect(result.linux.maskedPaths).toBeUndefined();
    expect(result.process.capabilities.effective).toContain('CAP_SYS_ADMIN');
  });
});

test("the default seccomp profile depends on the container's capabilities", () => {
  const refused = (...capabilities: string[]) => JSON.stringify(defaultSeccomp(capabilities));
  expect(refused()).toContain('"mount"');
  expect(refused()).toContain('"clone3"');
  expect(refused('CAP_SYS_ADMIN')).not.toContain('"mount"');
  expect(refused('CAP_SYS_ADMIN')).not.toContain('"clone3"');
  expect(refused('CAP_SYS_ADMIN')).toContain('"clock_settime64"');
});

test('host ports get DNAT rules, and no table exists without them', () => {
  const mapped = { protocol: 'TCP', containerPort: 80, hostPort: 8080, ip: '10.244.1.2' } as const;
  const rules = hostPortRules([mapped, { ...mapped, protocol: 'UDP', hostIp: '172.18.0.2', hostPort: 53 }]);
  expect(rules).toContain('    tcp dport 8080 dnat to 10.244.1.2:80\n');
  expect(rules).toContain('    ip daddr 172.18.0.2 udp dport 53 dnat to 10.244.1.2:80\n');
  expect(hostPortRules([])).toBe('table ip host-ports\ndelete table ip host-ports\n');
});

test.each([
  [{}, 101, 102],
  [{ runAsUser: 1000 }, 1000, 0],
  [{ runAsUser: 101 }, 101, 102],
  [{ runAsGroup: 5 }, 101, 5],
])('an image of user 101 and group 102 with %j runs as %i:%i', (wanted, uid, gid) => {
  const { securityContext } = plainContainer('i', []);
  const config = plainContainer('i', [], { securityContext: { ...securityContext, ...wanted } });
  expect(userOf(config, { uid: 101, gid: 102 })).toMatchObject({ uid, gid });
});

test("supplemental groups include the primary group and the pod's, without duplicates", () => {
  const { securityContext } = plainContainer('i', []);
  const groups = (supplementalGroups: number[]) =>
    userOf(plainContainer('i', [], { securityContext: { ...securityContext, runAsGroup: 3000, supplementalGroups } }), {
      uid: 0,
      gid: 0,
    }).groups;
  expect(groups([2000, 4000])).toEqual([3000, 2000, 4000]);
  expect(groups([3000])).toEqual([3000]);
});

test('stop signals by name and number', () => {
  expect(['SIGQUIT', 'quit', '3', undefined, 'nonsense'].map(signalNumber)).toEqual([3, 3, 3, 15, 15]);
});
