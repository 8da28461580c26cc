// Enabling and disabling add-ons from the terminal, with Gateway API as the example.

import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { crdManifest, schema } from '../../../../src/addons/shared/crd.ts';
import { defaultClusterConfig } from '../../../../src/cluster/config/config.ts';
import { createClusterReader } from '../../../../src/explain/create-reader.ts';
import { findStuck } from '../../../../src/explain/diagnose/stuck.ts';
import { enableLessonAddons } from '../../../../src/lessons/runner/lifecycle.ts';
import { openShell } from '../../../../src/shell/index.ts';
import { userObjects } from '../../../../src/tools/kubectl/export/objects.ts';
import { podsTerminal } from '../../../../src/tools/kubectl/testing/pods-server.ts';
import { withCurrentAddons } from '../../../../src/ui/share/addons.ts';
import { type AddonCluster, startAddonCluster } from '../../support/index.ts';

vi.setConfig({ testTimeout: 240_000, hookTimeout: 240_000 });

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1 });
});
afterAll(() => c.stop());

const group = 'gateway.networking.k8s.io';
const own = '-l drydock.dev/addon=gateway-api';
const fetch = (path: string, init?: RequestInit) => c.cluster.fetch(path, init);
const custom = (kind: string, spec: object) =>
  JSON.stringify({ apiVersion: `${group}/v1`, kind, metadata: { name: 'web' }, spec });
const usersCrd = (kind: string, version = 'v1') =>
  JSON.stringify(
    crdManifest(
      { group, version, kind, resource: `${kind.toLowerCase()}s`, namespaced: true },
      {
        schema: schema.object({ spec: schema.anyObject(), status: schema.anyObject() }),
        annotations: { 'api-approved.kubernetes.io': 'unapproved' },
      },
    ),
  );
const hintOf = async (line: string, stdin?: string) => (await c.sh(line, stdin)).hints.join('\n');
const first = (kind: string) => c.ok(`kubectl get ${kind} ${own} -o jsonpath='{.items[0].metadata.name}'`);

test("kubectl's error for a disabled add-on's kind comes with a hint", async () => {
  for (const args of [
    'apply -f -',
    'get gtw',
    `get pods,httproutes.v1.${group}`,
    'explain httproute.spec',
    'apply -f https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.6.1/standard-install.yaml',
    'kustomize github.com/kubernetes-sigs/gateway-api/config/crd',
  ])
    expect(await hintOf(`kubectl ${args}`, custom('HTTPRoute', {})), args).toMatch(/^.*addons enable gateway-api$/);
  expect(await hintOf('kubectl get gateways.example.com')).toBe('');
});

test('an unknown name changes nothing', async () => {
  expect((await c.sh('addons enable gateway-api linkerd')).stderr).toContain('unknown add-on "linkerd": choose from');
  expect(await c.ok('minikube addons list')).toMatch(/gateway-api +\S+ +Disabled.*metrics-server/s);
});

test("upstream's installation gets a hint, and the add-on does not mix with it", async () => {
  const crd = stringify(JSON.parse(usersCrd('HTTPRoute')));
  const create = 'kubectl create deploy gateway-controller -n gateway-system --image=nginx';
  await c.ok('kubectl create ns gateway-system');
  const release = `${crd}---\n${await c.ok(`${create} --dry-run=client -o yaml`)}`;
  expect(await hintOf('kubectl apply -f -', crd)).toMatch(/its own implementation.*addons enable gateway-api/);
  expect(await hintOf('kubectl apply -f -', release)).toMatch(/kubectl delete -f.*addons enable gateway-api/);
  expect((await c.sh('addons enable gateway-api')).stderr).toContain('belongs to another installation');
  expect(await c.ok(`kubectl get crd ${own} -o name`)).toBe('');
  await c.ok('addons disable gateway-api && kubectl delete -f - && kubectl delete ns gateway-system', release);
});

test.each([
  'kubectl kustomize "$base" | kubectl apply -f -',
  'kustomize build "$base" | kubectl apply -f -',
  'kubectl apply -k "$base"',
  'kubectl apply -k overlay; kubectl apply -k overlay',
])("upstream's CRDs from a remote base get a hint: %s", async (line) => {
  // The overlay gives this cluster-scoped object a namespace, as upstream does.
  const binding =
    '{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: a}, spec: {policyName: a, validationActions: [Deny]}}';
  const web = async (url: string) =>
    new Response(url.endsWith('/crds.yaml') ? `${usersCrd('HTTPRoute')}\n---\n${binding}` : 'resources: [crds.yaml]');
  const { io, seen } = podsTerminal(fetch);
  const hint = vi.fn();
  const script = `base='github.com/kubernetes-sigs/gateway-api/config/crd?ref=v1.6.1'
    mkdir overlay; echo "{namespace: shop, resources: ['$base']}" > overlay/kustomization.yaml
    ${line}`;
  const { shell } = await openShell();
  await c.run(shell.run(script, { ...io, fetch, web, hint }));
  expect(seen.err).toBe('');
  await c.ok(`kubectl delete crd/httproutes.${group} validatingadmissionpolicybinding/a`);
  expect(hint).toHaveBeenLastCalledWith(expect.stringContaining('addons enable gateway-api'));
});

