// Destructive operations with missing, empty and path-like names: each one fails, and nothing changes.

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { kubeadmConfig } from '../../../src/cluster/config/config.ts';
import { type ContextOptions, contextFor } from '../../../src/cluster/user-code/context.ts';
import { Kinds } from '../../../src/cluster/user-code/kinds.ts';
import { configMaps, RestClient } from '../../../src/kubernetes/client/index.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 });

const names = ['', '.', '..', 'a/', 'a/..', '%', '%2e%2e', '?', 'a?', '#', 'a#', '\\'];
const rejected = /may not be empty|invalid (resource name|namespace)|not found|resource\/name form/;
const manifest = (metadata: object) => JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata });

let c: AddonCluster;
let before: string;
const snapshot = () =>
  c.ok(`kubectl get ns,nodes,cm,secrets,deploy,pods,ksvc,revisions -o jsonpath='{range .items[*]}\
{.metadata.name} {.metadata.uid} {.metadata.generation} {.metadata.deletionTimestamp} {.metadata.labels} \
{.spec.taints} {.data}{"\\n"}{end}' && kubectl get secrets -A -o name &&
ssh node01 'crictl ps -q; crictl pods -q; crictl images -q'`);

beforeAll(async () => {
  c = await startAddonCluster({ addons: ['knative-serving'], config: kubeadmConfig({ workers: 1 }) });
  await c.ok(`mkdir -p chart/templates && printf 'apiVersion: v2\\nname: chart\\nversion: 1.0.0\\n' > chart/Chart.yaml &&
    echo '${manifest({ name: '{{ .Values.name }}' })}' > chart/templates/cm.yaml &&
    helm install a ./chart --set name=a && kubectl create deploy a --image=nginx && kubeadm token create &&
    kubectl create ns configmaps && kn service create k --image ghcr.io/knative/helloworld-go --scale 1`);
  await c.sleep(30_000);
  before = await snapshot();
});
afterAll(() => c?.stop());

async function expectFailure(line: string, message: RegExp, stdin?: string) {
  const { code, stderr } = await c.sh(line, stdin);
  expect.soft(code, `${line} ${stdin ?? ''}`).not.toBe(0);
  expect.soft(stderr, line).toMatch(message);
}

