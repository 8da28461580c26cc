import { describe, expect, it } from 'vitest';
import { zoneLabel } from '../../../cluster/config/config.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Disruption } from '../report.ts';
import { scenarioOfFile } from '../testing/files.ts';
import {
  autoscaler,
  claim,
  deployment,
  object,
  service,
  spreadOverNodes,
  statefulSet,
  type WorkloadOptions,
} from '../testing/scenarios.ts';
import { resultOf, rowsOf } from './aggregate.ts';
import { createSimulator } from './create-simulator.ts';
import { trialsOf } from './plan.ts';
import { scalingDisruptions } from './scaling.ts';
import { runTrials } from './trials.ts';

async function run(type: Disruption['type'], objects: KubeObject[]) {
  const scenario = await scenarioOfFile([...objects, service('web')]);
  const disruptions = scalingDisruptions(scenario).filter((each) => each.type === type);
  expect(disruptions).toHaveLength(1);
  const results = await runTrials(scenario, trialsOf(scenario, [disruptions], 1), { simulators: [createSimulator()] });
  const rows = rowsOf(results, { source: scenario.source, seeds: 1 });
  return { result: resultOf({ ...scenario, rows }), cell: rows[0]?.cells['Deployment/default/web'] };
}

const web = (options: WorkloadOptions = {}) => deployment('web', { ...options, spec: { replicas: options.replicas } });
const hostname = 'kubernetes.io/hostname';
const nodeIn = (zone: string, name: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { [zoneLabel]: zone, [hostname]: name } },
});
const nodes = [nodeIn('a', 'a1'), nodeIn('a', 'a2'), nodeIn('b', 'b1')];
const quota = (hard: object) => object('v1', 'ResourceQuota', 'team', { spec: { hard } });
const large = { container: { resources: { requests: { cpu: '5' } } } };

describe('scaling to the maximum', () => {
  const constraints = [hostname, zoneLabel].flatMap(
    (topologyKey) => spreadOverNodes('web', { topologyKey }).topologySpreadConstraints!,
  );
  const spread = web({ pod: { topologySpreadConstraints: constraints } });
  const term = { topologyKey: hostname, labelSelector: { matchLabels: { app: 'web' } } };
  const apart = web({
    pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
  });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const withVolume = web({ pod: { volumes }, container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] } });
  const withHostPort = web({ container: { ports: [{ containerPort: 80, hostPort: 80 }] } });

  it.each([
    ['spread constraints', [spread, autoscaler('web', 2, 6), ...nodes], { rule: 'topologySpread' }],
    ['anti-affinity', [apart, autoscaler('web', 2, 4)], { rule: 'podAntiAffinity' }],
    ['a host port', [withHostPort, autoscaler('web', 2, 4)], { rule: 'hostPort' }],
    ['the size of given nodes', [web(large), autoscaler('web', 2, 4), ...nodes], { rule: 'requests' }],
    ['a volume', [withVolume, claim('data'), autoscaler('web', 1, 4)], { field: 'spec.accessModes' }],
    ['a quota', [web(), autoscaler('web', 2, 4), quota({ pods: '3' })], { type: 'quota' }],
    ['a quota beyond the usual limit', [web(), autoscaler('web', 2, 99), quota({ pods: '25' })], { type: 'quota' }],
  ])('is stuck because of %s', async (_, objects, cause) => {
    const { result, cell } = await run('scaleToMaximum', objects);
    expect([result, cell?.verdict]).toEqual(['fails', 'stuck']);
    expect(cell?.causes).toContainEqual(expect.objectContaining(cause));
  });

  const ofStatefulSet = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web' } };

  it('is stuck because of a quota for PVCs beyond the usual limit', async () => {
    const spec = { podManagementPolicy: 'Parallel', volumeClaimTemplates: [claim('data')] };
    const objects = [statefulSet('web', { spec }), autoscaler('web', 1, 99, ofStatefulSet)];
    expect((await run('scaleToMaximum', [...objects, quota({ persistentvolumeclaims: '22' })])).result).toBe('fails');
  });

  it.each([
    ['spread constraints that fit five', [spread, autoscaler('web', 2, 5), ...nodes]],
    ['a quota that fits', [web(), autoscaler('web', 2, 4), quota({ pods: '4' })]],
    ['generated nodes that are too small', [web({ ...large, pod: spreadOverNodes('web') }), autoscaler('web', 2, 6)]],
    ['such nodes and a StatefulSet', [statefulSet('web', large), autoscaler('web', 2, 6, ofStatefulSet)]],
  ])('passes with %s', async (_, objects) => {
    expect((await run('scaleToMaximum', objects)).result).toBe('survives');
  });
});

it('scaling to the minimum is no reduction', async () => {
  expect(await run('scaleToMinimum', [web(), autoscaler('web', 2, 5)])).toEqual({ result: 'survives' });
});

describe('applying the manifests again', () => {
  it.each([
    ['replicasBesideAutoscaler', [web({ replicas: 2 })], 2],
    ['replicasRemoved', [web({ replicas: 3 }), web()], 1],
  ])('fails with %s, until the autoscaler restores the peak', async (type, manifests, fewest) => {
    const { result, cell } = await run('applyAgain', [...manifests, autoscaler('web', 3, 5)]);
    expect(result).toBe('fails');
    expect(cell).toMatchObject({ verdict: 'reduced', working: { before: 5, fewest } });
    expect(cell?.causes).toMatchObject([{ type, field: 'spec.replicas', autoscaler: { name: 'web' } }]);
    expect(cell?.staysReduced).toBeUndefined();
  });

  it('fails if the pods that it removes only lack room on the generated nodes', async () => {
    const { result, cell } = await run('applyAgain', [web({ ...large, replicas: 3 }), autoscaler('web', 3, 6)]);
    expect([result, cell?.causes[0]?.type]).toEqual(['fails', 'replicasBesideAutoscaler']);
  });

  it.each([undefined, 5])('changes nothing with the replicas %s', async (replicas) => {
    expect(await run('applyAgain', [web({ replicas }), autoscaler('web', 3, 5)])).toEqual({ result: 'survives' });
  });
});

it.each([
  [3, { verdict: 'unaffected' }],
  [5, { verdict: 'neverSettles', causes: [{ type: 'conflictingAutoscalers', value: 5, maxReplicas: 3 }, {}] }],
])('a second autoscaler with the minimum %i beside a maximum of 3', async (minimum, outcome) => {
  const second = autoscaler('other', minimum, 6, autoscaler('web', minimum, 6).spec);
  const simulator = createSimulator();
  await simulator.load(await scenarioOfFile([web(), autoscaler('web', 2, 3), second]));
  expect((await simulator.experiment({ seed: 1 }, []))['Deployment/default/web']).toMatchObject(outcome);
});
