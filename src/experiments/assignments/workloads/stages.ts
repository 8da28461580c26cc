// Builds the stages of the ReplicaSet and rolling update assignments from test cases.
//
// Invariant: a stage has one seed for each case, so any run of consecutive seeds plays every case.

import type { Stage } from '../assignment.ts';
import { delayResponses } from '../fault-policy.ts';
import { faultKinds, type ScriptedFault } from '../faults.ts';
import type { Property } from '../protocol.ts';
import type { ScenarioRun } from '../world.ts';

type Case<Driver> = (driver: Driver) => Promise<void>;

/** What a stage adds to the previous one. */
interface Addition<Driver> {
  id: string;
  title: string;
  faults: ScriptedFault['kind'][];
  cases: Case<Driver>[];
}

/** Longer than the liveness deadline, so a program that sleeps through it fails the other rounds. */
export const longStallMs = 200_000;

/** Failed requests, lost responses, conflicts, crashes and slow responses. */
export const errorKinds = [...faultKinds.slice(0, 4), 'slow responses'] as const;
export const secondReplica: ScriptedFault = { kind: 'a second replica' };
/** Outlasts a short retry loop, and the reconciles that other events cause. */
export const failing = (at: RegExp): ScriptedFault => ({ kind: 'failed requests', at, times: 8 });

export function stagesFrom<Driver>(
  properties: Property[],
  start: (world: ScenarioRun) => Promise<Driver>,
  additions: Addition<Driver>[],
): Stage[] {
  return additions.map(({ id, title }, index) => {
    const included = additions.slice(0, index + 1);
    // The stage's own cases are the likeliest to fail, so the default run starts with them.
    const cases = included.toReversed().flatMap((each) => each.cases);
    const faults = included.flatMap((each) => each.faults);
    // Until caches are stale on purpose, a write's watch event precedes its response, so that no race decides a grade.
    const usualDelayMs = faults.includes('stale caches') ? undefined : 5;
    async function scenario(world: ScenarioRun): Promise<void> {
      delayResponses(world, usualDelayMs);
      const play = cases[world.caseIndex(cases.length)] as Case<Driver>;
      await play(await start(world));
    }
    // The budget lets a program poll once a second.
    const isEarlyStage = index < 2;
    const budget = isEarlyStage ? 2 : 3;
    return { id, title, properties, faults, seeds: cases.length, budget, scenario };
  });
}
