// Asks `whatif` about one disruption. It runs only the trials that a question needs, and never a whole report.

import { isDeepStrictEqual } from 'node:util';
import { createSimulator } from '../../../../src/experiments/whatif/experiment/create-simulator.ts';
import { planRows, trialsOf } from '../../../../src/experiments/whatif/experiment/plan.ts';
import type { Trial } from '../../../../src/experiments/whatif/experiment/trials.ts';
import { scenarioFromCluster } from '../../../../src/experiments/whatif/input/from-cluster.ts';
import {
  type Disruption,
  defaultOptions,
  type Outcome as Reported,
} from '../../../../src/experiments/whatif/report.ts';
import type { Scenario } from '../../../../src/experiments/whatif/scenario.ts';
import { scenarioOfFile } from '../../../../src/experiments/whatif/testing/files.ts';
import type { Column, Outcome } from '../outcome.ts';
import { type Application, type GeneratedNode, nodeCapacity } from './application.ts';
import type { Deployed } from './cluster.ts';
import type { Outcomes } from './oracle.ts';
import { dedicatedTaint } from './workload.ts';

function toOutcome(reported: Reported): Outcome {
  const lasting = (seconds: number, stays = false) => (stays ? Number.POSITIVE_INFINITY : seconds);
  return {
    // The sampler sees only that the desired state is not reached.
    verdict: reported.verdict === 'neverSettles' ? 'stuck' : reported.verdict,
    downSeconds: lasting(reported.downSeconds, reported.staysDown),
    reducedSeconds: lasting(reported.reducedSeconds, reported.staysReduced),
    deadTrafficSeconds: lasting(reported.deadTrafficSeconds, reported.deadTrafficStays),
  };
}

export class Prediction {
  readonly #scenario: Scenario;
  readonly #simulator = createSimulator();
  readonly #loaded: Promise<void>;
  readonly #results = new Map<string, Outcomes>();

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#loaded = this.#simulator.load(scenario);
  }

  /** The columns that make the result inconclusive. */
  get unmodelled(): Column[] {
    const blocking = this.#scenario.notModelled.filter(({ blocksVerdict }) => blocksVerdict);
    return blocking.map(({ object }) => `${object.kind}/${object.name}` as Column);
  }

  /** With seed 1, which has a cluster's current placement. */
  current(disruptions: Disruption[]): Promise<Outcomes> {
    return this.#run(trialsOf(this.#scenario, [disruptions], 1)[0]!);
  }

  /** The trials behind the cells of this row. The row must be one that `whatif` plans. */
  ofRow(disruptions: Disruption[]): AsyncIterable<Outcomes> {
    return this.#runRows(this.#rows().filter((row) => isDeepStrictEqual(row, disruptions)));
  }

  /** Files have no placement, so any node or zone may stand for another. What fails from the start counts too. */
  ofSimilarRows(disruptions: Disruption[]): AsyncIterable<Outcomes> {
    const kindOf = (row: Disruption[]) => row.map((each) => ('workload' in each ? each : each.type));
    const similar = this.#rows().filter((row) => isDeepStrictEqual(kindOf(row), kindOf(disruptions)));
    const isSame = (row: Disruption[]) => Number(isDeepStrictEqual(row, disruptions));
    return this.#runRows([[], ...similar.sort((a, b) => isSame(b) - isSame(a))]);
  }

  #rows(): Disruption[][] {
    return planRows(this.#scenario, defaultOptions).rows;
  }

  async *#runRows(rows: Disruption[][]): AsyncIterable<Outcomes> {
    const trials = trialsOf(this.#scenario, rows, defaultOptions.seeds);
    // Each change of the variant costs a baseline.
    const byVariant = Map.groupBy(trials, ({ variant }) => JSON.stringify(variant));
    for (const trial of [...byVariant.values()].flat()) yield this.#run(trial);
  }

  async #run({ variant, disruptions }: Trial): Promise<Outcomes> {
    const key = JSON.stringify([variant, disruptions]);
    const known = this.#results.get(key);
    if (known) return known;
    await this.#loaded;
    const reported = Object.entries(await this.#simulator.experiment(variant, disruptions));
    const columnOf = (objectKey: string) => objectKey.replace('/default/', '/') as Column;
    const outcomes = new Map(reported.map(([objectKey, outcome]) => [columnOf(objectKey), toOutcome(outcome)]));
    this.#results.set(key, outcomes);
    return outcomes;
  }
}

export async function predictFromCluster({ cluster }: Deployed): Promise<Prediction> {
  return new Prediction(await cluster.simulation.finish(scenarioFromCluster(cluster)));
}

const nodeObjectOf = ({ name, labels, isDedicated }: GeneratedNode) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels },
  spec: { taints: isDedicated ? [dedicatedTaint] : [] },
});

/** Flags describe the nodes. A taint needs Node objects, and so does scaling, for which generated nodes never lack room. */
export async function predictFromFiles({ nodes, zones, objects, workloads }: Application): Promise<Prediction> {
  const size = { nodeCpu: nodeCapacity.cpu, nodeMemoryBytes: nodeCapacity.memoryBytes };
  const needsObjects =
    nodes.some(({ isDedicated }) => isDedicated) || workloads.some(({ isAutoscaled }) => isAutoscaled);
  const scenario = needsObjects
    ? scenarioOfFile([...nodes.map(nodeObjectOf), ...objects], size)
    : scenarioOfFile(objects, { ...size, nodes: nodes.length, zones: zones || undefined });
  return new Prediction(await scenario);
}
