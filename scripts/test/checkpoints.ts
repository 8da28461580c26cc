// Stores each release step's result beside its log, so that an interrupted run resumes.

import { createHash, randomUUID } from 'node:crypto';
import { lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { git, untrackedFiles } from './git.ts';
import { unexpectedSkips } from './report.ts';
import { isReleaseStep, type Step } from './step.ts';
import type { Result } from './summary.ts';

interface Sources {
  commit: string;
  hash: string;
}

/** Identifies a checkout, including uncommitted and untracked files. Without Git, no two calls match. */
export function identifySources(cwd: string): Sources {
  try {
    const diff = git(cwd, 'diff-index', '--patch', '--full-index', 'HEAD');
    const untracked = untrackedFiles(cwd).filter((path) => lstatSync(join(cwd, path)).isFile());
    const hash = createHash('sha256')
      .update(git(cwd, 'rev-parse', 'HEAD^{tree}'))
      .update(diff);
    for (const path of untracked) hash.update(`\0${path}\0`).update(readFileSync(join(cwd, path)));
    const suffix = diff || untracked.length > 0 ? '+' : '';
    return { commit: git(cwd, 'rev-parse', '--short', 'HEAD').trim() + suffix, hash: hash.digest('hex') };
  } catch {
    return { commit: 'unknown', hash: randomUUID() };
  }
}

export interface Checkpoints {
  /** The stored result, if the step need not run again. */
  load(step: Step): Result | undefined;
  /** Returns the result with its commit. */
  save(step: Step, result: Result): Result;
}

/** With `carryOver`, results from other sources count too. */
export function openCheckpoints(logs: string, identify: () => Sources, carryOver = false): Checkpoints {
  const sources = identify();
  const pathOf = ({ name }: Step) => join(logs, name, 'result.json');
  const definitionOf = ({ command, env }: Step) => JSON.stringify([command, env]);
  return {
    load(step) {
      try {
        const { definition, hash, result } = JSON.parse(readFileSync(pathOf(step), 'utf8'));
        const isCurrent = definition === definitionOf(step) && (carryOver || hash === sources.hash);
        // a missing prerequisite may have been installed since
        const isComplete = unexpectedSkips(result.counts, isReleaseStep(step)).length === 0;
        return isCurrent && isComplete && result.status === 'ok' && !step.builds ? result : undefined;
      } catch {
        // missing, or truncated by a crash
        return undefined;
      }
    },
    save(step, outcome) {
      // after an edit during the run, the result belongs to neither version
      const { commit, hash } =
        identify().hash === sources.hash ? sources : { commit: sources.commit.replace(/\+?$/, '+'), hash: '' };
      const result = { ...outcome, commit };
      mkdirSync(join(logs, step.name), { recursive: true });
      writeFileSync(pathOf(step), JSON.stringify({ definition: definitionOf(step), hash, result }));
      return result;
    },
  };
}
