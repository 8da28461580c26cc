// Loops of each kind, each with a twin that settles.

import { describe, expect, it } from 'vitest';
import { pods } from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { causeText } from '../causes/types/index.ts';
import type { Disruption } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { prepareBaseline } from '../simulation/baseline.ts';
import { mutatingPolicy } from '../testing/admission.ts';
import { scenarioOfFile } from '../testing/files.ts';
import { daemonSet, deployment, node, scenarioOf, service, statefulSet } from '../testing/scenarios.ts';
import { createSimulator } from './create-simulator.ts';
import { runExperiment } from './experiment.ts';

const named = (kind: string, name = 'web') => ({ kind, namespace: 'default', name });
const taint = { key: 'maintenance', effect: 'NoExecute' } as const;
const nodes = [node('node-1', { taints: [taint], labels: { disk: 'ssd' } }), node('node-2'), node('node-3')];
const pinned = { nodeName: 'node-1' };
const cpu = (cores: string) => ({ resources: { requests: { cpu: cores } } });
const inPod = (path: string) => `spec.template.spec.${path}`;

const prefersSsd = (tolerationSeconds?: number) => ({
  tolerations: [{ ...taint, operator: 'Exists' as const, ...(tolerationSeconds && { tolerationSeconds }) }],
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 100, preference: { matchExpressions: [{ key: 'disk', operator: 'Exists' as const }] } },
      ],
    },
  },
});

async function run(scenario: Scenario, disruptions: Disruption[] = [], seed = 1) {
  const simulator = createSimulator();
  await simulator.load(scenario);
  const outcomes = await simulator.experiment({ seed }, disruptions);
  return (column: string) => outcomes[column.replace('/', '/default/')]!;
}

describe('before any disruption', () => {
  it('names the steps and both fields of an eviction loop', async () => {
    const outcome = await run(scenarioOf([deployment('web', { pod: pinned }), service('web')], { nodes }));
    const { verdict, causes } = outcome('Deployment/web');
    expect(verdict).toBe('neverSettles');
    expect(causes).toMatchObject([
      { type: 'cycle', object: named('Deployment'), field: inPod('nodeName'), value: 'node-1' },
      { type: 'drivesCycle', object: { kind: 'Node', name: 'node-1' }, field: 'spec.taints[0]', value: taint },
    ]);
    expect(causeText(causes[0]!)).toBe(
      'This repeats without end: the ReplicaSet creates a pod, then nodeName binds it to node-1 without the scheduler, then the taint eviction controller deletes it.',
    );
    expect(outcome('Service/web')).toMatchObject({ verdict: 'down', staysDown: true, causes });
  });

  it.each([20, 1800])('finds a toleration that expires after %d s on the preferred node', async (seconds) => {
    const outcome = await run(scenarioOf([deployment('web', { pod: prefersSsd(seconds) }), service('web')], { nodes }));
    const causes = [{ field: inPod('tolerations[0].tolerationSeconds'), value: seconds }, { field: 'spec.taints[0]' }];
    expect(outcome('Deployment/web')).toMatchObject({ verdict: 'neverSettles', causes });
    expect(outcome('Service/web')).toMatchObject({ verdict: 'neverSettles', causes });
  });

  const hostPort = { ports: [{ containerPort: 80, hostPort: 80 }] };
  it.each<[string, KubeObject]>([
    ['containers[0].resources.requests.cpu', deployment('web', { replicas: 20, pod: pinned, container: cpu('3') })],
    ['containers[0].ports[0].hostPort', deployment('web', { replicas: 2, pod: pinned, container: hostPort })],
    ['nodeSelector', statefulSet('web', { pod: { ...pinned, nodeSelector: { disk: 'ssd' } } })],
    ['containers[0].resources.requests.cpu', daemonSet('web', { pod: pinned, container: cpu('64') })],
  ])('finds pods that the kubelet rejects for their %s', async (field, workload) => {
    expect((await run(scenarioOf([workload])))(`${workload.kind}/web`)).toMatchObject({
      verdict: 'neverSettles',
      causes: [{ field: inPod('nodeName') }, { field: inPod(field) }],
    });
  });

  const labelled = (label: string) =>
    mutatingPolicy(`Object{metadata: Object.metadata{labels: {"${label}": "other"}}}`);
  it.each([deployment('web', { replicas: 2 }), daemonSet('web')])(
    'finds a policy that changes the labels by which a $kind counts its pods',
    async (workload) => {
      const outcome = await run(await scenarioOfFile([workload, ...labelled('app')]));
      expect(outcome(`${workload.kind}/web`)).toMatchObject({
        verdict: 'neverSettles',
        causes: [
          { field: 'spec.selector' },
          { object: { kind: 'MutatingAdmissionPolicy' }, field: 'spec.mutations[0]' },
        ],
      });
    },
  );

  it('passes a policy that adds another label', async () => {
    const outcome = await run(await scenarioOfFile([deployment('web'), ...labelled('team')]));
    expect(outcome('Deployment/web').verdict).toBe('unaffected');
  });

  it.each([
    ['tolerates the taint for good', prefersSsd()],
    ['may land on the tainted node, but need not', { tolerations: prefersSsd(20).tolerations }],
    ['is bound to another node', { nodeName: 'node-2' }],
  ])('passes a pod that %s', async (_, pod) => {
    const scenario = scenarioOf([deployment('web', { pod })], { nodes });
    for (const seed of [1, 2, 3]) expect((await run(scenario, [], seed))('Deployment/web').verdict).toBe('unaffected');
  });
});

