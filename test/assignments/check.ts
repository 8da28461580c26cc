// npm run assignments:check -- [ID] [--seeds=N] [--stage=STAGE] [--file=PATH] [--only=correct|wrong]
//
// Checks that the correct programs pass every stage, with N seeds if given, and that each wrong one passes the default
// run of the earlier stages and fails that of its stage for the stated reason.

import { parseArgs } from 'node:util';
import { Tally } from '../../scripts/lib/tally.ts';
import { assignments } from '../../src/assignments/registry.ts';
import { createRunner } from '../../src/assignments/runner.ts';
import { programsOf, type ReferenceProgram, readProgram, reasonOf } from './programs.ts';

const text = { type: 'string' } as const;
const { values, positionals } = parseArgs({
  options: { seeds: text, stage: text, file: text, only: text },
  allowPositionals: true,
});
const runner = createRunner();
const tally = new Tally();

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

/** Checks that the program behaves as its header states. */
async function check(assignment: string, { name, source, fails }: ReferenceProgram): Promise<void> {
  const seeds = values.seeds && !fails ? Array.from({ length: Number(values.seeds) }, (_, i) => i + 1) : undefined;
  for (const { id: stage } of await runner.stages(assignment)) {
    const expected = fails?.stage === stage ? fails.reason : undefined;
    if (values.stage && values.stage !== stage) {
      if (expected) return tally.skip(`${assignment} ${name}`, `not applicable: stops at ${stage}`);
      continue;
    }
    const start = performance.now();
    const { seedsPassed, failure, scores = [] } = await runner.test({ assignment, stage, source }, seeds);
    const seconds = ((performance.now() - start) / 1000).toFixed(1);
    const ok = (failure && reasonOf(failure)) === expected;
    tally.record(ok, `${assignment} ${name} ${stage}: ${seedsPassed} seeds passed, ${seconds} s`);
    for (const { name, value, unit, target } of scores)
      console.log(`       ${name}: ${value.toFixed(1)} ${unit} (target ${target})`);
    if (failure) {
      const line = 'line' in failure.reason && failure.reason.line ? ` in line ${failure.reason.line}` : '';
      console.log(`       seed ${failure.seed}, ${reasonOf(failure)}${line}: ${failure.message}`);
      for (const { time, description } of failure.faults)
        console.log(`       fault at ${(time / 1000).toFixed(1)} s (of ${failure.originalFaults}): ${description}`);
    }
    if (!ok && expected) console.log(`       expected: ${expected}`);
    if (failure || !ok) return;
  }
  if (fails && !values.stage) tally.record(false, `${assignment} ${name}: there is no stage ${fails.stage}`);
}

if (values.seeds !== undefined && !/^[1-9]\d*$/.test(values.seeds)) refuse('--seeds must be a positive integer');
if (values.file && positionals.length !== 1) refuse('--file needs the ID of one assignment');
const folders = (['correct', 'wrong'] as const).filter((folder) => (values.only ?? folder) === folder);
if (folders.length === 0) refuse('--only must be correct or wrong');
for (const assignment of positionals.length > 0 ? positionals : assignments.keys()) {
  const stages = await runner.stages(assignment).catch((error: Error) => refuse(error.message));
  if (values.stage && !stages.some(({ id }) => id === values.stage))
    refuse(`${assignment} has no stage ${values.stage}`);
  const programs = values.file ? [readProgram(values.file)] : folders.flatMap((each) => programsOf(assignment, each));
  for (const program of programs) await check(assignment, program);
}
process.exitCode = tally.finish();
