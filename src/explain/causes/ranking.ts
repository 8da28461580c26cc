// The one ranking of causes, which decides the headline of a diagnosis. An inference is never the headline.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { Explanation, ObjectKey } from '../explanation.ts';
import type { Observation } from '../observation.ts';
import { type Cause, type CauseFields, causedBy, chainOf, hasAdvice } from './cause.ts';

type Findings = Pick<Explanation, 'findings'>;

/** Lower is better. Causes of equal rank keep their order. */
function rankOf({ basis, relevance, resolved, transient }: Cause): number {
  if (relevance === 'incidental') return basis === 'observed' ? 5 : 6;
  if (basis === 'inferred') return 4;
  if (resolved || transient) return 3;
  if (relevance === 'decisive') return 0;
  return relevance === 'onPath' ? 2 : 1;
}

/** What two observers of one defect may say differently. */
const circumstances = new Set<string>([
  'basis',
  'evidence',
  'since',
  'relevance',
  'resolved',
  'transient',
  'edit',
  'because',
  'subject',
  'isAdviceWithheld',
  'isOfDeletedPod',
  'obstacle',
  'inTls',
  'unapplied',
] satisfies (keyof CauseFields)[]);

function identityOf(cause: Cause): unknown {
  const { object, field, instance } = cause;
  if (object || field || instance) return [object?.kind, object?.namespace, object?.name, field, instance];
  return Object.fromEntries(
    Object.entries(cause).filter(([key, value]) => value !== undefined && !circumstances.has(key)),
  );
}

export const isSameCause = (a: Cause, b: Cause): boolean =>
  a.type === b.type && deepEqual(identityOf(a), identityOf(b));

/** Whether `cause` says nothing beyond `other`. */
export const isPartOf = (cause: Cause, other: Cause): boolean =>
  chainOf(cause).every((step) => chainOf(other).some((each) => isSameCause(each, step)));

/** The distinct causes, best first. */
export function ranked<T extends Cause>(causes: readonly T[] = []): T[] {
  const sorted = causes.toSorted((a, b) => rankOf(a) - rankOf(b));
  return sorted.filter((cause, index) => !sorted.slice(0, index).some((better) => isPartOf(cause, better)));
}

/** The best observed defect on the failing path. */
export function causeIn({ findings }: Findings): Cause | undefined {
  const [best] = ranked(findings);
  return best?.basis === 'observed' && best.relevance !== 'incidental' ? best : undefined;
}

/** A failure that is explained afterwards. Times are cluster ms. */
interface EarlierFailure {
  time: number;
  createdAt(object: ObjectKey): number | undefined;
  /** It has been made to happen again, and the records of that stand for its own. */
  isReproduced?: boolean | undefined;
}

/** How long after a failure a log or an Event may still record it. */
const recordingDelayMs = 3000;

function firstRecorded(observation: Observation): number | undefined {
  if (observation.type === 'log') return observation.lines[0]?.time;
  // A repeated Event has the time of its last occurrence.
  if (observation.type === 'event') return (observation.count ?? 1) > 1 ? undefined : observation.time;
  return observation.type === 'change' ? observation.time : undefined;
}

/** The part of a chain that can have caused an earlier failure. Undefined if the cause itself is later than that. */
export function causeAt(cause: Cause, failure: EarlierFailure): Cause | undefined {
  const { time, createdAt, isReproduced } = failure;
  const { since = time, object, subject, evidence, because, resolved } = cause;
  if (resolved) return cause;
  const isNew = (key: ObjectKey | undefined) => key !== undefined && (createdAt(key) ?? time) > time;
  const isLater = (each: Observation) =>
    isNew(each.object) || (!isReproduced && (firstRecorded(each) ?? time) > time + recordingDelayMs);
  if (since > time || isNew(object) || isNew(subject)) return undefined;
  if (evidence.length > 0 && evidence.every(isLater)) return undefined;
  return because ? { ...cause, because: causeAt(because, failure) } : cause;
}

export function withFindings<Why extends Findings>(why: Why, ...more: (Cause | undefined)[]): Why {
  return { ...why, findings: [...(why.findings ?? []), ...more.filter((each) => each !== undefined)] };
}

/** Continues the observed cause with a deeper one. Without a cause, it adds that one. */
export function extendCause(why: Explanation, deeper: Cause): Explanation {
  const cause = causeIn(why);
  // The deeper cause's advice is about another place.
  const base = hasAdvice(deeper) ? { ...why, fix: undefined, specSource: undefined } : why;
  if (!cause) return withFindings(base, deeper);
  return { ...base, findings: why.findings?.map((each) => (each === cause ? causedBy(cause, deeper) : each)) };
}

/** For an object that is stuck on a cause which needs no separate symptom. */
export const stuckOn = (cause: Cause): Explanation => ({
  state: 'stuck',
  sentence: '',
  findings: [cause],
  inTls: cause.inTls,
});
