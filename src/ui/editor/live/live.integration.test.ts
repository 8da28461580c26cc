import { beforeAll, describe, expect, test } from 'vitest';
import { TraceLog } from '../../../base/trace/log.ts';
import { singleControlPlane, useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import { openTerminal } from '../../../tools/helm/testing/terminal.ts';
import { parseManifests } from '../../../tools/manifests/parse.ts';
import { dryRunApply } from '../../../tools/manifests/validation/dry-run.ts';
import { samples } from '../../state/files/samples.ts';
import { type ObjectKey, pathOf } from '../../state/kube.ts';
import { activityOf } from '../../views/objects/activity.ts';
import { backgroundFetch, withPageClock } from '../extensions/background-fetch.ts';
import { activeField } from './active-field.ts';
import { compare, diffLines, needsRetry, othersInSync, versionOf } from './compare.ts';
import { documentAt, documentsOf, hasSeveralObjects } from './documents.ts';
import { impactOf } from './impact.ts';
import { liveStatus } from './status.ts';

const { cluster, pass, send } = useSimulatedCluster(singleControlPlane);
const fetch = backgroundFetch({ connection: { cluster } });
const parse = (text: string) => parseManifests('live.yaml', text);
const comparison = async (text: string) =>
  compare(
    await cluster.simulation.finish(dryRunApply(withPageClock(fetch), parse(text).manifests[0]!.object, 'default')),
  );
const kubectl = (verb: string, text: string) =>
  cluster.simulation.finish(
    openTerminal({ 'a.yaml': text }, { fetch: cluster.fetch }).run(`kubectl ${verb} -f a.yaml`),
  );
const list = async (path: string) => (await send('GET', path)).items;

async function apply(text: string, seconds = 10) {
  expect(await kubectl('apply', text)).toMatchObject({ code: 0 });
  await pass(seconds);
}

describe('the sample', () => {
  const text = samples[0]!.text.replace(/( +)image:/, '$1imagePullPolicy: Always\n$&');
  beforeAll(() => apply(text));

  test('reports its ready pods', async () => {
    const { live } = await comparison(text);
    const [replicaSets, pods] = [await list('/apis/apps/v1/replicasets'), await list('/api/v1/pods')];
    expect(liveStatus(live!, replicaSets, pods)).toEqual({ text: '2 of 2 ready' });
    expect(liveStatus(live!, replicaSets, [])).toEqual({ text: '0 of 2 ready', tone: 'waiting' });
    const failing = structuredClone(pods);
    for (const { status } of failing) status.containerStatuses[0].state = { waiting: { reason: 'ImagePullBackOff' } };
    expect(liveStatus(live!, replicaSets, failing).tone).toBe('failed');
  });

  test('counts as applied once its only changed document is', async () => {
    const changed = text.replace('replicas: 2', 'replicas: 3');
    const isApplied = (source: string, index: number) => {
      const file = parse(source);
      return cluster.simulation.finish(othersInSync(fetch, file, file.manifests[index]!.object, 'default'));
    };
    expect(await isApplied(changed, 0)).toBe(true);
    expect(await isApplied(changed, 1)).toBe(false);
    expect(await isApplied(`${changed}---\na: [`, 0)).toBe(false);
  });

  test('maps each step to a field of the owning document', async () => {
    const events = cluster.trace.events({}, 100_000);
    const log = new TraceLog();
    log.append(events);
    const read = (key: ObjectKey) => send('GET', pathOf(key) ?? '/none').catch(() => undefined);
    const { manifests } = parse(text);
    const seen = new Set<string>();
    for (const event of events.filter(
      ({ subject, gate }) => subject?.name?.startsWith('web') && /reconcile|bind|runtime|probe/.test(gate),
    )) {
      const activity = activityOf({ source: 'selected', events: [event], includes: () => true }, log)!;
      const found = await activeField(activity, manifests, 'default', read);
      seen.add(`${activity.actor.split(' ')[0]}: ${found?.manifest.object.kind} ${found?.path.join('.')}`);
      expect(await activeField(activity, manifests, 'other', read)).toBeUndefined();
    }
    expect([...seen]).toEqual(
      expect.arrayContaining([
        'Deployment: Deployment spec.template',
        'ReplicaSet: Deployment spec.replicas',
        'scheduler: Deployment spec.template.spec.containers.0.resources.requests',
        'kubelet: Deployment spec.template.spec.containers.0.image',
        'kubelet: Deployment spec.template.spec.containers.0.readinessProbe',
        'EndpointSlice: Service spec.selector',
      ]),
    );
  });

  test.each([
    ['name: web', 'name: other', 'not applied', 1],
    ['cpu: 50m', 'cpu: "0.05"', 'in sync', 0],
    ['replicas: 2', 'replicas: 2\n  revisionHistoryLimit: 10', 'in sync', 0],
    ['replicas: 2', '', 'differs', 1],
    ['nginx:1.22', 'nginx', 'differs', 1],
  ])('agrees with kubectl diff when %j becomes %j', async (from, to, state, code) => {
    const edited = text.replace(from, to);
    expect([(await comparison(edited)).state, (await kubectl('diff', edited)).code]).toEqual([state, code]);
  });

  test('cannot change its selector', async () => {
    expect(impactOf(await comparison(text.replaceAll('app: web', 'app: api')))).toEqual({
      effect: 'rejected',
      text: expect.stringContaining('field is immutable'),
    });
  });
});

const onDelete = 'updateStrategy: {type: OnDelete}';
const partition = (ordinal: number) => `updateStrategy: {rollingUpdate: {partition: ${ordinal}}}`;

// Each revision is [template version, a field of the spec, the expected explanation].
test.each<[string, ...[number, string, string][]]>([
  [
    'Deployment',
    [1, '', 'creates it'],
    [1, 'replicas: 2', 'scales from 1 to 2'],
    [2, '', 'rolling update'],
    [3, 'paused: true', 'is paused'],
    [3, '', 'the rollout resumes'],
    [3, 'paused: true', 'unchanged'],
    [3, '', 'unchanged'],
    [4, 'strategy: {type: Recreate}', 'all old pods stop'],
  ],
  [
    'StatefulSet',
    [1, onDelete, 'creates it'],
    [2, onDelete, 'OnDelete'],
    [3, partition(1), 'below the partition'],
    [3, partition(0), 'the rollout resumes'],
  ],
  ['DaemonSet', [1, '', 'creates it'], [2, '', 'rolling update'], [3, onDelete, 'OnDelete']],
  ['ReplicaSet', [1, '', 'creates it'], [2, '', 'only for new pods']],
])('predicts when a %s replaces its pods', async (kind, ...revisions) => {
  const name = kind.toLowerCase();
  const uids = async (): Promise<string[]> =>
    (await list(`/api/v1/pods?labelSelector=app=${name}`)).map(
      (pod: { metadata: { uid: string } }) => pod.metadata.uid,
    );
  for (const [version, field, explanation] of revisions) {
    const text = `apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}}
spec:
  ${field}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}, version: v${version}}}
    spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: nginx}]}`;
    const impact = impactOf(await comparison(text));
    expect(impact.text).toContain(explanation);
    const before = await uids();
    await apply(text);
    const after = await uids();
    expect(
      before.some((uid) => !after.includes(uid)),
      impact.text,
    ).toBe(impact.effect === 'replaces pods');
    expect((await comparison(text)).state).toBe('in sync');
  }
});

test('a Secret is compared by value, and its diff shows none', async () => {
  const secret = (value: string) => `{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {key: ${value}}}`;
  await kubectl('create', secret('old'));
  expect((await comparison(secret('old'))).state).toBe('in sync');
  const changed = await comparison(secret('new'));
  expect(diffLines(changed).filter((line) => /^[-+]/.test(line))).toEqual([
    "-  key: '*** (before)'",
    "+  key: '*** (after)'",
  ]);
  expect(impactOf(changed).text).toMatch(/^No pods will be replaced/);
});

test.each([
  ['# comment\n---\nPOD\n---\n', false],
  ['POD\n---\nPOD', true],
  ['POD\n---\nkind: [', true],
  ['{apiVersion: v1, kind: List, items: [POD, POD]}', true],
])('applying one object of %j is partial: %s', (text, expected) => {
  expect(hasSeveralObjects(parse(text.replaceAll('POD', '{apiVersion: v1, kind: Pod}')))).toBe(expected);
});

test.each([
  ['apiVersion: v1, kind: ConfigMap, metadata: {name: Invalid}', false],
  ['apiVersion: v2, kind: ConfigMap, metadata: {name: a}', false],
  ['apiVersion: v1, kind: Namespace, metadata: {name: default}', true],
])('without a watched object, the dry run of {%s} is repeated: %s', async (fields, expected) => {
  expect(needsRetry(await comparison(`{${fields}}`), versionOf(undefined))).toBe(expected);
});

test('a key pressed in a broken document does not act on its neighbour', () => {
  const pod = '{apiVersion: v1, kind: Pod, metadata: {name: a}}';
  const file = parse(['# first', pod, '---', 'kind: [', '---', '# third', pod, ''].join('\n'));
  expect(documentsOf(file).map(({ lensLine }) => lensLine)).toEqual([0, 5]);
  expect([1, 2, 4, 5, 8].map((line) => documentAt(file, line)?.line)).toEqual([2, 2, undefined, 7, 7]);
});
