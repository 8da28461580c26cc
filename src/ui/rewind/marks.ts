// The user's own writes as marks in the history.

import { describeUserAction } from '../../explain/narrate/names.ts';
import type { TraceEvent } from '../../trace/event.ts';
import { verbOf } from '../../trace/fields.ts';
import type { Mark } from '../../trace/history.ts';
import { describeIntents } from '../../trace/intent-text.ts';
import { fromWill } from '../../trace/legacy-will.ts';

const afterFirstWord = /(?<= ).*/;

/** A fault's mark is its process followed by a phrase, which older releases stored as a `will`. */
export const markLabel = ({ kind, text }: Mark): string =>
  kind === 'fault'
    ? text.replace(afterFirstWord, (will) => `${describeIntents(fromWill({ gate: 'process', will }))}`)
    : text;

export function markOf(event: TraceEvent): Mark {
  const { apiVersion, kind = '', namespace, name = '' } = event.subject ?? {};
  const object = { ...(apiVersion && { apiVersion }), kind, ...(namespace && { namespace }), name };
  const wrote = { verb: String(verbOf(event)), object };
  return { time: event.time, kind: 'you', text: `You ${describeUserAction(event)}`, wrote };
}
