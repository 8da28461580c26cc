// A default copy for others holds the present state and nothing of the past, and its list names what it holds.

import { expect, test } from 'vitest';
import { addonClient, enableAddons } from '../../addons/manager/operations.ts';
import type { PersistentVolume, Pod } from '../../kubernetes/api/generated/types.ts';
import type { Copy } from './copy.ts';
import { open, summarize } from './testing/sharer.ts';

/** The markers in a recipe, whether as text or in base64. */
const markersIn = ({ recipe }: Copy, markers: string[]) =>
  markers.filter((marker) => [marker, btoa(marker)].some((text) => JSON.stringify(recipe).includes(text)));

const secretsOf = ({ items }: Copy) =>
  items.filter(({ group }) => group === 'secrets').map(({ name, note, isIncluded }) => [name, note, isIncluded]);

const secret = (name: string, value: string, metadata = '') =>
  `{apiVersion: v1, kind: Secret, metadata: {name: ${name}, ${metadata}}, stringData: {pw: ${value}}}`;

const widgetDefinition = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
  metadata: {name: widgets.example.com}, spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets},
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}`;

const statefulSet = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 3,
  selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: nginx}]}},
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}`;

test('deleted objects and earlier values are only in a replay, whose list names them', async () => {
  const maker = await open(1);
  await maker.kubectl('apply -f a.yaml', secret('kept', 'FIRST'));
  await maker.kubectl('apply -f a.yaml', secret('held', 'HELD', 'finalizers: [example.com/hold]'));
  await maker.type(
    'create secret generic gone --from-literal=pw=GONE',
    'create configmap notes --from-literal=a=NOTES',
    'create deployment web --image=nginx',
    'set env deployment/web PW=ENV1',
    'set env deployment/web PW=ENV2',
    `patch secret kept --record -p '{"stringData":{"pw":"RECORDED"}}'`,
    `patch secret kept --type=json -p '[{"op":"replace","path":"/data/pw","value":"${btoa('NOW')}"}]'`,
    'delete secret gone held --wait=false',
    'delete configmap notes',
  );
  maker.setDown('node-2');
  await maker.simulation.run(2000);
  maker.setDown();
  await maker.simulation.run(30_000);
  await maker.type('run leaving --image=nginx --env=A=LEAVING');
  await maker.kubectl('delete pod leaving --wait=false');
  const markers = ['FIRST', 'HELD', 'GONE', 'NOTES', 'ENV1', 'ENV2', 'RECORDED', 'NOW', 'LEAVING'];

  const copy = await maker.share();
  expect(markersIn(copy, markers)).toEqual(['ENV2', 'NOW']);
  expect(copy.recipe.actions).toBeUndefined();
  expect(secretsOf(copy)).toEqual([
    ['default/held', 'deleted', false],
    ['default/kept', '', true],
  ]);

  const replay = await maker.share({}, { isReplay: true });
  expect(markersIn(replay, markers)).toEqual(markers);
  expect(secretsOf(replay)).toEqual([
    ['default/gone', 'deleted', true],
    ['default/held', 'deleted', true],
    ['default/kept', 'with earlier values', true],
  ]);
  const withoutSecrets = Object.fromEntries(replay.items.map(({ id, group }) => [id, group !== 'secrets']));
  expect(markersIn(await maker.share(withoutSecrets, { isReplay: true }), markers)).toEqual([
    'NOTES',
    'ENV1',
    'ENV2',
    'LEAVING',
  ]);
});

