import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { KubeObject } from '../../state/kube.ts';
import { buildGraph } from './graph.ts';
import { applicationsOf } from './grouping.ts';
import { fitLayout, layOut } from './layout.ts';
import { assignSlots } from './members.ts';
import { describeSummary, summarize } from './summary.ts';
import type { ObjectGraph } from './types.ts';
import { visibleObjects } from './visibility.ts';

function make(
  kind: string,
  name: string,
  fields: object = {},
  owners: KubeObject[] = [],
  metadata: object = {},
): KubeObject {
  const ownerReferences = owners.map((owner) => ({
    apiVersion: owner.apiVersion!,
    kind: owner.kind!,
    name: owner.metadata.name,
    uid: owner.metadata.uid!,
  }));
  return {
    apiVersion: 'v1',
    kind,
    metadata: { namespace: 'default', name, uid: `${kind}-${name}`, ownerReferences, ...metadata },
    ...fields,
  };
}

const labels = { app: 'web' };
const containers = [{ name: 'main', image: 'nginx' }];
const workload = (replicas: number, spec: object = {}) => ({
  spec: { replicas, template: { metadata: { labels }, spec: { containers, ...spec } } },
});
const deployment = make('Deployment', 'web', workload(3));
const service = make('Service', 'web', { spec: { selector: labels, ports: [{ port: 80 }] } });
const slice = make('EndpointSlice', 'web-x', {}, [service], { labels: { 'kubernetes.io/service-name': 'web' } });
const replicaSet = (revision: number, replicas: number, spec?: object) =>
  make('ReplicaSet', `web-${revision}`, workload(replicas, spec), [deployment], {
    annotations: { 'deployment.kubernetes.io/revision': `${revision}` },
  });
const times = <T>(length: number, item: (index: number) => T) => Array.from({ length }, (_, index) => item(index));
const pods = (count: number, owner: KubeObject, metadata: object = {}) =>
  times(count, (i) =>
    make('Pod', `${owner.metadata.name}-${i}`, { spec: { containers } }, [owner], { labels, ...metadata }),
  );
const usesSecret = (reference: object = {}) => ({
  containers: [{ env: [{ valueFrom: { secretKeyRef: { name: 'db', key: 'password', ...reference } } }] }],
});

function graphOf(list: KubeObject[], loaded = ['Pod', 'Secret', 'Service']): ObjectGraph {
  const objects = Map.groupBy(list, qualifiedKind);
  for (const kind of loaded) objects.set(kind, objects.get(kind) ?? []);
  return buildGraph(objects, visibleObjects(objects, (namespace) => namespace === 'default').current);
}

describe('broken edges', () => {
  const pod = (reference?: object) => make('Pod', 'api', { spec: usesSecret(reference) });
  const route = (backend: object) =>
    make('HTTPRoute', 'shop', {
      apiVersion: 'gateway.networking.k8s.io/v1',
      spec: { rules: [{ backendRefs: [backend] }] },
    });

  test.each<[string, KubeObject[], string[]]>([
    ['a missing Secret', [pod()], ['not found']],
    ['a missing key', [pod(), make('Secret', 'db')], ['no key password']],
    ['an optional Secret', [pod({ optional: true })], []],
    ['a Secret that only an old revision needs', [deployment, replicaSet(1, 0, usesSecret())], []],
    ['a selector without a match', [service, slice], ['selector matches no pods']],
    ['a selector whose pods are yet to be created', [service, deployment], []],
    ['a wrong port', [deployment, service, route({ name: 'web', port: 81 })], ['no port 81']],
    [
      'a backend outside the namespace filter',
      [route({ name: 'api', namespace: 'shop' }), make('Service', 'api', {}, [], { namespace: 'shop' })],
      [],
    ],
    [
      'a recreated owner',
      [make('Deployment', 'web', workload(1), [], { uid: 'new' }), replicaSet(1, 1)],
      ['owner not found'],
    ],
  ])('%s', (_, objects, problems) => {
    const { nodes, edges } = graphOf(objects);
    expect(nodes.flatMap(({ problem }) => problem ?? [])).toEqual(problems);
    expect(edges.filter(({ state }) => state === 'broken')).toHaveLength(problems.length);
  });

  test('a kind that is not loaded is not missing', () => {
    expect(graphOf([pod()], [])).toMatchObject({ nodes: [{}, { type: 'unloaded' }], edges: [{ state: 'ok' }] });
  });
});

test('counts pods that are not terminating, and shows no Secret values', () => {
  const [old, next] = [replicaSet(1, 0), replicaSet(2, 3)];
  const secret = make('Secret', 'db', { data: { password: 'c2VjcmV0' } });
  const summaries = summarize(
    graphOf([deployment, old, next, secret, ...pods(1, old, { deletionTimestamp: 'now' }), ...pods(2, next)]),
  );
  expect([...summaries.values()].map(describeSummary).filter(Boolean)).toEqual([
    'nginx; desired 3, actual 2, ready 0',
    'rev 1; nginx; desired 0, actual 0, ready 0',
    'rev 2; nginx; desired 3, actual 2, ready 0',
    '1 key; password',
  ]);
});

