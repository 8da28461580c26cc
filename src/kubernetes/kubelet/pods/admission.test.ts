import { expect, test } from 'vitest';
import type { ContainerPort, Node, Pod } from '../../api/generated/types.ts';
import { admitPod } from './admission.ts';

const node = { metadata: { name: 'node-1' } } as Node;
const holding = (port: Partial<ContainerPort>) =>
  ({
    metadata: {},
    spec: { containers: [{ name: 'main', ports: [{ containerPort: 80, hostPort: 80, ...port }] }] },
  }) as Pod;

test.each([
  [{}, {}, 'NodePorts'],
  [{ hostIP: '10.0.0.1' }, { hostIP: '10.0.0.1' }, 'NodePorts'],
  [{ hostIP: '10.0.0.1' }, { hostIP: '0.0.0.0' }, 'NodePorts'],
  [{}, { hostIP: '10.0.0.1' }, 'NodePorts'],
  [{ hostIP: '10.0.0.1' }, { hostIP: '10.0.0.2' }, undefined],
  [{}, { protocol: 'UDP' }, undefined],
])('admitting host port %j while %j is in use gives %s', (wanted, held, reason) => {
  expect(admitPod(holding(wanted), [holding(held)], node)?.reason).toBe(reason);
});

test.each([
  ['linux', undefined],
  ['windows', 'PodOSNotSupported'],
])('admitting a pod with OS %s gives %s', (name, reason) => {
  const pod = holding({});
  expect(admitPod({ ...pod, spec: { ...pod.spec, os: { name } } }, [], node)?.reason).toBe(reason);
});
