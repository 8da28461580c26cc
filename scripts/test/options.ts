// The command line of npm test. See docs/contributing/testing.md.

import { parseArgs } from 'node:util';
import { wholeOption } from '../lib/whole-option.ts';

export const usage = `Usage: npm test -- [FLAG...] [STEP...]

  --quick, --full, --release  the tiers to run if no step is named (default: --quick)
  --changed                   the static checks, and the unit tests that uncommitted changes affect
  --since=REVISION            with --changed: also the changes committed after that revision
  --core, --shard=I/N         these parts of the full tier
  --ci                        the quick tier, the core, recently changed test files and this commit's shard
  --list                      print the steps and their commands
  --list-shards               print the default shards as JSON
  --record                    write the durations of what passed to scripts/test/durations.json
  --jobs=N                    steps to run at a time (default: 2, and 4 with --release)
  --timeout=MINUTES           time limit of each step
  --strict                    fail if a test is skipped for a missing prerequisite
  --seed=N                    with --release: draw the sample from this seed (default: the commit's number)
  --exhaustive                with --release: run everything instead of a sample
  --fresh                     with --release: discard the selected steps' stored results
  --carry-over                with --release: also reuse results from other commits`;

export type Options = ReturnType<typeof parseOptions>;

export function parseOptions(args: string[]) {
  const flag = { type: 'boolean' } as const;
  const text = { type: 'string' } as const;
  const { values, positionals } = parseArgs({
    args,
    options: {
      quick: flag,
      full: flag,
      release: flag,
      changed: flag,
      since: text,
      core: flag,
      shard: text,
      ci: flag,
      list: flag,
      'list-shards': flag,
      record: flag,
      jobs: text,
      timeout: text,
      strict: flag,
      seed: text,
      exhaustive: flag,
      fresh: flag,
      'carry-over': flag,
      help: flag,
    },
    allowPositionals: true,
  });
  type Name = keyof typeof values;
  const given = (...names: Name[]) => names.filter((name) => values[name] !== undefined);
  if (!values.release)
    for (const name of given('seed', 'exhaustive', 'fresh', 'carry-over')) throw new Error(`--${name} needs --release`);
  if (!values.changed && values.since !== undefined) throw new Error('--since needs --changed');
  if (values.since === '') throw new Error('--since needs a revision, such as main');
  const conflicts: [Name, ...Name[]][] = [
    ['changed', 'full', 'release', 'core', 'shard', 'ci', 'record'],
    ['full', 'core', 'shard', 'ci'],
    ['release', 'core', 'shard', 'ci'],
    ['exhaustive', 'seed', 'record'],
  ];
  for (const [name, ...others] of conflicts)
    if (values[name])
      for (const other of given(...others)) throw new Error(`--${name} cannot be combined with --${other}`);

  const whole = (name: 'jobs' | 'timeout' | 'seed', least: number) =>
    values[name] === undefined ? undefined : wholeOption([`--${name}=${values[name]}`], name, 0, least);
  return {
    ...values,
    names: positionals,
    jobs: whole('jobs', 1),
    timeout: whole('timeout', 1),
    seed: whole('seed', 0),
  };
}
