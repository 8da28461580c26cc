import { expect, test } from 'vitest';
import type { TraceEvent } from '../../../base/trace/event.ts';
import type { EntrySummary } from '../../../cluster/cluster.ts';
import { type ColumnOptions, chooseColumns } from './columns.ts';
import { describeChanges, describeDelivery } from './describe.ts';
import { type Frame, type Member, type Message, progressOf, unknownMember } from './frame.ts';
import { placeMembers, radius } from './geometry.ts';
import { frameFromTrace, RaftHistory } from './history.ts';

const healthy: Partial<Member> = {
  state: 'running',
  term: 1,
  terms: [{ index: 1, term: 1 }],
  lastIndex: 900,
  commit: 900,
};
const frameOf = (...members: Partial<Member>[]): Frame => ({
  time: 0,
  caption: '',
  messages: [],
  members: members.map((member, i) => ({ ...unknownMember(`etcd-${i + 1}`), ...healthy, ...member })),
});

/** Lease renewals, and one Pod at index 850. */
const summaryOf = (index: number, term: number): EntrySummary => ({
  index,
  term,
  operation: 'put',
  object: { kind: index === 850 ? 'Pod' : 'Lease', namespace: 'shop', name: 'web' },
});

const shown = (frame: Frame, options: Partial<ColumnOptions> = {}) =>
  chooseColumns(frame, { room: 5, summaryOf, isSelected: () => false, inNamespace: () => true, ...options })
    .map(({ index, from }) => (from ? '…' : index))
    .join(' ');

test('Lease renewals do not push other entries out of sight', () => {
  expect(shown(frameOf({}))).toBe('… 850 … 898 899 900');
  expect(shown(frameOf({}), { inNamespace: () => false })).toBe('… 897 898 899 900');
  expect(shown(frameOf({}), { isSelected: ({ index }) => index === 700 })).toContain('700');
  expect(shown(frameOf({}, { commit: 10, lastIndex: 12 }))).toBe('… 10 11 12 … 900');
  expect(shown(frameOf({}, { replaced: { count: 1, entries: [summaryOf(11, 1)] } }))).toContain(' 11 ');
});

test('paging shows consecutive entries that are still in a log', () => {
  expect(shown(frameOf({}), { until: 500 })).toBe('… 497 498 499 500 …');
  expect(shown(frameOf({ terms: [{ index: 499, term: 1 }] }), { until: 500 })).toBe('499 500 …');
  expect(shown(frameOf(unknownMember('etcd-1')))).toBe('');
});

test('match indexes are those of the newest leader', () => {
  const leader = (term: number, match: number): Partial<Member> => ({
    role: 'leader',
    term,
    progress: { 'etcd-3': { match, next: match + 1 } },
  });
  expect(progressOf(frameOf(leader(1, 5), leader(2, 7), {}), 'etcd-3')?.match).toBe(7);
});

test('captions give the reason for stepping down', () => {
  const before = frameOf({ role: 'leader' });
  expect(describeChanges(before, frameOf({}), true)).toContain('CheckQuorum');
  expect(describeChanges(before, frameOf({ term: 2 }), true)).toBe('etcd-1 saw term 2 and stepped down.');
});

test.each([
  [{ term: 3 }, 'already in term 3'],
  [{ term: 2, vote: 'etcd-3' }, 'voted for etcd-3'],
  [{ term: 2 }, 'more up to date'],
])('captions give the reason for a rejected vote: %j', (voter, reason) => {
  const request: Message = { type: 'vote', from: 'etcd-1', to: 'etcd-2', term: 2, id: 1, serial: 1, entryCount: 0 };
  const reply: Message = { ...request, type: 'voteResp', from: 'etcd-2', to: 'etcd-1', serial: 2, reject: true };
  const after = { ...frameOf({}, { ...voter, received: 1 }), messages: [reply] };
  expect(describeDelivery(frameOf({}, voter), after, request)).toContain(reason);
});

test('rewinding uses a recorded frame, or else the trace', () => {
  const history = new RaftHistory();
  for (const time of [5000, 5500]) history.record({ ...frameOf({}), time });
  expect([1000, 5200, 9000].map((time) => history.at(time)?.time)).toEqual([undefined, 5500, undefined]);

  const events = [40, 80].map((time): TraceEvent => {
    const detail = { role: 'leader', term: 1, leader: 'etcd-1', commit: time, applied: time } as const;
    return { gate: 'raft', component: 'etcd-1', time, seq: time, traceId: '', spanId: '', detail };
  });
  const at = (time: number) => frameFromTrace(events, { time, processes: [], cutOff: new Set() }, frameOf({}));
  expect(at(50).members).toMatchObject([{ role: 'leader', commit: 40, lastIndex: 40, timer: undefined }]);
  expect(at(10)).toMatchObject({ members: [], caption: expect.stringContaining('No Raft state') });
});

test.each([1, 2, 3, 5])('%i members fit a small ring without overlapping', (count) => {
  const points = placeMembers(Array<object>(count).fill({}), 230, 190);
  for (const [i, { x, y }] of points.entries()) {
    expect(Math.min(x, y, 230 - x, 190 - y)).toBeGreaterThan(radius);
    for (const other of points.slice(i + 1)) expect(Math.hypot(x - other.x, y - other.y)).toBeGreaterThan(2 * radius);
  }
});
