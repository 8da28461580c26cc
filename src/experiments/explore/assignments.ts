// What *Explore* tries with the program of an assignment. It has no part in grading.
//
// A scenario's invariants have the exemptions of the graded properties that they are named after. It leaves out restarts
// onto an older view, which no assignment asks a program to survive.

import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { definition } from '../assignments/databases/resource.ts';
import type { Change, ProgramScenario, Scenario } from './scenario.ts';

/** The instance that is in the cloud from the start. */
export const otherTeamsInstance = { id: 'db-00001', size: 30, tags: { 'cost-center': 'analytics' } };

/** A report quotes the comment instead of the expression. */
const stated = (statement: string, expression: string) => `// ${statement}\n${expression}`;

const apply = (source: string, object: object): Change => ({ source, apply: [object as KubernetesObject] });

function workload(kind: string, name: string, image: string, spec: object) {
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: { automountServiceAccountToken: false, containers: [{ name, image }] },
  };
  const selector = { matchLabels: labels };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec: { ...spec, selector, template } };
}

const web = (replicas: number) =>
  apply(`ReplicaSet web, replicas: ${replicas}`, workload('ReplicaSet', 'web', 'web:1', { replicas }));

const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
const api = (image: string) =>
  apply(`Deployment api, image: ${image}`, workload('Deployment', 'api', image, { replicas: 2, strategy }));

function orders(size: number): Change {
  const database = { apiVersion: 'example.com/v1', kind: 'Database', metadata: { name: 'orders' }, spec: { size } };
  return apply(`Database orders, size: ${size}`, database);
}

const replicaSet: Scenario = {
  changes: [web(2), web(1)],
  controllers: ['-replicaset-controller'],
  invariants: [
    stated(
      'no-surplus: there are no more pods than the ReplicaSet has asked for',
      "'replica' in faults || pods.filter(p, !has(p.metadata.deletionTimestamp)).size() <= 2 + faults.filter(f, f == 'lost').size()",
    ),
    stated('ownership: every pod has an owner', 'pods.all(p, has(p.metadata.ownerReferences))'),
  ],
};

const isScaleDown =
  "object != null && oldObject != null && object.kind == 'ReplicaSet' && object.spec.replicas < oldObject.spec.replicas";
const readyPodsOf = (set: string) =>
  `pods.filter(p, p.metadata.ownerReferences[0].uid == ${set}.metadata.uid && !has(p.metadata.deletionTimestamp) && p.status.phase == 'Running').size()`;
const available = `replicasets.map(s, [int(s.spec.replicas), ${readyPodsOf('s')}].min()).sum()`;

const rollingUpdate: Scenario = {
  changes: [api('api:1'), api('api:2')],
  controllers: ['-deployment-controller'],
  invariants: [
    stated(
      'revisions: each template has one ReplicaSet',
      'replicasets.all(a, replicasets.exists_one(b, a.spec.template.spec == b.spec.template.spec))',
    ),
    stated(
      'max-surge: the ReplicaSets ask for at most 3 pods together',
      'replicasets.map(s, int(s.spec.replicas)).sum() <= 3',
    ),
    stated(
      'max-unavailable: a scale-down leaves 2 pods available',
      `!(${isScaleDown}) || object.spec.replicas >= ${readyPodsOf('object')} || ${available} >= 2`,
    ),
  ],
};

const hasInstance = (database: string) =>
  `instances.exists(i, i.metadata.name == ${database}.?status.?instanceId.orValue(''))`;

const operator: Scenario = {
  changes: [
    apply('the definition of Database', definition),
    orders(20),
    orders(40),
    { delete: 'database/orders' },
    orders(20),
  ],
  invariants: [
    stated(
      'no-data-loss: the instance of a live Database exists',
      `databases.all(d, has(d.metadata.deletionTimestamp) || !d.?status.?instanceId.hasValue() || ${hasInstance('d')})`,
    ),
    stated(
      'finalization: a Database is removed only after its instance',
      `object != null || oldObject.kind != 'Database' || !${hasInstance('oldObject')}`,
    ),
    stated(
      "ownership: the other team's instance is left alone",
      `instances.exists(i, i.metadata.name == '${otherTeamsInstance.id}' && i.spec.size == ${otherTeamsInstance.size})`,
    ),
  ],
};

/** By the assignment's ID. */
const scenarios = new Map<string, Scenario>([
  ['replicaset', replicaSet],
  ['rolling-update', rollingUpdate],
  ['operator', operator],
]);

export const isExplorable = (assignment: string): boolean => scenarios.has(assignment);

export function assignmentScenario(assignment: string, source: string): ProgramScenario {
  const scenario = scenarios.get(assignment);
  if (!scenario) throw new Error(`the assignment "${assignment}" cannot be explored`);
  return { ...scenario, source, assignment, withoutFaults: ['older'] };
}
