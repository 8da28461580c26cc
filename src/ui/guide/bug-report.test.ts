import { expect, test } from 'vitest';
import { version } from '../../base/lib/version.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { bugReport, type ReportInput } from './bug-report.ts';

const secret = 'ada-lovelace';
const addon = (state: string) => JSON.stringify({ state, generation: 1, values: { password: secret } });

/** Has private text wherever a user or a shared file can put it. */
const cluster = {
  config: { name: secret, racks: [{ name: secret }], etcd: { external: { endpoints: [secret] }, holder: secret } },
  processes: () => [
    { name: secret, role: 'etcd', state: 'running' },
    { name: secret, role: 'etcd', state: 'failed', message: secret, damage: { problem: secret } },
    { name: secret, role: 'node', state: 'running', runtime: 'docker' },
    { name: secret, role: 'node', state: 'running', runtime: secret },
  ],
  conductor: { state: { paused: true, waiting: [{ event: { intents: [{ type: 'text', text: secret }] } }] } },
  clock: { slowdown: 2.5 },
  faults: {
    cuts: [{ a: secret, b: '*' }],
    router: { blockedUdpPorts: [] },
    troubles: new Map([[secret, { delay: 5, frozen: false }]]),
  },
} as unknown as Cluster;

const input: ReportInput = {
  browser: { userAgent: 'Firefox/140', cores: 4, width: 800, height: 600, secureContext: true, serviceWorker: false },
  storage: { usage: 12_300_000, quota: 2e9 },
  cluster,
  failedToStart: false,
  addonState: {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'drydock-addons' },
    data: { istio: addon('enabled'), flannel: addon('disabled'), [secret]: addon('enabled') },
  },
};

test('has only the allowlisted fields, and no text from the user', () => {
  expect(bugReport(input)).toBe(`Drydock: ${version}
Browser: Firefox/140
CPU cores: 4
Viewport: 800x600
Secure context: yes
Service worker: no
Storage: 12 MB of 2000 MB
Cluster: in this tab
kubeadm: no
Racks: 1
External etcd: yes
etcd: 1 running, 1 failed
kube-apiserver: none
kube-controller-manager: none
kube-scheduler: none
node: 2 running
Node runtimes: 1 docker
Damaged etcd members: 1
Add-ons: istio
Paused: yes
Clock slowdown: 2.5
Partitions: 1
Other faults: 1`);
});

test('reports only the access mode of a real cluster', () => {
  const real = { context: secret, cluster: secret, user: secret, server: secret };
  const report = bugReport({ ...input, cluster: { ...cluster, real, readOnly: true } });
  expect(report).toMatch(/MB\nCluster: real, read-only$/);
  expect(report).not.toContain(secret);
});

test('works without storage, a cluster or an API server', () => {
  expect(bugReport({ ...input, storage: undefined, cluster: undefined, failedToStart: true })).toMatch(
    /Storage: unknown\nCluster: failed to start$/,
  );
  expect(bugReport({ ...input, addonState: undefined })).toContain('Add-ons: unknown');
});
