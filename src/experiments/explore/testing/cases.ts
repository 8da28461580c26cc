// Twelve controllers, four with each of Sieve's patterns of bugs, and the user's changes that expose them.

import { readFileSync } from 'node:fs';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';
import type { Change, ProgramScenario } from '../scenario.ts';

const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'apps.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'App', plural: 'apps' },
    versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
  },
};

export function apply(spec: object = {}): Change {
  const app = { apiVersion: 'example.com/v1', kind: 'App', metadata: { name: 'web' }, spec };
  return { apply: [app as KubernetesObject], source: Object.entries(spec).flat().join('-') || 'app' };
}

export const remove: Change = { delete: 'app/web' };

export const scenarioOf = (source: string, ...changes: Change[]): ProgramScenario => ({
  source,
  changes: [{ apply: [definition], source: 'crd' }, ...changes],
});

const changes = {
  'guard-written-first': [apply({ size: '1Gi' }), apply({ size: '2Gi' })],
  'second-object-skipped': [apply()],
  'finalizer-removed-first': [apply(), remove],
  'rollout-forgotten': [apply({ version: 'v1' }), apply({ version: 'v2' })],
  'old-deletion': [apply(), remove, apply()],
  'old-scale-down': [apply({ replicas: 1 }), apply({ replicas: 2 })],
  'duplicate-job': [apply(), apply({ version: 'v2' })],
  'old-switch': [apply({ expose: false }), apply({ expose: true })],
  'cleanup-on-event': [apply(), remove],
  'previous-spec': [apply({ version: 'v1' }), apply({ version: 'v2' })],
  'missed-recreation': [apply(), remove, apply()],
  'missed-termination': [apply({ replicas: 1 }), apply({ replicas: 0 })],
};

export type CaseName = keyof typeof changes;
export const caseNames = Object.keys(changes) as CaseName[];

export function caseScenario(name: CaseName, form: 'buggy' | 'corrected'): ProgramScenario {
  const text = readFileSync(new URL(`programs/${name}.ts`, import.meta.url), 'utf8');
  const source = text.replace('declare const corrected: boolean', `const corrected = ${form === 'corrected'}`);
  return scenarioOf(source, ...changes[name]);
}
