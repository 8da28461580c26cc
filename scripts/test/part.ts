// Chooses the part of the full tier that --core, --shard and --ci run.

import { parsePart } from '../lib/shard.ts';
import { coreFiles } from './core.ts';
import { costOf, type Durations } from './durations.ts';
import { budgets, splitIntoShards, takeWithin } from './shards.ts';
import { type Step, withFiles } from './step.ts';
import { isTestKind, testFiles } from './test-files.ts';

export interface PartOptions {
  core?: boolean;
  /** `I/N`, or a commit's number, which chooses one of the default shards. */
  shard?: string | number;
  /** Paths of any kind, the most recently changed first. */
  changed?: string[];
}

export interface Part {
  files: Set<string>;
  hasCore: boolean;
  /** What was chosen, and how to repeat it. */
  notes: string[];
}

export function shardsOf(all: string[], durations: Durations, count?: number): string[][] {
  const rest = all.filter((file) => !coreFiles.includes(file));
  return splitIntoShards(rest, durations, count);
}

/** `all` is every test file of the full tier. */
export function choosePart(all: string[], durations: Durations, { core, shard, changed }: PartOptions): Part {
  const part: Part = { files: new Set(), hasCore: Boolean(core), notes: [] };
  const add = (label: string, files: string[], advice = '') => {
    for (const file of files) part.files.add(file);
    const minutes = (costOf(durations, files) / 60).toFixed(1);
    part.notes.push(`${label}: ${files.length} files, recorded at ${minutes} min${advice && `. ${advice}`}`);
  };
  if (core) add('core', coreFiles, 'Repeat it with: npm test -- --core');
  if (shard !== undefined) {
    const named = typeof shard === 'string' ? parsePart(shard) : undefined;
    const shards = shardsOf(all, durations, named?.count);
    const index = named?.index ?? (Number(shard) % shards.length) + 1;
    const name = `${index}/${shards.length}`;
    add(`shard ${name}`, shards[index - 1] ?? [], `Repeat it with: npm test -- --shard=${name}`);
  }
  if (changed) {
    const candidates = changed.filter((file) => all.includes(file) && !part.files.has(file));
    const taken = takeWithin(budgets.changed, candidates, durations);
    const left = candidates.filter((file) => !taken.includes(file));
    add(
      'recently changed',
      taken,
      left.length > 0 ? `Over the budget, and left to their shards: ${left.join(' ')}` : '',
    );
  }
  const unrecorded = all.filter((file) => durations.files[file] === undefined);
  if (unrecorded.length > 0) part.notes.push(`no duration yet, so add --record to a run of: ${unrecorded.join(' ')}`);
  return part;
}

/** Limits the full tier's steps to the part. Those without test files, such as `upgrade`, belong to the core. */
export function narrowSteps(steps: Step[], { files, hasCore }: Part): Step[] {
  return steps.flatMap((step) => {
    if (step.builds || !step.tiers.includes('full')) return step;
    if (!isTestKind(step.name)) return hasCore ? step : [];
    const own = testFiles(step.name).filter((file) => files.has(file));
    return own.length > 0 ? { ...step, command: withFiles(step.command, own) } : [];
  });
}
