import { expect, test } from 'vitest';
import { addonClient, enableAddons } from '../../addons/manager/operations.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { open, summarize } from './testing/sharer.ts';

test('a stuck rollout is reproduced, and can be undone', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  await maker.type(
    'create deployment web --image=nginx:1.22 --replicas=3',
    'set image deployment/web nginx=nginx:does-not-exist',
  );
  const way = await maker.way();
  expect(summarize(way)).toEqual([
    'Then it creates Deployment web.',
    'Then it updates Deployment web.',
    'It runs containers in this page from the images nginx:1.22 and nginx:does-not-exist.',
  ]);
  await reader.follow(way);
  const sets = 'get replicasets -o custom-columns=:metadata.name,:spec.replicas,:status.readyReplicas';
  expect(await reader.kubectl(sets)).toMatch(/ 1 +<none>\n/);
  expect(await reader.kubectl(sets)).toBe(await maker.kubectl(sets));
  expect(await reader.state()).toEqual(await maker.state());
  await reader.type('rollout undo deployment/web');
  expect(await reader.kubectl('rollout status deployment/web')).toContain('successfully rolled out');
});

test('reproduces deletions, recreations, finalizers and node changes', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  const finalizers = (name: string, list: string) =>
    `patch configmap ${name} --type=merge -p '{"metadata":{"finalizers":${list}}}'`;
  await maker.type(
    'run once --image=nginx',
    'delete pod once',
    'run once --image=nginx',
    ...['held', 'freed'].flatMap((name) => [
      `create configmap ${name}`,
      finalizers(name, '["example.com/hold"]'),
      `delete configmap ${name} --wait=false`,
    ]),
    finalizers('freed', 'null'),
    'label node node-1 disk=fast',
    'cordon node-1',
    `run pinned --image=nginx --overrides='{"spec":{"nodeName":"node-1"}}'`,
    'debug pinned --image=busybox',
    'create serviceaccount nothing-but-a-name',
    'taint node node-2 team=a:NoSchedule',
    'taint node node-2 team-',
  );
  await reader.follow(await maker.way());
  expect(await reader.state()).toEqual(await maker.state());
  const leaving = await reader.items<Pod>('configmaps');
  expect(leaving.filter(({ metadata }) => metadata.deletionTimestamp).map(({ metadata }) => metadata.name)).toEqual([
    'held',
  ]);
  expect(await reader.kubectl('get pod once')).toContain('Running');
  expect(await reader.kubectl('get pod pinned -o jsonpath={.spec.nodeName}')).toBe('node-1');
  await reader.kubectl('get serviceaccount nothing-but-a-name');
  const nodes = await reader.items<Node>('nodes');
  expect(
    nodes.map(({ metadata, spec }) => [metadata.labels?.['disk'], spec?.unschedulable, spec?.taints?.length]),
  ).toEqual([
    ['fast', true, 1],
    [undefined, undefined, undefined],
  ]);
});

test('reproduces the evictions from a node that was down', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  await maker.type('create deployment web --image=nginx --replicas=2');
  maker.setDown('node-2');
  await maker.simulation.run(400_000);
  maker.setDown();
  await maker.simulation.run(30_000);
  const way = await maker.way();
  expect(summarize(way).slice(1, 3)).toEqual(['Then it kills node-2.', 'Then it clears the earlier faults.']);
  await reader.follow(way);
  await reader.simulation.run(30_000);
  for (const each of [maker, reader])
    expect((await each.items<Pod>('pods')).map(({ spec }) => spec.nodeName)).toEqual(['node-1', 'node-1']);
});

test('changes beyond the reach of the history or a link become the initial state', async () => {
  const [maker, reader] = [await open(1), await open(2)];
  for (let i = 0; i < 45; i++) {
    await maker.kubectl(`create configmap c${i}`);
    await maker.simulation.run(1500);
  }
  const way = await maker.way();
  expect(way.actions).toHaveLength(40);
  expect(summarize(way)[0]).toMatch(/^It creates 6 objects: ConfigMap c0, .* and ConfigMap c5\.$/);
  await reader.follow(way);
  expect(await reader.state()).toEqual(await maker.state());
  maker.history.prune({ date: maker.simulation.now() + 7_200_000 }, 0);
  expect(await maker.way()).toEqual(await maker.state());
});

test("undoing a change does not delete an add-on's objects on replay", async () => {
  const maker = await open(1);
  await maker.simulation.finish(enableAddons(addonClient(maker.cluster.fetch), ['ingress-nginx']));
  await maker.simulation.run(8000);
  await maker.type('create cm notes -n ingress-nginx --from-literal=a=b', 'delete cm notes -n ingress-nginx');
  expect(summarize(await maker.way()).at(-1)).toBe('Then it deletes ConfigMap notes.');
  await maker.type('label ingressclass nginx a=b', 'label ingressclass nginx a-');
  expect(summarize(await maker.way())).toEqual([]);
});
