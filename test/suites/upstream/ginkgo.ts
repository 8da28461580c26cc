// Lists and runs the tests of the e2e binary.

import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export interface Result {
  name: string;
  passed: boolean;
}

/** Reads a line of the suite's progress reporter, which may follow Ginkgo's own mark. */
export function parseProgress(line: string): Result | undefined {
  const [, message] = /\{"msg":("(?:PASSED|FAILED) .*?"),"total":/.exec(line) ?? [];
  if (!message) return undefined;
  const [verdict, ...words] = (JSON.parse(message) as string).split(' ');
  return { name: words.join(' '), passed: verdict === 'PASSED' };
}

/** The sorted names of the tests that match `focus` and not `skip`. */
export function listTests(suite: string, focus: string, skip: string): string[] {
  const args = ['-ginkgo.dryRun', `-ginkgo.focus=${focus}`, `-ginkgo.skip=${skip}`];
  const output = execFileSync(join(suite, 'e2e.test'), args, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 });
  return [...new Set(output.split('\n').flatMap((line) => parseProgress(line)?.name ?? []))].sort();
}

interface RunOptions {
  suite: string;
  env: NodeJS.ProcessEnv;
  /** Tests at a time. */
  jobs: number;
  /** The file that the suite's output is appended to. */
  log: string;
  /** Called if Ginkgo crashed or had failures without a result: a panic, a timeout or a failed setup. */
  onUnreported(): void;
}

/** Yields each result as its test ends. A test that skips itself has none. */
export async function* runTests(names: string[], options: RunOptions): AsyncGenerator<Result> {
  const { suite, env, jobs, log } = options;
  if (names.length === 0) return;
  const focus = `(${names.map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|')})$`;
  const flags = [
    '--provider=skeleton',
    '--container-runtime=remote',
    // it would wait for ServiceAccount token Secrets, which Kubernetes has not created since v1.24
    '--e2e-verify-service-account=false',
  ];
  const args = [`-nodes=${jobs}`, '-noColor', `-focus=${focus}`, join(suite, 'e2e.test'), '--', ...flags];
  // Ginkgo passes no signal on to its workers, so they get a process group.
  const ginkgo = spawn(join(suite, 'ginkgo'), args, { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const kill = () => ginkgo.pid && process.kill(-ginkgo.pid, 'SIGKILL');
  process.on('exit', kill);
  ginkgo.on('exit', () => process.off('exit', kill));
  ginkgo.stderr.on('data', (text) => appendFileSync(log, text));
  let failures = 0;
  let summarized: string | undefined;
  for await (const line of createInterface(ginkgo.stdout)) {
    appendFileSync(log, `${line}\n`);
    summarized = /^(?:SUCCESS|FAIL)! -- \d+ Passed \| (\d+) Failed/.exec(line)?.[1] ?? summarized;
    const result = parseProgress(line);
    if (result?.passed === false) failures++;
    if (result) yield result;
  }
  if (Number(summarized) !== failures) options.onUnreported();
}
