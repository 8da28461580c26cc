// A user's program may record any JSON as its observation.

import { expect, test } from 'vitest';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import { TraceLog } from '../../base/trace/log.ts';
import { toOtlp } from '../../base/trace/otlp.ts';
import { event } from '../../base/trace/testing/event.ts';
import { narrate } from '../../explain/narrate/narrate.ts';
import { describeObserved } from '../../explain/narrate/observations.ts';
import { describeQueue } from '../../explain/narrate/queue-and-cache.ts';
import { scenesOf } from '../../explain/narrate/scenes.ts';
import { wholeTrace } from '../../explain/sequence/selection.ts';
import { buildSequence } from '../../explain/sequence/sequence.ts';
import { TraceIndex } from '../../explain/sequence/trace-index.ts';
import { compileCondition } from '../state/trace/expression.ts';
import { activityOf } from '../views/objects/activity.ts';
import { attemptsOf } from '../views/scheduling/attempts.ts';
import { recordOf, weightOf } from './describe.ts';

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
