import { expect, test } from 'vitest';
import { readKindConfig } from './kind-config.ts';

const header = 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n';
const read = (text: string) => readKindConfig(header + text);
const patch = (text: string) => `kubeadmConfigPatches: [${JSON.stringify(text)}]`;
const ports = (...mappings: string[]) => `nodes: [{extraPortMappings: [${mappings.join(', ')}]}]`;

const frontNode = `
nodes:
- role: control-plane
  kubeadmConfigPatches:
  - |
    kind: InitConfiguration
    nodeRegistration:
      kubeletExtraArgs:
        node-labels: "ingress-ready=true,tier=front"
  extraPortMappings:
  - {containerPort: 80, hostPort: 8080, protocol: tcp}
  - {containerPort: 80, hostPort: 8080, protocol: UDP, listenAddress: 127.0.0.1}
  extraMounts:
  - {hostPath: ./site, containerPath: /srv/site/, readOnly: yes}
`;

test('a file without nodes has one', () => {
  expect(read('')).toEqual({ nodes: [{}], publish: {}, mounts: [], notes: [] });
});

test('a lone control-plane node runs pods', () => {
  expect(read(frontNode)).toEqual({
    nodes: [{ labels: { 'ingress-ready': 'true', tier: 'front' } }],
    publish: { 80: 8080 },
    mounts: [{ source: './site', target: '/srv/site', readOnly: true, node: 'node-1' }],
    notes: [],
  });
});

test("beside workers, it gives the first its labels and mounts, and the worker's own win", () => {
  const { nodes, mounts, notes } = read(`${frontNode}- {role: worker, labels: {tier: back, size: 1.10}}
- role: worker
  extraMounts: [{hostPath: /data, containerPath: /data}]`);
  expect(nodes).toEqual([{ labels: { 'ingress-ready': 'true', tier: 'back', size: '1.10' } }, {}]);
  expect(mounts.map(({ node, target }) => `${node}:${target}`)).toEqual(['node-1:/srv/site', 'node-2:/data']);
  expect(notes).toEqual([expect.stringMatching(/^nodes\[0\] is left out/), expect.stringMatching(/tier is ignored/)]);
});

test('without its taint, it runs pods beside the workers', () => {
  const untainted = patch('{kind: InitConfiguration, nodeRegistration: {taints: []}}');
  expect(read(`nodes: [{${untainted}}, {role: worker}]`).nodes).toHaveLength(2);
});

test("a patch of the cluster applies to the nodes of its kind, also with v1beta4's list of flags", () => {
  const join = patch(
    '{kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: [{name: node-labels, value: a=}]}}',
  );
  const { nodes, notes } = read(`${join}\nnodes: [{}, {role: worker}, {role: worker}]`);
  expect(nodes).toEqual([{ labels: { a: '' } }, { labels: { a: '' } }]);
  expect(notes).toHaveLength(1);
});

test('follows aliases and merge keys', () => {
  const { nodes } = read('nodes: [{}, &w {role: worker, labels: {a: b}}, *w, {<<: *w, labels: {c: d}}]\n---\n');
  expect(nodes.map(({ labels }) => labels)).toEqual([{ a: 'b' }, { a: 'b' }, { c: 'd' }]);
});

