// Reads injected faults from the history, as far as the other cluster can have them.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { FaultState } from '../../cluster/sandbox/sandbox-recipe.ts';
import { describeFaults } from './contents.ts';
import type { HistorySource } from './steps.ts';

/** The faults from `time` on. */
export interface FaultChange {
  time: number;
  faults: FaultState;
}

/** Subtracted from a time to read the state just before it. */
export const epsilonMs = 0.001;

function faultStateOf({ killed, cuts, troubles = {}, router = {} }: FaultState): FaultState {
  return {
    killed,
    cuts,
    ...(Object.keys(troubles).length > 0 && { troubles }),
    ...(Object.keys(router).length > 0 && { router }),
  };
}

function faultsAt({ history, processes, isStaticPod }: HistorySource, time: number): FaultState {
  const states = history.processStatesAt(time);
  const { down = [], troubles = {}, router = {} } = states ?? {};
  // History from earlier releases has no `cuts`.
  const cuts = states?.cuts ?? states?.cut.map((a) => ({ a, b: '*' })) ?? [];
  return faultStateOf({
    killed: down.filter((name) => processes.has(name) && !isStaticPod?.(name)),
    cuts: cuts.filter(({ a, b }) => [a, b].every((end) => end === '*' || processes.has(end))),
    troubles: Object.fromEntries(Object.entries(troubles).filter(([name]) => processes.has(name))),
    router,
  });
}

/** Every injection and repair, oldest first. */
export function faultChanges(source: HistorySource): FaultChange[] {
  return source.history.processStates
    .filter(({ time }) => time <= source.until)
    .map(({ time }) => ({ time, faults: faultsAt(source, time) }))
    .filter(({ time, faults }) => !deepEqual(faults, faultsAt(source, time - epsilonMs)));
}

function commonFaults(a: FaultState, b: FaultState): FaultState {
  const troubles = Object.entries(a.troubles ?? {}).filter(([name, each]) => deepEqual(each, b.troubles?.[name]));
  return faultStateOf({
    killed: a.killed.filter((name) => b.killed.includes(name)),
    cuts: a.cuts.filter((cut) => b.cuts.some((other) => deepEqual(cut, other))),
    troubles: Object.fromEntries(troubles),
    router: (deepEqual(a.router, b.router) && a.router) || {},
  });
}

/** The injections of the faults that are still active, oldest first. */
export function activeFaultChanges(source: HistorySource): FaultChange[] {
  const changes: FaultChange[] = [];
  let faults = faultsAt(source, source.until);
  for (const { time } of faultChanges(source).toReversed()) {
    const earlier = commonFaults(faults, faultsAt(source, time - epsilonMs));
    if (!deepEqual(earlier, faults)) changes.unshift({ time, faults });
    faults = earlier;
  }
  const areOlderThanHistory = describeFaults(faults).length > 0;
  return areOlderThanHistory ? [{ time: 0, faults }, ...changes] : changes;
}
