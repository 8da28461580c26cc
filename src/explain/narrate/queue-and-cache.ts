// Describes a component's work queue and its informer cache, which may lag behind etcd.

import { pluralize } from '../../base/lib/pluralize.ts';
import type { UnplacedEvent } from '../../base/trace/event.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { formatDuration } from '../explanation.ts';
import { objectOf } from './names.ts';

const revisionOf = (event: UnplacedEvent | undefined) => Number(event?.subject?.resourceVersion ?? 0);

/** Describes the work queue of the controller that took this step, if one did. */
export function describeQueue({ gate, detail }: UnplacedEvent): string | undefined {
  if (gate !== 'dequeue' && gate !== 'reconcile') return undefined;
  if (!detail?.controller) return undefined;
  const { key, queued, failures } = detail;

  const others = queued ? pluralize(queued, 'more is waiting', 'more are waiting') : 'no other key is waiting';
  const sentence = `It took the key ${key} from its work queue, where ${others}.`;
  return failures ? `${sentence} Reconciling it has failed ${pluralize(failures, 'time')} in a row.` : sentence;
}

/**
 * Describes how current the informer cache was at this step, if the component has one.
 * @param waiting all pending steps, including undelivered watch events
 */
export function describeCache(
  event: UnplacedEvent,
  log: TraceLog,
  waiting: readonly UnplacedEvent[],
): string | undefined {
  const { component, subject } = event;
  const undelivered = waiting.filter((each) => each.gate === 'watch event' && each.component === component);
  const undeliveredSpans = new Set(undelivered.map(({ spanId }) => spanId));
  const stepSeq = log.span(event.spanId).at(-1)?.seq ?? Number.POSITIVE_INFINITY;
  const received = log
    .events({ gates: ['watch event'], component })
    .filter(({ seq, spanId }) => seq < stepSeq && !undeliveredSpans.has(spanId));
  const last = received.at(-1);
  if (!last) return undefined;

  const age = event.time - last.time;
  const updated = age < 1000 ? 'just now' : `${formatDuration(age)} ago`;
  const sentences = [`It reads from its informer cache, last updated ${updated} (revision ${revisionOf(last)}).`];
  if (undeliveredSpans.size > 0)
    sentences.push(`${pluralize(undeliveredSpans.size, 'watch event is', 'watch events are')} still pending.`);

  const cached = subject?.uid ? received.findLast((each) => each.subject?.uid === subject.uid) : undefined;
  if (cached) {
    const [stored] = log.events({ gates: ['committed'], subject }, /* limit */ 1);
    if (revisionOf(stored) > revisionOf(cached)) {
      sentences.push(
        `Its cache has ${objectOf(subject)} at revision ${revisionOf(cached)}, but etcd has the newer revision ${revisionOf(stored)}.`,
      );
    }
  }
  return sentences.join(' ');
}
