// The result of a diagnosis (summary, supporting facts and suggested fix), and helpers to format it.

import { editDistance } from '../base/lib/edit-distance.ts';
import { shellQuote } from '../base/lib/shell-quote.ts';
import type { Cause } from './causes/cause.ts';
import type { SpecSource } from './causes/spec-source.ts';
import type { RecordedFailure } from './evidence/evidence.ts';
import type { Observation } from './observation.ts';

export interface ObjectKey {
  /** With its group for a custom resource: "Service.serving.knative.dev". */
  kind: string;
  namespace?: string | undefined;
  name: string;
}

export interface Explanation {
  /** 'ok': no fault. 'waiting': it will progress by itself. 'stuck': it needs intervention. */
  state: 'ok' | 'waiting' | 'stuck';
  /** With 'ok': Kubernetes reports no fault, but a check found a problem. */
  warning?: boolean;
  /** The state or symptom, without a cause or an inference. Empty if a finding says it all. */
  sentence: string;
  /** The candidates for the cause. `conclude` ranks them, and adds the best to the sentence. */
  findings?: readonly Cause[] | undefined;
  /** Replaces "The cause is not known." where that would mislead, as after a fault that has passed. */
  conclusion?: string | undefined;
  /** The causes that checks excluded, as short sentences: "It was not killed for lack of memory." */
  ruledOut?: readonly string[] | undefined;
  /** The evidence to show whether or not a finding refers to it. */
  observations?: readonly Observation[] | undefined;
  /** Further facts, most useful first. */
  facts?: readonly string[];
  /** Advice that belongs to no finding, or that overrides the cause's. */
  fix?: Fix | undefined;
  /** Where the failing pod's spec comes from. `conclude` adds it to the first advice. */
  specSource?: SpecSource | undefined;
  /** The object that the answer is really about, if it is not the one asked for. */
  about?: ObjectKey;
  /** The fault of this Ingress or route is in a Service that it routes to. */
  inBackend?: boolean;
  /** The fault of this Ingress or route can make a client's TLS handshake fail. */
  inTls?: boolean | undefined;
  /** The warning is about a change that is known not to have reached the pods. */
  unapplied?: boolean | undefined;
  /** Recent failures that involve the object. If they are why it has a warning, `sentence` includes the first. */
  failures?: readonly ReportedFailure[];
  /** What was read, as noun phrases. */
  checked?: readonly string[];
  /** Recent connections or requests that involve the object; undefined if they are not recorded. */
  traffic?: number | undefined;
}

/** `text` includes how often and when it happened, and the cause if a rule knows it. */
export type ReportedFailure = Pick<RecordedFailure, 'source' | 'text'> & {
  [Key in 'time' | 'count' | 'about' | 'log']?: RecordedFailure[Key] | undefined;
} & { fix?: Fix | undefined; isInHeadline?: boolean };

export function withFacts<Why extends Pick<Explanation, 'facts'>>(why: Why, ...more: (string | undefined)[]): Why {
  const facts = more.filter((each) => each !== undefined);
  return facts.length > 0 ? { ...why, facts: [...(why.facts ?? []), ...facts] } : why;
}

export interface Fix {
  /** What to do: "Make the selector match the pods' labels." */
  text: string;
  /** A command that applies the fix or leads to it. */
  command?: string;
  /** A process that has to be started again. */
  start?: string;
  /** The change is not in the pod's spec, so the advice need not say where that spec comes from. */
  outsidePod?: boolean;
}

/** A code span as in Markdown, whose delimiter is longer than any run of backticks in the text. */
export function code(text: string): string {
  let delimiter = '`';
  // The fields of a custom resource may have any type.
  while (String(text).includes(delimiter)) delimiter += '`';
  const padding = delimiter.length > 1 ? ' ' : '';
  return `${delimiter}${padding}${text}${padding}${delimiter}`;
}

/** Suggested commands always name the namespace, because the user's current one may have an object of the same name. */
export const namespaceFlag = (namespace = 'default'): string => ` -n ${shellQuote(namespace)}`;

/** "a", "a and b", "a, b and c"; beyond `max` items, only the first `shown`: "a, b and 3 more". */
export function formatList(items: readonly string[], max = 4, shown = max - 1): string {
  if (items.length > max) return `${items.slice(0, shown).join(', ')} and ${items.length - shown} more`;
  if (items.length < 2) return items[0] ?? '';
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/** Formats a duration: "20 s", "5 min", "2 h". */
export function formatDuration(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1000));
  if (seconds < 90) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 90 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
}

/** Lists the checks behind "no problem found". */
export function describeChecks({ checked = [], traffic }: Pick<Explanation, 'checked' | 'traffic'>): string {
  if (checked.length === 0) return '';
  let seen = '';
  if (traffic === 0) seen = ' No traffic from pods was seen in the last 10 minutes, so requests may still fail.';
  else if (traffic) seen = ' Traffic was seen in the last 10 minutes.';
  return `Checked: ${formatList(checked, Infinity)}.${seen}`;
}

export const joinSentences = (...parts: (string | undefined)[]): string =>
  parts
    .map((part) => part?.trim())
    .filter(Boolean)
    .join(' ');

/** Adds a full stop if there is none. */
export const sentence = (text: string): string => (/[.!?]$/.test(text.trim()) ? text.trim() : `${text.trim()}.`);

/**
 * The closest candidate by edit distance, if it is close enough to be a typo. With `sameDigits`, a name with other digits
 * is another version, not a typo.
 */
export function closestMatch(
  word: string,
  candidates: Iterable<string>,
  { sameDigits = false } = {},
): string | undefined {
  const digits = (text: string) => text.replace(/\D/g, '');
  let best: string | undefined;
  const maxDistance = Math.max(1, Math.floor(word.length / 3));
  let least = maxDistance + 1;
  for (const candidate of candidates) {
    if (sameDigits && digits(candidate) !== digits(word)) continue;
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase(), { transpositions: true });
    if (distance < least) {
      best = candidate;
      least = distance;
    }
  }
  return best;
}

/** Like closestMatch, but also finds a name with other separators, or with a prefix or suffix added or missing. */
export function nearName(name: string, candidates: readonly string[]): string | undefined {
  const words = (text: string) => `-${text.toLowerCase().replace(/[_.]/g, '-')}-`;
  const shortest = candidates.toSorted((a, b) => a.length - b.length);
  return (
    candidates.find((each) => words(each) === words(name)) ??
    closestMatch(name, candidates) ??
    shortest.find((each) => words(each).includes(words(name))) ??
    shortest.findLast((each) => words(name).startsWith(words(each)) || words(name).endsWith(words(each)))
  );
}
