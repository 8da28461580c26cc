// Turns valid objects into a Scenario, whether they come from a cluster or from files.
// Invariant: every workload and Service of the input is either a column or listed in `notModelled`.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { inCreationOrder } from '../../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import {
  type AppliedReplicas,
  type Assumption,
  type Autoscaling,
  keyOf,
  type NotModelled,
  type NotModelledReason,
  type ObjectName,
  type Scenario,
  type ScenarioNode,
  type ScenarioTask,
  type ScenarioWorkload,
} from '../scenario.ts';
import { planAdmission } from './admission.ts';
import { planAutoscaling } from './autoscalers.ts';
import { applyCustomMinimums } from './custom-scalers.ts';
import { dependenciesOf, dependencyName, hasPlaceholder, keysOf } from './dependencies.ts';
import { NothingToTestError } from './input-error.ts';
import { checkSize } from './limits.ts';
import { lessRequests } from './nodes.ts';
import { finalizerOf, missingAffinityTarget, simplifyPods, unsupportedFeature } from './pod-support.ts';
import { gatingProbes } from './probes.ts';
import { type OtherPods, removeAddresses, unmodelledBudgets, unmodelledService } from './services.ts';
import { supportingObjects } from './supporting-objects.ts';
import { crowdingTasks } from './task-room.ts';
import {
  excessiveParallelism,
  isRunningTask,
  isTask,
  mayAffect,
  prepareTask,
  runTimeOf,
  type TaskFacts,
  taskService,
} from './tasks.ts';
import { annotateTiming, chooseTiming, type ObservedTiming, type TimingFlags } from './timing.ts';
import { type ObservedTraffic, prepareTraffic } from './traffic.ts';
import { treatmentOf } from './treatment.ts';
import { limitedRollout } from './update-strategy.ts';
import { hasKind, hasPods, isBuiltIn, nameOf, objectKey, ofKind, templateOf } from './workloads.ts';

/** What the source knows about a workload besides its manifest. */
export interface WorkloadFacts {
  obstacle?: NotModelledReason | undefined;
  observed?: ObservedTiming;
  placement?: string[];
  isRollingOut?: boolean;
  task?: TaskFacts;
  /** Omitted if its manifest is not known. */
  applied?: AppliedReplicas | undefined;
}

/** A pod that runs in the learner's cluster. */
export interface RunningPod {
  pod: Pod;
  owner: ObjectName;
}

export interface ScenarioInput {
  source: Scenario['source'];
  nodes: ScenarioNode[];
  areNodesGenerated?: boolean | undefined;
  /** Without objects that others own. They are changed in place. */
  objects: KubeObject[];
  factsOf(workload: KubeObject): WorkloadFacts;
  /** Those that are not simulated use up room on their nodes. */
  runningPods: readonly RunningPod[];
  traffic?: ObservedTraffic;
  notModelled: NotModelled[];
  assumptions: Assumption[];
  flags: TimingFlags;
}

/** In a cluster a missing object is a fault. Files often leave some to be created in another way. */
function missingDependency(
  workload: KubeObject,
  present: ReadonlyMap<string, KubeObject>,
  source: Scenario['source'],
): NotModelledReason | undefined {
  for (const each of dependenciesOf(workload)) {
    const dependency = dependencyName(each);
    const object = present.get(keyOf(dependency));
    if (!object && (source === 'cluster' || !hasPlaceholder(dependency)))
      return { type: 'missingDependency', dependency };
    const key = object && each.keys.find((wanted) => !keysOf(object).includes(wanted));
    if (key) return { type: 'missingDependency', dependency, key };
  }
  return undefined;
}

