// node test/course/assignments/mutate.ts [ID] [--program=NAME] [--limit=N | --mutants=ID,... | --survivors] [--list]
//
// Measures the checkers with mutants of the correct programs. Each mutant must fail the default run, or be explained in
// ID/survivors.json: { "NAME.ts": { "KEY": "Why the mutant still meets the assignment's text." } }. Without --program,
// it mutates the programs that this file lists.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { Tally } from '../../../scripts/lib/tally.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';
import { createRunner } from '../../../src/experiments/assignments/runner.ts';
import { positiveInteger, readArguments, refuse, seedsFrom } from './arguments.ts';
import { type Mutant, mutantsOf } from './mutants.ts';
import { pathOf, programsOf, reasonOf } from './programs.ts';

/** One seed of the default run, with its cost and its record against the mutants so far. */
interface Trial {
  stage: string;
  seed: number;
  cost: number;
  runs: number;
  kills: number;
}

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const { values, ids } = readArguments({ program: text, limit: text, mutants: text, survivors: flag, list: flag });
const limit = positiveInteger('limit', values.limit) ?? 50;
const named = values.mutants?.split(',');
const runner = createRunner({ reduceFaults: false });
const tally = new Tally();

function readJson<T>(path: string): T | undefined {
  try {
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  } catch (error) {
    return refuse(`${path}: ${messageOf(error)}`);
  }
}

const explanationsOf = (assignment: string) =>
  readJson<Record<string, Record<string, string>>>(pathOf(`${assignment}/survivors.json`)) ?? {};

/** Runs the seeds with the most kills per CPU time first. */
async function firstFailure(assignment: string, source: string, trials: Trial[]) {
  const value = ({ kills, runs, cost }: Trial) => (kills + 0.5) / (runs + 1) / cost;
  for (const trial of trials.toSorted((a, b) => value(b) - value(a))) {
    const start = process.cpuUsage();
    const { failure } = await runner.test({ assignment, stage: trial.stage, source }, [trial.seed]);
    trial.runs++;
    if (failure) {
      trial.kills++;
      return { kind: failure.reason.kind, where: `${trial.stage}, seed ${trial.seed}, ${reasonOf(failure)}` };
    }
    trial.cost = process.cpuUsage(start).user + 1;
  }
  return undefined;
}

async function measure(assignment: string, name: string, source: string, mutants: Mutant[]): Promise<void> {
  const program = `${assignment} ${name}`;
  const explained = explanationsOf(assignment)[name] ?? {};
  for (const key of Object.keys(explained))
    if (!mutants.some((mutant) => mutant.key === key)) tally.record(false, `${program}: stale explanation of ${key}`);

  const log = pathOf(`../../../test-logs/mutants/${assignment}-${name}.json`);
  if (values.survivors && !existsSync(log)) refuse(`--survivors needs an earlier run of ${program}`);
  const survivors = new Set(readJson<string[]>(log));
  // Sampling by hash keeps the selection stable when the program is edited.
  const sample = mutants
    .map(({ id }) => id)
    .sort()
    .slice(0, limit);
  const chosen = mutants.filter(({ id, key }) => {
    if (named) return named.includes(id);
    return values.survivors ? survivors.has(id) && !explained[key] : sample.includes(id) || explained[key];
  });
  const titleOf = ({ id, line, key }: Mutant) => `${program}:${line} ${id} ${key}`;
  if (chosen.length === 0) return tally.skip(program, 'no mutants selected');
  if (values.list) {
    for (const mutant of chosen) tally.skip(titleOf(mutant), 'only listed');
    return;
  }

  const trials = (await runner.stages(assignment)).flatMap(({ id, seeds }) =>
    seedsFrom(1, seeds).map((seed) => ({ stage: id, seed, cost: 1, runs: 0, kills: 0 })),
  );
  const broken = await firstFailure(assignment, source, trials);
  if (broken) return tally.record(false, `${program} fails without a mutation: ${broken.where}`);
  const counts = { killed: 0, 'only threw': 0, explained: 0, unexplained: 0 };
  mkdirSync(dirname(log), { recursive: true });
  for (const mutant of chosen) {
    const failure = await firstFailure(assignment, mutant.source, trials);
    const isExplained = Boolean(explained[mutant.key]);
    const title = titleOf(mutant);
    if (!failure) {
      const outcome = isExplained ? 'explained' : 'unexplained';
      counts[outcome]++;
      tally.record(isExplained, `${title} [survived, ${outcome}]`);
    } else if (!isExplained && ['exception', 'compile'].includes(failure.kind)) {
      counts['only threw']++;
      tally.skip(title, 'only throws');
    } else {
      counts.killed++;
      tally.record(!isExplained, `${title} [${failure.where}${isExplained ? ': stale explanation' : ''}]`);
    }
    survivors[failure ? 'delete' : 'add'](mutant.id);
    writeFileSync(log, JSON.stringify([...survivors]));
  }
  const summary = Object.entries(counts).map(([outcome, count]) => `${count} ${outcome}`);
  console.log(`${program}: ran ${chosen.length} of ${mutants.length} mutants: ${summary.join(', ')}`);
}

const all = ids.flatMap((assignment) =>
  programsOf(assignment, 'correct').map(({ name, source }) => ({
    assignment,
    name: basename(name),
    source,
    mutants: mutantsOf(source),
  })),
);
const programs = all.filter(({ assignment, name }) =>
  values.program ? name === `${basename(values.program, '.ts')}.ts` : name in explanationsOf(assignment),
);
if (programs.length === 0) {
  const problem = values.program ? `there is no program "${values.program}"` : 'survivors.json lists no program';
  refuse(`${problem}: choose ${all.map(({ name }) => name).join(', ')} with --program`);
}
if ([values.limit, named, values.survivors].filter(Boolean).length > 1)
  refuse('use only one of --limit, --mutants and --survivors');
for (const id of named ?? [])
  if (!programs.some(({ mutants }) => mutants.some((mutant) => mutant.id === id))) refuse(`there is no mutant "${id}"`);
for (const id of ids)
  for (const name of Object.keys(explanationsOf(id)))
    if (!existsSync(pathOf(`${id}/correct/${name}`))) tally.record(false, `${id}: stale explanations for ${name}`);
for (const { assignment, name, source, mutants } of programs) await measure(assignment, name, source, mutants);
process.exitCode = tally.finish();
