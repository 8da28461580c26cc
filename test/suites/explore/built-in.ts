// Explores Drydock's own controllers. A failure that upstream's controller shares is listed, and the search goes on.

import type { Explorer } from '../../../src/experiments/explore/explorer.ts';
import type { Fault } from '../../../src/experiments/explore/faults.ts';
import type { Outcome, Violation } from '../../../src/experiments/explore/report.ts';
import {
  type BuiltInScenario,
  builtInScenarios,
  createBuiltInExplorer,
} from '../../../src/experiments/explore/testing/built-in-controllers.ts';
import { isClean, type Part, summaryOf } from './part.ts';

interface KnownCase {
  scenarios: (keyof typeof builtInScenarios)[];
  /** True for one of the run's faults. */
  cause(fault: Fault): boolean;
  violation: Violation['type'];
  /** What Kubernetes v1.36 does. */
  reason: string;
}

const isBehindOn = (kind: string) => (fault: Fault) => 'watched' in fault && fault.watched === kind;

const knownCases: KnownCase[] = [
  {
    scenarios: ['replicaset'],
    cause: (fault) => fault.kind === 'replica',
    violation: 'deletion',
    reason: 'pods of the same age tie in the ranking, so a paused leader and its successor can delete different ones',
  },
  {
    scenarios: ['job'],
    cause: (fault) => fault.kind === 'replica',
    violation: 'differentState',
    reason: 'a paused leader still creates the pod that its successor has created, and a finished Job keeps both',
  },
  {
    scenarios: ['deployment-recreate'],
    cause: isBehindOn('Pod'),
    violation: 'invariant',
    reason: 'Recreate waits only for the terminating pods that its cache has',
  },
  {
    scenarios: ['deployment-rolling', 'deployment-recreate'],
    cause: isBehindOn('ReplicaSet'),
    violation: 'invariant',
    reason: 'the Deployment controller does not check that its cache has its own writes to ReplicaSets',
  },
  {
    scenarios: ['gc-foreground'],
    cause: isBehindOn('Pod'),
    violation: 'invariant',
    reason: 'only a dependent in the graph blocks its owner',
  },
  {
    scenarios: ['gc-orphan'],
    cause: isBehindOn('Pod'),
    violation: 'deletion',
    reason: 'only a dependent in the graph is orphaned, and any other is collected later',
  },
];

/** Counts each run of a known case in `counts`, and ends it as if it had passed. */
function tolerating(name: string, counts: Map<KnownCase, number>): Explorer<BuiltInScenario> {
  const explorer = createBuiltInExplorer();
  const cases = knownCases.filter(({ scenarios }) => scenarios.some((each) => each === name));
  function tolerate(outcome: Outcome): Outcome {
    const { faults, violation } = outcome;
    const known = cases.find((each) => each.violation === violation?.type && faults.some(each.cause));
    if (!known) return outcome;
    counts.set(known, (counts.get(known) ?? 0) + 1);
    return { faults, violation: undefined, points: [] };
  }
  return { ...explorer, run: (schedule) => explorer.run(schedule).then(tolerate) };
}

export const exploreBuiltIns: Part = async ({ tally, isSelected, search }) => {
  for (const [name, scenario] of Object.entries(builtInScenarios)) {
    if (!isSelected(name)) continue;
    const counts = new Map<KnownCase, number>();
    const report = await search(scenario, tolerating(name, counts));
    tally.record(isClean(report), `${name}: ${summaryOf(report)}`);
    for (const [{ reason }, count] of counts) console.log(`     ${count} of them failed as upstream would: ${reason}`);
  }
};