/** The reason for each workload or task that cannot be simulated. */
function findObstacles(workloads: readonly KubeObject[], input: ScenarioInput): Map<KubeObject, NotModelledReason> {
  const present = new Map(input.objects.filter(isBuiltIn).map((object) => [objectKey(object), object]));
  const obstacles = new Map<KubeObject, NotModelledReason>();
  for (const workload of workloads) {
    const reason =
      unsupportedFeature(templateOf(workload).spec) ??
      finalizerOf(templateOf(workload)) ??
      excessiveParallelism(workload) ??
      missingDependency(workload, present, input.source) ??
      input.factsOf(workload).obstacle;
    if (reason) obstacles.set(workload, reason);
  }
  // Leaving a workload out may leave another without the pods that it must run beside.
  let known: number;
  do {
    known = obstacles.size;
    const remaining = workloads.filter((workload) => !obstacles.has(workload));
    for (const workload of remaining) {
      const reason = missingAffinityTarget(workload, remaining);
      if (reason) obstacles.set(workload, reason);
    }
  } while (obstacles.size > known);
  return obstacles;
}

/** Adapts a workload to the simulation, in place. */
function prepareWorkload(workload: KubeObject, input: ScenarioInput, autoscaling: Autoscaling | undefined) {
  const object = nameOf(workload);
  const template = templateOf(workload);
  const { observed, placement, isRollingOut } = input.factsOf(workload);
  const chosen = chooseTiming(template, input.flags, observed);
  annotateTiming(template, chosen.timing);

  const assumptions = simplifyPods(workload);
  if (chosen.timingSource === 'default' && gatingProbes(template.spec).length === 0) {
    assumptions.push({ object, type: 'noReadinessProbe' });
  }
  if (isRollingOut || workload.spec?.['paused']) assumptions.push({ object, type: 'rolloutComplete' });
  const rolloutLimit = limitedRollout(workload);
  if (rolloutLimit) assumptions.push(rolloutLimit);
  // A Deployment that is created paused has no pods.
  delete workload.spec?.['paused'];

  const namespace = object.namespace ?? 'default';
  const column: ScenarioWorkload = {
    ...object,
    namespace,
    ...chosen,
    ...(placement && { placement }),
    ...(autoscaling && { autoscaling }),
  };
  return { column, assumptions };
}

/** A task is simulated if it runs with each release, or is a Job that may remain after a test. */
function helmHook(object: KubeObject, runsToCompletion: boolean): NotModelled | undefined {
  const hook = object.metadata.annotations?.['helm.sh/hook'];
  const simulatedHooks = object.kind === 'Job' ? /install|upgrade|rollback|test/ : /install|upgrade|rollback/;
  if (!hook || (runsToCompletion && simulatedHooks.test(hook))) return undefined;
  const keepsRunning = !runsToCompletion && object.kind !== 'Pod' && !hook.includes('test');
  return { object: nameOf(object), reason: { type: 'helmHook', hook }, blocksVerdict: keepsRunning };
}

/** Adapts the tasks to the simulation, in place. */
function prepareTasks(objects: readonly KubeObject[], columns: readonly ScenarioWorkload[], input: ScenarioInput) {
  const tasks: ScenarioTask[] = [];
  const assumptions: Assumption[] = [];
  const notModelled: NotModelled[] = [];
  for (const each of objects) {
    const object = nameOf(each);
    const runMs = runTimeOf(each, columns);
    const task = prepareTask(each, runMs, input.objects, input.factsOf(each).task);
    if (task.isRunning) assumptions.push({ object, type: 'taskRuns', runMs });
    if (task.isRunning || task.finishedRuns > 0) {
      tasks.push(task);
      assumptions.push(...simplifyPods(each));
    } else notModelled.push({ object, reason: { type: 'runsToCompletion' }, blocksVerdict: false });
  }
  return { tasks, assumptions, notModelled };
}

function otherPodsOf(workload: KubeObject): OtherPods {
  const { namespace } = workload.metadata;
  return { owner: nameOf(workload), namespace, labels: templateOf(workload).metadata?.labels };
}

