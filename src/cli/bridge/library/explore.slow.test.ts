import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test, vi } from 'vitest';
import type { ExploreOptions } from '../../../../types/cluster.d.ts';
import { exampleFiles, exampleToken } from '../../../experiments/explore/testing/manual-example.ts';
import { writeFiles } from '../../course/testing/workspace.ts';
import { explore } from './index.ts';

vi.setConfig({ testTimeout: 240_000 });

const folder = mkdtempSync(join(tmpdir(), 'drydock-explore-'));
writeFiles(folder, exampleFiles);
afterAll(() => rmSync(folder, { recursive: true }));

const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web' } };
const fixed = { source: exampleFiles['fixed.ts'], changes: [{ apply: configMap }] };

test('finds the failure in files, and its token passes after the fix, also under fake timers', async () => {
  const config = join(folder, 'config.yaml');
  const changes = [{ apply: config }, { apply: [exampleFiles['config.yaml'], configMap] }, { delete: 'cm/web' }];
  const report = await explore({ program: pathToFileURL(join(folder, 'backup.ts')), changes, faults: 1 });
  expect(report).toMatchObject({
    version: 1,
    result: 'failure',
    changes: [`apply ${config}`, 'apply changes[1]', 'delete cm/web'],
    failure: { token: exampleToken, violation: { differences: [{ object: 'Secret/web', expected: 1, actual: 0 }] } },
  });
  vi.useFakeTimers();
  const repeated = await explore({ ...fixed, replay: exampleToken }).finally(() => vi.useRealTimers());
  expect(repeated).toMatchObject({ result: 'nothing found', repeated: exampleToken });
});

test('searches that run at once do not affect each other', async () => {
  const replay = exampleToken;
  const reports = await Promise.all([
    explore({ ...fixed, replay, source: exampleFiles['backup.ts'] }),
    explore({ ...fixed, replay, invariants: ['size(secrets) == 0'] }),
    explore({ ...fixed, replay, source: exampleFiles['backup.ts'], exclude: ['Secret'] }),
  ]);
  expect(reports.map(({ failure }) => failure?.violation.type)).toEqual(['differentState', 'invariant', undefined]);
});

test("a timer's signal ends a search", async () => {
  const search = explore({ ...fixed, faults: 4, budget: 3_600_000, signal: AbortSignal.timeout(300) });
  await expect(search).rejects.toMatchObject({ name: 'TimeoutError' });
});

test.each([
  [{ fault: 1 }, 'unknown option "fault"'],
  [{ program: 'backup.ts' }, 'either program (a path) or source'],
  [{ source: undefined, program: 'absent.ts' }, 'the program "absent.ts" does not exist'],
  [{ changes: undefined }, 'changes: Invalid value'],
  [{ changes: [] }, 'there is no change'],
  [{ changes: [configMap] }, 'changes[0]: Required value: apply or delete'],
  [{ changes: [{ apply: [] }] }, 'changes[0] has no objects'],
  [{ changes: [{ apply: 'absent.yaml' }] }, '"absent.yaml" does not exist'],
  [{ changes: [{ delete: 'cm/web', cascade: true }] }, 'changes[0].cascade: Unsupported value'],
  [{ invariants: 'true' }, 'must be a list of strings'],
  [{ budget: '2m' }, 'a positive number of milliseconds'],
  [{ faults: 0 }, 'between 1 and 4'],
])('refuses %j', async (options, message) => {
  await expect(explore({ ...fixed, ...options } as ExploreOptions)).rejects.toThrow(message);
});
