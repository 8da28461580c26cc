// Turns the command line into the steps of a run.

import { limitToChanges } from './changed.ts';
import { readDurations } from './durations.ts';
import { changedSince, commitNumber, recentlyChanged } from './git.ts';
import type { Options } from './options.ts';
import { choosePart, narrowSteps } from './part.ts';
import { isReleaseStep, type Step, type Tier } from './step.ts';
import { selectSteps, smokeSpec } from './steps.ts';
import { fullTierFiles } from './test-files.ts';

export interface Plan {
  steps: Step[];
  /** What was chosen, and how to repeat it. */
  notes: string[];
  /** Of the release tier's sample. */
  seed?: number;
}

/** About as many as are pushed at once. */
const recentCommits = 100;

/** `previousSeed` is that of the release run whose results are stored. */
export async function planRun(options: Options, previousSeed?: number): Promise<Plan> {
  const { ci, names } = options;
  const core = ci || options.core;
  const shard = options.shard ?? (ci ? commitNumber() : undefined);
  const isPartial = core || shard !== undefined;
  const wanted = { quick: options.quick || ci, full: options.full || isPartial, release: options.release };
  const tiers = (Object.keys(wanted) as Tier[]).filter((tier) => wanted[tier]);

  // named steps run exhaustively, unless a seed is given
  const isSampled = options.release && !options.exhaustive && names.length === 0;
  const defaultSeed = () => (options['carry-over'] ? previousSeed : undefined) ?? commitNumber();
  const seed = options.seed ?? (isSampled ? defaultSeed() : undefined);
  const steps = await selectSteps(tiers.length > 0 ? tiers : ['quick'], names, seed);

  if (options.record && seed === undefined && steps.some(isReleaseStep))
    throw new Error('only sampled release steps are recorded: add --release --seed=N');

  /** A run must not pass without a step that was asked for by name. */
  const keepingNamed = (limited: Step[]) => {
    const dropped = steps.find(({ name }) => names.length > 0 && !limited.some((step) => step.name === name));
    if (dropped) throw new Error(`these flags leave nothing of ${dropped.name} to run`);
    return limited;
  };
  if (options.changed) {
    const since = options.since ?? 'HEAD';
    const changed = changedSince(since);
    const advice = changed.length === 0 ? '. Name an earlier commit with --since=REVISION' : '';
    const notes = [`changed since ${since}: ${changed.length} files${advice}`];
    return { steps: keepingNamed(limitToChanges(steps, changed)), notes };
  }
  if (isPartial) {
    const changed = ci ? recentlyChanged(recentCommits) : undefined;
    const part = choosePart(fullTierFiles(), readDurations(), { core, shard, changed });
    // beside the quick tier, `e2e` replaces `smoke`
    if (wanted.quick) part.files.add(smokeSpec);
    return { steps: keepingNamed(narrowSteps(steps, part)), notes: part.notes };
  }
  const repeat = ['npm test -- --release', `--seed=${seed}`, ...names].join(' ');
  const notes = seed === undefined ? [] : [`sample of seed ${seed}. Repeat it with: ${repeat}`];
  return { steps, notes, seed };
}
