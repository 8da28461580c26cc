import { expect, test } from 'vitest';
import type { Coverage, Report, ViolationDetails } from '../report.ts';
import { renderReport } from './render-report.ts';

const screen = { columns: 40, color: false };
const base: Report = {
  result: 'inconclusive',
  changes: ['apply a.yaml'],
  maxFaults: 2,
  budgetMs: 60_000,
  elapsedMs: 60_000,
  coverage: [],
  unconfirmed: [],
  varying: [],
};
const token = '1.crash.1c05piy+1.conflict.1k3f9x+1.stale.2b';
const level = (faults: number, tried: number, total: number): Coverage => ({
  faults,
  tried,
  total,
  skipped: 0,
  missed: 0,
});
const flagsOf = (report: Report) => renderReport(report, screen).match(/(?<=^ {2})--.*/gm) ?? [];

function failing(violation: ViolationDetails): Report {
  const faults = [{ kind: 'crash', id: token, change: 1, time: 0 } as const];
  const failure = { token, faults, violation: { ...violation, change: 1, time: 0 } };
  return { ...base, result: 'failure', coverage: [level(1, 2, 9)], failure };
}

const differing = (object: string, field: string, actual = 'b') =>
  failing({ type: 'differentState', differences: [{ type: 'field', object, field, expected: 'a', actual }] });

test('sentences are wrapped and printable, and flags stay whole', () => {
  const text = renderReport(differing('ConfigMap/web', 'data.\x1b[2J', 'x'.repeat(70)), screen);
  expect(text).not.toContain('\x1b');
  expect(text.split('\n').filter((line) => line.length > screen.columns && !line.includes('--exclude'))).toEqual([
    `  --replay=${token}`,
  ]);
});

test.each([
  [differing('ConfigMap/web', 'data.count'), '--exclude=ConfigMap/web:data.count'],
  [differing('shop/Pod/web-*', 'spec.containers[app].image'), "--exclude='Pod/web-*:spec.containers[app].image'"],
  [differing('ClusterRole/app:view', 'rules'), "--exclude='ClusterRole/app*view:rules'"],
  [failing({ type: 'endlessWrites', object: 'App/web', field: 'status.seen' }), '--exclude=App/web:status.seen'],
])('a differing field gets its exclusion (%#)', (report, flag) => {
  expect(flagsOf(report)).toEqual([flag, `--replay=${token}`]);
});

test('a repeated run does not offer its own token', () => {
  expect(flagsOf({ ...failing({ type: 'deletion', object: 'Pod/web' }), repeated: token })).toEqual([]);
});

test.each([
  [[level(1, 20, 100)], ['--faults=1 --budget=8m']],
  [
    [level(1, 100, 100), level(2, 100, 1900)],
    ['--budget=15m', '--faults=1'],
  ],
])('an unfinished search gets the flags that finish it (%#)', (coverage, flags) => {
  expect(flagsOf({ ...base, coverage })).toEqual(flags);
});
