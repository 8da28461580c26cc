// The marks in the history: the user's own writes, and stored faults.

import type { TraceEvent } from '../../base/trace/event.ts';
import { verbOf } from '../../base/trace/fields.ts';
import type { Mark } from '../../base/trace/history.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { describeUserAction } from '../../explain/narrate/names.ts';

/** A fault's mark as releases up to 0.5 stored it, in today's words. */
export function convertMark(mark: Mark): Mark {
  if (mark.kind !== 'fault') return mark;
  const text = mark.text
    .replace(/^(\S+) killed$/, '$1 was killed')
    .replace('was healed', 'had its faults cleared')
    .replace('stands still', 'is frozen')
    .replace(/is (\S+) ms away from everybody/, 'has $1 ms of network latency')
    .replace(/is (\S+) s ahead of time/, 'has a clock skew of $1 s');
  return { ...mark, text };
}

/** Of the commands that set a lesson up. */
export const lessonUserAgent = 'kubectl/lesson';

function sentBy({ subject, spanId }: TraceEvent, log: TraceLog): Mark['sent'] {
  const facts = log.span(spanId).find((each) => each.gate === 'write')?.detail.facts;
  // Admission and allocators write other objects on the way.
  if (!facts || facts.kind !== subject?.kind) return undefined;
  const { session, userAgent, fieldManager } = facts;
  const command = session ?? (userAgent.startsWith('curl/') ? spanId : undefined);
  if (command === undefined || userAgent === lessonUserAgent) return undefined;
  return { command, revision: Number(subject?.resourceVersion), ...(fieldManager && { fieldManager }) };
}

export function markOf(event: TraceEvent, log: TraceLog): Mark {
  const { apiVersion, kind = '', namespace, name = '' } = event.subject ?? {};
  const object = { ...(apiVersion && { apiVersion }), kind, ...(namespace && { namespace }), name };
  const wrote = { verb: String(verbOf(event)), object };
  const sent = sentBy(event, log);
  return { time: event.time, kind: 'you', text: `You ${describeUserAction(event)}`, wrote, ...(sent && { sent }) };
}
