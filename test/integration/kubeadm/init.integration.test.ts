// `kubeadm init` and its configuration file. The lesson build-a-cluster covers running the phases one at a time.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { kubeadmConfig } from '../../../src/cluster/config/config.ts';
import { readyPodPath } from '../../../src/kubernetes/proxy/endpoint-sync.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], config: kubeadmConfig({ workers: 1, bare: true }) });
}, 600_000);
afterAll(() => c.stop());

const script = (lines: string) => `ssh controlplane <<'END'\nset -e\n${lines}\nEND`;
const withFile = (text: string, lines: string) => script(`cat > k.yaml <<'EOF'\n${text}\nEOF\n${lines}`);
const cluster = (fields: string) => `apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n${fields}`;
const expectFailure = async (line: string, message: string) =>
  expect(await c.sh(line)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });

// Apart from Drydock's own limits, the messages are those of kubeadm 1.34.
test.each([
  [cluster('networking: {podCidr: x}'), 'strict decoding error: unknown field "networking.podCidr"'],
  [cluster('networking: {podSubnet: 10.0.0.0}'), `networking.podSubnet: Invalid value: "10.0.0.0": couldn't parse`],
  [cluster('networking: {podSubnet: 10.0.0.0/25}'), 'mask 25 is smaller than the size of node subnet with mask 24'],
  [cluster('networking: {serviceSubnet: 10.0.0.0/8}'), 'specified service subnet is too large'],
  [cluster('apiServer: {extraArgs: {a: b}}'), 'apiServer.extraArgs of type []v1beta4.Arg'],
  [cluster('apiServer: {extraArgs: [{name: a, value: 1}]}'), 'cannot unmarshal number into Go struct field'],
  [cluster('apiServer: {extraArgs: [{value: b}]}'), 'Invalid value: "index 0": argument has no name'],
  [cluster('controlPlaneEndpoint: a:99999'), 'port 99999 must be a valid number between 1 and 65535'],
  [cluster('kubernetesVersion: v1.33.0'), 'control plane version >= 1.35.0'],
  [cluster('etcd: {external: {endpoints: [a]}}'), 'etcd.external is not supported'],
  [cluster(`---\n${cluster('')}`), 'is specified twice'],
  ['kind: ClusterConfiguration', 'kind and apiVersion is mandatory'],
])('config validate rejects %j', (text, message) =>
  expectFailure(withFile(text, 'kubeadm config validate --config k.yaml'), message),
);

test.each([
  ['--config k.yaml --token-ttl 1h --node-name a', "can not mix '--config' with arguments [token-ttl]"],
  ['--skip-phases addons', 'invalid phase name: addons'],
  ['--apiserver-advertise-address 192.0.2.1', "is not this machine's address"],
  ['--control-plane-endpoint cluster-endpoint', 'lookup cluster-endpoint: no such host'],
  ['--kubernetes-version 1.35.0', '[ERROR KubeletVersion]'],
  ['--cri-socket unix:///run/crio.sock', '[ERROR CRI]'],
])('init %s is refused', (flags, message) => expectFailure(script(`kubeadm init ${flags}`), message));

test('the printed defaults are valid, and a dry run changes nothing outside its directory', async () => {
  const printed = script('kubeadm config print init-defaults > k.yaml; kubeadm config validate --config k.yaml');
  expect(await c.sh(printed)).toMatchObject({ stdout: 'ok\n', stderr: '' });
  const files = await c.ok(script('kubeadm init --dry-run > /dev/null; find /etc/kubernetes -type f'));
  expect(files).toContain('/manifests/etcd.yaml');
  expect(files).not.toMatch(/^(?!\/etc\/kubernetes\/tmp\/)./m);
});

test('a component that keeps crashing is named, and init can be repeated after a reset', async () => {
  const typo = cluster('scheduler: {extraArgs: [{name: leader-elekt, value: "true"}]}');
  await expectFailure(withFile(typo, 'kubeadm init --config k.yaml'), 'kube-scheduler is not healthy');
  await expectFailure(script('kubeadm init'), '[ERROR DirAvailable--var-lib-etcd]');
  await c.ok(script('kubeadm reset -f'));
});

