import { expect, test } from 'vitest';
import type { ValidatingAdmissionPolicySpec } from '../../api/generated/types.ts';
import { customResourceDefinitions, validatingAdmissionPolicies } from '../../client/index.ts';
import { ControllerCluster } from '../testing/controller-cluster.ts';
// Preload these lazily imported modules, because virtual time does not wait for dynamic imports.
import '../../api/generated/descriptions.ts';
import './open-api-types.ts';
import './type-checking.ts';

test('type errors in expressions are reported in the status, once per generation', async () => {
  const cluster = await ControllerCluster.served({
    controllers: ['validatingadmissionpolicy-status-controller'],
    pods: false,
  });
  const { client } = cluster;
  const spec = (...expressions: string[]): ValidatingAdmissionPolicySpec => ({
    matchConstraints: {
      resourceRules: [
        { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['deployments', 'replicasets'] },
      ],
    },
    variables: [{ name: 'replicas', expression: 'object.spec.replicas' }],
    validations: expressions.map((expression) => ({ expression })),
  });
  const good = ['object.spec.replicas > 1', 'variables.replicas < 5', "object.metadata.labels['a'] == 'b'"];
  await cluster.do(
    client.create(validatingAdmissionPolicies, {
      metadata: { name: 'few' },
      spec: spec(...good, 'object.replicas > 1'),
    }),
  );
  const seen = async (generation: number) => {
    const reached = await cluster.until(
      async () => (await cluster.get(validatingAdmissionPolicies, 'few')).status?.observedGeneration === generation,
    );
    expect(reached, cluster.errors.join()).toBe(true);
    return (await cluster.get(validatingAdmissionPolicies, 'few')).status?.typeChecking?.expressionWarnings;
  };
  const problem = "ERROR: <input>:1:7: undefined field 'replicas'\n | object.replicas > 1\n | ......^";
  expect(await seen(1)).toEqual([
    {
      fieldRef: 'spec.validations[3].expression',
      warning: `apps/v1, Kind=Deployment: ${problem}\napps/v1, Kind=ReplicaSet: ${problem}`,
    },
  ]);
  await cluster.change(validatingAdmissionPolicies, 'few', (policy) => {
    policy.spec = spec(...good);
  });
  expect(await seen(2)).toBeUndefined();
});

test('a policy is checked again when a kind that it names is defined', async () => {
  const cluster = await ControllerCluster.served({
    controllers: ['validatingadmissionpolicy-status-controller'],
    pods: false,
  });
  const rule = { apiGroups: ['example.com'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['widgets'] };
  const policy = { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: 'object.colour == 1' }] };
  await cluster.do(cluster.client.create(validatingAdmissionPolicies, { metadata: { name: 'p' }, spec: policy }));
  const statusSoon = async () => {
    await cluster.run(5000);
    return (await cluster.get(validatingAdmissionPolicies, 'p')).status;
  };
  expect(await statusSoon()).toEqual({ observedGeneration: 1, typeChecking: {} });
  const openAPIV3Schema = { type: 'object', properties: { size: { type: 'integer' } } };
  const spec = {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
  };
  await cluster.do(
    cluster.client.create(customResourceDefinitions, { metadata: { name: 'widgets.example.com' }, spec }),
  );
  expect((await statusSoon())?.typeChecking?.expressionWarnings?.[0]?.warning).toContain("undefined field 'colour'");
});