test('an installation error is shown by enable, list and the banner', async () => {
  await c.apply(usersCrd('HTTPRoute', 'v1alpha1'));
  const error = /httproutes\S+ does not serve v1/;
  expect(await c.sh('addons enable gateway-api')).toMatchObject({ code: 1, stderr: expect.stringMatching(error) });
  expect(await c.ok('addons list')).toMatch(error);
  expect((await c.run(findStuck(createClusterReader({ fetch, now: c.now() }), () => true)))?.why.sentence).toMatch(
    error,
  );
  await c.ok(`kubectl delete crd httproutes.${group}`);
});

test("a timeout or Ctrl-C ends only the wait, and the user's own CRD is not changed", async () => {
  await c.apply(usersCrd('HTTPRoute'));
  await c.ok(`kubectl wait --for=condition=Established crd/httproutes.${group} && kubectl cordon node-1`);
  const before = await c.get(`crd httproutes.${group}`);
  expect((await c.sh('addons enable gateway-api --timeout=5s')).stderr).toMatch(/timed out.*why deployment\//);
  const interrupt = new AbortController();
  const enabling = c.sh('addons enable gateway-api', '', interrupt.signal);
  await c.sleep(2000);
  interrupt.abort();
  expect(await enabling).toMatchObject({ code: 130, stderr: expect.stringContaining('continues in the background') });
  await c.ok('kubectl uncordon node-1');
  await c.eventually(async () => expect(await c.ok('addons list')).toMatch(/gateway-api +\S+ +Ready/));
  expect(await c.get(`crd httproutes.${group}`)).toEqual(before);
  expect((await c.run(withCurrentAddons(defaultClusterConfig, fetch))).addons).toEqual(['gateway-api']);
});

test('other CRDs can be applied over ours, and the warnings remain', async () => {
  await c.ok('kubectl apply --server-side -f -', usersCrd('GRPCRoute'));
  await c.apply(usersCrd('TCPRoute'));
  for (const kind of ['GRPCRoute', 'TCPRoute'])
    expect((await c.sh('kubectl apply -f -', custom(kind, {}))).stderr).toContain(
      `Warning: ${kind} is stored and not acted on`,
    );
  expect((await c.sh('kubectl label grpcroute web a=b')).stderr).toBe('');
});

test('a lesson repairs its add-ons', async () => {
  await c.ok(
    `kubectl scale deploy --all --replicas=0 -n ${await first('ns')} && kubectl delete clusterrolebinding ${own}`,
  );
  await c.sleep(5000);
  expect(await c.ok('addons list')).toMatch(/gateway-api +\S+ +NotReady/);
  await c.run(enableLessonAddons({ addons: ['gateway-api'] }, { cluster: c.cluster, rest: () => c.sleep(500) }));
  expect(await c.ok('addons list')).toMatch(/gateway-api +\S+ +Ready/);
});

test("disable deletes custom resources only on request, and keeps the user's other objects", async () => {
  const [namespace, gatewayClassName] = [await first('ns'), await first('gatewayclass')];
  await c.apply(custom('Gateway', { gatewayClassName, listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }] }));
  await c.ok(
    `kubectl wait --for=condition=Programmed gateway/web --timeout=2m && kubectl create cm notes -n ${namespace}`,
  );
  // The controller's finalizer does not make the class one of the user's objects.
  const shared = await c.run(userObjects({ ...c.io, stdout() {}, stderr() {} }, true));
  expect(shared.map(({ kind }) => kind)).not.toContain('GatewayClass');
  expect((await c.sh('addons disable gateway-api')).stderr).toMatch(
    /would delete .*Gateway default\/web.*--delete-resources/,
  );
  expect(await c.ok('addons list')).toMatch(/gateway-api +\S+ +Ready/);

  expect(await c.ok('addons disable gateway-api --delete-resources')).toContain('gateway-api is disabled');
  expect(await c.ok(`kubectl get deploy,pods -o name; kubectl get deploy,clusterrole -A ${own} -o name`)).toBe('');
  expect((await c.ok('kubectl get crd -o name')).match(/\w+(?=\.gateway)/g)).toEqual([
    'grpcroutes',
    'httproutes',
    'tcproutes',
  ]);
  await c.ok(`kubectl delete cm notes -n ${namespace}`);

  // Renamed copies of the add-on's objects have its label.
  const metadata = { name: 'copy', labels: { 'drydock.dev/addon': 'gateway-api' } };
  await c.ok('addons enable gateway-api');
  await c.apply([
    { apiVersion: `${group}/v1`, kind: 'GatewayClass', metadata, spec: { controllerName: 'example.com/mine' } },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { ...metadata, namespace } },
  ]);
  expect((await c.sh('addons disable gateway-api')).stderr).toContain('would delete GatewayClass copy.');
  const exported = await c.run(userObjects({ ...c.io, stdout() {}, stderr() {} }));
  expect(exported.filter(({ kind }) => kind === 'GatewayClass').map(({ metadata }) => metadata.name)).toEqual(['copy']);
  await c.ok(`addons disable gateway-api --delete-resources && kubectl delete sa copy -n ${namespace}`);

  await c.ok('addons enable gateway-api && addons disable gateway-api');
  expect(await c.ok(`kubectl get ns ${own} -o name`)).toBe('');
});

test('enable warns while both hollow and Linux nodes accept pods', async () => {
  const warning = async () => (await c.sh('addons enable coredns --timeout=0')).stderr;
  expect(await warning()).toBe('');
  const status = { nodeInfo: { containerRuntimeVersion: 'crun://1.8.1' } };
  await c.apply({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'linux' }, status });
  expect(await warning()).toMatch(/No traffic flows.*kubectl drain --ignore-daemonsets node-1\n/);
  await c.ok('kubectl cordon node-1');
  expect(await warning()).toBe('');
});
