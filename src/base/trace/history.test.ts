import { describe, expect, test } from 'vitest';
import type { TraceEvent } from './event.ts';
import { History, historyUntil, span } from './history.ts';

const commit = (time: number, revision: number, kind = 'Pod'): TraceEvent => ({
  seq: revision,
  gate: 'committed',
  component: 'kube-apiserver-1',
  time,
  traceId: '1',
  spanId: String(revision),
  subject: { kind, name: 'a', resourceVersion: String(revision) },
  detail: { user: 'alice', verb: 'update' },
});

describe('history', () => {
  test('finds the newest revision at a time, despite late batches and clock skew', () => {
    const history = new History();
    history.recordCommits([commit(1000, 5), commit(3000, 9)]);
    // another server's batch; its clock is 100 ms behind
    history.recordCommits([commit(1900, 7), commit(2900, 10)]);
    expect([999, 1000, 1950, 2999, 3000, 9999].map((time) => history.at(time)?.revision)).toEqual([
      undefined,
      5,
      7,
      7,
      10,
      10,
    ]);
    expect(history.oldest?.revision).toBe(5);
  });

  test('ignores duplicate marks', () => {
    const history = new History({ marks: [{ time: 1, kind: 'you', text: 'You created Pod web' }] });
    history.mark({ time: 1, kind: 'you', text: 'You created Pod web' });
    history.mark({ time: 2, kind: 'you', text: 'You created Pod web' });
    expect(history.marks.map(({ time }) => time)).toEqual([1, 2]);
  });

  test('steps between visible changes, skipping heartbeats', () => {
    const history = new History();
    history.recordCommits([commit(1, 1), commit(2, 2, 'Lease'), commit(3, 3), commit(4, 4, 'Event')]);
    expect(history.step(3, -1)?.revision).toBe(1);
    expect(history.step(1, 1)?.revision).toBe(3);
    expect(history.step(3, 1)).toBeUndefined();
    expect(history.step(Number.POSITIVE_INFINITY, -1)?.revision).toBe(3);
  });

  test('drops revisions that are over an hour old or compacted', () => {
    const history = new History();
    history.recordCommits([commit(0, 1), commit(1000, 2), commit(2000, 3), commit(3000, 4)]);
    history.mark({ time: 500, kind: 'you', text: 'You created Pod a' });
    history.prune({ date: span + 1000 }, 0);
    expect(history.oldest?.revision).toBe(2);
    expect(history.marks).toEqual([]);
    history.prune({ date: span + 1000 }, 4);
    expect(history.oldest?.revision).toBe(4);
    // A late report of a dropped revision is ignored.
    history.recordCommits([commit(100, 1)]);
    expect(history.oldest?.revision).toBe(4);
  });

  test("a fault's mark shows the fault, although the page observes it a moment later", () => {
    const history = new History();
    history.recordProcessStates({ time: 10, down: [], cut: [] });
    history.recordProcessStates({ time: 103, down: ['etcd-2'], cut: [] });
    history.recordProcessStates({ time: 60_000, down: [], cut: [] });
    expect(history.processStatesAt(history.observedAt(100))?.down).toEqual(['etcd-2']);
    // This fault changed no recorded state.
    expect(history.observedAt(200)).toBe(200);
  });

  test('records process states only when they change', () => {
    const history = new History();
    const healthy = { down: [], cut: [], leader: 'etcd-1', term: 2 };
    history.recordProcessStates({ time: 10, ...healthy });
    history.recordProcessStates({ time: 20, ...healthy });
    history.recordProcessStates({ time: 30, ...healthy, down: ['etcd-1'], leader: 'etcd-2', term: 3 });
    expect(history.toStored().surroundings.length).toBe(2);
    expect(history.processStatesAt(5)).toBeUndefined();
    expect(history.processStatesAt(29)?.leader).toBe('etcd-1');
    expect(history.processStatesAt(31)).toMatchObject({ down: ['etcd-1'], term: 3 });
  });

  test('stores a busy hour compactly, and restores the same revisions on the next visit', () => {
    const history = new History();
    history.recordCommits(Array.from({ length: 100_000 }, (_, i) => commit(i * 36, i + 1)));
    const stored = JSON.parse(JSON.stringify(history.toStored()));
    expect(JSON.stringify(stored).length).toBeLessThan(50_000);
    const later = new History(stored);
    expect(later.newest).toEqual(history.newest);
    const then = later.at(1_800_000)!;
    expect(Math.abs(then.time - 1_800_000)).toBeLessThan(5000);
    expect(history.at(then.time)?.revision).toBe(then.revision);
  });

  test('history truncated at a revision has no later entries', () => {
    const history = new History();
    history.recordCommits([commit(100, 1), commit(200, 2), commit(300, 3)]);
    history.mark({ time: 150, kind: 'you', text: 'then' });
    history.mark({ time: 290, kind: 'you', text: 'later' });
    const until = new History(historyUntil(history.toStored(), { revision: 2, time: 250 }));
    expect(until.newest?.revision).toBe(2);
    expect(until.marks.map(({ text }) => text)).toEqual(['then']);
  });

  test("evicts warnings first and the user's marks last", () => {
    const history = new History();
    history.mark({ time: 0, kind: 'you', text: 'first' });
    for (let time = 1; time <= 500; time++) history.mark({ time, kind: 'warning', text: String(time) });
    expect(history.marks.length).toBe(400);
    expect(history.marks[0]?.text).toBe('first');
    expect(history.marks.at(-1)?.text).toBe('500');
  });
});

test('a bookmark outlasts any number of writes', () => {
  const history = new History();
  history.mark({ time: 0, kind: 'bookmark', text: 'here' });
  for (let time = 1; time <= 500; time++) history.mark({ time, kind: 'you', text: 'You changed ConfigMap a' });
  expect(history.marks).toHaveLength(400);
  expect(history.marks[0]?.text).toBe('here');
});

test('drops the stored index if revisions went back between visits', () => {
  const oldestAfter = (resourceVersion: string) => {
    const history = new History({ moments: [[1000, 500, 1]] });
    history.recordCommits([
      { gate: 'committed', time: 9000, subject: { kind: 'Pod', name: 'web', resourceVersion } } as TraceEvent,
    ]);
    return history.oldest;
  };
  expect(oldestAfter('501')).toMatchObject({ revision: 500, time: 1000 });
  expect(oldestAfter('300')).toMatchObject({ revision: 300, time: 9000 });
});