test.each<[string, RegExp?]>([
  ['kubectl delete cm NAME'],
  ['kubectl delete cm/NAME'],
  ['kubectl delete ns NAME'],
  ['kubectl delete node NAME'],
  ['kubectl delete pod NAME --force'],
  ['kubectl label cm NAME x=y'],
  [`kubectl patch cm NAME -p '{"data":{"x":"y"}}'`],
  ['kubectl scale deploy NAME --replicas=0'],
  ['kubectl set image deploy NAME nginx=httpd'],
  ['kubectl rollout restart deploy/NAME'],
  ['kubectl taint node NAME x:NoExecute'],
  ['kubectl drain NAME --force', /may not be empty|invalid resource name|not found|resource\/name form|resource type/],
  ['helm uninstall NAME', /invalid release name/],
  ['helm rollback NAME', /invalid release name/],
  ['helm upgrade NAME ./chart', /invalid release name/],
  ['kn service delete NAME'],
  ['kn revision delete NAME'],
  ['kn domain delete NAME', /requires the domain name|invalid resource name|not found/],
  ['istioctl uninstall -y --revision NAME', /revision/],
  ['kubeadm token delete NAME', /didn't match pattern/],
  ...['stop', 'rm -f', 'stopp', 'rmp -f', 'rmi'].map((verb): [string, RegExp] => [
    `ssh node01 <<'END'\ncrictl ${verb} NAME\nEND`,
    /cannot be empty|not found|no such image|invalid reference format/,
  ]),
])('%j', async (line, message = rejected) => {
  for (const name of names) await expectFailure(line.replace('NAME', `'${name}'`), message);
  await expectFailure(line.replace('NAME', ''), /\w/);
  expect(await snapshot()).toBe(before);
});

test.each(['kubectl delete cm a', 'helm uninstall a', 'kn service delete k'])('%s -n NAME', async (line) => {
  for (const name of [...names.slice(1), 'default?', 'default#', 'default/'])
    await expectFailure(`${line} -n '${name}'`, rejected);
  expect(await snapshot()).toBe(before);
});

test.each(['delete cm', 'label cm x=y', 'scale deploy --replicas=0', 'drain --force'])(
  'kubectl %s with a blank selector',
  async (command) => {
    for (const blank of ['', ' '])
      await expectFailure(`kubectl ${command} -l '${blank}'`, /no name was specified|USAGE/);
    expect(await snapshot()).toBe(before);
  },
);

test.each(['delete', 'replace --force', 'apply --force', 'apply --server-side', 'label x=y', 'annotate x=y'])(
  'kubectl %s -f',
  async (verb) => {
    const message = /may not be empty|invalid|not found/;
    for (const name of [undefined, null, ...names])
      await expectFailure(`kubectl ${verb} -f -`, message, manifest({ name }));
    await expectFailure(`kubectl ${verb} -f -`, /invalid namespace/, manifest({ name: 'a', namespace: '..' }));
    expect(await snapshot()).toBe(before);
  },
);

test.each(['', '.', '..'])('a chart with an object named %j', async (name) => {
  await expectFailure(`helm install b ./chart --take-ownership --set name=${name}`, rejected);
  await c.ok('helm uninstall b --ignore-not-found');
  expect(await snapshot()).toBe(before);
});

test('empty and dot segments in a raw path', async () => {
  await expectFailure('kubectl delete --raw /api/v1/namespaces/configmaps/secrets/..', /Name parameter invalid/);
  await expectFailure('kubectl delete --raw /api/v1/namespaces//configmaps', /Namespace parameter required/);
  expect(await snapshot()).toBe(before);
});

describe('clients', () => {
  const client = new RestClient({ fetch: (path, init) => c.cluster.fetch(path, init), server: '', userAgent: 'test' });
  const context = contextFor({ client, kinds: new Kinds(client), name: 'test', work: {} } as ContextOptions);
  const operations: Record<string, (key: { name: string; namespace: string }) => Promise<unknown>> = {
    'RestClient.delete': (key) => client.delete(configMaps, key),
    'RestClient.patch': (key) => client.patch(configMaps, key, 'application/merge-patch+json', { data: { x: 'y' } }),
    'user code: delete': (key) => context.delete(JSON.parse(manifest(key))),
    'user code: update': (key) => context.update(JSON.parse(manifest(key))),
    'user code: apply': (key) => context.apply(JSON.parse(manifest(key))),
  };

  test.each(Object.entries(operations))('%s', async (_, operation) => {
    const invalid = ['', '.', '..', 'a/', '%2e'];
    for (const name of [undefined, null, ...invalid] as string[])
      await expect(c.run(operation({ name, namespace: 'default' }))).rejects.toThrow('resource name');
    for (const namespace of invalid)
      await expect(c.run(operation({ name: 'a', namespace }))).rejects.toThrow(/(empty|invalid) namespace/);
    expect(await snapshot()).toBe(before);
  });
});

test('an exported object can be created again, also by apply --force', async () => {
  const output = await c.ok(`(set -e; k='kubectl -n configmaps'
    $k create cm x --from-literal=a=one; $k patch cm x -p '{"immutable":true}'
    $k get cm x -o yaml > f; $k delete cm x; $k diff -f f || test $? = 1; $k create -f f --dry-run=server; $k apply -f f
    $k get cm x -o yaml | sed 's/a: one/a: two/' | $k apply --force -f -; $k get cm x -o jsonpath={.data.a})`);
  expect(output).toMatch(/x created\nconfigmap\/x configured\ntwo$/);
});
