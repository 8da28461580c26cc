import { describe, expect, test } from 'vitest';
import { attempt } from '../../../base/lib/errors.ts';
import { resources } from '../../../kubernetes/api/resources.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { findAccepted, parseAccept } from '../accept.ts';
import { notModelledOf, scenarioOfFile } from '../testing/files.ts';
import {
  barePod,
  budget,
  claimSpec,
  cronJob,
  deployment,
  job,
  object,
  service,
  statefulSet,
} from '../testing/scenarios.ts';
import { unmodelledBudgets } from './services.ts';
import { treatmentOf } from './treatment.ts';
import { hasPods } from './workloads.ts';

const app = [deployment('web'), service('web')];
const scenarioWith = (...objects: KubeObject[]) => scenarioOfFile([...app, ...objects]);
const withMetadata = (base: KubeObject, metadata: object) => ({ ...base, metadata: { ...base.metadata, ...metadata } });

async function blockingReasons(...objects: KubeObject[]): Promise<string[]> {
  const { notModelled } = await scenarioWith(...objects);
  return notModelled.filter(({ blocksVerdict }) => blocksVerdict).map(({ reason }) => reason.type);
}

/** Takes "Kind.group". */
function custom(qualifiedKind: string, spec: object, namespace = 'default'): KubeObject {
  const [kind, ...group] = qualifiedKind.split('.');
  return withMetadata(object(`${group.join('.')}/v1`, kind!, 'main', { spec }), { namespace });
}

describe('a custom resource', () => {
  const target = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const labels = { app: 'web' };

  test.each<[string, object, string, string?]>([
    ['ScaledObject.keda.sh', { scaleTargetRef: { name: 'web' } }, 'refersToTested'],
    ['VerticalPodAutoscaler.autoscaling.k8s.io', { targetRef: target }, 'refersToTested'],
    ['Rollout.argoproj.io', { workloadRef: target }, 'refersToTested'],
    ['DestinationRule.networking.istio.io', { host: 'web' }, 'refersToTested'],
    ['VirtualService.networking.istio.io', { hosts: ['web.default.svc.cluster.local'] }, 'refersToTested', 'edge'],
    ['CiliumNetworkPolicy.cilium.io', { endpointSelector: { matchLabels: labels } }, 'refersToTested'],
    ['CiliumNetworkPolicy.cilium.io', { endpointSelector: {} }, 'refersToTested'],
    ['NetworkPolicy.projectcalico.org', { selector: 'all()' }, 'refersToTested'],
    ['PodChaos.chaos-mesh.org', { selector: { labelSelectors: labels } }, 'refersToTested'],
    ['ClusterPolicy.kyverno.io', { rules: [{ match: { resources: { kinds: ['Pod'] } } }] }, 'refersToTested', 'other'],
    ['RequiredLabels.constraints.gatekeeper.sh', { parameters: {} }, 'broadPolicy', 'other'],
    ['AuthorizationPolicy.security.istio.io', {}, 'broadPolicy'],
    ['PeerAuthentication.security.istio.io', { mtls: { mode: 'STRICT' } }, 'broadPolicy', 'istio-system'],
  ])('%s with %j can decide the outcome, and can be accepted', async (kind, spec, type, namespace) => {
    const resource = custom(kind, spec, namespace);
    const scenario = await scenarioWith(resource);
    expect(scenario.notModelled).toMatchObject([{ reason: { type }, blocksVerdict: true }]);
    expect(findAccepted([parseAccept(`${resource.kind}/main`)], scenario)).toEqual([scenario.notModelled[0]!.object]);
  });

  test.each<[string, object, string?]>([
    ['ServiceMonitor.monitoring.coreos.com', { selector: { matchLabels: labels } }],
    ['Certificate.cert-manager.io', { dnsNames: ['web.default.svc'] }],
    ['ClusterIssuer.cert-manager.io', { selfSigned: {} }],
    ['VerticalPodAutoscaler.autoscaling.k8s.io', { targetRef: target, updatePolicy: { updateMode: 'Off' } }],
    ['ScaledObject.keda.sh', { scaleTargetRef: { name: 'worker' } }],
    ['ScaledObject.keda.sh', { scaleTargetRef: { name: 'web' } }, 'other'],
    ['CiliumNetworkPolicy.cilium.io', { endpointSelector: { matchLabels: { app: 'db' } } }],
    ['AuthorizationPolicy.security.istio.io', {}, 'other'],
    ['Topic.example.com', { partitions: 3, secretName: 'web', ownerRef: { kind: 'Team', name: 'web' } }],
  ])('%s with %j cannot', async (kind, spec, namespace) => {
    expect(await blockingReasons(custom(kind, spec, namespace))).toEqual([]);
  });

  test('is cluster-wide if its definition says so', async () => {
    const spec = { group: 'example.com', names: { kind: 'Tuning' }, scope: 'Cluster' };
    const definition = object('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'tunings.example.com', { spec });
    expect(await blockingReasons(definition, custom('Tuning.example.com', {}))).toEqual(['broadPolicy']);
  });
});

describe('a built-in object', () => {
  test('has a rule, unless its effect is unknown', async () => {
    const lacksRule = resources.filter(({ group, version, kind }) => {
      const example = object(group ? `${group}/${version}` : version, kind, 'any');
      if (hasPods(example) || kind === 'Service') return false;
      const treatment = attempt(() =>
        treatmentOf(example, { source: 'files', objects: [], workloads: [], services: [] }),
      );
      return typeof treatment === 'object' && treatment.reason.type === 'unknownEffect';
    });
    expect(lacksRule.map(({ kind }) => kind)).toEqual(['Binding', 'VolumeAttachment']);
    expect(await blockingReasons(object('v1', 'Binding', 'web'))).toEqual(['unknownEffect']);
  });

  const slice = (labels: object) => withMetadata(object('discovery.k8s.io/v1', 'EndpointSlice', 'extra'), { labels });
  const ofWeb = { 'kubernetes.io/service-name': 'web' };
  const flowSchema = (name: string) =>
    object('flowcontrol.apiserver.k8s.io/v1', 'FlowSchema', 'slow', {
      spec: { rules: [{ subjects: [{ kind: 'Group', group: { name } }] }] },
    });
  const csiNode = (count: number) =>
    object('storage.k8s.io/v1', 'CSINode', 'node-1', { spec: { drivers: [{ name: 'disk', allocatable: { count } }] } });
  const db = statefulSet('db', { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec() }] } });

  test.each<[string, KubeObject[], KubeObject[]]>([
    ['addsEndpoints', [slice(ofWeb)], [slice({ 'kubernetes.io/service-name': 'other' })]],
    [
      'addsEndpoints',
      [slice(ofWeb)],
      [slice({ ...ofWeb, 'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io' })],
    ],
    ['throttlesComponents', [flowSchema('system:authenticated')], [flowSchema('tenants')]],
    ['limitsVolumes', [db, csiNode(1)], [db, csiNode(25)]],
  ])('%s makes the result inconclusive, unlike its twin', async (type, deciding, harmless) => {
    expect(await blockingReasons(...deciding)).toEqual([type]);
    expect(await blockingReasons(...harmless)).toEqual([]);
  });
});

