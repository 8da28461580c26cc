import { expect, test } from 'vitest';
import type { ContainerConfig, PodSandboxConfig } from '../../../kubernetes/cri/runtime.ts';
import { exampleContainer, exampleSandbox } from '../../../kubernetes/cri/testing/conformance-examples.ts';
import type { DockerSettings } from '../settings.ts';
import { checkContainer, checkSandbox } from './host-access.ts';

const plain = exampleContainer('busybox', ['true']);
const { namespace } = exampleSandbox(0).metadata;
const mount = { containerPath: '/data', hostPath: '/volume', readonly: false };
const hostPort = (hostIp: string) => ({
  portMappings: [{ protocol: 'TCP' as const, containerPort: 80, hostPort: 8080, hostIp }],
});

const sandbox = (change: Partial<PodSandboxConfig>) => (settings: DockerSettings) =>
  checkSandbox({ settings }, exampleSandbox(0, change));
const container = (change: Partial<ContainerConfig>) => (settings: DockerSettings) =>
  checkContainer({ settings }, namespace, { ...plain, ...change });
const security = (change: Partial<ContainerConfig['securityContext']>) =>
  container({ securityContext: { ...plain.securityContext, ...change } });

test.each([
  ['hostNetwork', sandbox({ hostNetwork: true })],
  ['hostIPC', sandbox({ hostIpc: true })],
  ['a hostPort at 0.0.0.0', sandbox(hostPort('0.0.0.0'))],
  ['a hostPort at 127.1', sandbox(hostPort('127.1'))],
  ['a hostPort at 127.0.0.01', sandbox(hostPort('127.0.0.01'))],
  ['hostPID', container({ processesOf: 'node' })],
  ['a privileged container', security({ privileged: true })],
  ['the capability ALL', security({ addCapabilities: ['ALL'] })],
  ['the capability cap_sys_admin', security({ addCapabilities: ['NET_ADMIN', 'cap_sys_admin'] })],
  ['a Localhost seccomp profile', security({ seccomp: { type: 'Localhost', path: '/profile.json' } })],
  ['the device /data', container({ mounts: [{ ...mount, device: { major: 8, minor: 0 } }] })],
  ['Bidirectional mount propagation', container({ mounts: [{ ...mount, propagation: 'Bidirectional' }] })],
])('%s is refused unless host access is allowed', (what, check) => {
  expect(() => check({})).toThrow(`${what} is refused`);
  expect(() => check({ hostAccess: 'denied', command: 'drydock agent' })).toThrow(
    `add --allow-host-access=${namespace} to "drydock agent"`,
  );
  expect(() => check({ hostAccess: ['monitoring'] })).toThrow(`add --allow-host-access=monitoring,${namespace} to`);
  expect(() => check({ hostAccess: ['monitoring', namespace] })).not.toThrow();
  expect(() => check({ hostAccess: 'allowed' })).not.toThrow();
});

test('what stays inside the pod or on the loopback is allowed', () => {
  expect(() => {
    sandbox(hostPort('127.0.0.1'))({});
    sandbox(hostPort('0.0.0.0'))({ publish: {} });
    security({ addCapabilities: ['NET_ADMIN', 'CAP_SYS_PTRACE'], seccomp: { type: 'RuntimeDefault' } })({});
    container({ mounts: [{ ...mount, propagation: 'HostToContainer' }] })({});
  }).not.toThrow();
});
