import { describe, expect, test } from 'vitest';
import type { UnplacedEvent } from './event.ts';
import { TraceLog } from './log.ts';
import { event as baseEvent } from './testing/event.ts';

const event = (spanId: string, change: Partial<UnplacedEvent> = {}): UnplacedEvent =>
  baseEvent({ component: 'test', spanId, ...change });

const committed = (spanId: string, parentSpanId: string, resourceVersion: string) =>
  event(spanId, { gate: 'committed', parentSpanId, subject: { kind: 'Pod', name: 'p', resourceVersion } });

describe('TraceLog', () => {
  test('why follows spans and revisions back to the beginning', () => {
    const log = new TraceLog();
    log.append([
      event('user', { gate: 'request' }),
      committed('write-1', 'user', '10'),
      event('unrelated'),
      event('loop', { causes: [{ resourceVersion: '10' }] }),
      committed('write-2', 'loop', '11'),
      event('kubelet', { gate: 'sync pod', causes: [{ resourceVersion: '11' }] }),
    ]);
    const last = log.events({ gates: ['sync pod'] })[0]!;
    expect(log.why(last).map((found) => found.spanId)).toEqual(['user', 'write-1', 'loop', 'write-2', 'kubelet']);
    const first = log.events({ gates: ['request'] })[0]!;
    expect(log.consequences(first).map((found) => found.spanId)).toEqual([
      'user',
      'write-1',
      'loop',
      'write-2',
      'kubelet',
    ]);
    expect(log.commitOf('11')?.spanId).toBe('write-2');
  });

  test('effects that arrive before their causes are linked and put after them', () => {
    const log = new TraceLog();
    log.append([event('loop', { component: 'manager', causes: [{ resourceVersion: '10' }] })]);
    log.append([
      event('seen', {
        gate: 'watch event',
        component: 'manager',
        subject: { kind: 'Pod', name: 'p', resourceVersion: '10' },
        causes: [{ resourceVersion: '10' }],
      }),
    ]);
    log.append([committed('write', 'user', '10'), event('user', { gate: 'request' })]);
    const chain = ['user', 'write', 'seen', 'loop'];
    const [loop] = log.events({ component: 'manager', gates: ['reconcile'] });
    const [user] = log.events({ gates: ['request'] });
    expect(log.why(loop!).map((found) => found.spanId)).toEqual(chain);
    expect(log.consequences(user!).map((found) => found.spanId)).toEqual(chain);
  });

  test('a list just after a change is not mistaken for the watch event of that change', () => {
    const log = new TraceLog();
    const causes = [{ resourceVersion: '10' }];
    log.append([
      committed('binding', 'scheduler', '10'),
      event('heard', { gate: 'watch event', subject: { kind: 'Pod', name: 'p', resourceVersion: '10' }, causes }),
      event('listed', { gate: 'watch event', subject: { kind: 'ConfigMap', name: '', resourceVersion: '10' } }),
      event('start', { gate: 'sync pod', causes }),
    ]);
    expect(log.consequences(log.commitOf('10')!).map((found) => found.spanId)).toEqual(['binding', 'heard', 'start']);
  });

  test("finds the effects of a write when a late pause left the writer's clock ahead", () => {
    const log = new TraceLog();
    log.append([{ ...committed('write', 'user', '10'), time: 900 }]);
    log.append([event('kubelet', { gate: 'sync pod', time: 0, causes: [{ resourceVersion: '10' }] })]);
    expect(log.consequences(log.commitOf('10')!).map((found) => found.spanId)).toEqual(['write', 'kubelet']);
  });

  test('finds the request that caused a write, even if it is reported later by a clock that is ahead', () => {
    const log = new TraceLog();
    log.append([committed('write', 'loop', '10')]);
    log.append([event('loop', { time: 900 })]);
    expect(log.why(log.commitOf('10')!).map((found) => found.spanId)).toEqual(['loop', 'write']);
  });

  test('an event that waits at a gate has causes too', () => {
    const log = new TraceLog();
    log.append([committed('write', 'none', '10')]);
    const waiting = event('loop', { causes: [{ resourceVersion: '10' }] });
    expect(log.causesOf(waiting).map((found) => found.spanId)).toEqual(['write']);
    // It is not its own cause.
    log.append([waiting]);
    expect(log.causesOf(waiting).map((found) => found.spanId)).toEqual(['write']);
  });

  test('filters by gate, subject and position, newest first when limited', () => {
    const log = new TraceLog();
    for (let i = 0; i < 10; i++) {
      log.append([event(`s${i}`, { subject: { kind: 'Pod', namespace: 'default', name: i % 2 ? 'odd' : 'even' } })]);
    }
    expect(log.events({ subject: { name: 'odd' } }, 2).map((found) => found.spanId)).toEqual(['s7', 's9']);
    expect(log.events({ afterSeq: 8 }).map((found) => found.seq)).toEqual([9, 10]);
    expect(log.events({ gates: ['write'] })).toEqual([]);
  });

  test('evicts the oldest events and their index entries', () => {
    const log = new TraceLog(100);
    for (let i = 0; i < 1000; i++) log.append([committed(`s${i}`, 'none', String(i))]);
    const retained = log.events();
    expect(retained.length).toBeLessThanOrEqual(125);
    expect(retained[retained.length - 1]?.seq).toBe(1000);
    expect(log.commitOf('0')).toBeUndefined();
    expect(log.span('s0')).toEqual([]);
    expect(log.commitOf('999')?.spanId).toBe('s999');
  });

  test('notifies subscribers once per batch, with sequence numbers', () => {
    const log = new TraceLog();
    const seen: number[][] = [];
    const end = log.subscribe((events) => seen.push(events.map((found) => found.seq)));
    log.append([event('a'), event('b')]);
    log.append([]);
    end();
    log.append([event('c')]);
    expect(seen).toEqual([[1, 2]]);
  });
});
