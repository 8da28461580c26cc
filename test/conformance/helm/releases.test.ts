// Releases on the cluster of `drydock serve`, managed by our Helm and by real Helm.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { type Headless, startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { findHelm, openTerminal, outputOf, runRealHelm } from '../../../src/tools/helm/testing/terminal.ts';
import { plainCluster } from '../support/plain-cluster.ts';

vi.setConfig({ testTimeout: 300_000 });

const charts = {
  'hook/Chart.yaml': 'apiVersion: v2\nname: hook\nversion: 1.0.0',
  'hook/templates/hook.yaml': `apiVersion: v1
kind: ConfigMap
metadata: {name: "{{ .Release.Name }}", annotations: {helm.sh/hook: pre-install}}
data:
  text: |
    line
---
`,
  'app/Chart.yaml': 'apiVersion: v2\nname: app\nversion: 1.0.0\nappVersion: 2',
  'app/crds/widget.yaml': `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.test.example}
spec:
  group: test.example
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]`,
  'app/templates/all.yaml': `apiVersion: test.example/v1
kind: Widget
metadata: {name: kept, annotations: {helm.sh/resource-policy: keep}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  token: x{{ lookup "v1" "ConfigMap" .Release.Namespace "settings" | dig "data" "token" "" }}
---
apiVersion: v1
kind: Pod
metadata:
  name: migrate
  annotations: {helm.sh/hook: "pre-upgrade,test", helm.sh/hook-delete-policy: "hook-succeeded,before-hook-creation"}
spec:
  restartPolicy: Never
  containers: [{name: main, image: busybox, command: [sh, -c, "exit {{ .Values.code | default 0 }}"]}]`,
};

const helm = findHelm();
const directory = mkdtempSync(join(tmpdir(), 'drydock-helm-'));
let cluster: Headless;
const { ok, run, files } = openTerminal(charts, { fetch: (path, init) => cluster.fetch(path, init) });
const ours = (line: string) => ok(`helm ${line}`);
const real = async (line: string) => outputOf(await runRealHelm(helm.path!, line.split(' '), directory));
const failure = async (line: string) => (await run(`helm ${line}`)).stderr;
const statuses = async (name: string) =>
  JSON.parse(await ours(`history ${name} -o json`)).map((each: { status: string }) => each.status);
const replicas = (name: string) => ok(`kubectl get deployment ${name}-web -o jsonpath={.spec.replicas}`);

beforeAll(async () => {
  cluster = await startHeadless({ ...plainCluster, hollowNodes: 1, kubeconfigOut: join(directory, 'kubeconfig') });
  await ok('helm create web && helm package web');
  writeFileSync(join(directory, 'web-0.1.0.tgz'), files.bytes('web-0.1.0.tgz'));
}, 120_000);

afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

skipIf(helm.missing).describe('with real Helm', () => {
  test('a block scalar at the end of a hook keeps its newline', async () => {
    await ours('package hook');
    writeFileSync(join(directory, 'hook-1.0.0.tgz'), files.bytes('hook-1.0.0.tgz'));
    for (const [name, helm] of Object.entries({ 'real-hook': real, 'our-hook': ours })) {
      await helm(`install ${name} hook-1.0.0.tgz`);
      expect(JSON.parse(await ok(`kubectl get cm ${name} -o json`)).data).toEqual({ text: 'line\n' });
      await ours(`uninstall ${name}`);
    }
  });

  test('reused values and a reinstallation leave the same records', async () => {
    const records = async (name: string, helm: typeof ours) => {
      const upgrade = (flags: string) => helm(`upgrade -i ${name} web-0.1.0.tgz --set replicaCount=0 ${flags}`);
      await upgrade('--set a=1,b=1,c.d=1,c.e=1,f=null,h=null');
      await upgrade('--reuse-values --set b=null,c.d=null,g=null,h=null');
      const values = await ours(`get values ${name} -o json`);
      await helm(`uninstall ${name} --keep-history`);
      await upgrade('--set a=2');
      const history = await ours(`history ${name} -o json`);
      await ours(`uninstall ${name}`);
      return [values, history.match(/"(status|description)":"[^"]*"/g)];
    };
    expect(await records('records-ours', ours)).toEqual(await records('records-real', real));
  });

  test.each([
    ['ours', true, ours, real],
    ['real', true, real, ours],
    ['real', false, real, ours],
  ])('the other upgrades and rolls back a release of %s, server-side %s', async (who, serverSide, first, second) => {
    const name = `${who}-${serverSide}`;
    await first(`install ${name} web-0.1.0.tgz --set replicaCount=2 --server-side=${serverSide}`);
    await second(`upgrade ${name} web-0.1.0.tgz --reuse-values --set ingress.enabled=true,replicaCount=0`);
    expect(await replicas(name)).toBe('0');
    await ok(`kubectl get ingress ${name}-web`);
    await second(`rollback ${name} 1`);
    expect(await replicas(name)).toBe('2');
    expect(await ok('kubectl get ingress -o name')).toBe('');
    await first(`rollback ${name}`);
    for (const view of ['history', 'get all', 'get metadata', 'list --time-format 15:04 -f'])
      expect.soft(await ours(`${view} ${name}`)).toBe(await real(`${view} ${name}`));
    await second(`uninstall ${name}`);
    expect(await ok('kubectl get deployments,ingress,secrets -o name')).toBe('');
  });
});

test('CRDs, lookup, hooks, tests, ownership and the keep policy', async () => {
  await ours('upgrade --install app ./app');
  expect(await failure('install other ./app')).toContain('invalid ownership metadata');
  expect(await ours('test app')).toMatch(/Phase: +Succeeded/);
  expect(await failure('upgrade app ./app --set code=1')).toContain('pre-upgrade hooks failed: pod migrate failed');
  await ours('upgrade app ./app --history-max 2');
  expect(await ok('kubectl get cm settings -o jsonpath={.data.token}')).toBe('xx');
  expect(await statuses('app')).toEqual(['failed', 'deployed']);
  expect(await ours('uninstall app --keep-history')).toContain('[Widget] kept');
  expect(await ok('kubectl get widget/kept cm/settings pod/migrate --ignore-not-found -o name')).toBe(
    'widget.test.example/kept\n',
  );
  await ours('rollback app 3');
  await ok('kubectl get cm settings');
});

test('waiting, --atomic, Ctrl-C and conflicts', async () => {
  await ours('install shop web --wait --server-side=false');
  expect(await ours('status shop')).toMatch(/shop-web +1\/1/);
  expect(await failure('install stuck web --atomic --timeout 1s --set nodeSelector.a=b')).toContain(
    'context deadline exceeded',
  );
  expect(await failure('upgrade shop web --atomic --set replicaCount=-1')).toContain('has been rolled back');

  const interrupt = new AbortController();
  const upgrading = run('helm upgrade shop web --wait --set nodeSelector.a=b,replicaCount=2', interrupt.signal);
  const deployment = async () => (await cluster.fetch('/apis/apps/v1/namespaces/default/deployments/shop-web')).json();
  await expect.poll(deployment, { timeout: 60_000 }).toMatchObject({ spec: { replicas: 2 } });
  interrupt.abort();
  expect((await upgrading).code).toBe(130);
  expect(await statuses('shop')).toEqual(['superseded', 'failed', 'deployed', 'failed']);

  await ours('upgrade shop web --server-side true');
  await ok('kubectl scale deployment shop-web --replicas=3');
  expect(await failure('upgrade shop web')).toContain('with subresource "scale"');
  await ours('upgrade shop web --force-conflicts');
  expect(await replicas('shop')).toBe('1');
});
