// Release 0.5 recorded sentences (`will`) in the trace, which breakpoints, lessons, scripts and exports still match.
//
// released-trace.jsonl has a row for each type of intent and its variants: the sentence that 5e35a364 recorded, how it
// displayed that if differently, and the intents of the same step. 117 rows were recorded by running that release. The
// others, such as process faults, follow its source.

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../src/cluster/cluster.ts';
import type { ReceivedRecord } from '../../src/env/trace.ts';
import { narrate } from '../../src/explain/narrate/narrate.ts';
import { describeObserved } from '../../src/explain/narrate/observations.ts';
import { describeQueue } from '../../src/explain/narrate/queue-and-cache.ts';
import { scenesOf } from '../../src/explain/narrate/scenes.ts';
import { wholeTrace } from '../../src/explain/sequence/selection.ts';
import { buildSequence } from '../../src/explain/sequence/sequence.ts';
import { TraceIndex } from '../../src/explain/sequence/trace-index.ts';
import { isKill, lookAt } from '../../src/lessons/check.ts';
import { Conductor } from '../../src/trace/conductor.ts';
import type { UnplacedEvent } from '../../src/trace/event.ts';
import { describeIntents } from '../../src/trace/intent-text.ts';
import { exposeWills, fromWill, willOf } from '../../src/trace/legacy-will.ts';
import { TraceLog } from '../../src/trace/log.ts';
import { toOtlp } from '../../src/trace/otlp.ts';
import { event } from '../../src/trace/testing/event.ts';
import { compileCondition } from '../../src/ui/state/trace/expression.ts';
import { recordOf, weightOf } from '../../src/ui/timeline/describe.ts';
import { activityOf } from '../../src/ui/views/objects/activity.ts';
import { attemptsOf, isSchedulingEvent } from '../../src/ui/views/scheduling/attempts.ts';

const rows = readFileSync(new URL('released-trace.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as ReceivedRecord & { will: string; shown?: string });

describe.each(rows)('$gate: $will', ({ will, shown = will, intents, ...rest }) => {
  const today = event({ ...rest, intents });

  test('still matches breakpoints, lesson conditions and exports', () => {
    expect(compileCondition(`will == ${JSON.stringify(will)}`)(today)).toBe(true);
    expect([willOf(today), describeIntents(today)]).toContain(shown);
    const [span] = toOtlp([{ ...today, seq: 1 }]).resourceSpans[0]!.scopeSpans[0]!.spans;
    expect(span!.events[0]!.attributes).toContainEqual({ key: 'will', value: { stringValue: will } });
  });

  test('is read from a tab of that release', () => {
    const read = fromWill({ ...rest, will });
    expect(willOf(read)).toBe(will);
    expect(describeIntents(read)).toBe(describeIntents(today));
  });
});

test('scripts read `will` from past and later events, which stay those of the log, and at breakpoints', () => {
  const [trace, conductor] = [new TraceLog(), new Conductor()];
  const step = () => event({ intents: [{ type: 'failProvisioning' }] });
  const will = 'say that it cannot be served';
  trace.append([step()]);
  const [first] = trace.events();
  exposeWills({ trace, conductor });
  trace.append([step()]);
  conductor.stopAt((waiting) => 'will' in waiting && waiting.will === will);
  conductor.arrived('manager', 1, step());
  expect(trace.events()).toMatchObject([{ will }, { will }]);
  expect(trace.events()[0]).toBe(first);
  expect(conductor.state.waiting).toMatchObject([{ event: { will } }]);
});

test("a lesson's checks read `will`, and pass it to isKill", () => {
  const trace = new TraceLog();
  trace.append([event({ gate: 'process', intents: [{ type: 'killed' }] })]);
  const events = lookAt({ trace } as Cluster).trace.events();
  expect(events.map(({ gate, will }) => [will, isKill({ gate, will })])).toEqual([['was killed', true]]);
});

test("a user's text is recorded and matched as it is", () => {
  const text = 'let go of $& {name}, create 2 Pods';
  const step = event({ intents: [{ type: 'text', text }] });
  expect([willOf(step), describeIntents(step)]).toEqual([text, text]);
});

describe('readers of the trace', () => {
  /** Passes records through the narration, the timeline, the views and the export. */
  function readAll(records: UnplacedEvent[]): void {
    const log = new TraceLog();
    // Each record occurs twice, so that it is also described as part of a group.
    log.append(records.flatMap((record) => [record, record]));
    const events = log.events();
    for (const each of events) {
      for (const read of [narrate, describeObserved, describeQueue, recordOf, weightOf]) read(each);
      activityOf({ events: [each], source: 'selected', includes: () => true }, log);
    }
    scenesOf(events, log);
    buildSequence(new TraceIndex(events), wholeTrace, { detail: 'all' });
    attemptsOf(events, log);
    toOtlp(events);
  }

  test.each([undefined, {}])('accept records whose `saw` and `detail` are %j', (payload) => {
    const records = [...rows, { gate: 'watch event' } as const].map((row, i) =>
      Object.assign(event(row), { spanId: `span-${i}`, saw: payload, detail: payload }),
    );
    expect(() => readAll(records)).not.toThrow();
  });

  test('describe a scheduling cycle of an early release, which has only rejections', () => {
    const cycle = event({
      gate: 'schedule',
      subject: { kind: 'Pod', name: 'web' },
      intents: [{ type: 'unschedulable' }],
      detail: { rejected: [{ node: 'node-1', plugin: 'NodeResourcesFit', reasons: ['Insufficient cpu'] }] },
    });
    expect(narrate(cycle)).toBe('No node fits Pod web, so it stays Pending: insufficient CPU.');
    expect(isSchedulingEvent(cycle)).toBe(false);
  });

  test.each([
    { saw: null, text: '' },
    { saw: 0, text: 'It observed: 0.' },
    { saw: 'two pods', text: 'It observed: two pods.' },
    { saw: [1, null], text: 'It observed: [1,null].' },
    { saw: { used: null }, text: 'Recorded usage: nothing.' },
  ])("accept $saw as the observation of a user's program", ({ saw, text }) => {
    const record = event({ saw, intents: [{ type: 'text', text: 'wait' }] });
    expect(describeObserved(record)).toBe(text);
    expect(compileCondition('saw.replicas > 2')(record)).toBe(false);
    expect(() => readAll([record])).not.toThrow();
  });
});
