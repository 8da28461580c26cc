// Turns causes into words. It runs once, at the edge: rules pass each other only data.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import { code, type Explanation, type Fix, joinSentences } from '../explanation.ts';
import { type Cause, chainOf, wordsOf } from './cause.ts';
import { commandOf } from './edit.ts';
import { causeIn, ranked } from './ranking.ts';
import { withSpecSource } from './spec-source.ts';

/** A cause with its words. `evidence` is that of its whole chain, and `edit` that of the cause whose advice it has. */
export interface Statement extends Cause {
  text: string;
  fix?: Fix | undefined;
}

function describeStep(cause: Cause): Pick<Statement, 'text' | 'fix'> {
  const { subject, edit, isAdviceWithheld, isOfDeletedPod } = cause;
  const words = wordsOf(cause);
  const text = subject ? `${splitKind(subject.kind).kind} ${code(subject.name)}: ${words.text}` : words.text;
  const advice = typeof words.advice === 'string' ? { text: words.advice } : words.advice;
  if (!advice || isAdviceWithheld) return { text };
  const command = advice.command ?? (edit && commandOf(edit));
  const recovery = isOfDeletedPod ? undefined : words.recovery;
  return { text, fix: { ...advice, text: joinSentences(advice.text, recovery), ...(command && { command }) } };
}

export function describeCause(cause: Cause): Statement {
  const chain = chainOf(cause);
  const steps = chain.map(describeStep);
  // An inference that continues an observed cause must not read as observed too.
  const unconfirmed = cause.basis === 'observed' ? chain.findIndex(({ basis }) => basis === 'inferred') : -1;
  return {
    ...cause,
    text: joinSentences(...steps.flatMap(({ text }, index) => (index === unconfirmed ? [possibleCause, text] : text))),
    fix: steps.findLast(({ fix }) => fix)?.fix,
    edit: chain.findLast(({ edit, isAdviceWithheld }, i) => steps[i]?.fix || (edit && !isAdviceWithheld))?.edit,
    evidence: chain.flatMap(({ evidence }) => evidence),
  };
}

const unknownCause = 'The cause is not known.';

/** Introduces the sentences of `ruledOut`, each of which states what is in order. */
export const ruledOutLabel = 'Checks that passed:';

/** Introduces an inference, wherever one is shown. */
export const possibleCause = 'Possible cause, not confirmed:';

/** For a failed command. Its output may well state the cause. */
export const onlyOutput = 'No check knows more than its output.';

type Unconcluded = Pick<Explanation, 'sentence' | 'findings' | 'fix' | 'failures' | 'conclusion' | 'specSource'> & {
  state: string;
};

/** An object can fail although its status is fine. */
export function hasFailed({ state, failures = [] }: Unconcluded): boolean {
  return state === 'stuck' || state === 'failed' || (state === 'ok' && failures.length > 0);
}

/** An explanation whose `sentence` is the whole headline, and whose `findings` are ranked and have their words. */
export type Concluded<Why> = Omit<Why, 'findings'> & {
  findings: readonly Statement[];
  /** The finding that the headline states. */
  cause?: Statement | undefined;
};

/** Writes the headline. */
export function conclude<Why extends Unconcluded>(why: Why): Concluded<Why> {
  const causes = ranked(why.findings);
  // Without a failure there is no failing path, so any observed defect is the news.
  const isHealthy = why.state === 'ok' && !hasFailed(why);
  const best = isHealthy ? causes.find(({ basis }) => basis === 'observed') : causeIn(why);
  // Only the first advice says where to make the change, so that a list of findings does not repeat it.
  const isSourceInFix = why.fix !== undefined || why.specSource?.type === 'failedJob';
  const findings = causes
    .map(describeCause)
    .map((each, index) =>
      index > 0 || isSourceInFix ? each : { ...each, fix: withSpecSource(each.fix, why.specSource) },
    );
  const cause = best && findings[causes.indexOf(best)];
  const conclusion = cause?.text ?? (hasFailed(why) ? (why.conclusion ?? unknownCause) : undefined);
  const fix = isSourceInFix ? withSpecSource(why.fix ?? cause?.fix, why.specSource) : cause?.fix;
  return { ...why, sentence: joinSentences(why.sentence, conclusion), fix, specSource: undefined, findings, cause };
}

/** The findings that the headline does not state, each with its label and advice. Observed ones come first. */
export function otherFindings({ findings, cause }: Concluded<unknown>): string[] {
  const label = ({ basis }: Statement) => (basis === 'inferred' ? possibleCause : 'Also observed:');
  const others = findings.filter((each) => each !== cause);
  const withBasis = (wanted: Cause['basis']) => others.filter(({ basis }) => basis === wanted);
  const listed = [...withBasis('observed'), ...withBasis('inferred')];
  return listed.map((each) => joinSentences(label(each), each.text, each.fix?.text));
}
