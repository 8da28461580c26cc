// Admission policies and webhooks in experiments.

import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { createSimulator } from './experiment/create-simulator.ts';
import type { Disruption } from './report.ts';
import type { Scenario } from './scenario.ts';
import { exceptOwnPods, mutatingPolicy, rule, validatingPolicy, webhookConfiguration } from './testing/admission.ts';
import { scenarioOfFile } from './testing/files.ts';
import { claim, deployment, object, service, statefulSet } from './testing/scenarios.ts';

const named = (name: string) => ({ kind: 'Deployment', namespace: 'default', name });
const workload = named('web');
const web = [deployment('web', { replicas: 2 }), service('web')];
const deletePod: Disruption = { type: 'deletePod', workload };
const drain: Disruption = { type: 'drainNode', node: 'node-1' };

async function outcomesOf(objects: KubeObject[], disruptions: Disruption[], source: Scenario['source'] = 'files') {
  const scenario = await scenarioOfFile(objects);
  expect(scenario.notModelled).toEqual([]);
  const workloads = scenario.workloads.map((each) => ({
    ...each,
    placement: ['node-1', 'node-2'].slice(0, each.name === 'web' ? 2 : 1),
  }));
  const simulator = createSimulator();
  await simulator.load({ ...scenario, source, ...(source === 'cluster' && { workloads }) });
  const outcomes = await simulator.experiment({ seed: 1 }, disruptions);
  return {
    web: (outcomes['Deployment/default/web'] ?? outcomes['StatefulSet/default/web'])!,
    service: outcomes['Service/default/web'],
    hook: outcomes['Deployment/default/hook'],
  };
}

const denied = (request: object) => ({
  type: 'admissionDenied',
  object: { kind: 'ValidatingAdmissionPolicy', name: 'rules' },
  field: 'spec.validations[1].expression',
  request,
});
const denyAll = (resource: string, ...operations: string[]) =>
  validatingPolicy('false', { on: rule(resource, ...operations) });

