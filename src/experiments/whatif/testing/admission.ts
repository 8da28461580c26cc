// Builders of admission policies and webhook configurations, for tests.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { object } from './scenarios.ts';

const apiVersion = 'admissionregistration.k8s.io/v1';

export const rule = (resource: string, ...operations: string[]) => ({
  apiGroups: ['*'],
  apiVersions: ['*'],
  operations: operations.length > 0 ? operations : ['CREATE'],
  resources: [resource],
});

interface PolicyOptions {
  /** Default: the creation of pods. */
  on?: object;
  /** Merged into the specs. */
  policy?: object;
  binding?: object;
}

/** The ValidatingAdmissionPolicy "rules" and its binding. Its second validation is `expression`. */
export function validatingPolicy(expression: string, { on = rule('pods'), policy, binding }: PolicyOptions = {}) {
  const validations = [{ expression: 'true' }, { expression }];
  return [
    object(apiVersion, 'ValidatingAdmissionPolicy', 'rules', {
      spec: { matchConstraints: { resourceRules: [on] }, validations, ...policy },
    }),
    object(apiVersion, 'ValidatingAdmissionPolicyBinding', 'rules', {
      spec: { policyName: 'rules', validationActions: ['Deny'], ...binding },
    }),
  ];
}

/** A MutatingAdmissionPolicy for new pods, and its binding. */
export function mutatingPolicy(expression: string): KubeObject[] {
  const mutations = [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }];
  return [
    object(apiVersion, 'MutatingAdmissionPolicy', 'defaults', {
      spec: { matchConstraints: { resourceRules: [rule('pods')] }, mutations, reinvocationPolicy: 'Never' },
    }),
    object(apiVersion, 'MutatingAdmissionPolicyBinding', 'defaults', { spec: { policyName: 'defaults' } }),
  ];
}

/** The configuration "hook", whose webhook sends new pods to the Service of that name and fails closed. */
export function webhookConfiguration(overrides: object = {}, type: 'Validating' | 'Mutating' = 'Validating') {
  const webhook = {
    name: 'hook.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { service: { namespace: 'default', name: 'hook', port: 80 }, caBundle: 'Cg==' },
    rules: [rule('pods')],
    ...overrides,
  };
  return object(apiVersion, `${type}WebhookConfiguration`, 'hook', { webhooks: [webhook] });
}

export const exceptOwnPods = {
  objectSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['hook'] }] },
};
