// Tests a submission seed by seed, and reduces a failure to the fewest faults that still cause it.

import { compile } from '../../cluster/user-code/sandbox/engine.ts';
import { ProgramError } from '../../cluster/user-code/sandbox/errors.ts';
import type { Stage } from './assignment.ts';
import type { Failure, Replay, Runner, StageResult, Submission } from './protocol.ts';
import { assignments } from './registry.ts';
import { type Outcome, runSeed } from './run.ts';

function stagesOf(assignment: string): Stage[] {
  const found = assignments.get(assignment);
  if (!found) throw new Error(`there is no assignment "${assignment}": choose ${[...assignments.keys()].join(', ')}`);
  return found.stages;
}

function stageOf({ assignment, stage }: Submission): Stage {
  const stages = stagesOf(assignment);
  const found = stages.find(({ id }) => id === stage);
  if (!found) throw new Error(`${assignment} has no stage "${stage}": choose ${stages.map(({ id }) => id).join(', ')}`);
  return found;
}

/** The ID of the violated property, or the kind of program error. Undefined if the run passed. */
function reasonOf({ failure }: Outcome) {
  if (!failure) return undefined;
  return 'id' in failure.reason ? failure.reason.id : failure.reason.kind;
}

/** Delta debugging: removes ever smaller groups of faults, until removing any single one changes the verdict. */
async function reduce(failed: Outcome, rerun: (only: string[]) => Promise<Outcome>): Promise<Outcome> {
  let best = failed;
  let size = best.faults.length;
  while (size > 0) {
    const before = best;
    let start = 0;
    while (start < best.faults.length) {
      const remaining = best.faults.toSpliced(start, size);
      const outcome = await rerun(remaining.map(({ id }) => id));
      if (reasonOf(outcome) === reasonOf(failed)) best = outcome;
      else start += size;
    }
    if (size === 1 && best === before) break;
    size = Math.min(Math.ceil(size / 2), Math.ceil(best.faults.length / 2));
  }
  return best;
}

async function test(
  reduceFaults: boolean,
  ...[submission, chosen, onSeed]: Parameters<Runner['test']>
): Promise<StageResult> {
  const stage = stageOf(submission);
  const seeds = chosen ?? Array.from({ length: stage.seeds }, (_, i) => i + 1);
  let code: string;
  try {
    code = compile(submission.source);
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    const { kind, line, message } = error;
    const failure = { seed: seeds[0] ?? 1, reason: { kind, line }, message, time: 0, faults: [], originalFaults: 0 };
    return { seedsPassed: 0, failure };
  }
  const passed: Outcome[] = [];
  for (const seed of seeds) {
    const outcome = await runSeed(stage, code, seed);
    if (outcome.failure) {
      const { failure, faults } = reduceFaults
        ? await reduce(outcome, (only) => runSeed(stage, code, seed, { only }))
        : outcome;
      const originalFaults = outcome.faults.length;
      return { seedsPassed: passed.length, failure: { ...failure, seed, faults, originalFaults } as Failure };
    }
    passed.push(outcome);
    onSeed?.(passed.length, seeds.length);
  }
  // A seed that plays a directed case may have no score.
  const scores = (stage.scores ?? []).flatMap((score) => {
    const values = passed.flatMap((outcome) => outcome.scores.get(score.name) ?? []);
    if (values.length === 0) return [];
    const mean = values.reduce((sum, value) => sum + value) / values.length;
    return { ...score, value: mean };
  });
  return { seedsPassed: passed.length, ...(scores.length > 0 && { scores }) };
}

async function replay(submission: Submission, seed: number, only?: string[]): Promise<Replay> {
  const outcome = await runSeed(stageOf(submission), compile(submission.source), seed, { only, record: true });
  return outcome.replay as Replay;
}

/** Simulations share the engine and the host's task queue, so only one runs at a time. */
let last: Promise<unknown> = Promise.resolve();

function serialize<T>(work: () => Promise<T>): Promise<T> {
  const result = last.then(work);
  last = result.catch(() => {});
  return result;
}

/** Without `reduceFaults`, the verdict is the same and comes sooner, but a failure lists all faults of its seed. */
export function createRunner({ reduceFaults = true } = {}): Runner {
  return {
    stages: async (assignment) =>
      stagesOf(assignment).map(({ id, title, properties, faults, seeds }) => ({
        id,
        title,
        properties,
        faults,
        seeds,
      })),
    test: (...args) => serialize(() => test(reduceFaults, ...args)),
    replay: (...args) => serialize(() => replay(...args)),
  };
}