test("a Helm revision is included only if it holds nothing beyond the copy's other objects", async () => {
  const maker = await open(1);
  const install = async (version: number, value: string, fileNames = ['.helmignore']) => {
    const manifest = `${secret('db', value)}\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}`;
    const chart = { metadata: {}, files: fileNames.map((name) => ({ name, data: '' })) };
    const release = btoa(JSON.stringify({ info: { status: 'deployed' }, chart, manifest }));
    const metadata = { name: `v${version}`, labels: { name: 'shop', version: String(version) } };
    const record = { apiVersion: 'v1', kind: 'Secret', type: 'helm.sh/release.v1', metadata, stringData: { release } };
    await maker.kubectl('apply -f a.yaml', `${manifest}\n---\n${JSON.stringify(record)}`);
  };
  const included = async (choices = {}) =>
    secretsOf(await maker.share(choices)).flatMap(([name, , isIncluded]) => (isIncluded ? name : []));
  await install(9, 'old');
  await install(10, 'new');
  expect(await included()).toEqual(['default/db', 'default/v10']);
  expect(await included({ 'objects/ Secret default v9': true })).toEqual(['default/db', 'default/v9', 'default/v10']);
  expect(await included({ 'objects/ Secret default db': false })).toEqual([]);
  expect(await included({ 'objects/ ConfigMap default settings': false })).toEqual(['default/db']);
  await maker.kubectl('apply -f a.yaml', secret('db', 'rotated'));
  expect(await included()).toEqual(['default/db']);
  await install(11, 'rotated', ['config/.env']);
  expect(await included()).toEqual(['default/db']);
});

test('stalled rollouts are reproduced from the templates that still run', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  const spec = (name: string) =>
    `selector: {matchLabels: {app: ${name}}}, template: {metadata: {labels: {app: ${name}}}, spec: {containers: [{name: nginx, image: nginx}]}}`;
  await maker.kubectl(
    'apply -f a.yaml',
    `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3, ${spec('web')}}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 3, ${spec('db')}}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {${spec('agent')}}}`,
  );
  for (const image of ['nginx:1.22', 'nginx:does-not-exist']) {
    await maker.simulation.run(60_000);
    await maker.kubectl(`set image deployment/web statefulset/db daemonset/agent nginx=${image}`);
  }
  await maker.simulation.run(60_000);
  maker.history.prune({ date: maker.simulation.now() + 7_200_000 }, 0);
  const { recipe, items } = await maker.share();
  expect(summarize(recipe).at(-1)).toMatch(/the images nginx:1.22 and nginx:does-not-exist\.$/);
  expect(items.map(({ note }) => note)).toEqual(Array(3).fill('with earlier versions'));

  await reader.follow(recipe);
  await reader.simulation.run(60_000);
  const pods = async (cluster: typeof maker) =>
    (await cluster.items<Pod>('pods'))
      .map(({ metadata, spec, status }) => `${metadata.labels?.['app']} ${spec.containers[0]?.image} ${status?.phase}`)
      .sort();
  expect(await pods(reader)).toEqual(await pods(maker));
});

test('an active fault keeps its place among the objects, and a repaired one is left out', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  const scheduler = maker.cluster.processes().find(({ role }) => role === 'kube-scheduler')?.name ?? '';
  await maker.type('create deployment web --image=nginx', 'create secret generic pw --from-literal=pw=FIRST');
  maker.setDown('node-2');
  await maker.simulation.run(2000);
  maker.setDown('node-2', scheduler);
  await maker.simulation.run(2000);
  maker.setDown(scheduler);
  await maker.type(
    'scale deployment web --replicas=2',
    'run late --image=nginx',
    `patch secret pw -p '{"stringData":{"pw":"NOW"}}'`,
  );
  const copy = await maker.share();
  expect(markersIn(copy, ['FIRST', 'NOW', 'node-2'])).toEqual(['NOW']);
  await reader.follow(copy.recipe);
  const phases = async (cluster: typeof maker) =>
    (await cluster.items<Pod>('pods')).map(({ status }) => status?.phase).sort();
  expect(await phases(reader)).toEqual(['Pending', 'Pending', 'Running']);
  expect(await phases(maker)).toEqual(await phases(reader));
});

