// npm run assignments:check -- [ID] [--seeds=N | --first-seeds=N] [--stage=STAGE] [--file=PATH] [--only=correct|wrong]
//
// Checks that the correct programs pass every stage, with N seeds if given, and that each wrong one passes the default
// run of the earlier stages and fails that of its stage for the stated reason. With --first-seeds, it instead runs
// those stages from N first seeds, and checks that no verdict changes.

import { Tally } from '../../../scripts/lib/tally.ts';
import type { StageInfo, StageResult } from '../../../src/experiments/assignments/protocol.ts';
import { createRunner } from '../../../src/experiments/assignments/runner.ts';
import { orRefuse, positiveInteger, readArguments, refuse, seedsFrom } from './arguments.ts';
import { programsOf, type ReferenceProgram, readProgram, reasonOf } from './programs.ts';

const text = { type: 'string' } as const;
const { values, ids } = readArguments({ seeds: text, 'first-seeds': text, stage: text, file: text, only: text });
const { file } = values;
const seedCount = positiveInteger('seeds', values.seeds);
const firstSeeds = positiveInteger('first-seeds', values['first-seeds']);
const runner = createRunner({ reduceFaults: false });
const tally = new Tally();
const verdicts = { compared: 0, changed: 0 };

function print({ failure, scores = [] }: StageResult, withFaults: boolean): void {
  for (const { name, value, unit, target } of scores)
    console.log(`       ${name}: ${value.toFixed(1)} ${unit} (target ${target})`);
  if (!failure) return;
  const line = 'line' in failure.reason && failure.reason.line ? ` in line ${failure.reason.line}` : '';
  console.log(`       seed ${failure.seed}, ${reasonOf(failure)}${line}: ${failure.message}`);
  for (const { time, description } of withFaults ? failure.faults : [])
    console.log(`       fault at ${(time / 1000).toFixed(1)} s (of ${failure.originalFaults}): ${description}`);
}

/** Checks that the program behaves as its header states. */
async function check(assignment: string, { name, source, fails }: ReferenceProgram, stages: StageInfo[]) {
  const seeds = seedCount && !fails ? seedsFrom(1, seedCount) : undefined;
  for (const { id: stage } of stages) {
    const expected = fails?.stage === stage ? fails.reason : undefined;
    const submission = { assignment, stage, source };
    const start = performance.now();
    const result = await runner.test(submission, seeds);
    const { seedsPassed, failure } = result;
    const seconds = ((performance.now() - start) / 1000).toFixed(1);
    const ok = (failure && reasonOf(failure)) === expected;
    tally.record(ok, `${assignment} ${name} ${stage}: ${seedsPassed} seeds passed, ${seconds} s`);
    if (failure && (file || !ok)) print(await createRunner().test(submission, [failure.seed]), true);
    else print(result, false);
    if (!ok && expected) console.log(`       expected: ${expected}`);
    if (!ok) return;
  }
}

/** Compares the verdict of the default run with those of later runs, no two of which share a seed. */
async function compare(assignment: string, { name, source }: ReferenceProgram, stages: StageInfo[], runs: number) {
  for (const { id: stage, seeds } of stages) {
    const results: StageResult[] = [];
    // The gap of one seed makes each run start with a different one of the stage's directed cases.
    const firsts = Array.from({ length: runs }, (_, run) => 1 + run * (seeds + 1));
    for (const first of firsts) results.push(await runner.test({ assignment, stage, source }, seedsFrom(first, seeds)));
    const passes = results.map(({ failure }) => !failure);
    const changed = firsts.filter((_, run) => passes[run] !== passes[0]);
    verdicts.compared += runs - 1;
    verdicts.changed += changed.length;
    const except = changed.length > 0 ? `, except from first seed ${changed.join(', ')}` : ` in all ${runs} runs`;
    tally.record(changed.length === 0, `${assignment} ${name} ${stage}: ${passes[0] ? 'passes' : 'fails'}${except}`);
    if (passes[0]) for (const result of results) if (result.failure) print(result, false);
  }
}

if (firstSeeds === 1) refuse('--first-seeds must be at least 2');
if (firstSeeds && seedCount) refuse('use only one of --seeds and --first-seeds');
if (file && ids.length !== 1) refuse('--file needs the ID of one assignment');
const folders = (['correct', 'wrong'] as const).filter((folder) => (values.only ?? folder) === folder);
if (folders.length === 0) refuse('--only must be correct or wrong');
for (const assignment of ids) {
  const all = await runner.stages(assignment);
  if (values.stage && !all.some(({ id }) => id === values.stage)) refuse(`${assignment} has no stage ${values.stage}`);
  const programs = orRefuse(() =>
    file ? [readProgram(file)] : folders.flatMap((each) => programsOf(assignment, each)),
  );
  for (const program of programs) {
    const { name, fails } = program;
    const reached = fails ? all.slice(0, all.findIndex(({ id }) => id === fails.stage) + 1) : all;
    const stages = reached.filter(({ id }) => (values.stage ?? id) === id);
    if (reached.length === 0) tally.record(false, `${assignment} ${name}: there is no stage ${fails?.stage}`);
    else if (stages.length === 0) tally.skip(`${assignment} ${name}`, `not applicable: stops at ${fails?.stage}`);
    else if (firstSeeds) await compare(assignment, program, stages, firstSeeds);
    else await check(assignment, program, stages);
  }
}
const { compared, changed } = verdicts;
if (compared > 0)
  console.log(
    `${changed} of ${compared} verdicts differ from the default run (${((100 * changed) / compared).toFixed(1)} %)`,
  );
process.exitCode = tally.finish();
