// Skips tests with a reason. The reason is appended to the name, where the test summary finds it.

import { describe, type TestOptions, test } from 'vitest';

type Body = () => void | Promise<void>;
type Arguments = [body: Body, timeout?: number] | [options: TestOptions, body: Body];

/** `describe` and `test`, skipped if there is a reason: `skipIf(!hasNginx && 'nginx is not installed').test(...)`. */
export function skipIf(reason: string | false | undefined) {
  const wrap =
    (define: (name: string, options: TestOptions, body: Body) => unknown) =>
    (name: string, ...[first, second]: Arguments): void => {
      const title = reason ? `${name} [skipped: ${reason}]` : name;
      if (typeof first === 'function') define(title, typeof second === 'number' ? { timeout: second } : {}, first);
      else define(title, first, second as Body);
    };
  return { describe: wrap(describe.skipIf(reason)), test: wrap(test.skipIf(reason)) };
}

/** The reason to skip a test that adds too little to run on every commit. */
export const releaseOnly = process.env['DRYDOCK_TEST_TIER'] === 'release' ? undefined : 'runs in the release tier';

/** The seed of a sampled release run. Undefined in the other tiers, and with --exhaustive. */
export const sampleSeed = process.env['DRYDOCK_TEST_SEED'] ? Number(process.env['DRYDOCK_TEST_SEED']) : undefined;

/** The reason to skip, in a sampled release run, a slow test whose file also has release-only tests. */
export const fullOnly = sampleSeed === undefined ? undefined : 'runs in the full tier';
