// Evaluates conditions (condition.ts) against the cluster. A failure message states what was found.

import { messageOf } from '../../base/lib/errors.ts';
import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import { userOf } from '../../base/trace/fields.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { awaitsInit } from '../../cluster/availability.ts';
import { connectNode } from '../../cluster/node-client.ts';
import { visitorHeader } from '../../kubernetes/api/endpoints/visitor.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import type { Check, Look, Verdict } from '../check.ts';
import {
  answerVariable,
  type Comparison,
  type Condition,
  type FieldTest,
  type FileCondition,
  type HomeFileCondition,
  type ObjectCondition,
  type StepCondition,
  type UrlCondition,
} from './condition.ts';
import { valueAt } from './field-path.ts';
import { evidenceFor, type ListedObject, listKind } from './served-kinds.ts';
import { isSingleAnswer } from './single-answer.ts';
import { type LessonContents, Vocabulary } from './vocabulary.ts';

const maxListedNames = 3;
const maxExcerptLength = 120;
const noAnswerField = 'The task has no answer field: add "- answer: LABEL" below it.';
const notSingleAnswer = 'Enter one answer, without alternatives or negations.';

const asText = (value: unknown): string => (typeof value === 'object' ? JSON.stringify(value) : String(value));

function holds(value: unknown, is: Comparison | undefined): boolean {
  if (is?.operator === '!=') return value === undefined || asText(value) !== is.value;
  if (value === undefined || value === null) return false;
  if (!is) return value !== false && value !== '';
  const text = asText(value);
  switch (is.operator) {
    case '=':
      return text === is.value;
    case '~':
      return text.includes(is.value);
    case '<':
      return Number(text) < Number(is.value);
    case '<=':
      return Number(text) <= Number(is.value);
    case '>':
      return Number(text) > Number(is.value);
    case '>=':
      return Number(text) >= Number(is.value);
  }
}

/** "not 3", "which is not more than 3" and so on: what a value lacks. */
const describeMismatch = ({ operator, value }: Comparison): string =>
  ({
    '=': `not ${value}`,
    '!=': 'and should not have it',
    '~': `without "${value}"`,
    '<': `not less than ${value}`,
    '<=': `more than ${value}`,
    '>': `not more than ${value}`,
    '>=': `less than ${value}`,
  })[operator];

function describeField(object: ListedObject, what: string, { path, steps, is }: FieldTest): string {
  const value = valueAt(object, steps);
  if (value === undefined || value === null || !is) return `${what} has no ${path} yet.`;
  return `${what} has ${path} ${asText(value)}, ${describeMismatch(is)}.`;
}

function describeOthers(objects: ListedObject[]): string {
  if (objects.length === 0) return '';
  const names = objects.slice(0, maxListedNames).map(({ metadata }) => metadata.name);
  const more = objects.length > maxListedNames ? ' and more' : '';
  return ` Found: ${names.join(', ')}${more}.`;
}

const describeTest = ({ path, is }: FieldTest) => (is ? `${path} ${is.operator} ${is.value}` : path);

async function checkObjects(context: Look, condition: ObjectCondition): Promise<Verdict> {
  const { kind, name, labels, namespace, count, field } = condition;
  const listed = await listKind(context, kind, namespace);
  if (!listed) return count.number === 0 || `The server does not have a resource type ${kind}.`;
  const { resource, kindName, items } = listed;
  const all = items.filter((each) => !each.metadata.deletionTimestamp);
  const where = resource.namespaced ? ` in the namespace ${namespace}` : '';
  const named = all.filter(
    ({ metadata }) =>
      (name === undefined || metadata.name === name) &&
      Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value),
  );
  const matching = field ? named.filter((each) => holds(valueAt(each, field.steps), field.is)) : named;
  const hasExpectedCount = count.orMore ? matching.length >= count.number : matching.length === count.number;
  if (hasExpectedCount) return true;

  const [first] = matching.length > 0 ? matching : named;
  const what = `${kindName} ${first?.metadata.name}`;
  if (count.number === 0 && first) return field ? `${what} still has this ${field.path}.` : `${what} still exists.`;
  if (count.number === 1 && named.length <= 1 && field && first) return describeField(first, what, field);
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const labelled = pairs.length > 0 ? ` with ${pairs.join(', ')}` : '';
  if (named.length === 0) {
    const selection = name ? ` named ${name}` : labelled;
    return `There is no ${kindName}${selection}${where}.${describeOthers(all)}`;
  }
  const test = field ? ` and ${describeTest(field)}` : '';
  const expected = count.orMore ? `${count.number} or more` : count.number;
  return `Found ${matching.length} ${resource.name}${labelled}${test}${where}; expected ${expected}.`;
}

async function checkUrl({ fetch }: Look, condition: UrlCondition): Promise<Verdict> {
  const { url, service, port, namespace, path, is } = condition;
  const target = apiPath`/api/v1/namespaces/${namespace}/services/${service}`;
  const response = await fetch(`${target}:${port}/proxy/${path}`, { headers: { [visitorHeader]: '' } });
  const text = await response.text();
  if (is.operator === '=') {
    return String(response.status) === is.value || `${url} returns ${response.status}, not ${is.value}.`;
  }
  if (!response.ok) return `${url} returns ${response.status}.`;
  return text.includes(is.value) || `The response of ${url} does not contain "${is.value}".`;
}

async function checkFile({ cluster }: Look, { node, path, negated, is }: FileCondition): Promise<Verdict> {
  const { files } = connectNode(cluster, node);
  if (!(await files.stat(path))) return negated || `There is no ${path} on ${node}.`;
  if (!is) return !negated || `${path} still exists on ${node}.`;
  const text = new TextDecoder().decode(await files.read(path)).trim();
  const isAsExpected = holds(text, is) !== negated;
  return isAsExpected || `${path} on ${node} does not have the expected content.`;
}