test('a v1beta3 file takes effect, with an endpoint from /etc/hosts', async () => {
  const text = `apiVersion: kubeadm.k8s.io/v1beta3
kind: InitConfiguration
bootstrapTokens: [{token: abcdef.0123456789abcdef, ttl: "0"}]
nodeRegistration: {taints: [], kubeletExtraArgs: {node-labels: tier=first}}
---
apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
controlPlaneEndpoint: cluster-endpoint
imageRepository: mirror.test
networking: {podSubnet: 10.244.0.0/16, serviceSubnet: 10.20.0.0/16}
apiServer:
  extraArgs: {service-node-port-range: 20000-20010}
  extraVolumes: [{name: extra, hostPath: /opt/extra, mountPath: /extra, pathType: DirectoryOrCreate}]
---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, maxPods: 55}
---
{apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration, mode: iptables}`;
  const addHost = 'echo 172.18.0.2 cluster-endpoint >> /etc/hosts';
  const { stdout, stderr } = await c.sh(withFile(text, `${addHost}; sudo kubeadm init --config k.yaml`));
  expect(stderr).toContain('have no effect in Drydock: imageRepository');
  const instructions = /^ {2}mkdir .*\n.*\n.*/m.exec(stdout)![0];
  expect(await c.ok(script(`${instructions}\nkubectl config view`))).toContain('https://cluster-endpoint:6443');
  await c.ok(`ssh node01 <<'END'\n${addHost}\n${stdout.slice(stdout.lastIndexOf('kubeadm join'))}END`);
  expect(await c.ok('kubectl get nodes')).toMatch(/controlplane +NotReady +control-plane.*\nnode01 +NotReady/);
  await c.ok('addons enable flannel; kubectl wait --for=condition=Ready nodes --all');
  const node = await c.ok('kubectl get node controlplane -o yaml');
  expect(node).toMatch(/tier: first.*pods: "55"/s);
  expect(await c.ok('kubectl get node controlplane -o jsonpath={.spec.taints}')).not.toContain('control-plane');
  expect(await c.ok('kubectl create service nodeport web --tcp=80 --node-port=20001 -o yaml')).toContain('IP: 10.20.');
  expect(await c.ok('kubectl get pod kube-apiserver-controlplane -n kube-system -o yaml')).toContain('/opt/extra');
  expect(await c.ok('kubectl get configmap kube-proxy -n kube-system -o yaml')).toContain('mode: iptables');
  expect(await c.ok('ssh node01 cat /var/lib/kubelet/config.yaml')).toContain('- 10.20.0.10');
  await c.ok(script('kubeadm init --config k.yaml --ignore-preflight-errors all'));
  expect(await c.ok('kubeadm token list')).toMatch(/abcdef\.\w+ +<forever>/);
});

test('after a reset, static pods start without a restart, and a worker and its kube-proxy soon follow', async () => {
  await c.ok(script('kubeadm reset -f'));
  await c.sleep(90_000);
  // etcd starts last, as it may on a Linux node.
  const phases = ['certs all', 'kubeconfig all', 'control-plane all', 'kubelet-start'];
  const output = await c.ok(script(phases.map((phase) => `kubeadm init phase ${phase} --config k.yaml`).join('\n')));
  expect(output).toContain('Drydock reuses its CA');
  await c.sleep(3000);
  await c.ok(script('kubeadm init --config k.yaml --skip-phases preflight'));
  await c.eventually(() => c.ok('kubectl get node node01'), 25_000);
  const staticPods = () => c.ok('kubectl get pods -n kube-system -l tier=control-plane');
  await c.eventually(async () => expect((await staticPods()).match(/ 1\/1 +Running +0 /g)).toHaveLength(4), 15_000);
  await c.ok(`addons enable flannel
    kubectl run web --image=nginx --port=80 --expose --overrides='{"spec":{"nodeName":"controlplane"}}'
    kubectl wait --for=condition=Ready pod/web`);
  const uid = await c.ok('kubectl get pod web -o jsonpath={.metadata.uid}');
  await c.eventually(
    async () => (await c.cluster.host.outside.fetch(`http://node01:10256${readyPodPath}${uid}`)).ok,
    3000,
  );
});
