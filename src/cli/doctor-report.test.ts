import { expect, test } from 'vitest';
import { anonymize, describeEngine } from './doctor-report.ts';

test.for([
  ['unix:///srv/people/ada/.docker/run/docker.sock', 'unix:///HOME/.docker/run/docker.sock'],
  ['/srv/people/adam', '/srv/people/adam'],
  ['cannot read /mnt/c/Users/ada/config.json: EACCES', 'cannot read /mnt/c/Users/USER/config.json: EACCES'],
  ['DOCKER_HOST is ssh://ada@lab.example:22, but', 'DOCKER_HOST is ssh://HOST, but'],
  ['Get "http://ada:secret@proxy.example/v2/"', 'Get "http://HOST/v2/"'],
] as const)('anonymizes %s', ([text, expected]) => {
  expect(anonymize(text, '/srv/people/ada')).toBe(expected);
});

test("the engine's facts leave out its name, proxies and paths", () => {
  const version = { Version: '28.5.2', ApiVersion: '1.51', Os: 'linux', Arch: 'arm64' };
  const info = {
    Name: 'adas-laptop',
    DockerRootDir: '/data/ada',
    HttpProxy: 'http://ada:secret@proxy.example',
    OperatingSystem: 'Docker Desktop',
    NCPU: 4,
    MemTotal: 2 ** 33,
    KernelVersion: '6.12.5-linuxkit',
    CgroupVersion: '2',
    CgroupDriver: 'cgroupfs',
    MemoryLimit: true,
    Driver: 'overlayfs',
    DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']] as [string, string][],
    SecurityOptions: ['name=seccomp,profile=/data/ada/profile.json', 'name=cgroupns'],
  };
  const lines = describeEngine(version, info);
  expect(lines.join('\n')).not.toMatch(/ada|secret/);
  expect(lines).toEqual(
    expect.arrayContaining([
      'Kernel: 6.12.5-linuxkit',
      'Cgroups: version 2, driver cgroupfs, limits for memory',
      'Storage: overlayfs, containerd image store',
      'Security: seccomp, cgroupns',
    ]),
  );
});
