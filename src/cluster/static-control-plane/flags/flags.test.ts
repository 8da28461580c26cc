import { expect, test } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { parseYaml } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { type Component, components, controlPlaneNodes, kubeadmConfig } from '../../config/config.ts';
import { makePki } from '../../config/pki.ts';
import { defaultConfiguration } from '../../kubeadm-files/configuration.ts';
import { nodeFiles } from '../../kubeadm-files/index.ts';
import { manifestsDir, pkiDir } from '../../kubeadm-files/layout.ts';
import { KeyRing } from '../key-ring.ts';
import { readSettings } from './index.ts';

const now = Date.UTC(2026, 0, 1);
const config = kubeadmConfig({ controlPlanes: 3 });
const controlPlanes = controlPlaneNodes(config);
const layout = {
  node: controlPlanes[1]!,
  controlPlanes,
  etcdMembers: controlPlanes,
  configuration: defaultConfiguration(config),
  pki: await makePki(config, now),
  keyRing: new KeyRing(new Simulation({ seed: 1 }).env('controlplane02'), config),
};
const files = await nodeFiles({ ...layout, now });

const instantClock: Clock = {
  now: () => now,
  after(_, callback) {
    queueMicrotask(callback);
    return () => {};
  },
};

/** Starts from the generated manifest, in which `flags` replace those of the same name. */
async function start<C extends Component>(component: C, ...flags: string[]) {
  const pod = parseYaml(files[`${manifestsDir}/${component}.yaml`]!)[0]!.value as unknown as Pod;
  const { command = [], volumeMounts = [] } = pod.spec!.containers[0]!;
  const retained = command.slice(1).filter((arg) => !flags.some((flag) => flag.split('=')[0] === arg.split('=')[0]));
  const lines: string[] = [];
  const stop = new AbortController();
  const host = {
    read: async (path: string) =>
      volumeMounts.some(({ mountPath }) => path.startsWith(mountPath)) ? files[path] : undefined,
    log: (line: string) => lines.push(line) > 10 && stop.abort(),
    signal: stop.signal,
  };
  const settings = await readSettings(component, [...retained, ...flags], {
    ...layout,
    host,
    clock: instantClock,
  }).catch((error) => void lines.push(messageOf(error)));
  return { settings, log: lines.join('\n') };
}

test.each(components)('%s starts with the generated files', async (component) => {
  const { settings, log } = await start(component);
  expect(settings, log).toBeDefined();
  expect(settings?.options).not.toHaveProperty('token');
});

test.each<[Component, string, string]>([
  ['kube-apiserver', '--authorization-modus=RBAC', 'Error: unknown flag: --authorization-modus'],
  ['kube-apiserver', 'RBAC', 'does not take any arguments, got ["RBAC"]'],
  ['kube-apiserver', '--authorization-mode=Nod', 'is not a valid mode'],
  ['kube-apiserver', '--enable-admission-plugins=Nope', 'is unknown'],
  ['kube-apiserver', '--service-node-port-range=9-1', 'end port cannot be less'],
  ['kube-apiserver', '--etcd-servers=https://127.0.0.1:2380', '127.0.0.1:2380: connect: connection refused'],
  ['kube-apiserver', '--etcd-servers=nowhere', 'lookup nowhere: no such host'],
  ['kube-apiserver', `--etcd-cafile=${pkiDir}/ca.crt`, 'certificate signed by unknown authority'],
  ['kube-apiserver', `--tls-private-key-file=${pkiDir}/ca.key`, 'private key does not match public key'],
  ['kube-apiserver', '--audit-policy-file=/etc/audit.yaml', 'open /etc/audit.yaml: no such file'],
  ['kube-scheduler', '--leader-elect=yes', 'strconv.ParseBool: parsing "yes"'],
  ['kube-scheduler', '--kubeconfig=/etc/kubernetes/admin.conf', 'stat /etc/kubernetes/admin.conf: no such file'],
  ['kube-scheduler', '--master=https://controlplane:6433', 'controlplane:6433: connect: connection refused'],
  ['kube-controller-manager', '--node-monitor-period=5', 'missing unit in duration "5"'],
  ['kube-controller-manager', `--client-ca-file=${pkiDir}/ca.key`, 'does not contain any valid RSA or ECDSA'],
  ['etcd', '--datadir=/x', 'flag provided but not defined: -datadir'],
  ['etcd', '--listen-client-urls=https://192.0.2.1:2379', 'cannot assign requested address'],
])('%s fails with %s', async (component, flag, message) => {
  expect(await start(component, flag)).toEqual({ settings: undefined, log: expect.stringContaining(message) });
});

test('flags become options, and those without effect are logged', async () => {
  const { settings, log } = await start('kube-apiserver', '--service-node-port-range', '20000+10', '--profiling=false');
  expect(settings).toMatchObject({ etcdNodes: ['controlplane02'], options: { nodePortRange: [20000, 20010] } });
  expect(log).toMatch(/no effect.*--profiling/);
  expect(log).not.toContain('node-port');
});
