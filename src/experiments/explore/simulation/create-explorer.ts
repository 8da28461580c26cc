// Runs the schedules of a scenario in simulated clusters, on the caller's thread.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { startRecordedServer } from '../../assignments/simulation/recorded-server.ts';
import { World } from '../../assignments/simulation/world.ts';
import type { Baseline, Explorer } from '../explorer.ts';
import type { Schedule } from '../faults.ts';
import { Exclusions } from '../oracle/exclusions.ts';
import { Invariants } from '../oracle/invariants.ts';
import type { Judge, Reference, Rules } from '../oracle/judge.ts';
import { findRandomNames, noRandomNames } from '../oracle/names.ts';
import { compareStates, initialObjects } from '../oracle/state.ts';
import { describeChange, type ProgramScenario, type Scenario } from '../scenario.ts';
import { violationText } from '../text/violation-text.ts';
import { operatorSubject } from './cloud.ts';
import { programSubject, withLine } from './program.ts';
import { Run } from './run.ts';
import { type SetUp, setUpCluster } from './set-up.ts';
import type { Subject } from './subject.ts';

/** Two runs without faults differ in all that is arbitrary, but not in the order of their requests. */
const variants = [
  { seed: 1, time: Date.UTC(2026, 0, 1), revisions: 0 },
  { seed: 2, time: Date.UTC(2027, 4, 17, 9, 41, 23, 456), revisions: 1000 },
] as const;
const latencySeed = 1;

interface Loaded {
  subject: Subject;
  setUp: SetUp;
  rules: Rules;
}

async function play({ subject, setUp, rules }: Loaded, schedule: Schedule, { variant = 0, record = false } = {}) {
  const { seed, time, revisions } = variants[variant]!;
  const padding = Array.from({ length: revisions }, () => ({ key: 'padding', value: '{}' }));
  const state = { time: subject.startTime?.() ?? time, entries: [...padding, ...setUp.entries] };
  const { server, recording } = await startRecordedServer(seed, record, { state, minimal: true });
  try {
    for (const [key, object] of setUp.objects) server.mirror.add(key, object);
    const run = new Run(new World(server, recording, latencySeed), setUp, rules, schedule);
    return { run, outcome: await run.play(subject), recording };
  } finally {
    await server.stop();
  }
}

/** A search in which the program does nothing would find nothing. */
function checkIsActive({ judge, lastError }: Run): void {
  if (judge.written.size > 0) return;
  const cause = lastError
    ? `Its last error: ${withLine(lastError.message, lastError.line)}`
    : 'Check that the changes include an object of the kind that it watches';
  throw new Error(`the program changed nothing, so there is nothing to explore. ${cause}`);
}

/** Throws if the two runs do not even have the same objects. */
function referenceOf(first: Judge, second: Judge): Reference {
  const varying = new Map<string, Set<string>>();
  const differences = first.phases.flatMap(({ state }, i) => compareStates(state, second.phases[i]!.state));
  for (const difference of differences) {
    const { object } = difference;
    if (difference.type === 'count')
      throw new Error(
        `two runs without faults end with a different number of ${object}, so no fault could be blamed for a difference. Exclude it, or make the program decide alike every time`,
      );
    getOrInsert(varying, object, () => new Set()).add(difference.field);
  }
  return { phases: first.phases, varying, written: new Set(first.written.keys()), changes: first.changes };
}

/** Completes `loaded.rules` from two runs without faults. */
async function learnReference(loaded: Loaded): Promise<Pick<Baseline, 'outcome' | 'varying'>> {
  const { run, outcome } = await play(loaded, []);
  const { violation } = outcome;
  if (violation?.type === 'programError' && violation.change === 0)
    throw new Error(`the program does not start: ${withLine(violation.message, violation.line)}`);
  // These end a run before the program has had its turn.
  if (violation?.type !== 'programError' && violation?.type !== 'invariant') checkIsActive(run);
  if (violation) return { outcome, varying: [] };
  const other = await play(loaded, [], { variant: 1 });
  if (other.outcome.violation) {
    const text = violationText(other.outcome.violation, 0);
    throw new Error(`of two runs without faults, only one fails, so no fault could be blamed for a failure. ${text}`);
  }
  const randomNames = findRandomNames(run.judge.names.all, other.run.judge.names.all);
  if (randomNames.prefixes.length > 0 && loaded.rules.randomNames === noRandomNames) {
    loaded.rules.randomNames = randomNames;
    return learnReference(loaded);
  }
  const reference = referenceOf(run.judge, other.run.judge);
  loaded.rules.reference = reference;
  const varying = [...reference.varying].flatMap(([object, fields]) =>
    [...fields].map((field) => `${object}:${field}`),
  );
  return { outcome, varying };
}

/** `subjectOf` may throw for bad input. */
export function createExplorer<S extends Scenario>(subjectOf: (scenario: S) => Subject): Explorer<S> {
  let loaded: Loaded;
  return {
    async load(scenario) {
      const subject = subjectOf(scenario);
      const setUp = await setUpCluster(scenario);
      const exclusions = new Exclusions(scenario.exclude ?? [], setUp.resources);
      const invariants = new Invariants(scenario.invariants ?? [], [
        ...setUp.resources,
        ...(subject.externalKinds ?? []),
      ]);
      const initial = initialObjects([...setUp.objects.values()], exclusions);
      loaded = { subject, setUp, rules: { exclusions, invariants, initial, randomNames: noRandomNames } };
      return { ...(await learnReference(loaded)), changes: setUp.changes.map(describeChange) };
    },
    run: async (schedule) => (await play(loaded, schedule)).outcome,
    async record(schedule) {
      const { outcome, recording } = await play(loaded, schedule, { record: true });
      return { outcome, replay: recording!.result() };
    },
  };
}

export const createProgramExplorer = (): Explorer<ProgramScenario> =>
  createExplorer(({ source, assignment }) =>
    assignment === 'operator' ? operatorSubject(source) : programSubject(source),
  );