test("changes of the cluster's own objects arrive: defaults, removed fields and deletions", async () => {
  const [maker, reader] = [await open(1), await open(2)];
  for (const each of [maker, reader]) {
    await each.simulation.finish(enableAddons(addonClient(each.cluster.fetch), ['coredns', 'ingress-nginx']));
    await each.simulation.run(60_000);
  }
  expect((await maker.share()).items).toEqual([]);
  await reader.type('label node node-1 built-in=true', 'taint node node-1 built-in:NoSchedule');
  await maker.type(
    'scale deployment coredns -n kube-system --replicas=1',
    `patch deployment coredns -n kube-system --type=json -p '[{"op":"remove","path":"/spec/template/spec/tolerations"}]'`,
    'label node node-1 disk=fast',
    'delete ingressclass nginx',
  );
  // The recipient does not know this kind when it looks for existing objects.
  await maker.kubectl('apply -f a.yaml', widgetDefinition);
  await maker.simulation.run(2000);
  await maker.kubectl('apply -f a.yaml', '{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}}');
  await maker.simulation.run(60_000);
  await reader.follow((await maker.share()).recipe);
  for (const query of [
    'deployment coredns -n kube-system -o jsonpath={.spec}',
    'node node-1 -o jsonpath={.metadata.labels}{.spec.taints}',
    'ingressclasses -o name',
  ])
    expect(await reader.kubectl(`get ${query}`)).toBe(await maker.kubectl(`get ${query}`));
});

test("an add-on's custom resources do not count as deleted if kubectl has not seen their kinds yet", async () => {
  const maker = await open(1);
  await maker.kubectl('get pods');
  await maker.simulation.finish(enableAddons(addonClient(maker.cluster.fetch), ['gateway-api']));
  await maker.simulation.run(60_000);
  expect((await maker.share()).items).toEqual([]);
});

test('a replay changes a claim that a StatefulSet created, without replacing it', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  await maker.kubectl('apply -f a.yaml', statefulSet);
  await maker.simulation.run(90_000);
  await maker.type('label pvc data-db-0 backup=daily');
  await reader.follow((await maker.share({}, { isReplay: true })).recipe);
  const query = 'get pvc data-db-0 -o jsonpath={.metadata.labels}{.metadata.deletionTimestamp}{.status.phase}';
  expect(await reader.kubectl(query)).toBe(await maker.kubectl(query));
});

test('claims are bound to the disks that a file carries, and only live claims offer theirs', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  await maker.kubectl('create namespace shop');
  await maker.kubectl('apply -n shop -f a.yaml', statefulSet);
  await maker.simulation.run(90_000);
  const disksOf = async (cluster: typeof maker) =>
    Object.fromEntries(
      (await cluster.items<PersistentVolume>('pv')).map(({ spec }) => [spec.claimRef?.name, spec.csi?.volumeHandle]),
    );
  const original = await disksOf(maker);
  await maker.type('scale sts db -n shop --replicas=2', 'delete pvc data-db-2 -n shop');
  const disks = [...Object.values<string>(original), 'snapshot-1', 'node-node-1'];
  const { recipe, volumes, items } = await maker.share({ [`volumes/${original['data-db-1']}`]: false }, { disks });
  const listed = items.filter(({ group }) => group === 'volumes').map(({ name, isIncluded }) => [name, isIncluded]);
  expect(Object.fromEntries(listed)).toEqual({ 'shop/data-db-0': true, 'shop/data-db-1': false, 'node-1': false });
  expect(volumes.map(({ disk }) => disk)).toEqual([original['data-db-0']]);
  // An unticked claim takes its volume with it, and stays in the list so that it can be ticked again.
  const claimId = 'objects/ PersistentVolumeClaim shop data-db-0';
  const withoutClaim = await maker.share({ [claimId]: false }, { disks });
  expect(withoutClaim.volumes.map(({ disk }) => disk)).toEqual([original['data-db-1']]);
  expect(withoutClaim.items.find(({ id }) => id === claimId)?.isIncluded).toBe(false);

  await reader.follow(recipe);
  await reader.kubectl('rollout status sts/db -n shop');
  const copied = await disksOf(reader);
  expect(copied['data-db-0']).toBe(original['data-db-0']);
  expect(copied['data-db-1']).not.toBe(original['data-db-1']);
  await reader.type('delete sts db -n shop', 'delete pvc --all -n shop');
  expect(await disksOf(reader)).toEqual({});
});
