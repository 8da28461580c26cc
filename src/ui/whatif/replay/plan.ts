// What a replay needs to know about its cell. It is plain data, and is stored with the replay's sandbox.

import { listedAddons } from '../../../addons/registry.ts';
import type { ClusterConfig } from '../../../cluster/config/config.ts';
import { columnsOf, rowKey } from '../../../experiments/whatif/compare.ts';
import { scaleUpOf } from '../../../experiments/whatif/experiment/scaling.ts';
import type { Simulator, StartingState } from '../../../experiments/whatif/experiment/simulator.ts';
import type { ReplayRequest, Run } from '../../../experiments/whatif/host.ts';
import type { Cell, Disruption, Report, Row } from '../../../experiments/whatif/report.ts';
import {
  keyOf,
  type ObjectName,
  type Scenario,
  type ScenarioNode,
  type ScenarioWorkload,
} from '../../../experiments/whatif/scenario.ts';
import { clusterConfigOf } from '../../../experiments/whatif/simulation/config.ts';
import { workloadsIn } from '../../../experiments/whatif/simulation/variant.ts';
import { adviceFor, type CellAdvice } from '../../../experiments/whatif/text/advice-text.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { stopCycles } from './stop-cycles.ts';

export interface ReplayPlan {
  /** Empty for what is wrong before any disruption. */
  disruptions: Disruption[];
  /** The cell's Service or workload. */
  object: ObjectName;
  cell: Cell;
  advice?: CellAdvice | undefined;
  /** How many seeds the run had. */
  seeds: number;
  /** The run's, with their timing. */
  workloads: ScenarioWorkload[];
  /** The scenario's, with their racks and their part in the control plane. */
  nodes: ScenarioNode[];
  config: ClusterConfig;
  state: StartingState;
  /** The experiment took it that a cluster autoscaler adds nodes for the workload's Pending pods. */
  awaitsNodes?: boolean;
}

export const showsCycle = ({ cell }: Pick<ReplayPlan, 'cell'>): boolean =>
  cell.causes.some(({ type }) => type === 'cycle');

/** Its cycle begins as soon as the cluster runs, so there is nothing to prepare. */
export const startsInCycle = (plan: Pick<ReplayPlan, 'cell' | 'disruptions'>): boolean =>
  plan.disruptions.length === 0 && showsCycle(plan);

/** `keyOf` the workloads that have a cycle from the start, except for the one that the cell shows. */
function otherCycles({ rows }: Report, row: Row, cell: Cell): Set<string> {
  const workloadsOf = ({ causes }: Cell) =>
    causes.flatMap(({ type, object }) => (type === 'cycle' ? keyOf(object) : []));
  const first = rows.find(({ disruptions }) => disruptions.length === 0);
  const all = new Set(Object.values(first?.cells ?? {}).flatMap(workloadsOf));
  return row === first ? all.difference(new Set(workloadsOf(cell))) : all;
}

/** By `keyOf`. */
export function objectsOf({ entries }: StartingState): Map<string, KubeObject> {
  const objects: KubeObject[] = entries.map(({ value }) => JSON.parse(value));
  const keyOfObject = ({ kind, metadata: { namespace, name = '' } }: KubeObject) => keyOf({ kind, namespace, name });
  return new Map(objects.filter(({ metadata }) => metadata).map((object) => [keyOfObject(object), object]));
}

/** The page would otherwise install add-ons, whose pods the experiment did not have. */
function replayConfigOf(scenario: Scenario): ClusterConfig {
  const automatic = listedAddons.filter((addon) => addon.default || addon.onDemand);
  return { ...clusterConfigOf(scenario), disabledAddons: automatic.map(({ name }) => name) };
}

/** Rejects if the run has no such cell. */
export async function planReplay(
  { scenario, report }: Pick<Run, 'scenario' | 'report'>,
  { disruptions, column }: ReplayRequest,
  simulator: Simulator,
): Promise<ReplayPlan> {
  const row = report.rows.find((each) => rowKey(each.disruptions) === rowKey(disruptions));
  const cell = row?.cells[column];
  const found = columnsOf(report).find((each) => keyOf(each) === column);
  if (!row || !cell || !found) throw new Error('The last run has no such result. Run whatif again.');
  await simulator.load(scenario);
  const mayAddNodes = scenario.assumptions.some(
    ({ type, object }) => type === 'nodesAreAdded' && keyOf(object) === column,
  );
  return {
    disruptions: row.disruptions,
    object: { kind: found.kind, namespace: found.namespace, name: found.name },
    cell,
    advice: adviceFor(report, { disruptions, object: found }, cell),
    seeds: report.seeds,
    workloads: workloadsIn(report.workloads, cell),
    nodes: scenario.nodes,
    config: replayConfigOf(scenario),
    state: stopCycles(await simulator.startingState(cell), otherCycles(report, row, cell)),
    ...(mayAddNodes && scaleUpOf(disruptions, column) && cell.verdict !== 'stuck' && { awaitsNodes: true }),
  };
}
