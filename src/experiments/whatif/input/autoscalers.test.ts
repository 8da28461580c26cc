import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { lastApplied } from '../../../tools/kubectl/resource/helper.ts';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import { autoscaler, deployment, object } from '../testing/scenarios.ts';
import { appliedOver } from './last-applied.ts';

const web = (replicas?: number, metadata: object = {}): KubeObject => {
  const manifest = deployment('web', { spec: { replicas } });
  return { ...manifest, metadata: { ...manifest.metadata, ...metadata } };
};
const appliedWith = (replicas?: number) => ({ annotations: { [lastApplied]: JSON.stringify(web(replicas)) } });
const planOf = async (objects: KubeObject[]) => (await scenarioOfFile(objects)).workloads[0]?.autoscaling;
const assumptionsOf = async (objects: KubeObject[]) =>
  (await scenarioOfFile(objects)).assumptions.map(({ type }) => type);

describe('what an apply does to the replicas', () => {
  test.each([
    ['a manifest', [web(2)], { replicas: 2 }],
    ['a manifest without them', [web()], {}],
    ['its annotation', [web(undefined, appliedWith(3))], { lastReplicas: 3 }],
    ['an earlier manifest', [web(3), web()], { lastReplicas: 3 }],
    ['the annotation of an export', [web(7, { uid: '1', ...appliedWith() })], {}],
    ['nothing in an export without it', [web(7, { uid: '1' })], undefined],
    ['a manifest with a damaged annotation', [web(2, { annotations: { [lastApplied]: '{' } })], { replicas: 2 }],
  ])('is read from %s', async (_, manifests, applied) => {
    expect((await planOf([...manifests, autoscaler('web', 2, 9)]))?.applied).toEqual(applied);
  });

  test('depends on the live object, if there is one', () => {
    expect(appliedOver({}, web(7, appliedWith(3)))).toEqual({ lastReplicas: 3 });
    expect(appliedOver({ lastReplicas: 3 }, web(7, appliedWith()))).toEqual({});
  });
});

test('a large maximum is cut short, but stays above the replicas of the manifest', async () => {
  expect(await planOf([web(), autoscaler('web', 2, 1000)])).toMatchObject({ highest: 22, peak: 22 });
  expect(await planOf([web(50), autoscaler('web', 2, 1000)])).toMatchObject({ highest: 70, peak: 70 });
  expect(await assumptionsOf([web(), autoscaler('web', 2, 1000)])).toContain('limitedScaling');
});

test.each([
  ['refuses a replica beyond those that are simulated', { 'requests.cpu': '400' }, true],
  ['is full because of another workload', { pods: '500' }, true],
  ['is reached in the simulation', { pods: '50' }, false],
  ['has room for the maximum', { 'requests.cpu': '500', pods: '501' }, false],
])('a quota that %s', async (_, hard, isInconclusive) => {
  const limited = deployment('web', { container: { resources: { limits: { cpu: '1' } } } });
  const quota = object('v1', 'ResourceQuota', 'team', { spec: { hard } });
  const other = deployment('other', { replicas: 1, container: { resources: {} } });
  const scenario = await scenarioOfFile([limited, other, autoscaler('web', 2, 500), quota]);
  expect(notModelledOf(scenario)).toEqual(isInconclusive ? ['HorizontalPodAutoscaler/web untriedQuota!'] : []);
});

test('an autoscaler without its target is listed', async () => {
  const scenario = await scenarioOfFile([web(2), autoscaler('wbe', 2, 5)]);
  expect(notModelledOf(scenario)).toEqual(['HorizontalPodAutoscaler/wbe autoscaler']);
  expect(scenario.notModelled[0]?.reason).toMatchObject({ missingTarget: { name: 'wbe' } });
});

test.each([
  ['the only workload', [autoscaler('wbe', 2, 5)], 'web'],
  ['a similar name', [deployment('db'), autoscaler('web-api', 2, 5)], 'web'],
  ['no similar name', [deployment('db'), autoscaler('cart', 2, 5)], undefined],
  ['a workload that has an autoscaler', [autoscaler('web', 1, 5), autoscaler('web-api', 2, 5)], undefined],
])('the intended target of an autoscaler, with %s', async (_, objects, name) => {
  const { notModelled } = await scenarioOfFile([web(), ...objects]);
  expect(notModelled).toMatchObject([
    { reason: name ? { intended: { name } } : {}, blocksVerdict: name !== undefined },
  ]);
});

test('two autoscalers of one workload do not scale it', async () => {
  const objects = [web(), autoscaler('web', 2, 5), autoscaler('other', 3, 6, autoscaler('web', 3, 6).spec)];
  expect((await scenarioOfFile(objects)).objects.at(-1)?.spec?.['replicas']).toBe(3);
  expect(await planOf(objects)).toBeUndefined();
  expect(await assumptionsOf(objects)).toContain('ambiguousAutoscalers');
});

const limitRange = object('v1', 'LimitRange', 'defaults', {
  spec: { limits: [{ type: 'Container', default: { cpu: '1' } }] },
});

test.each([
  [true, [web()]],
  [false, [deployment('web', { container: { resources: { limits: { cpu: '1' } } } })]],
  [false, [web(), limitRange]],
])('a missing request is reported: %s', async (isReported, objects) => {
  const types = await assumptionsOf([...objects, autoscaler('web', 2, 5)]);
  expect(types.includes('autoscalerLacksRequest')).toBe(isReported);
});
