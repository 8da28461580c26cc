// Refuses a typed answer that passes only because it mentions the right value: "not the kubelet", "401 or 403".
//
// A task's check decides what is right, so it is run again on parts of the answer. An answer of which no part passes
// alone, such as a line of a log, is one value.

const explanation = /\s(?:because|since|which)\s/i;
/** Whole words only: "not-ready" is a value. */
const negation = /(?<![\w./-])(?:not|no|never|neither|nor|except|without|but|instead|than|\w+n['’]t)(?![\w./:-])|!=/i;
/** In "404 Not Found", it describes the status code and does not deny it. */
const statusText = /(?<=\b\d{3}):? \(?(?:method )?not? [a-z]+/i;
/** In "the pod does not tolerate the taint", it says something about its subject, and does not deny what follows. */
const negatedVerb = /\b(?:(?:do|does|did|can|could)(?: ?not|n?['’]t) (?=tolerate|match)|ha(?:s|ve) no )/i;
const alternative = /\s(?:or|vs\.?|versus|\/|\|\|?)\s|\(or\s/i;
/** A comma before fewer than three digits is a decimal comma. */
const enumeration = /\sand\s|[;&]|(?<!\d),|,(?!\d\d?\b)/i;
const separator = new RegExp([negation, alternative, enumeration].map(({ source }) => source).join('|'), 'i');
/** What follows a comma to say more about the same value: "the kubelet, on node-1". */
const remark = /^(?:on|in|at|of|for|from|with|as|so|i|it|that|please)\b/i;
/** A query or a path with a selector, in which commas and operators are syntax. */
const code = /\w[{[]/;

const partsOf = (text: string, at: RegExp) =>
  text
    .split(at)
    .map((part) => part.trim())
    .filter(Boolean);

const hasDigit = (text: string) => /\d/.test(text);

/** Two values of one kind have the same shape: "a0.0" for v1.33, "/a" for /cart. */
const shapeOf = (word: string) => word.replace(/\p{L}+/gu, 'a').replace(/\d+/g, '0');

/** Words that look like values of one kind. Plain words cannot be told from prose: `$answer !~` rules those out. */
function lookalikes(text: string): string[][] {
  const words = [/[\s()]+/, /[\s()/]+/].flatMap((at) => partsOf(text, at));
  const bare = new Set(words.map((word) => word.replace(/[.,?!]+$/, '')));
  const groups = Map.groupBy(bare, shapeOf);
  return [...groups].flatMap(([shape, group]) => (group.length > 1 && /0|a.*[./]|[./].*a/.test(shape) ? [group] : []));
}

/** For an answer that `passes`: whether it asserts the right value, and no other. */
export async function isSingleAnswer(answer: string, passes: (text: string) => Promise<boolean>): Promise<boolean> {
  if (code.test(answer)) return true;
  const bareStatus = answer.replace(statusText, '');
  if (bareStatus !== answer && (await passes(bareStatus))) return isSingleAnswer(bareStatus, passes);
  const [subject = '', predicate, more] = answer.split(negatedVerb);
  if (predicate && !more && subject.trim() && !(await passes(subject.trim())) && (await passes(predicate)))
    return (await isSingleAnswer(predicate, passes)) && !negation.test(subject);
  /** Undefined if no part is right. */
  async function judge(parts: string[]): Promise<{ right: string; wrong: string[] } | undefined> {
    const verdicts = await Promise.all(parts.map(passes));
    const right = parts.find((_, at) => verdicts[at]);
    return right === undefined ? undefined : { right, wrong: parts.filter((_, at) => !verdicts[at]) };
  }

  const [claim = '', ...reasons] = partsOf(answer, explanation);
  if (reasons.length > 0 && !(await passes(claim))) return !(await judge(reasons));

  const listed = separator.test(claim) ? await judge(partsOf(claim, separator)) : undefined;
  if (listed) {
    const { right, wrong } = listed;
    // "403, Forbidden" is one answer
    const isCandidate = (part: string) => !remark.test(part) && hasDigit(part) === hasDigit(right);
    if (negation.test(claim) || wrong.some((part) => alternative.test(claim) || isCandidate(part))) return false;
  }
  for (const group of lookalikes(claim)) if ((await judge(group))?.wrong.length) return false;
  return true;
}