describe('a policy', () => {
  it.each([
    ['pods', { kind: 'Pod' }],
    ['pods/binding', { subresource: 'binding' }],
    ['replicasets', { kind: 'ReplicaSet' }],
    ['deployments', { kind: 'Deployment' }],
  ])('that refuses %s keeps the application from starting', async (resource, request) => {
    const outcomes = await outcomesOf([...web, ...denyAll(resource)], []);
    expect(outcomes.web).toMatchObject({ verdict: 'stuck', causes: [denied(request)] });
    expect(outcomes.service).toMatchObject({ verdict: 'down', causes: [denied(request)] });
  });

  it.each([
    ['services', { kind: 'Service' }],
    ['endpointslices', { kind: 'EndpointSlice' }],
  ])('that refuses %s takes only the Service down', async (resource, request) => {
    const outcomes = await outcomesOf([...web, ...denyAll(resource)], []);
    expect(outcomes.web.verdict).toBe('unaffected');
    expect(outcomes.service).toMatchObject({ verdict: 'down', causes: [denied(request)] });
  });

  it('that refuses a PersistentVolumeClaim is named for the workload that needs it', async () => {
    const pod = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
    const objects = [claim('data'), deployment('web', { pod }), service('web'), ...denyAll('persistentvolumeclaims')];
    const outcomes = await outcomesOf(objects, []);
    const causes = [denied({ kind: 'PersistentVolumeClaim' })];
    expect(outcomes).toMatchObject({ web: { verdict: 'stuck', causes }, service: { verdict: 'down', causes } });
  });

  it('leaves nothing to roll out if it refused the workload', async () => {
    const outcomes = await outcomesOf([...web, ...denyAll('deployments')], [{ type: 'rollout', workload }]);
    expect(outcomes.web.verdict).toBe('unaffected');
  });

  it.each<[string, string, Disruption, object]>([
    ['pods/eviction', 'CREATE', drain, { subresource: 'eviction' }],
    ['nodes', 'UPDATE', drain, { kind: 'Node' }],
    ['deployments', 'UPDATE', { type: 'rollout', workload }, { kind: 'Deployment' }],
    ['pods', 'CREATE', deletePod, { kind: 'Pod' }],
  ])('that came after the pods, on %s, holds up a disruption', async (resource, operation, disruption, request) => {
    const outcomes = await outcomesOf([...web, ...denyAll(resource, operation)], [disruption], 'cluster');
    expect(outcomes.web).toMatchObject({ verdict: 'stuck', working: { before: 2 }, causes: [denied(request)] });
  });

  it("is named for a StatefulSet's pods, although no condition shows it", async () => {
    const outcomes = await outcomesOf([statefulSet('web'), ...denyAll('pods')], []);
    expect(outcomes.web.causes).toMatchObject([denied({ kind: 'Pod' })]);
  });

  it('that refuses a bad rollout protects the application', async () => {
    const knownTags = "object.spec.template.spec.containers.all(c, c.image == 'nginx')";
    const policy = validatingPolicy(knownTags, { on: rule('deployments', 'CREATE', 'UPDATE') });
    const outcomes = await outcomesOf([...web, ...policy], [{ type: 'badRollout', workload }]);
    expect(outcomes.web).toMatchObject({ verdict: 'unaffected', working: { before: 2 } });
  });

  it("sees the manifest's own automountServiceAccountToken", async () => {
    const policy = (value: boolean) => validatingPolicy(`has(object.spec.automountServiceAccountToken) == ${value}`);
    expect((await outcomesOf([...web, ...policy(true)], [])).web.verdict).toBe('stuck');
    expect((await outcomesOf([...web, ...policy(false)], [])).web.verdict).toBe('unaffected');
  });

  it('sees what a mutating policy has added', async () => {
    const addTeam = mutatingPolicy("Object{metadata: Object.metadata{labels: {'team': 'shop'}}}");
    const objects = [...web, ...validatingPolicy("'team' in object.metadata.labels"), ...addTeam];
    expect((await outcomesOf(objects, [deletePod])).web).toMatchObject({ verdict: 'reduced' });
  });

  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'limits.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Limit', plural: 'limits' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };

  it.each([
    ['v1', 'ConfigMap'],
    ['example.com/v1', 'Limit'],
  ])('reads params of %s %s', async (apiVersion, kind) => {
    const policy = validatingPolicy('object.spec.containers[0].image == params.data.image', {
      policy: { paramKind: { apiVersion, kind } },
      binding: { paramRef: { name: 'images', parameterNotFoundAction: 'Deny' } },
    });
    const allowing = (image: string) => [
      ...web,
      ...policy,
      definition,
      object(apiVersion, kind, 'images', { data: { image } }),
    ];
    expect((await outcomesOf(allowing('nginx'), [deletePod])).web.verdict).toBe('reduced');
    expect((await outcomesOf(allowing('httpd'), [])).web.causes).toMatchObject([denied({ kind: 'Pod' })]);
  });
});

describe('a webhook', () => {
  const server = (replicas: number) => [deployment('hook', { replicas }), service('hook')];
  const deleteServer: Disruption[] = [{ type: 'deletePod', workload: named('hook') }];

  it.each(['Validating', 'Mutating'] as const)('that is %s and covers its own pods never recovers', async (type) => {
    const outcomes = await outcomesOf([...web, ...server(1), webhookConfiguration({}, type)], [drain], 'cluster');
    const cause = { type: 'webhookBlocksItself', field: 'webhooks[0].namespaceSelector' };
    expect(outcomes.hook).toMatchObject({ verdict: 'stuck', staysDown: true });
    expect(outcomes.hook?.causes[0]).toMatchObject(cause);
    expect(outcomes.web).toMatchObject({ verdict: 'stuck', causes: [cause] });
  });

  it('admits its own replacement while another replica serves', async () => {
    const outcomes = await outcomesOf([...web, ...server(2), webhookConfiguration()], deleteServer);
    expect(outcomes.hook).toMatchObject({ verdict: 'reduced' });
  });

  it('delays the replacement of other pods until its own is ready, unless it fails open or skips them', async () => {
    const webWith = async (overrides: object) =>
      (await outcomesOf([...web, ...server(1), webhookConfiguration(overrides)], [drain], 'cluster')).web;
    const waiting = await webWith(exceptOwnPods);
    expect(waiting).toMatchObject({ verdict: 'reduced' });
    expect(waiting.causes).toMatchObject([{ type: 'webhookUnavailable', field: 'webhooks[0].failurePolicy' }]);
    for (const overrides of [
      { failurePolicy: 'Ignore' },
      { matchConditions: [{ name: 'never', expression: 'false' }] },
    ])
      expect((await webWith(overrides)).reducedSeconds).toBeLessThan(waiting.reducedSeconds - 5);
  });
});
