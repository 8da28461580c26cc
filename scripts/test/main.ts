// The command line of npm test, test:full and test:release. See docs/testing.md.

import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/lib/errors.ts';
import { root } from '../lib/run.mjs';
import { wholeOption } from '../lib/whole-option.ts';
import { identifySources, openCheckpoints } from './checkpoints.ts';
import { ensureBrowser } from './install-browser.ts';
import { runSteps } from './run-steps.ts';
import { selectSteps } from './steps.ts';
import { hasFailed } from './summary.ts';

const usage = `Usage: npm test -- [FLAG...] [STEP...]

  --quick, --full, --release  the tiers to run if no step is named (default: --quick)
  --list                      print the steps and their commands
  --jobs=N                    steps to run at a time (default: 2)
  --timeout=MINUTES           time limit of each step
  --strict                    fail if a test is skipped for a missing prerequisite
  --fresh                     with --release: discard the selected steps' stored results
  --carry-over                with --release: also reuse results from other commits`;

async function main(): Promise<number> {
  const flag = { type: 'boolean' } as const;
  const { values, positionals } = parseArgs({
    options: {
      quick: flag,
      full: flag,
      release: flag,
      list: flag,
      strict: flag,
      fresh: flag,
      'carry-over': flag,
      help: flag,
      jobs: { type: 'string' },
      timeout: { type: 'string' },
    },
    allowPositionals: true,
  });
  const [jobs = Math.min(2, availableParallelism()), timeoutMinutes] = (['jobs', 'timeout'] as const).map((name) =>
    values[name] === undefined ? undefined : wholeOption([`--${name}=${values[name]}`], name, 0),
  );
  if (!values.release && (values.fresh || values['carry-over']))
    throw new Error('--fresh and --carry-over apply only to npm run test:release');
  const tiers = (['quick', 'full', 'release'] as const).filter((tier) => values[tier]);
  const steps = await selectSteps(tiers.length > 0 ? tiers : ['quick'], positionals);
  if (values.help || values.list) {
    console.log(values.help ? usage : steps.map(({ name, command }) => `${name}: ${command.join(' ')}`).join('\n'));
    return 0;
  }
  if (steps.some((step) => step.needsBrowser)) await ensureBrowser();

  // not in test-results, which Playwright empties
  const logs = join(root, 'test-logs', values.release ? 'release' : '');
  if (values.fresh) for (const { name } of steps) rmSync(join(logs, name), { recursive: true, force: true });
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  // a closed pipe must not end the runner before its steps
  process.stdout.on('error', () => interruption.abort());
  const results = await runSteps(steps, {
    logs,
    jobs: Math.min(jobs, steps.length),
    timeoutMinutes,
    strict: values.strict,
    checkpoints: values.release ? openCheckpoints(logs, () => identifySources(root), values['carry-over']) : undefined,
    signal: interruption.signal,
    print: (text) => process.stdout.write(text),
  });
  if (interruption.signal.aborted) return 130;
  return results.some(hasFailed) ? 1 : 0;
}

process.exitCode = await main().catch((error: unknown) => {
  console.error(messageOf(error));
  return 2;
});
