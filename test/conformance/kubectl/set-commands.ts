// Steps that roll out, inspect and roll back DaemonSets and StatefulSets, with PodDisruptionBudgets and autoscalers.

import { fails, feed, ok, type Step, soon } from './steps.ts';

const set = (kind: string, name: string, more: string) => `
apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}}
spec:
  ${more}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}, annotations: {usage.drydock.dev/cpu: 250m, usage.drydock.dev/memory: 64Mi}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: c, image: 'nginx:1.26', resources: {requests: {cpu: 100m}}}]
`;

/** Rolled out, changed and rolled back; the real kubectl compares revisions with the set as text. */
const rolledBack = (target: string, done: RegExp): Step[] => [
  ok(`rollout status ${target} --timeout=60s`, done),
  ok(`set image ${target} c=nginx:1.27`, 'image updated'),
  ok(`rollout status ${target} --timeout=60s`, done),
  ok(`rollout history ${target}`, 'REVISION  CHANGE-CAUSE', /^1 +<none>$/m, /^2 +<none>$/m),
  ok(`rollout history ${target} --revision=1`, 'Pod Template:', 'nginx:1.26'),
  ok(`rollout undo ${target}`, 'rolled back'),
  ok(`rollout status ${target} --timeout=60s`, done),
  soon(`rollout history ${target}`, /^2 +<none>\n3 +<none>$/m),
  ok(`rollout undo ${target} --to-revision=3`, 'skipped rollback (current template already matches revision 3)'),
  fails(`rollout undo ${target} --to-revision=9`, 'unable to find specified revision 9 in history'),
  ok(`rollout restart ${target}`, 'restarted'),
  ok(`rollout status ${target} --timeout=60s`, done),
];

export const setChapters: Record<string, Step[]> = {
  'daemon sets': [
    feed('apply -f -', set('DaemonSet', 'agent', 'minReadySeconds: 0'), 'daemonset.apps/agent created'),
    ...rolledBack('daemonset/agent', /daemon set "agent" successfully rolled out/),
    ok('get ds agent', /^NAME +DESIRED +CURRENT +READY +UP-TO-DATE +AVAILABLE/m, /^agent +1 +1 +1 +1 +1 /m),
    ok(
      'describe ds agent',
      'Desired Number of Nodes Scheduled: 1',
      /SuccessfulCreate .*daemonset-controller .*Created pod: agent-/,
    ),
  ],
  'stateful sets and budgets': [
    feed('apply -f -', set('StatefulSet', 'db', 'replicas: 2'), 'statefulset.apps/db created'),
    ...rolledBack('statefulset/db', /statefulset rolling update complete 2 pods|partitioned roll out complete/),
    ok('get pods -l app=db -o name', /^pod\/db-0\npod\/db-1$/m),
    ok('describe sts db', /SuccessfulCreate .*statefulset-controller .*create Pod db-0 in StatefulSet db successful/),
    ok('create pdb db --selector=app=db --min-available=2', 'poddisruptionbudget.policy/db created'),
    soon('get pdb db', /^NAME +MIN AVAILABLE +MAX UNAVAILABLE +ALLOWED DISRUPTIONS/m, /^db +2 +N\/A +0 /m),
    ok('scale sts db --replicas=3', 'statefulset.apps/db scaled'),
    soon('get pdb db -o jsonpath={.status.disruptionsAllowed}', /^1$/),
  ],
  'metrics and autoscaling': [
    soon('top nodes', /^NAME +CPU\(cores\) +CPU\(%\) +MEMORY\(bytes\) +MEMORY\(%\)/m, /^\S+ +\d+m +\d+% +\d+Mi/m),
    soon('top pods -l app=agent', /^agent-\w+ +250m +64Mi/m),
    ok('top pods db-0 --containers', /^db-0 +c +250m +64Mi/m),
    ok('autoscale sts db --min=1 --max=4 --cpu=100%', 'horizontalpodautoscaler.autoscaling/db autoscaled'),
  ],
};

/** These run later, because the autoscaler reconciles every 15 s. */
export const laterChapters: Record<string, Step[]> = {
  'autoscaling results': [
    soon('get hpa db', /^db +StatefulSet\/db +cpu: 250%\/100% +1 +4 +4 /m),
    ok(
      'describe hpa db',
      'resource cpu on pods  (as a percentage of request):  250% (250m) / 100%',
      /ScalingLimited +True +TooManyReplicas/,
      'New size: 4; reason: cpu resource utilization (percentage of request) above target',
    ),
    ok('delete hpa/db sts/db ds/agent', 'deleted'),
  ],
};
