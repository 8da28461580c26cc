// Runs the evidence sources for an object and adds what they found to its diagnosis.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import type { Cause } from '../causes/cause.ts';
import { causeIn, isPartOf, withFindings } from '../causes/ranking.ts';
import { describeCause, possibleCause } from '../causes/render.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import { type Explanation, formatDuration, joinSentences, type ReportedFailure } from '../explanation.ts';
import { apiEvidence } from './api.ts';
import { connectionEvidence } from './connections.ts';
import { dnsEvidence } from './dns.ts';
import {
  type Collected,
  type EvidenceSource,
  evidenceWindowMs,
  type RecordedFailure,
  type Subject,
} from './evidence.ts';
import { logEvidence } from './logs.ts';
import { portForwardEvidence } from './port-forwards.ts';
import { previewEvidence } from './preview.ts';
import { probeEvidence } from './probes.ts';

const builtIn: readonly EvidenceSource[] = [
  apiEvidence,
  dnsEvidence,
  logEvidence,
  connectionEvidence,
  portForwardEvidence,
  previewEvidence,
  probeEvidence,
];

const maxReported = 6;
/** Records from further in the future are those of the live cluster in a rewound view. */
const clockSkewMs = 30_000;

/** Records and custom resources may have any shape, and one failing source must not fail the whole diagnosis. */
const unreadable = (error: unknown): Collected => ({
  failures: [],
  checked: [],
  facts: [`Some records could not be read (${messageOf(error)}), so this diagnosis may be incomplete.`],
});

/** "3 times, last 5 s ago". Undefined for a single occurrence without a time. */
function describeOccurrences(count: number, time: number | undefined, now: number): string | undefined {
  if (!time) return count > 1 ? `${count} times` : undefined;
  const age = formatDuration(now - time);
  return count > 1 ? `${count} times, last ${age} ago` : `${age} ago`;
}

function describeRecord({ text, time, count = 1 }: RecordedFailure, now: number): string {
  const when = describeOccurrences(count, time, now);
  return when ? `${text.replace(/\.$/, '')} (${when}).` : text;
}

function report(failure: RecordedFailure, now: number, isInHeadline: boolean): ReportedFailure {
  const { source, time, count = 1, about, log } = failure;
  const cause = failure.cause && describeCause(failure.cause);
  const label = cause?.basis === 'inferred' ? possibleCause : undefined;
  const text = joinSentences(describeRecord(failure, now), label, cause?.text);
  return { source, text, time, count, about, log, fix: cause?.fix, isInHeadline };
}

/** The distinct recent failures. Those with an observed cause come first, in the order of their sources. */
function recentFailures(reader: ClusterReader, results: Collected[]): RecordedFailure[] {
  const isRecent = ({ time = reader.now }: RecordedFailure) =>
    elapsedSince(time, reader.instant) < evidenceWindowMs && time < reader.now + clockSkewMs;
  const recent = results.flatMap(({ failures }) => failures).filter(isRecent);
  const withBasis = (basis: Cause['basis'] | undefined) => recent.filter(({ cause }) => cause?.basis === basis);
  const ordered = [...fullestFirst(withBasis('observed')), ...withBasis('inferred'), ...withBasis(undefined)];
  // A record's text is its content, which replicas and sources may repeat. The copy whose cause is known stays.
  return ordered.filter(({ text }, i) => ordered.findIndex((each) => each.text === text) === i);
}

const covers = (other: Cause | undefined, cause: Cause | undefined) =>
  Boolean(cause && other && isPartOf(cause, other));

/** Of two records with one cause, moves the one that says more about it before the other. */
function fullestFirst(failures: RecordedFailure[]): RecordedFailure[] {
  const fuller = ({ cause }: RecordedFailure) =>
    failures.filter((each) => covers(each.cause, cause) && !covers(cause, each.cause));
  return [...new Set(failures.flatMap((failure) => [...fuller(failure), failure]))];
}

/** Drops each cause that the diagnosis or an earlier failure already states. */
function withoutRepeatedCauses(failures: RecordedFailure[], why: Explanation): RecordedFailure[] {
  return failures.map((failure, i) => {
    const { cause, ...bare } = failure;
    const stated = [...(why.findings ?? []), ...failures.slice(0, i).map((earlier) => earlier.cause)];
    return stated.some((each) => covers(each, cause)) ? bare : failure;
  });
}

/** A failed request to a stuck object is an effect of its state, so only its own failures can explain that. */
function mayExplainState({ source, outbound, cause }: RecordedFailure): boolean {
  const isOwn = outbound || (source !== 'connection' && source !== 'proxy');
  return isOwn && cause?.basis === 'observed' && cause.relevance !== 'incidental';
}

/** The first failure is the symptom of an object whose status is fine. Its cause competes in the ranking. */
function withFailures(why: Explanation, recorded: RecordedFailure[], now: number): Explanation {
  const [first] = recorded;
  if (!first) return { ...why, failures: [] };
  const distinct = withoutRepeatedCauses(recorded, why);
  if (why.state !== 'ok') {
    const own = why.state === 'stuck' && !causeIn(why) ? distinct.find(mayExplainState) : undefined;
    const failures = distinct.map((each) => report(each, now, each === own));
    if (!own?.cause) return { ...why, failures };
    const sentence = joinSentences(why.sentence, describeRecord(own, now));
    return withFindings({ ...why, sentence, failures }, { ...own.cause, relevance: 'onPath' });
  }

  const { cause, ...bare } = first;
  const findings = [...(cause ? [cause] : []), ...(why.findings ?? [])];
  // A cause that is not the headline's is listed among the other findings.
  const failures = [
    report(covers(causeIn({ findings }), cause) ? first : bare, now, true),
    ...distinct.slice(1).map((each) => report(each, now, false)),
  ];
  const repeated = recorded.filter((each, i) => each !== distinct[i]);
  // The failure may come from code or configuration that the user has already corrected.
  const correction = why.findings?.find(({ unapplied }) => unapplied);
  return {
    ...why,
    warning: true,
    sentence: joinSentences(why.sentence, describeRecord(first, now)),
    findings,
    observations: [
      ...(why.observations ?? []),
      ...repeated.flatMap((each) => (each.cause ? describeCause(each.cause).evidence : [])),
    ],
    failures,
    fix: correction && describeCause(correction).fix,
    ...(first.about && { about: first.about }),
  };
}

/** @param why undefined for a kind without checks */
export async function withEvidence(
  reader: ClusterReader,
  subject: Subject,
  why: Explanation | undefined,
): Promise<Explanation | undefined> {
  const addons = (await addonDiagnoses(reader, subject.kind)).flatMap(({ evidence }) => evidence ?? []);
  const results = await Promise.all([...addons, ...builtIn].map((source) => source(reader, subject).catch(unreadable)));
  const failures = recentFailures(reader, results).slice(0, maxReported);
  if (!why && failures.length === 0) return undefined;

  const checked = results.flatMap((each) => each.checked);
  if (why) checked.unshift('its spec and status');
  const counts = results.flatMap(({ traffic }) => traffic ?? []);
  const facts = [...(why?.facts ?? []), ...results.flatMap((each) => each.facts ?? [])];
  const collected = {
    ...(facts.length > 0 && { facts }),
    checked: [...new Set(checked)],
    // Sources count the same requests at different layers.
    ...(counts.length > 0 && { traffic: Math.max(...counts) }),
  };
  const base: Explanation = { state: 'ok', sentence: '', ...why, ...collected };
  return withFailures(base, failures, reader.now);
}
