import { expect, test } from 'vitest';
import { findInstaller } from './installer-registry.ts';

const raw = 'https://raw.githubusercontent.com';
const github = 'https://github.com';

/** `{REAL|WRONG}` marks each part that makes the URL unknown if it is mistyped or empty. */
const cases = {
  MetalLB: [
    `${raw}/metallb/metallb/{v0.14.9|}/config/manifests/metallb-{native|nativ}.{yaml|yml}`,
    `${raw}/metallb/metallb/v{0.12.1|}/manifests/namespace.yaml`,
    'github.com/metallb/metallb//config/{native|nativ}?ref=v0.14.9',
  ],
  'metrics-server': [`${github}/kubernetes-sigs/metrics-server/releases/{latest|lates}/download/component{s|}.yaml`],
  'local-path-provisioner': [
    `${raw}/rancher/local-path-provisioner/{refs/heads/master|}/deploy/local-path{-storage|}.yaml`,
  ],
  Calico: [
    `${raw}/projectcalico/calico/{v3.29.1|}/manifests/calico{|o}.yaml`,
    `${raw}/projectcalico/calico/v3.32.0/manifests/{v1_crd|v1}_projectcalico_org.yaml`,
    'https://docs.tigera.io/calico/charts/crd.projectcalico.org.{v1|v2}',
  ],
  "Istio's istiod chart": [
    'https://blob.istio.io/istio-{release|}/charts/istiod',
    'oci://ghcr.io/istio/{release/|}charts/istiod',
  ],
  Flannel: [`${raw}/{coreos|acme}/flannel/master/Documentation/kube-flannel.{yml|yaml}`],
  'ingress-nginx': [
    `${raw}/kubernetes/ingress-nginx/controller-{v1.11.3|}/deploy/static/provider/{baremetal|baremetl}/deploy.yaml`,
    `${raw}/kubernetes/ingress-nginx/main/deploy/static/provider/{kind|kin}/kustomization.yaml`,
  ],
  'Gateway API CRDs': [
    `${github}/kubernetes-sigs/gateway-api/releases/download/{v1.2.0|}/{standard|standart}-install.yaml`,
    `${raw}/kubernetes-sigs/gateway-api/v1.2.0/config/crd/standard/gateway.networking.k8s.io_httproute{s|}.yaml`,
  ],
  'NGINX Gateway Fabric': [`${raw}/nginx/nginx-gateway-fabric/v1.6.2/deploy/{default|defualt}/deploy.yaml`],
  'Knative Serving': [`${github}/knative/serving/releases/download/knative-v{1.16.0|}/serving-core.yaml{|l}`],
  Helm: ['https://get.helm.sh/helm-{v3.17.0|}-linux-amd64.tar.gz'],
};

test.each(Object.entries(cases))('%s is found only by its real URLs', (name, patterns) => {
  const choice = /\{(.*?)\|(.*?)\}/g;
  for (const pattern of patterns) {
    const urlWithTypoAt = (index: number) =>
      pattern.replace(choice, (_, real, wrong, at) => (at === index ? wrong : real));
    expect(findInstaller(urlWithTypoAt(-1))?.name, pattern).toBe(name);
    for (const { index } of pattern.matchAll(choice))
      expect(findInstaller(urlWithTypoAt(index))?.name, urlWithTypoAt(index)).toBeUndefined();
  }
});
