// Decides which simulations the test of an edit can do without.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { Change, Edit } from '../../../explain/causes/edit.ts';
import { at } from '../../../tools/kubectl/object.ts';
import { rowKey } from '../compare.ts';
import { disturbsNode } from '../experiment/seeds.ts';
import type { Trial } from '../experiment/trials.ts';
import { isWorkload, templateOf } from '../input/workloads.ts';
import { cellFails, type Disruption, type Report } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';

const keysOf = (value: unknown) => (isObject(value) ? Object.keys(value).join() : '');

/** The only disruptions in which Kubernetes reads what is changed. Undefined if it may matter in any. */
function reachOf({ objects, tasks = [], workloads }: Scenario, change: Change): Disruption['type'][] | undefined {
  if (change.type === 'addNode') return undefined;
  if (change.object.kind === 'PodDisruptionBudget') {
    // The scheduler reads budgets when it preempts.
    const withPods = [...objects.filter(isWorkload), ...tasks.map(({ object }) => object)];
    const mayPreempt =
      objects.some(({ kind }) => kind === 'PriorityClass') ||
      withPods.some((each) => templateOf(each).spec.priorityClassName);
    return mayPreempt ? undefined : ['drainNode', 'upgradeNodes'];
  }
  if (change.type !== 'patch' || keysOf(change.patch) !== 'spec') return undefined;
  const spec = at(change.patch, 'spec');
  if (['strategy', 'updateStrategy'].includes(keysOf(spec))) return ['rollout', 'release', 'badRollout'];
  const isAutoscaled = workloads.some((each) => keyOf(each) === keyOf(change.object) && each.autoscaling);
  return isAutoscaled && deepEqual(spec, { replicas: null }) ? ['applyAgain'] : undefined;
}

/** Whether the edit can change the cells of a row. Any edit may break the start. */
export function canChange(scenario: Scenario, edit: Edit, row: readonly Disruption[]): boolean {
  const reaches = edit.map((change) => reachOf(scenario, change));
  return row.length === 0 || reaches.some((reach) => !reach || row.some(({ type }) => reach.includes(type)));
}

/**
 * Seeds differ in placement. A row that disturbs no node, and in which they agreed, needs only the first, and those
 * that its failing cells are compared with.
 */
export function needsSeed({ rows, seeds }: Report, { disruptions, variant: { seed } }: Trial): boolean {
  if (seed === 1 || disruptions.length === 0 || disruptions.some(disturbsNode)) return true;
  const cells = Object.values(rows.find((row) => rowKey(row.disruptions) === rowKey(disruptions))?.cells ?? {});
  return cells.some(
    (cell) => (cell.seedsWithVerdict > 0 && cell.seedsWithVerdict < seeds) || (cellFails(cell) && cell.seed === seed),
  );
}
