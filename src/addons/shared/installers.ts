// Well-known installers that no add-on replaces.

import { applyCommand, assets, type Installer, launcherOf, oneOf } from '../installer.ts';
import { crdManifest, schema } from './crd.ts';
import { namespaceManifest } from './manifests.ts';
import { unsupportedManifests } from './unsupported.ts';

const metalLb = 'github.com/(metallb|google)/metallb';

const metalLbKinds = ['IPAddressPool', 'L2Advertisement'].map((kind) => ({
  group: 'metallb.io',
  version: 'v1beta1',
  kind,
  resource: `${kind.toLowerCase()}s`,
  namespaced: true,
}));

const metalLbManifests = [
  namespaceManifest('metallb-system'),
  ...unsupportedManifests(
    'metallb',
    metalLbKinds.map((of) => ({ of, missing: 'the built-in load balancer assigns IP addresses from 172.18.255.0/24' })),
  ),
  ...metalLbKinds.map((of) => crdManifest(of, { schema: schema.object({ spec: schema.anyObject() }) })),
];

const calicoSites = [
  'github.com/projectcalico/calico/*',
  'docs.projectcalico.org(/*)?',
  '(projectcalico.)?docs.tigera.io(/*)?',
].join('|');
const calicoManifests = [
  'calico(-(bpf|etcd|policy-only|typha|vxlan|v3-crds))?',
  'canal(-etcd)?',
  'tigera-operator',
  '(operator-)?crds',
  '(v1_crd|v3)_projectcalico_org',
  'custom-resources(-bpf)?',
].join('|');

const useFlannel = {
  effect: 'For a pod network, run `addons enable flannel`. NetworkPolicies are enforced with it too.',
  unavailable: true,
};

export const installers: Installer[] = [
  {
    name: 'MetalLB',
    effect:
      'The built-in load balancer is used, with IP addresses from 172.18.255.0/24. IPAddressPools and L2Advertisements are stored but have no effect, and there are no MetalLB pods to wait for.',
    urls: oneOf(
      `${metalLb}/*/config/manifests/metallb-(native|frr|frr-k8s)(-prometheus)?.yaml`,
      `${metalLb}/*/manifests/(metallb|namespace).yaml`,
      `${metalLb}/(*/)?config/(native|frr|frr-k8s)`,
    ),
    charts: ['metallb.github.io/metallb/metallb', 'charts.bitnami.com/bitnami/metallb'],
    script: applyCommand(metalLbManifests),
  },
  {
    name: 'metrics-server',
    effect:
      'The built-in metrics API is used, so kubectl top and autoscalers work. There is no metrics-server Deployment to patch or wait for.',
    urls: oneOf(`github.com/kubernetes-sigs/metrics-server/${assets}/(components|high-availability(-1.21[+])?).yaml`),
    charts: ['kubernetes-sigs.github.io/metrics-server/metrics-server', 'charts.bitnami.com/bitnami/metrics-server'],
  },
  {
    name: 'local-path-provisioner',
    effect: 'The built-in StorageClass local-path is used. Its provisioner has no Deployment or ConfigMap.',
    urls: oneOf('github.com/rancher/local-path-provisioner/((*/)?deploy|*/deploy/local-path-storage.yaml)'),
  },
  {
    name: 'Calico',
    onBareMachines: useFlannel,
    effect:
      "The built-in pod network is used, which enforces Kubernetes NetworkPolicies. Calico's pods and custom resources do not exist.",
    urls: oneOf(`(${calicoSites})/manifests/(${calicoManifests}).yaml`),
    charts: ['tigera-operator', 'crd.projectcalico.org.v1', 'projectcalico.org.v3'].map(
      (name) => `docs.tigera.io/calico/charts/${name}`,
    ),
  },
  {
    name: 'Cilium',
    onBareMachines: useFlannel,
    effect: 'The built-in pod network enforces Kubernetes NetworkPolicies, but has none of its other features.',
    urls: /^github\.com\/cilium\/cilium\/.*\/quick-install\.yaml/,
    charts: ['helm.cilium.io/cilium', 'quay.io/cilium/charts/cilium'],
    unavailable: true,
  },
  {
    name: 'Helm',
    effect: "The terminal's own helm is used, whichever version was requested. It has no plugins or registry logins.",
    urls: /^(github\.com\/(helm|kubernetes)\/helm\/.*\/scripts\/get(-helm-\d)?$|get\.helm\.sh\/helm-.*-linux-.*\.tar\.gz$)/,
    download(url) {
      const platform = /(linux-\w+)\.tar\.gz$/.exec(url)?.[1];
      return platform ? { [`${platform}/helm`]: launcherOf('helm') } : '#!/bin/sh\n# helm is built in.\n';
    },
  },
];
