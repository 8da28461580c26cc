// Installation, injection and removal of the mesh, on hollow nodes. The tests build on each other.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseInstallOptions } from '../../../../src/addons/istio/manifests/values.ts';
import { addonClient, enableAddons } from '../../../../src/addons/manager/operations.ts';
import { defaultClusterConfig } from '../../../../src/cluster/config/config.ts';
import { userObjects } from '../../../../src/tools/kubectl/export/objects.ts';
import type { KubectlIo } from '../../../../src/tools/kubectl/io.ts';
import { createKubeconfig } from '../../../../src/tools/kubectl/kubeconfig.ts';
import { withCurrentAddons } from '../../../../src/ui/share/addons.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

let cluster: AddonCluster;

beforeAll(async () => {
  cluster = await startAddonCluster({ addons: ['istio'] });
  await cluster.ok('kubectl label namespace default istio-injection=enabled');
}, 300_000);
afterAll(() => cluster?.stop());

const fetch: KubectlIo['fetch'] = (path, init) => cluster.cluster.fetch(path, init);
const prints = (line: string, pattern: RegExp) =>
  cluster.eventually(async () => expect(await cluster.ok(line)).toMatch(pattern));
const overrides = (spec: object) => `--overrides='${JSON.stringify({ spec })}'`;

test("exports and links contain neither the CA's key nor its certificate", async () => {
  const io = { fetch, config: createKubeconfig(), clock: { now: cluster.now }, stderr(_) {} } as KubectlIo;
  const objects = await cluster.run(userObjects(io, true));
  expect(objects.map(({ metadata }) => metadata.name)).toEqual(['default']);
});

test.each([
  ['a', 'istio-injection=enabled', 'app=web', true],
  ['b', 'istio-injection=enabled', 'sidecar.istio.io/inject=false', false],
  ['c', 'istio-injection=disabled', 'sidecar.istio.io/inject=true', false],
  ['d', 'istio.io/rev=default', 'app=web', true],
  ['e', 'team=web', 'sidecar.istio.io/inject=true', true],
  ['f', 'team=web', 'app=web', false],
])('namespace %s with %s, pod with %s: injected is %s', async (namespace, namespaceLabel, podLabel, injected) => {
  await cluster.ok(`kubectl create namespace ${namespace} && kubectl label namespace ${namespace} ${namespaceLabel}`);
  await cluster.sleep(1000);
  const pod = await cluster.ok(`kubectl run web -n ${namespace} --image=nginx -l ${podLabel} --dry-run=server -o yaml`);
  expect(pod.includes('istio-proxy')).toBe(injected);
});

test('a simulated container passes its rewritten probe', async () => {
  await cluster.ok(
    `kubectl run web --image=nginx ${overrides({ containers: [{ name: 'web', image: 'nginx', readinessProbe: { httpGet: { port: 80 } } }] })}`,
  );
  await prints('kubectl get pod web', /2\/2 +Running/);
});

test.each([
  ['captured', 9000, true],
  ['excluded', 8080, false],
])('inbound traffic is %s', async (name, excluded, isCaptured) => {
  await cluster.ok(
    `kubectl run ${name} --image=ghcr.io/knative/helloworld-go --port=8080 --expose --annotations=traffic.sidecar.istio.io/excludeInboundPorts=${excluded}`,
  );
  await prints(`kubectl get pod ${name}`, /2\/2/);
  const { status, headers } = await cluster.request(
    await cluster.ok(`kubectl get pod ${name} -o jsonpath={.status.podIP}`),
    8080,
  );
  expect([status, 'x-envoy-upstream-service-time' in headers]).toEqual([200, isCaptured]);
});

test('istio-init fails without NET_ADMIN', async () => {
  const init = { name: 'istio-init', image: 'auto', securityContext: { capabilities: { add: ['NET_RAW'] } } };
  await cluster.ok(`kubectl run unprivileged --image=nginx ${overrides({ initContainers: [init] })}`);
  await prints('kubectl logs unprivileged -c istio-init', /Operation not permitted/);
});

test('the image "auto" becomes a gateway', async () => {
  await cluster.ok('kubectl run istio-proxy --image=auto --annotations=inject.istio.io/templates=gateway');
  await prints('kubectl get pod istio-proxy', /1\/1 +Running/);
  await prints('kubectl get pod istio-proxy -o jsonpath={.spec.containers[0].args}', /router/);
});

test('the schema and the webhook validate configuration', async () => {
  const apply = (rule: object) =>
    cluster.apply({
      apiVersion: 'networking.istio.io/v1alpha3',
      kind: 'VirtualService',
      metadata: { name: 'web' },
      spec: { hosts: ['web'], http: [rule] },
    });
  const route = [{ destination: { host: 'web' } }];
  await expect(apply({})).rejects.toThrow(
    '"validation.istio.io" denied the request: configuration is invalid: HTTP route, redirect',
  );
  await expect(apply({ route, timeout: '0s' })).rejects.toThrow('must be a valid duration greater than 1ms');
  await expect(apply({ route, weight: 1 })).rejects.toThrow('unknown field "spec.http[0].weight"');
  await apply({ route });
  await prints('kubectl get vs', /GATEWAYS +HOSTS +AGE\nweb +\["web"\]/);
});

test('new settings overwrite edits, and outlast a repair', async () => {
  await cluster.ok(`kubectl patch configmap istio -n istio-system -p '{"data":{"mesh":"enableTracing: false"}}'`);
  const { values } = parseInstallOptions({ sets: ['profile=minimal', 'meshConfig.accessLogEncoding=JSON'] });
  await cluster.run(enableAddons(addonClient(fetch), ['istio'], { istio: values }));
  await prints('kubectl get configmap istio -n istio-system -o yaml', /accessLogEncoding: JSON/);
  await cluster.ok('addons enable istio');
  await prints('kubectl get deployments -n istio-system -o name', /^deployment.apps\/istiod\n$/);
});

test('a link reproduces the profile and an edit of the MeshConfig', async () => {
  const mesh = 'outboundTrafficPolicy: {mode: REGISTRY_ONLY}';
  await cluster.ok(`kubectl patch configmap istio -n istio-system -p '{"data":{"mesh":"${mesh}"}}'`);
  const config = await cluster.run(withCurrentAddons(defaultClusterConfig, fetch));
  await cluster.stop();
  cluster = await startAddonCluster({ addons: [], config });
  await prints('addons list', /istio .* Ready/);
  await prints('kubectl get deployments -n istio-system -o name', /^deployment.apps\/istiod\n$/);
  expect(await cluster.ok('kubectl get configmap istio -n istio-system -o jsonpath={.data.mesh}')).toBe(mesh);
});

test('without istiod no pod can be injected, until the add-on is disabled', async () => {
  await cluster.ok('kubectl label namespace default istio-injection=enabled --overwrite');
  await cluster.ok('kubectl scale deployment istiod -n istio-system --replicas=0');
  await prints('kubectl get pods -n istio-system -o name', /^$/);
  await expect(cluster.ok('kubectl run late --image=nginx')).rejects.toThrow(
    'failed calling webhook "namespace.sidecar-injector.istio.io"',
  );
  await cluster.ok('addons disable istio --delete-resources && kubectl run late --image=nginx');
  expect(
    await cluster.ok('kubectl get crds,mutatingwebhookconfigurations,validatingwebhookconfigurations'),
  ).not.toContain('istio');
  await prints('kubectl get pod late', /1\/1/);
});
