// The sizes above which `whatif` refuses to start. docs/reference/whatif-reference.md states them.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { countExperiments } from '../experiment/plan.ts';
import type { RunOptions } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { InputError } from './input-error.ts';
import { isWorkload, podCountOf } from './workloads.ts';

export const limits = {
  bytes: 8 * 2 ** 20,
  objects: 2000,
  workloads: 50,
  pods: 300,
  nodes: 30,
  /** Simulations times pods, to which the running time is proportional. */
  work: 100_000,
};

export function checkLimit(what: 'objects' | 'workloads' | 'pods' | 'nodes', count: number): void {
  if (count <= limits[what]) return;
  const advice = what === 'nodes' ? '' : ' Test one namespace or one part of the application at a time.';
  throw new InputError(`too large: ${count} ${what}, and the limit is ${limits[what]}.${advice}`);
}

const countPods = (objects: readonly KubeObject[], nodeCount: number): number =>
  objects.filter(isWorkload).reduce((sum, workload) => sum + podCountOf(workload, nodeCount), 0);

export function checkSize(objects: readonly KubeObject[], nodeCount: number): void {
  checkLimit('nodes', nodeCount);
  checkLimit('workloads', objects.filter(isWorkload).length);
  checkLimit('pods', countPods(objects, nodeCount));
}

const flagAdvice = ({ faults }: RunOptions) =>
  `Lower ${faults === 2 ? '--seeds or --budget' : '--seeds'}, or test one part of the application at a time.`;

/** Throws an InputError if the run would take too long. `advice` names the controls that the user has. */
export function checkExperiments(scenario: Scenario, options: RunOptions, advice = flagAdvice(options)): void {
  // The rows of autoscalers have their own bounds, in autoscalers.ts.
  const workloads = scenario.workloads.map(({ autoscaling: _, ...workload }) => workload);
  const simulations = countExperiments({ ...scenario, workloads }, options);
  // An empty node costs about as much as a pod.
  const pods = Math.max(countPods(scenario.objects, scenario.nodes.length), scenario.nodes.length);
  if (simulations * pods <= limits.work) return;
  throw new InputError(
    `too large: ${simulations} simulations times ${pods} pods, and the limit is ${limits.work}. ${advice}`,
  );
}