test('no card moves between the first apply and a rollout of 1,000 pods', () => {
  const [old, next] = [replicaSet(1, 3), replicaSet(2, 3)];
  const stages = [[deployment], [service], [slice], [old], pods(3, old), [next], pods(1000, next)];
  const layouts = stages.map((_, i) => Object.fromEntries(layOut(graphOf(stages.slice(0, i + 1).flat()), 940).boxes));
  expect(Object.keys(layouts.at(-1)!)).toHaveLength(7);
  for (const layout of layouts) expect(layouts.at(-1)).toMatchObject(layout);
});

test('pods keep their slots', () => {
  expect(assignSlots(['a', 'b', 'c'], ['c', 'd'], 4)).toEqual(['d', undefined, 'c', undefined]);
});

test('cards never overlap, whatever owns what', async () => {
  const kinds = fc.constantFrom('ConfigMap', 'Service', 'Deployment', 'ReplicaSet', 'Pod');
  const shapes = fc.array(fc.tuple(kinds, fc.array(fc.nat(), { maxLength: 2 })), { minLength: 1 });
  const property = fc.property(shapes, fc.constantFrom(378, 600, 940), (shape, width) => {
    const fields = { spec: { ...workload(1).spec, ...usesSecret(), selector: labels } };
    const owners = shape.map(([kind], i) => make(kind, `o${i}`));
    const graph = graphOf(
      shape.map(([kind, picks], i) =>
        make(
          kind,
          `o${i}`,
          fields,
          picks.map((pick) => owners[pick % owners.length]!),
        ),
      ),
    );
    const { boxes, routes } = layOut(graph, width);
    expect(new Set([...boxes.values()].map(({ x, y }) => `${x} ${y}`)).size).toBe(graph.nodes.length);
    for (const { path } of routes) expect(path).toMatch(/^[MLC\d., -]+$/);
    expect(new Set(applicationsOf(graph).flatMap(({ nodes }) => nodes)).size).toBe(graph.nodes.length);
    expect(summarize(graph).size).toBe(graph.nodes.length);
  });
  await fc.assert(property, { seed: 1 });
});

test('groups the claims and volumes of a large StatefulSet', () => {
  const set = make('StatefulSet', 'db', workload(30));
  const members = times(30, (i) => [
    make('Pod', `db-${i}`, { spec: { containers, volumes: [{ persistentVolumeClaim: { claimName: `data-${i}` } }] } }, [
      set,
    ]),
    make('PersistentVolumeClaim', `data-${i}`, { spec: { volumeName: `pv-${i}` } }),
    make('PersistentVolume', `pv-${i}`, {}, [], { namespace: undefined }),
  ]);
  expect(graphOf([set, ...members.flat()]).nodes.map(({ objects }) => objects.length)).toEqual([1, 30, 30, 30]);
});

test('a shared Secret appears in each application and does not join them', () => {
  const graph = graphOf([
    make('Secret', 'db'),
    ...times(8, (i) => make('Deployment', `app-${i}`, workload(1, usesSecret()))),
  ]);
  expect(applicationsOf(graph).map(({ nodes }) => nodes.map(({ name }) => name))).toEqual(
    times(8, (i) => [`app-${i}`, 'db']),
  );
});

test.each([
  make('PodDisruptionBudget', 'api', { apiVersion: 'policy/v1', spec: { selector: { matchLabels: labels } } }),
  make('NetworkPolicy', 'api', { apiVersion: 'networking.k8s.io/v1', spec: { podSelector: { matchLabels: labels } } }),
  make('Service', 'api', { spec: { selector: labels } }),
])('a $kind that selects no pods gives its name to the application', (object) => {
  expect(applicationsOf(graphOf([object])).map(({ name }) => name)).toEqual(['api']);
});

describe('fitting the pane', () => {
  const [old, next] = [replicaSet(1, 0), replicaSet(2, 3)];
  const rollout = [deployment, old, next, ...pods(3, next, { labels })];
  const client = make('Pod', 'client', { spec: { containers } });
  const set = make('StatefulSet', 'db', workload(3));
  const members = times(3, (i) => [
    make(
      'Pod',
      `db-${i}`,
      { spec: { containers, volumes: [{ persistentVolumeClaim: { claimName: `data-${i}` } }] } },
      [set],
      { labels },
    ),
    make('PersistentVolumeClaim', `data-${i}`, { spec: { volumeName: `pv-${i}` } }),
    make('PersistentVolume', `pv-${i}`, {}, [], { namespace: undefined }),
  ]).flat();

  test.each([
    ['a rollout and a client', [...rollout, service, slice, client], 888, 304, 1],
    ['a StatefulSet with volumes', [set, ...members, service, slice], 888, 304, 0.85],
    ['a rollout in a short pane', rollout, 608, 204, 0.85],
  ])('shows all of %s', (_, objects, width, height, expectedScale) => {
    const { layout, scale } = fitLayout(graphOf(objects), width, height);
    expect(scale).toBe(expectedScale);
    const boxes = [...layout.boxes.values()];
    for (const box of boxes) {
      expect((box.x + box.width) * scale).toBeLessThan(width);
      expect((box.y + box.height) * scale).toBeLessThan(height);
      expect(boxes.filter(({ x, y }) => y === box.y && x >= box.x && x < box.x + box.width)).toEqual([box]);
    }
  });

  test('does not shrink a graph that would scroll anyway', () => {
    const graph = graphOf(times(6, (i) => make('Deployment', `app-${i}`, workload(1))));
    expect(fitLayout(graph, 888, 304).scale).toBe(1);
  });
});