test("a budget for an add-on's pods could block a drain", () => {
  const owner = { kind: 'Deployment', namespace: 'default', name: 'dns' };
  const pods = [{ owner, namespace: 'default', labels: { app: 'dns' } }];
  const blocks = (blocksVerdict: boolean) => {
    const listed = [{ object: owner, reason: { type: 'addon', addon: 'dns' } as const, blocksVerdict }];
    return unmodelledBudgets([budget('dns', { minAvailable: 2 })], [], pods, listed)[0]?.blocksVerdict;
  };
  expect([blocks(false), blocks(true)]).toEqual([true, false]);
});

describe('a task', () => {
  const tasksOf = async (...objects: KubeObject[]) =>
    (await scenarioWith(...objects)).tasks?.map(({ object, ...runs }) => ({ name: object.metadata.name, ...runs }));
  const onGpu = { container: { resources: { limits: { 'nvidia.com/gpu': '1' } } } };

  test('is no column, and has finished runs only if something counts them', async () => {
    const objects = [cronJob('report'), cronJob('backup'), barePod('once', { pod: { restartPolicy: 'Never' } })];
    expect((await scenarioWith(...objects)).workloads.map(({ name }) => name)).toEqual(['web']);
    expect(await tasksOf(...objects, budget('backup', { maxUnavailable: 1 }))).toEqual([
      { name: 'report', isRunning: true, finishedRuns: 0 },
      { name: 'backup', isRunning: true, finishedRuns: 3 },
      { name: 'once', isRunning: true, finishedRuns: 0 },
    ]);
  });

  test('stands for the Jobs that it has created, but an operator does not', async () => {
    const ownedBy = (name: string, apiVersion: string, kind: string) =>
      withMetadata(job(name), { ownerReferences: [{ apiVersion, kind, name: 'report', uid: '1' }] });
    const jobs = [ownedBy('report-1', 'batch/v1', 'CronJob'), ownedBy('restore', 'example.com/v1', 'Restore')];
    expect(await tasksOf(cronJob('report'), ...jobs)).toMatchObject([{ name: 'report' }, { name: 'restore' }]);
  });

  test('is left out if it is suspended, or runs only when Helm deletes the release', async () => {
    const cleanUp = withMetadata(job('clean-up'), { annotations: { 'helm.sh/hook': 'pre-delete' } });
    const scenario = await scenarioWith(cronJob('report', {}, { suspend: true }), cleanUp);
    expect(notModelledOf(scenario)).toEqual(['Job/clean-up helmHook', 'CronJob/report runsToCompletion']);
  });

  test('that cannot be simulated blocks the verdict only if it could affect a workload', async () => {
    expect(await blockingReasons(job('train', onGpu), job('render', { spec: { parallelism: 50 } }))).toEqual([]);
    expect(await blockingReasons(job('train', onGpu), budget('train', { maxUnavailable: 1 }))).toEqual([
      'extendedResource',
    ]);
    expect(await blockingReasons(job('train', { ...onGpu, pod: { priorityClassName: 'high' } }))).toEqual([
      'extendedResource',
    ]);
  });

  test('may have a headless Service of its own', async () => {
    expect(await blockingReasons(job('train'), service('train', { clusterIP: 'None' }))).toEqual([]);
    expect(await blockingReasons(job('train'), service('train'))).toEqual(['selectsOnlyTask']);
  });
});