async function checkHomeFile(context: Look, { path, negated, is }: HomeFileCondition): Promise<Verdict> {
  const text = (await context.file(path))?.trim();
  if (text === undefined) return negated || `There is no file ~/${path}.`;
  if (!is) return !negated || `~/${path} still exists.`;
  if (holds(text, is) !== negated) return true;

  const excerpt = text.length > maxExcerptLength ? `${text.slice(0, maxExcerptLength)}…` : text;
  const found = text ? `contains "${excerpt}"` : 'is empty';
  const mismatch = negated ? '' : `, ${describeMismatch(is)}`;
  return `~/${path} ${found}${mismatch}.`;
}

function checkStep(
  { trace, began }: Look,
  { gate, kind, name, by, words, text }: StepCondition & { text: string },
): Verdict {
  const matchesName = (actual: string | undefined) =>
    name.endsWith('*') ? actual?.startsWith(name.slice(0, -1)) : actual === name;
  const happened = trace.events({ gates: [gate], afterSeq: began }).some((event) => {
    const { subject, component } = event;
    const kinds = subject ? [subject.kind, qualifiedKind(subject)] : [];
    if (kind && !kinds.some((each) => each.toLowerCase() === kind.toLowerCase())) return false;
    if (name && !matchesName(subject?.name)) return false;
    if (by) {
      const matchesActor = by === 'you' ? userOf(event) === 'kubernetes-admin' : component.startsWith(by);
      if (!matchesActor) return false;
    }
    return (describeIntents(event) ?? '').toLowerCase().includes(words.toLowerCase());
  });
  return happened || `This has not happened yet: ${text.replace(/^happened /, '')}.`;
}

function evaluate(context: Look, condition: Condition): Verdict | Promise<Verdict> {
  switch (condition.type) {
    case 'object':
      return checkObjects(context, condition);
    case 'url':
      return checkUrl(context, condition);
    case 'file':
      return checkFile(context, condition);
    case 'home file':
      return checkHomeFile(context, condition);
    case 'step':
      return checkStep(context, condition);
    case 'excluded answers':
      if (context.answer === undefined) return noAnswerField;
      return !condition.values.some((value) => context.answer?.toLowerCase().includes(value)) || 'Incorrect.';
    case 'answer': {
      const { operator, value } = condition.is;
      if (context.answer === undefined) return noAnswerField;
      return holds(context.answer.toLowerCase(), { operator, value: value.toLowerCase() }) || 'Incorrect.';
    }
  }
}

async function check(context: Look, condition: Condition): Promise<Verdict> {
  const { answer } = context;
  const usesAnswer = answer !== undefined && condition.text.includes(answerVariable);
  // Substituted after parsing, so an answer is only ever a value. It cannot change the URL that is requested.
  const bind = (key: string, value: unknown) => (value === answerVariable && key !== 'path' ? answer : value);
  const bound: Condition = usesAnswer ? JSON.parse(JSON.stringify(condition), bind) : condition;
  const verdict = await evaluate(context, bound);
  if (verdict === true) return true;
  if (condition.otherwise) return condition.otherwise;
  // The default message would reveal the correct value.
  return usesAnswer ? `"${answer}" is not correct.` : verdict;
}

/** A mistake in a condition. No action of the learner makes it pass, and the author's message does not hide it. */
class InvalidCondition extends Error {}

/** Combines the checks of checks.ts with the conditions in lesson.md. If a task has both, both must pass. */
export function checksOf(lesson: LessonContents, written: Record<string, Check> = {}): Record<string, Check> {
  const checks = { ...written };
  let vocabulary: Vocabulary | undefined;
  for (const { id, conditions, answerLabel } of lesson.steps.flatMap(({ tasks }) => tasks)) {
    const own = Object.hasOwn(written, id) ? written[id] : undefined;
    if (conditions.length === 0 && !own) continue;
    const judge: Check = async (context) => {
      for (const condition of conditions) {
        const verdict = await check(context, condition);
        if (verdict !== true) return verdict;
      }
      return own ? own(context) : true;
    };
    checks[id] = async (context) => {
      for (const condition of conditions) {
        vocabulary ??= new Vocabulary(lesson);
        const problem = vocabulary.problemOf(condition, await evidenceFor(context, condition));
        if (problem) throw new InvalidCondition(`This task's check has an error: ${problem}`);
      }
      // Until an answer is submitted, the task stays open without a hint.
      if (answerLabel !== undefined && !context.answer) return '';
      const verdict = await judge(context);
      if (verdict !== true || !context.answer) return verdict;
      const passes = async (answer: string) => (await judge({ ...context, answer }).catch(() => '')) === true;
      return (await isSingleAnswer(context.answer, passes)) || notSingleAnswer;
    };
  }
  return checks;
}

/** Runs checks with the submitted answers, by task. A check that throws has failed. `onInvalid` gets those with a mistake. */
export async function runChecks(
  checks: Record<string, Check>,
  context: Look,
  answers: Readonly<Record<string, string>> = {},
  onInvalid?: (task: string) => void,
): Promise<Record<string, Verdict>> {
  const run = async (check: Check, answer: string | undefined) => check(answer ? { ...context, answer } : context);
  const explain = (id: string, error: unknown) => {
    if (error instanceof InvalidCondition) onInvalid?.(id);
    const lacksServer = error instanceof TypeError && awaitsInit(context.cluster.processes());
    return lacksServer ? 'There is no API server yet.' : messageOf(error);
  };
  const verdicts = Object.entries(checks).map(async ([id, check]) => [
    id,
    await run(check, answers[id]).catch((error) => explain(id, error)),
  ]);
  return Object.fromEntries(await Promise.all(verdicts));
}
