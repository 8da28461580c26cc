import { expect, test } from 'vitest';
import { readFolder } from '../format/folder.ts';
import { parseCondition } from './condition.ts';
import { type Evidence, Vocabulary } from './vocabulary.ts';

const crd = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: queues.example.com}
spec:
  group: example.com
  names: {kind: Queue, plural: queues, shortNames: [q]}
  versions:
    - name: v1
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {size: {type: integer}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
`;
const text = '---\ntitle: T\nsummary: S\nminutes: 1\n---\n## Step\nDefine Pools. Add `priority`, and watch `backlog`.';
const program = "// Wait until it has ended.\nconst plan = 'give it a queue';";
const files = new Map(Object.entries({ 'lesson.md': text, 'solution/crd.yaml': crd, 'solution/main.ts': program }));
const vocabulary = new Vocabulary(readFolder('lesson', files));
const emptyCluster: Evidence = { served: [], objects: [], hasExisted: false };
const problemOf = (check: string, evidence?: Evidence) => vocabulary.problemOf(parseCondition(check), evidence);

test.for([
  ['no Deploymnt/old', 'unknown kind "Deploymnt": did you mean "Deployment"?'],
  ['0 Pdo[app=web]', 'unknown kind "Pdo": did you mean "Pod"?'],
  ['2+ Gadget', 'unknown kind "Gadget": if it is a custom resource'],
  ['no Deployment.aps/old', 'did you mean "Deployment.apps"?'],
  ['no HTTPRoot/old', 'did you mean "HTTPRoute"?'],
  ['no Qeueu/old', 'unknown kind "Qeueu"'],
  ['happened committed Deploymnt/old', 'unknown kind "Deploymnt"'],
  ['happened committed pods', 'write Pod, not pods'],
  ['happened raft ~ be leader in term', 'no event says "be leader": write "become leader"'],
  ['happened reconcile ~ its pod has ended', 'write "terminated"'],
  ['happened container Pod/web ~ container main ended', 'write "terminated"'],
  ['Deployment/web spec.replica != 1', 'unknown field "replica" in spec: did you mean "replicas"?'],
  ['Deployment/web spec.replica = $answer', 'unknown field "replica"'],
  ['no deploy/web exists', 'unknown field "exists" in Deployment'],
  ['no Pod status.conditions[typ=Ready].status = False', 'unknown field "typ" in conditions'],
  ['no Pod status.conditions[type=Ready].state', 'unknown field "state" in conditions'],
  ['Pod/web spec.containers.image != nginx', 'containers is a list'],
  ['no Pod spec.nodeName[0]', 'nodeName is not a list'],
  ['no Pod metadata.labels[app=web]', 'labels is not a list'],
  ['no Pod metadata.labels.app.kubernetes.io/name', 'Write a key with dots as'],
  ['Queue/a spec.sise != 1', 'did you mean "size"?'],
  ['Queue/a spec.priority != 1', 'unknown field "priority"'],
  ['q/a spec.prioritty = 1', 'unknown field "prioritty"'],
  ['no Queue metadata.lables', 'did you mean "labels"?'],
  ['no Pod status.phase = Runing', 'did you mean "Running"?'],
  ['Node/a spec.unschedulable != True', 'did you mean "true"?'],
  ['no Pod status.conditions[type=Ready].status = true', 'did you mean "True"?'],
  ['Queue/a status.conditions[0].status != false', 'did you mean "False"?'],
  ['Deployment/web spec.replicas != one', 'is a number, not "one"'],
  ['no Deployment spec.replicas > two', '> needs a number'],
  ['Deployment/web metadata.name !== web', '"!==" is not an operator'],
  ['no node-1:/a == b', '"==" is not an operator'],
  ['no Pod[app!=web]', 'only "=" works in brackets'],
  ['no Pod[app="web"]', '"web" is not a valid label value'],
  ['no Pod[status.phase=Pending]', 'is a field, not a label'],
])('%s is an error', ([check, problem]) => {
  expect(problemOf(check!)).toContain(problem);
  expect(problemOf(check!, emptyCluster)).toContain(problem);
});

test.for([
  'no deployments.apps/old',
  'hpa/web spec.metrics[0].resource.name = cpu',
  'Pod[app.kubernetes.io/name=$answer] metadata.labels.anything != x',
  'no ConfigMap/a data["a.b"]',
  'no ResourceQuota spec.hard.services = 0',
  'Service/web spec.ports[port=80].targetPort != http',
  'no VirtualService/web',
  'no Queue/a',
  'Queue/a metadata.annotations.seen != 1',
  'Queue/a spec.priority = 1',
  'Queue/a status.anything = 1',
  'Queue/a status.backlog != 1',
  'Pool/a spec.anything = 1',
  'happened committed Queue.example.com/a',
  'happened committed Pool',
  'happened reconcile ~ the Job is suspended',
  'happened reconcile ~ give it a queue',
  'happened reconcile Revision ~ has ended',
  'happened reconcile ~ its retention period has ended',
])('%s is valid', (check) => {
  expect([problemOf(check), problemOf(check, emptyCluster)]).toEqual([undefined, undefined]);
});

test.for<[string, Partial<Evidence>]>([
  ['no Pool/a', { hasExisted: true }],
  ['no Queue/a status.phase = Failed', { objects: [{ status: { phase: 'Ready' } }] }],
])('%s cannot pass until the cluster confirms its names', ([check, evidence]) => {
  expect(problemOf(check)).toBeUndefined();
  expect(problemOf(check, emptyCluster)).toContain('unknown');
  expect(problemOf(check, { ...emptyCluster, ...evidence })).toBeUndefined();
});

test.for(['Deployment/Web', 'no Deployment/Web', '1 Pod/Web status.phase'])('%s has an invalid name', (check) => {
  expect(() => parseCondition(check)).toThrow('"Web" is not a valid name');
});

test('an undeclared field with != is judged only once there is an object', () => {
  const check = 'Queue/a status.phase != Failed';
  expect(problemOf(check, emptyCluster)).toBeUndefined();
  expect(problemOf(check, { ...emptyCluster, objects: [{ status: {} }] })).toContain('unknown field "phase"');
});
