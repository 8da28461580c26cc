// `explore` in the terminal of a simulated cluster, as `drydock check` runs it for a lesson.

import { expect, test, vi } from 'vitest';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { singleControlPlane, useSimulatedCluster } from '../../cluster/testing/simulated-cluster.ts';
import type { ExploreHost } from '../../experiments/explore/host.ts';
import { localHost } from '../../experiments/explore/local-host.ts';
import {
  exampleFiles,
  exampleReport,
  exampleSteps,
  exampleToken,
} from '../../experiments/explore/testing/manual-example.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import type { ShellIo } from '../command.ts';
import { runShell } from '../run-shell.ts';

vi.setConfig({ testTimeout: 240_000 });

const { cluster } = useSimulatedCluster(singleControlPlane);
const { simulation } = cluster;
const config = exampleFiles['config.yaml'];
const files = memoryFiles({
  ...exampleFiles,
  'manifests/config.yaml': config,
  'broken.ts': 'const a = 1;\nconst = ;',
  'throws.ts': "\nthrow new Error('no \\x1b[31mconfig');",
  'noisy.ts': exampleFiles['backup.ts'].replace(/if \(.*/, "api.log('\\x1b[2Jseen');\n$&"),
  'widget.yaml': config.replace('ConfigMap', 'Widget'),
  'values.yaml': 'replicas: 3',
});
const clock = simulation.env('terminal').clock;
const tty = { columns: 100, rows: 30, onResize: () => () => {} };
const example = 'explore backup.ts -f config.yaml --delete=configmap/web';

async function run(line: string, extra: Partial<ShellIo> = {}) {
  const output = { stdout: '', stderr: '' };
  const appendTo = (stream: keyof typeof output) => (data: string | Uint8Array) => {
    output[stream] += typeof data === 'string' ? data : new TextDecoder().decode(data);
  };
  const started = simulation.now();
  const terminal = { cluster, fetch: cluster.fetch, clock, config: createKubeconfig(), files };
  const io = { ...terminal, stdout: appendTo('stdout'), stderr: appendTo('stderr'), ...extra };
  const code = await simulation.finish(runShell(line, io));
  return { ...output, code, virtualMs: simulation.now() - started };
}

test("the manual's example prints the manual's report, and its flag prints the steps", async () => {
  const { code, stdout, stderr, virtualMs } = await run(example);
  expect({ code, virtualMs }).toEqual({ code: 1, virtualMs: 0 });
  expect((stderr + stdout).split('\n')).toEqual(expect.arrayContaining(exampleReport));

  const repeated = await run(`${example} --replay=${exampleToken}`);
  expect(repeated).toMatchObject({ code: 1, stderr: '' });
  const withoutTimes = (text: string) => text.replace(/^[\d.]+ s/gm, '');
  expect(withoutTimes(repeated.stdout)).toContain(withoutTimes(exampleSteps));
});

test('changes are made in the order given, from a pipe and a folder too', async () => {
  const { stdout } = await run(
    'cat config.yaml | explore fixed.ts -f - --delete=cm/web -f manifests --replay=none -o json',
  );
  expect(JSON.parse(stdout).changes).toEqual(['apply standard input', 'delete cm/web', 'apply manifests']);
});

test('the corrected example passes, with a progress line beside its JSON', async () => {
  const line = 'explore fixed.ts -f config.yaml --faults=1 --budget=1h -o json';
  const { code, stdout, stderr } = await run(line, { tty });
  expect(JSON.parse(stdout)).toMatchObject({
    version: 1,
    result: 'nothing found',
    sentences: expect.arrayContaining(['Nothing found.']),
  });
  expect(stderr).toMatch(/Trying 1 fault: (\d+) of \1 schedules\r.\[K$/);
  expect(code).toBe(0);
});

test('a search that its budget ends exits with 3', async () => {
  const result = await run('explore fixed.ts -f config.yaml --budget=1ms');
  expect(result).toMatchObject({ code: 3, stdout: expect.stringMatching(/^Inconclusive.*--faults=1 --budget=2m/s) });
});

test('in the page, --replay opens the replay, unless the output is redirected', async () => {
  const openReplay = vi.fn<NonNullable<ExploreHost['openReplay']>>();
  const page = { tty, explore: async () => ({ ...localHost, openReplay }) };
  const line = 'explore noisy.ts -f config.yaml --replay=none';
  const piped = await run(`${line} | cat`, page);
  expect(piped.stdout).toMatch(/logs: +\[2Jseen/);
  expect(piped.stdout).not.toContain('\x1b');
  expect(openReplay).not.toHaveBeenCalled();

  expect(await run(line, page)).toMatchObject({ code: 0, stdout: expect.not.stringContaining('logs:') });
  expect(openReplay.mock.calls).toMatchObject([[{ program: 'noisy.ts', report: { repeated: 'none' } }]]);
});

test('Ctrl-C ends the search, and closes the pool', async () => {
  const interrupt = new AbortController();
  const close = vi.fn();
  const explore = async () => ({ openPool: () => ({ ...localHost.openPool(), close }) });
  const stderr = (data: unknown) => String(data).includes('1 fault: 1 of') && interrupt.abort();
  const result = await run('explore fixed.ts -f config.yaml', { tty, explore, stderr, signal: interrupt.signal });
  expect(result).toMatchObject({ code: 130, stdout: '' });
  expect(close).toHaveBeenCalled();
});

test.each([
  ['', 'expected a program'],
  ['backup.ts', '-f is required'],
  ['backup.ts fixed.ts -f config.yaml', 'unexpected argument "fixed.ts"'],
  ['config.yaml -f config.yaml', 'give manifests with -f'],
  ['absent.ts -f config.yaml', 'the program "absent.ts" does not exist'],
  ['manifests -f config.yaml', 'is a folder'],
  ['backup.ts -f absent.yaml', 'the path "absent.yaml" does not exist'],
  ['backup.ts -f values.yaml', '"values.yaml" is not a Kubernetes manifest'],
  ['backup.ts -f - -f -', 'only once'],
  ['backup.ts -f - < /dev/null', 'standard input has no objects'],
  ['broken.ts -f config.yaml', 'does not compile: line 2'],
  ['throws.ts -f config.yaml', 'does not start: line 2'],
  ['backup.ts -f widget.yaml', 'no matches for kind "Widget"'],
  ['backup.ts -f config.yaml --delete=widget/web', 'resource type "widget"'],
  ['backup.ts -f config.yaml --delete=configmap/absent', '"absent" not found'],
  ["backup.ts -f config.yaml --invariant='size(pods'", 'invalid invariant'],
  ['backup.ts -f config.yaml --exclude=Widget', 'cannot exclude "Widget"'],
  ['backup.ts -f config.yaml --controllers=-scaler', 'not in the list of known controllers'],
  ['backup.ts -f config.yaml --replay=1.boom.x', 'is not a token'],
  ['backup.ts -f config.yaml --faults=9', '--faults must be from 1 to 4'],
  ['backup.ts -f config.yaml --budget=0s', '--budget must be a positive duration'],
  ['backup.ts -f config.yaml --budget=30', 'missing unit'],
  ['backup.ts -f config.yaml -o yaml', 'use -o json'],
  ['backup.ts -f config.yaml --threads=2', 'unknown flag: --threads'],
])('explore %s exits with 2', async (words, message) => {
  const { code, stdout, stderr } = await run(`explore ${words}`);
  expect(stderr).toContain(message);
  expect(stderr).toMatch(/^explore: (\P{Cc}+\n)+$/u);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});

test('it is off during an exam', async () => {
  expect(await run(example, { inExam: true })).toMatchObject({ code: 2, stderr: expect.stringContaining('exam') });
});