describe('with a disruption', () => {
  it('judges the other columns beside many loops', async () => {
    const loops = Array.from({ length: 6 }, (_, i) => deployment(`loop-${i}`, { pod: pinned }));
    const scenario = scenarioOf([...loops, deployment('web'), service('web')], { nodes });
    const outcome = await run(scenario, [{ type: 'deletePod', workload: named('Deployment') }]);
    expect(outcome('Service/web')).toMatchObject({ verdict: 'down', staysDown: false });
    expect(outcome('Deployment/loop-0').verdict).toBe('unaffected');
  });

  it('finds the slow loop of a pod that is bound to a lost node', async () => {
    const scenario = scenarioOf([deployment('web', { pod: pinned })]);
    expect((await run(scenario, [{ type: 'loseNode', node: 'node-1' }]))('Deployment/web')).toMatchObject({
      verdict: 'neverSettles',
      causes: [{ field: inPod('nodeName') }, { value: { key: 'node.kubernetes.io/unreachable' } }],
    });
  });

  it('does not take the evictions of an upgrade for a loop', async () => {
    const scenario = scenarioOf([deployment('web'), statefulSet('db')], { nodes: 6 });
    const outcome = await run(scenario, [{ type: 'upgradeNodes', nodes: scenario.nodes.map(({ name }) => name) }]);
    for (const column of ['Deployment/web', 'StatefulSet/db']) expect(outcome(column).verdict).toBe('down');
  });
});

it('ends a simulation that keeps changing in an unknown way, and fails every column', async () => {
  const scenario = scenarioOf([deployment('web'), service('web')]);
  const world = await (await prepareBaseline(scenario, { seed: 1 })).open();
  const path = '/api/v1/namespaces/default/services/web';
  const headers = { 'content-type': 'application/merge-patch+json' };
  async function fight(owner: string): Promise<void> {
    await world.fetch(path, { method: 'PATCH', headers, body: JSON.stringify({ metadata: { labels: { owner } } }) });
    return fight(owner === 'a' ? 'b' : 'a');
  }
  fight('a').catch(() => {});
  const outcomes = await runExperiment(world, scenario, [
    { type: 'loseNode', node: world.all(pods)[0]!.spec.nodeName! },
  ]);
  await world.stop();
  const causes = [{ type: 'overrun', object: named('Service'), field: 'metadata.labels.owner' }];
  expect(Object.values(outcomes)).toMatchObject(Array(2).fill({ verdict: 'neverSettles', causes }));
});
