// Runs steps with a real kubectl against a fresh control plane over HTTPS, with one hollow node.

import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { poll } from '../../../src/base/lib/testing/poll.ts';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { type Headless, startHeadless } from '../../../src/cli/bridge/headless/headless.ts';
import { plainCluster } from '../support/plain-cluster.ts';

export interface Step {
  command: string;
  stdin?: string;
  /** Found in stdout and stderr together: text, or a pattern. */
  expect: (string | RegExp)[];
  /** Exit code. Default 0. */
  code?: number;
  /** Retry until the expectations are met. */
  eventually?: boolean;
}

export const ok = (command: string, ...expect: (string | RegExp)[]): Step => ({ command, expect });
export const fails = (command: string, ...expect: (string | RegExp)[]): Step => ({ command, expect, code: 1 });
export const feed = (command: string, stdin: string, ...expect: (string | RegExp)[]): Step => ({
  command,
  stdin,
  expect,
});
export const soon = (command: string, ...expect: (string | RegExp)[]): Step => ({ command, expect, eventually: true });

export interface Ran {
  code: number;
  output: string;
}

/** A kubectl with its own home directory. */
export interface Kubectl {
  readonly home: string;
  readonly cluster: Headless;
  /** Runs kubectl, or another program, to completion. */
  run(args: string[], options?: { env?: Record<string, string>; stdin?: string; program?: string }): Promise<Ran>;
  /**
   * Starts a long-running kubectl, runs `work` once its output matches `until`, and then stops it. Resolves with all
   * output. `waitForOutput` waits for another pattern.
   */
  background(
    args: string[],
    until: RegExp,
    work: (printed: string, waitForOutput: (pattern: RegExp) => Promise<void>) => Promise<void>,
    env?: Record<string, string>,
  ): Promise<string>;
}

/** Prepares a cluster for the tests of this file, unless there is no kubectl. */
export function useKubectl(binary: string): Kubectl {
  let cluster: Headless;
  let home: string;
  const environment = (more: Record<string, string> = {}) => ({
    ...process.env,
    KUBECONFIG: join(home, 'config'),
    HOME: home,
    // garbage collection is a quarter of kubectl's startup time
    GOGC: '800',
    KUBECTL_EXTERNAL_DIFF: 'diff -u -N',
    ...more,
  });

  beforeAll(async () => {
    if (!binary) return;
    home = mkdtempSync(join(tmpdir(), 'drydock-kubectl-'));
    cluster = await startHeadless(plainCluster);
    writeFileSync(join(home, 'config'), cluster.kubeconfig, { mode: 0o600 });
  }, 60_000);

  afterAll(async () => {
    if (!binary) return;
    await cluster.stop();
    rmSync(home, { recursive: true, force: true });
  });

  return {
    get home() {
      return home;
    },
    get cluster() {
      return cluster;
    },
    run: (args, { env, stdin = '', program = binary } = {}) =>
      new Promise((resolve) => {
        const options = { env: environment(env), timeout: 90_000, maxBuffer: 64 << 20 };
        const child = execFile(program, args, options, (error, stdout, stderr) => {
          const code = error ? (typeof error.code === 'number' ? error.code : 255) : 0;
          resolve({ code, output: stdout + stderr });
        });
        child.stdin?.end(stdin);
      }),
    async background(args, until, work, env) {
      const child = spawn(binary, args, { env: environment(env) });
      let printed = '';
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (chunk) => {
          printed += String(chunk);
        });
      const waitForOutput = async (pattern: RegExp) => {
        while (!pattern.test(printed)) {
          if (child.exitCode !== null) throw new Error(printed);
          await new Promise((resolve) => setTimeout(resolve, 20));
        }
      };
      try {
        await waitForOutput(until);
        await work(printed, waitForOutput);
      } finally {
        child.kill();
      }
      return printed;
    },
  };
}

/** Splits at spaces, except in single quotes. */
const words = (line: string) => [...line.matchAll(/'([^']*)'|(\S+)/g)].map((match) => match[1] ?? (match[2] as string));

/** One test for each step, in their order: each builds on those before. */
export function walkThrough(kubectl: Kubectl, chapters: Record<string, Step[]>, skip: string | undefined): void {
  for (const [chapter, steps] of Object.entries(chapters))
    skipIf(skip).describe(chapter, () => {
      for (const step of steps)
        test(`kubectl ${step.command.slice(0, 100)}`, { timeout: 120_000 }, async () => {
          const check = async () => {
            const result = await kubectl.run(
              words(step.command),
              step.stdin === undefined ? {} : { stdin: step.stdin },
            );
            for (const part of step.expect) {
              if (typeof part === 'string') expect(result.output).toContain(part);
              else expect(result.output).toMatch(part);
            }
            expect(result.code, result.output).toBe(step.code ?? 0);
          };
          await (step.eventually ? poll(check, { timeout: 90_000, interval: 250 }) : check());
        });
    });
}
