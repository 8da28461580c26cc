import { expect, test } from 'vitest';
import type { NodeServicesReport } from '../../kubernetes/kubelet/service/report.ts';
import { fakeCluster, object, pod } from '../testing/fake-cluster.ts';
import { explain } from './diagnose.ts';

/** The diagnosis of a node that runs the kubelet v1.35.0, has installed v1.36.1 and has edited its configuration. */
function afterInstalling(serverVersion: string) {
  const status = { conditions: [{ type: 'Ready', status: 'True' }], nodeInfo: { kubeletVersion: 'v1.35.0' } };
  const server = pod('kube-apiserver', {
    metadata: { namespace: 'kube-system', labels: { component: 'kube-apiserver' } },
    container: { image: `registry.k8s.io/kube-apiserver:${serverVersion}` },
  });
  const changes = { unitChanges: [], settingChanges: [{ path: 'maxPods' }] };
  const kubelet = { name: 'kubelet', load: 'loaded', sub: 'running', enabled: true, log: [], ...changes };
  const report = { services: [kubelet], packages: { kubelet: 'v1.36.1', kubeadm: 'v1.35.0' } } as NodeServicesReport;
  const reader = fakeCluster([object('Node', 'node-2', { status }), server]);
  return explain({ ...reader, servicesOf: async () => report }, { kind: 'Node', name: 'node-2' });
}

test('no restart is advised for a kubelet package that is newer than the control plane', async () => {
  const why = await afterInstalling('v1.35.0');
  expect(why?.sentence).toContain('The kubelet package, v1.36.1, is newer than an API server, v1.35.');
  expect(why?.findings.flatMap(({ fix }) => fix ?? [])).toEqual([
    { text: expect.stringMatching(/^Upgrade every control-plane node before you restart/) },
  ]);
});

test('a restart is advised once the control plane has that minor version', async () => {
  expect((await afterInstalling('v1.36.0'))?.fix?.command).toContain('systemctl restart kubelet');
});
