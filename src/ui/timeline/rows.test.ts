import { expect, test } from 'vitest';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { event, type PartialEvent } from '../../base/trace/testing/event.ts';
import { describeAction } from '../../explain/narrate/action-text.ts';
import { weightOf } from './describe.ts';
import { describeBackground, type Row, Rows } from './rows.ts';

const at = (seconds: number, change: PartialEvent): UnplacedEvent =>
  event({ time: seconds * 1000, spanId: `s${seconds}`, ...change });
const renewal = (seconds: number) => at(seconds, { gate: 'committed', subject: { kind: 'Lease', name: 'node-1' } });
const scale = (seconds: number, name = 'web') =>
  at(seconds, { intents: [{ type: 'createPods', count: 1 }], subject: { kind: 'ReplicaSet', name } });

function rowsOf(events: UnplacedEvent[], folds = true): string[] {
  const log = new TraceLog();
  log.append(events);
  const rows = new Rows({ keeps: (event) => weightOf(event) === 'main', folds });
  // as they arrive, in two parts
  const all = log.events();
  rows.add(all.slice(0, 2));
  rows.add(all.slice(2));
  return rows.newest(100).map(inWords);
}
const inWords = (row: Row) =>
  'key' in row ? `${row.events[0]?.subject?.name} ${row.events.length}` : describeBackground(row);

test('background events collapse into one counted row per quiet period', () => {
  expect(
    rowsOf([scale(0), renewal(1), scale(2, 'api'), renewal(3), renewal(20), scale(21, 'db'), renewal(22)]),
  ).toEqual(['web 1', 'api 1', 'Background activity: 3 heartbeats.', 'db 1', 'Background activity: 1 heartbeat.']);
  expect(describeBackground({ counts: { renewal: 12, report: 3, check: 1, own: 2 } })).toBe(
    'Background activity: 12 heartbeats, 3 status updates, 1 reconcile with no changes and 2 steps for system components.',
  );
});

test('retries collapse into one row with the latest attempt', () => {
  expect(rowsOf([scale(0), scale(1, 'api'), scale(2), scale(3)])).toEqual(['api 1', 'web 3']);
  expect(rowsOf([scale(0), scale(1, 'api'), scale(2), scale(3)], false)).toEqual(['web 1', 'api 1', 'web 1', 'web 1']);
});

test("the user's own changes are never grouped", () => {
  const yours = (seconds: number) =>
    at(seconds, { gate: 'committed', subject: { kind: 'Pod', name: 'web' }, detail: { user: 'kubernetes-admin' } });
  expect(rowsOf([yours(0), yours(1)])).toEqual(['web 1', 'web 1']);
});

test('an effect reported before its cause is ordered after it', () => {
  expect(rowsOf([scale(0), scale(2, 'api'), scale(1, 'db')])).toEqual(['web 1', 'db 1', 'api 1']);
});

test('crash-looping containers keep one row each', () => {
  const end = (second: number, name: string) =>
    at(second, {
      gate: 'container',
      intents: [{ type: 'containerTerminated', container: 'main' }],
      subject: { kind: 'Pod', name },
    });
  const names = Array.from({ length: 30 }, (_, i) => `pod-${i}a`);
  const events = [0, 100, 200].flatMap((second) => names.map((name, i) => end(second + i, name)));
  expect(rowsOf(events)).toEqual(names.map((name) => `${name} 3`));
});

test('each elected etcd leader keeps a row, whoever campaigns afterwards', () => {
  const becomes = (second: number, component: string, role: string, term: number) =>
    at(second, { gate: 'raft', component, intents: [{ type: 'changeRole', role, term }] });
  const log = new TraceLog();
  log.append([
    becomes(0, 'etcd-1', 'candidate', 6),
    becomes(1, 'etcd-1', 'leader', 6),
    becomes(4, 'etcd-3', 'candidate', 7),
    becomes(5, 'etcd-3', 'leader', 7),
    becomes(6, 'etcd-1', 'pre-candidate', 6),
  ]);
  const rows = new Rows({ keeps: (event) => weightOf(event) === 'main', folds: true });
  rows.add(log.events());
  expect(rows.newest(10).map((row) => 'key' in row && describeAction(row))).toEqual([
    expect.stringContaining('etcd-1 is the etcd leader in term 6'),
    expect.stringContaining('etcd-3 is the etcd leader in term 7'),
    expect.stringContaining('etcd-1 is campaigning'),
  ]);
});