test.each([
  ['name: shop', 'name is ignored'],
  ['featureGates: {Example: true}', 'featureGates is ignored'],
  ['runtimeConfig: {api/all: true}', 'runtimeConfig is ignored'],
  ['containerdConfigPatches: [x]', 'containerdConfigPatches is ignored'],
  ['containerdConfigPatchesJSON6902: [x]', 'containerdConfigPatchesJSON6902 is ignored'],
  ['networking: {disableDefaultCNI: true}', 'Do not install another'],
  ['networking: {podSubnet: 192.168.0.0/16}', 'it is 10.244.0.0/16'],
  ['networking: {serviceSubnet: 10.11.0.0/16}', 'serviceSubnet is ignored'],
  ['networking: {kubeProxyMode: ipvs}', 'uses nftables'],
  ['networking: {apiServerAddress: 0.0.0.0}', 'only on 127.0.0.1'],
  ['networking: {apiServerPort: 6443}', 'apiServerPort is ignored'],
  ['networking: {dnsSearch: [example.com]}', 'dnsSearch is ignored'],
  ['nodes: [{image: node:1}]', 'image is ignored'],
  [ports('{containerPort: 80, hostPort: 80, listenAddress: 0.0.0.0}'), 'only on 127.0.0.1'],
  [ports('{containerPort: 30080}'), 'the local port is 30080'],
  ['nodes: [{extraMounts: [{hostPath: a, containerPath: /etc/containerd/certs.d}]}]', 'your Docker pulls'],
  ['nodes: [{extraMounts: [{hostPath: a, containerPath: /a, selinuxRelabel: true}]}]', 'selinuxRelabel is ignored'],
  [patch('{kind: KubeletConfiguration, maxPods: 5}'), 'kubeadmConfigPatches[0]: maxPods is ignored'],
  [`nodes: [{${patch('{kind: JoinConfiguration}')}}]`, 'this node uses'],
  [
    'kubeadmConfigPatchesJSON6902: [{patch: "[{op: add, path: /apiServer/certSANs/-, value: a}]"}]',
    'certSANs is ignored',
  ],
])('reports %s', (text, note) => {
  expect(read(text).notes).toEqual([expect.stringContaining(note)]);
});

test.each([
  [
    'nodes:\n- role: worker\n  extraPorts: []',
    'unmarshal errors:\n  line 5: field extraPorts not found in type v1alpha4.Node',
  ],
  ['constructor: 1', 'line 3: field constructor not found in type v1alpha4.Cluster'],
  ['nodes: 3', 'line 3: cannot unmarshal !!int `3` into []v1alpha4.Node'],
  [ports('{containerPort: "80"}'), 'cannot unmarshal !!str `80` into int32'],
  ['nodes: [', 'yaml: line 3'],
  ['---\nkind: Pod', 'found several'],
  ['nodes: [{role: master}]', '"master" is not a valid node role'],
  ['nodes: [{role: worker}]', 'must have at least one control-plane node'],
  [`nodes: [{}${', {role: worker}'.repeat(9)}]`, 'at most 8'],
  ['nodes: [{labels: {"a b": c}}]', 'invalid label "a b=c"'],
  ['networking: {ipFamily: dual}', 'only IPv4'],
  ['networking: {kubeProxyMode: none}', 'kube-proxy cannot be replaced'],
  [ports('{containerPort: 80, hostPort: 70000}'), 'invalid hostPort: invalid port number: 70000'],
  [ports('{containerPort: 80, hostPort: 80, protocol: http}'), 'Unknown PortMappingProtocol: "HTTP"'],
  [ports('{containerPort: 80, hostPort: 81}', '{containerPort: 80, hostPort: 82}'), 'hostPort 81 already leads to 80'],
  ['nodes: [{extraMounts: [{hostPath: a, containerPath: a}]}]', 'must be an absolute path'],
  ['nodes: [{extraMounts: [{containerPath: /a}]}]', 'hostPath: Required value'],
  ['nodes: [{extraMounts: [{hostPath: a, containerPath: /a, propagation: Bidirectional}]}]', 'is not supported'],
  [
    patch('{kind: ClusterConfiguration, apiServer: {extraArgs: {audit-log-path: x}}}'),
    'audit-log-path is not supported',
  ],
  [patch('{kind: InitConfiguration, nodeRegistration: {taints: [{key: a}]}}'), 'kubectl taint'],
  [patch('a: ['), 'failed to parse patch'],
])('refuses %s', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test("refuses another tool's file by its apiVersion", () => {
  expect(() => readKindConfig('apiVersion: k3d.io/v1alpha5\nkind: Simple\nagents: 2')).toThrow(
    'unknown apiVersion: k3d',
  );
});
