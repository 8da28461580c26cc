// Compares `whatif` with an ordinary cluster for one generated application, and defines what counts as agreement.

import { stringify } from 'yaml';
import { NothingToTestError } from '../../../../src/experiments/whatif/input/input-error.ts';
import { agrees, formatOutcome } from '../compare.ts';
import { type Column, type Outcome, verdicts } from '../outcome.ts';
import type { Application } from './application.ts';
import { withDeployed } from './cluster.ts';
import { type Observation, type Outcomes, observe } from './oracle.ts';
import { type Prediction, predictFromCluster, predictFromFiles } from './prediction.ts';

/**
 * From best to worst.
 *
 * - `agrees`: with the current placement, every column has the cluster's verdict, downtime and dead traffic.
 * - `tie`: so it has after the cluster is tried again, with other ties in the scheduler.
 * - `inconclusive`: `whatif` refused to model a workload of the cluster, so only the files are checked.
 * - `differs`: no attempt agrees, but no cell is better than the cluster.
 * - `falsePass`: a cell, from the cluster or from files, is better than what the cluster did in some attempt.
 */
export const grades = ['agrees', 'tie', 'inconclusive', 'differs', 'falsePass'] as const;
export type Grade = (typeof grades)[number];

export interface Check {
  grade: Grade;
  /** What the cluster did at the first attempt. */
  observation: Observation;
  /** One line for each column that does not agree. */
  differences: string[];
}

const maxAttempts = 4;
/** The samples may miss a state that is so short, and `whatif` ignores such a lag of the endpoints. */
const briefSeconds = 1;

function withoutBriefStates(outcome: Outcome): Outcome {
  if (outcome.verdict === 'stuck') return { verdict: 'stuck' };
  const { downSeconds = 0, reducedSeconds = 0, deadTrafficSeconds = 0 } = outcome;
  if (downSeconds > briefSeconds) return outcome;
  const isReduced = Math.max(reducedSeconds, deadTrafficSeconds) > briefSeconds;
  return { ...outcome, verdict: isReduced ? 'reduced' : 'unaffected' };
}

const isSame = (expected: Outcome, reported: Outcome) =>
  agrees({ expected, reported }) ||
  agrees({ expected: withoutBriefStates(expected), reported: withoutBriefStates(reported) });

/** An outage that never ends is worse than one that does. */
function severityOf({ verdict, downSeconds }: Outcome): number {
  const staysDown = verdict === 'down' && downSeconds === Number.POSITIVE_INFINITY;
  return 2 * verdicts.indexOf(verdict) + Number(staysDown);
}

const describe = (column: Column, observed: Outcome, reported: Outcome | undefined) =>
  `${column}: cluster ${formatOutcome(observed)}; whatif ${reported ? formatOutcome(reported) : 'has no result'}`;

async function differencesOf(prediction: Prediction, { disruption }: Application, { before, after }: Observation) {
  const [atStart, disrupted] = [await prediction.current([]), await prediction.current([disruption])];
  const differing = (observed: Outcomes, reported: Outcomes) =>
    [...observed]
      .filter(([column, outcome]) => !reported.has(column) || !isSame(outcome, reported.get(column)!))
      .map(([column, outcome]) => describe(column, outcome, reported.get(column)));
  const sound: Outcomes = new Map([...after.keys()].map((column) => [column, { verdict: 'unaffected' }]));
  const atFirst = differing(new Map([...sound, ...before]), atStart).map((line) => `before the disruption, ${line}`);
  return [...atFirst, ...differing(after, disrupted)];
}

/** The columns in which every trial is better than the cluster. It runs no more trials than it must. */
async function betterIn(observed: Outcomes, trials: AsyncIterable<Outcomes>) {
  const worst: Outcomes = new Map();
  const severityIn = (column: Column) => severityOf(worst.get(column) ?? { verdict: 'unaffected' });
  const better = () =>
    [...observed].filter(([column, outcome]) => severityIn(column) < severityOf(withoutBriefStates(outcome)));
  if (better().length === 0) return [];
  for await (const reported of trials) {
    for (const [column, outcome] of reported) if (severityOf(outcome) >= severityIn(column)) worst.set(column, outcome);
    if (better().length === 0) return [];
  }
  return better().map(([column, outcome]) => describe(column, outcome, worst.get(column)));
}

async function falsePassesOfCluster(
  prediction: Prediction,
  { disruption }: Application,
  { before, after }: Observation,
) {
  const atStart = await betterIn(before, prediction.ofRow([]));
  return [...atStart, ...(await betterIn(after, prediction.ofRow([disruption])))];
}

/** If not all pods fit from the start, chance decides whose do. It is then enough that some column fails at once. */
async function falsePassesOfFiles(prediction: Prediction, { disruption }: Application, { before, after }: Observation) {
  if (before.size === 0) return betterIn(after, prediction.ofSimilarRows([disruption]));
  for await (const reported of prediction.ofRow([]))
    if ([...reported.values()].some(({ verdict }) => verdict === 'down' || verdict === 'stuck')) return [];
  return betterIn(before, prediction.ofRow([]));
}

async function falsePassesOf(application: Application, attempts: Observation[], fromCluster?: Prediction) {
  const fromFiles = await predictFromFiles(application);
  const found = new Set<string>();
  for (const attempt of attempts) {
    const ofCluster = fromCluster ? await falsePassesOfCluster(fromCluster, application, attempt) : [];
    for (const line of ofCluster) found.add(`false pass, ${line}`);
    for (const line of await falsePassesOfFiles(fromFiles, application, attempt))
      found.add(`false pass with -f, ${line}`);
  }
  return [...found];
}

/** `whatif` tests nothing in a cluster whose pods all fail. */
function ignoreNothingToTest(error: unknown): undefined {
  if (!(error instanceof NothingToTestError)) throw error;
}

export async function checkApplication(application: Application): Promise<Check> {
  const { copy, observation } = await withDeployed(application, async (deployed) => ({
    copy: await predictFromCluster(deployed).catch(ignoreNothingToTest),
    observation: await observe(deployed),
  }));
  const prediction = copy?.unmodelled.length === 0 ? copy : undefined;
  const attempts = [observation];
  const differences = prediction ? await differencesOf(prediction, application, observation) : [];
  let isMatched = differences.length === 0;
  while (prediction && !isMatched && attempts.length < maxAttempts) {
    const attempt = await withDeployed(application, (deployed) => observe(deployed, attempts.length));
    attempts.push(attempt);
    isMatched = (await differencesOf(prediction, application, attempt)).length === 0;
  }

  const falsePasses = await falsePassesOf(application, attempts, prediction);
  let grade: Grade = attempts.length > 1 ? 'tie' : 'agrees';
  if (!prediction) grade = 'inconclusive';
  if (!isMatched) grade = 'differs';
  if (falsePasses.length > 0) grade = 'falsePass';
  const refusals = copy?.unmodelled.map((column) => `${column}: not modelled`) ?? [];
  return { grade, observation, differences: [...falsePasses, ...differences, ...refusals] };
}

export const isAcceptable = ({ grade }: Check): boolean => grade !== 'differs' && grade !== 'falsePass';

/** What is needed to repeat a check by hand. The first lines are comments, so it can be saved as a manifest. */
export function reproductionOf({ nodes, disruption, objects }: Application): string {
  const comments = [disruption, ...nodes].map((each) => `# ${JSON.stringify(each)}\n`);
  return comments.join('') + objects.map((each) => stringify(each, { aliasDuplicateObjects: false })).join('---\n');
}
