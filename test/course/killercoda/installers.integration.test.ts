// Well-known installers in a scenario's terminal, on hollow nodes and without the internet.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { lessonClusters } from '../../../src/lessons/runner/own-cluster.ts';
import { type AddonCluster, startAddonCluster } from '../../integration/support/index.ts';

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], config: lessonClusters['kubeadm-1node']() });
  Object.assign(c.io, { loginNode: 'controlplane', inScenario: true });
});
afterAll(() => c?.stop());

const raw = 'https://raw.githubusercontent.com';
const metalLb = `${raw}/metallb/metallb/v0.15.2/config/manifests/metallb-native.yaml`;

async function expectRun(line: string, code: number, stderr: RegExp) {
  const result = await c.sh(line);
  expect(result.stderr).toMatch(stderr);
  expect(result.code, result.stderr).toBe(code);
}

test('changes nothing outside a scenario, or in a dry run', async () => {
  c.io.inScenario = false;
  await expectRun(`kubectl apply -f ${metalLb}`, 1, /unable to read URL/);
  c.io.inScenario = true;
  await expectRun(`kubectl apply --dry-run=client -f ${metalLb}`, 1, /can only be applied/);
  await expectRun(`kubectl delete -f ${metalLb}`, 1, /can only be applied/);
  await expectRun(`kubectl apply view-last-applied -f ${metalLb}`, 1, /can only be applied/);
  await expectRun('kubectl get namespace metallb-system', 1, /NotFound/);
  await expectRun(`kubectl apply -f ${raw}/acme/lab/main/metallb-native.yaml`, 1, /unable to read URL/);
});

test('online, uses the real manifests where the replacement would not do', async () => {
  const release = 'https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.2.0';
  c.io.web = async () => new Response('{apiVersion: v1, kind: ConfigMap, metadata: {name: real}}');
  const output = await c
    .ok(`kubectl apply -f ${release}/experimental-install.yaml
    kubectl apply -f ${raw}/istio/istio/master/samples/addons/kiali.yaml
    kubectl apply --dry-run=client -f ${release}/standard-install.yaml
    kubectl delete -f ${metalLb}`)
    .finally(() => delete c.io.web);
  expect(output).toMatch(/real created.*real unchanged.*real \w+ \(dry run\).*"real" deleted/s);
  expect(await c.ok('kubectl kustomize github.com/kubernetes-sigs/gateway-api/config/crd/experimental')).toContain(
    'kind: Installer',
  );
});

test('recognizes downloaded manifests, applies the others, and creates no fake pods', async () => {
  await expectRun(
    `wget -q ${metalLb} && kubectl create configmap own --dry-run=client -o yaml > own.yaml
    kubectl apply -f metallb-native.yaml -f own.yaml &> /dev/null && kubectl get configmap own`,
    0,
    /^\[Drydock\] MetalLB: The built-in load balancer/,
  );
  const pool =
    '{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: a}, spec: {addresses: [10.0.0.0/28]}}';
  await expectRun(
    `echo '${pool}' | kubectl apply -n metallb-system -f -`,
    0,
    /IPAddressPool is stored and not acted on/,
  );
  await expectRun('kubectl wait -n metallb-system pod --all --for=condition=Ready', 1, /no matching resources/);
});

test('replaces remote kustomizations and charts', async () => {
  await expectRun(
    `kubectl kustomize 'https://github.com/nginx/nginx-gateway-fabric/config/crd/gateway-api/standard?ref=v2.0.0' | kubectl apply -f -
    helm install ngf oci://ghcr.io/nginx/charts/nginx-gateway-fabric:2.0.0 --create-namespace -n nginx-gateway
    kubectl wait gatewayclass/nginx --for=condition=Accepted`,
    0,
    /Gateway API CRDs: .*NGINX Gateway Fabric: .*has no objects/s,
  );
  await expectRun(
    `helm repo add m https://kubernetes-sigs.github.io/metrics-server/ && helm repo update && helm upgrade -i a m/metrics-server`,
    0,
    /metrics-server: The built-in/,
  );
  expect(await c.ok('helm list -n nginx-gateway')).toMatch(/ngf .*nginx-gateway-fabric-2\.0\.0/);
  expect(await c.ok('helm upgrade a m/metrics-server --set b=c; helm get values a; helm uninstall a')).toMatch(
    /REVISION: 2.*no objects.*b: c.*uninstalled/s,
  );
  await expectRun('helm install a m/other', 1, /chart "other" not found/);
  await expectRun('helm install cilium cilium --repo https://helm.cilium.io', 1, /no equivalent/);
});

const istioCharts = '--repo https://istio-release.storage.googleapis.com/charts';

test("Istio's base chart installs only the CRDs", async () => {
  await c.ok(`helm install istio-base base ${istioCharts} -n istio-system --create-namespace`);
  expect(await c.ok('kubectl get virtualservices,deployments -n istio-system -o name')).toBe('');
});

test('an Istio release installs with a profile of the lab, and serves its samples', async () => {
  await expectRun(
    `curl -L https://istio.io/downloadIstio | ISTIO_VERSION=1.22.3 sh - && cd istio-1.22.3 && . tools/istioctl.bash &&
    echo 'spec: {profile: minimal, meshConfig: {connectTimeout: 7s}}' > manifests/profiles/lab.yaml &&
    bin/istioctl install -y --set profile=lab --manifests=manifests`,
    0,
    /^\[Drydock\] The Istio release: .*\n! .*read from manifests\/profiles\/lab.yaml\n$/,
  );
  await c.ok(`helm install istio-ingress gateway ${istioCharts} -n istio-ingress --create-namespace --wait
    helm install edge gateway ${istioCharts} --set labels.istio=ingressgateway,service.type=ClusterIP`);
  expect(await c.ok('kubectl get deployment,service -n istio-ingress -l app=istio-ingress,istio=ingress')).toMatch(
    /istio-ingress +1\/1.*istio-ingress +LoadBalancer/s,
  );
  expect(await c.ok('kubectl get configmap istio -n istio-system -o yaml')).toContain('connectTimeout: 7s');
  await c.ok('kubectl label namespace default istio-injection=enabled');
  await c.ok(
    `kubectl apply -R -f samples/bookinfo -f samples/httpbin/httpbin.yaml -f ${raw}/istio/istio/master/samples/curl/curl.yaml`,
  );
  for (const url of ['edge/productpage', 'httpbin:8000/get'])
    await c.eventually(() => c.ok(`kubectl exec deploy/curl -- curl -sSf http://${url}`));
  // As in Istio 1.22.
  expect(await c.ok('kubectl get pods -l app=curl -o jsonpath={..spec.containers[*].name}')).toBe('curl istio-proxy');
  await expectRun('kubectl apply -f samples/addons/kiali.yaml', 1, /no equivalent, so nothing is installed/);
  await c.ok('helm uninstall edge && istioctl uninstall -y --purge');
  expect(await c.ok('kubectl get crd,service -o name')).not.toMatch(/istio\.io|edge/);
});