/** Throws an InputError if there is nothing to test, or too much. */
export function buildScenario(input: ScenarioInput): Scenario {
  const { source, objects } = input;
  const notModelled = [...input.notModelled];
  const assumptions = [...input.assumptions];
  const allServices = ofKind(objects, 'Service');

  const candidates: KubeObject[] = [];
  for (const object of objects.filter(hasPods)) {
    const entry = helmHook(object, isTask(object, allServices));
    if (entry) notModelled.push(entry);
    else candidates.push(object);
  }

  const obstacles = findObstacles(candidates, input);
  const simulated = candidates.filter((each) => !obstacles.has(each));
  const taskObjects = simulated.filter((each) => isTask(each, allServices));
  const workloads = simulated.filter((each) => !taskObjects.includes(each));
  const runsUnseen = (each: KubeObject) => isTask(each, allServices) && isRunningTask(each, input.factsOf(each).task);
  const crowding = crowdingTasks([...obstacles.keys()].filter(runsUnseen), workloads, input);
  for (const [object, reason] of obstacles) {
    const blocksVerdict =
      !isTask(object, allServices) || crowding.includes(object) || mayAffect(object, workloads, objects);
    notModelled.push({ object: nameOf(object), reason, blocksVerdict });
  }
  const autoscaled = planAutoscaling(workloads, input);
  assumptions.push(...autoscaled.assumptions, ...applyCustomMinimums(workloads, objects));
  notModelled.push(...autoscaled.notModelled);
  checkSize(workloads, input.nodes.length);

  const modelled = new Set(simulated.map(objectKey));
  const uncopied = input.runningPods.filter(({ owner }) => !modelled.has(keyOf(owner)));
  const otherPods = [...obstacles.keys()].map(otherPodsOf);
  for (const { owner, pod } of source === 'cluster' ? uncopied : []) {
    otherPods.push({ owner, namespace: pod.metadata.namespace, labels: pod.metadata.labels });
  }
  const services: KubeObject[] = [];
  for (const service of allServices) {
    const entry = taskService(service, workloads, taskObjects) ?? unmodelledService(service, workloads, otherPods);
    if (entry) notModelled.push(entry);
    else services.push(service);
  }
  notModelled.push(...unmodelledBudgets(objects, simulated, otherPods, notModelled));

  const admission = planAdmission({ source, objects, workloads: simulated, services });
  notModelled.push(...admission.notModelled);
  const admissionKeys = new Set(admission.objects.map(objectKey));
  const isForAdmission = (object: KubeObject) => admissionKeys.has(objectKey(object));

  const created: KubeObject[] = [...admission.objects];
  for (const object of objects.filter((each) => !hasPods(each) && !hasKind(each, 'Service'))) {
    if (isForAdmission(object)) continue;
    const treatment = treatmentOf(object, { source, objects, workloads, services });
    if (treatment === 'create') created.push(object);
    else if (treatment !== 'omit') notModelled.push({ object: nameOf(object), ...treatment });
  }
  if (workloads.length === 0 && !notModelled.some(({ blocksVerdict }) => blocksVerdict)) {
    throw new NothingToTestError('nothing to test: found no Deployment, StatefulSet, DaemonSet, ReplicaSet or Pod');
  }

  const prepared = workloads.map((workload) => prepareWorkload(workload, input, autoscaled.plans.get(workload)));
  for (const service of services) removeAddresses(service);
  const traffic = prepareTraffic({ source, objects, workloads, services }, input.traffic);
  notModelled.push(...traffic.notModelled);
  assumptions.push(...traffic.assumptions);
  const support = supportingObjects(objects, simulated);
  const columns = prepared.map(({ column }) => column);
  const { tasks, ...ofTasks } = prepareTasks(taskObjects, columns, input);
  notModelled.push(...ofTasks.notModelled);
  assumptions.push(...prepared.flatMap((each) => each.assumptions), ...ofTasks.assumptions, ...support.assumptions);
  const isListed = ({ object }: Assumption) => object.kind === 'Node' || modelled.has(keyOf(object));
  const uncopiedPods = uncopied.map(({ pod }) => pod);
  return {
    source,
    nodes: input.nodes.map((node) => lessRequests(node, uncopiedPods)),
    objects: [
      ...[...support.objects.filter((each) => !isForAdmission(each)), ...services, ...created].sort(inCreationOrder),
      ...support.policies,
      ...workloads,
    ],
    workloads: columns,
    services: services.map(nameOf),
    ...(tasks.length > 0 && { tasks }),
    notModelled,
    assumptions: [...assumptions.filter(isListed), ...admission.assumptions],
  };
}
