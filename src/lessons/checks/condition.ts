// Parses the `- check:` conditions of docs/teaching/lesson-format.md. A condition is data: it only reads.

import { pathSteps } from '../../tools/kubectl/advice/locate.ts';

/** Stands for the text in the task's answer field. */
export const answerVariable = '$answer';

const operators = ['!=', '<=', '>=', '=', '<', '>', '~'] as const;
type Operator = (typeof operators)[number];

export interface Comparison {
  operator: Operator;
  value: string;
}

export interface FieldTest {
  path: string;
  steps: (string | number)[];
  /** Absent: the field is set. */
  is?: Comparison;
}

export interface ObjectCondition {
  type: 'object';
  /** As kubectl takes it: "Deployment", "deploy", "deployments.apps". */
  kind: string;
  /** Absent: any name. */
  name?: string;
  labels: Record<string, string>;
  namespace: string;
  count: { number: number; orMore: boolean };
  field?: FieldTest;
}

export interface UrlCondition {
  type: 'url';
  url: string;
  service: string;
  port: string;
  namespace: string;
  /** The URL's path, with its query, without the slash before it. */
  path: string;
  is: Comparison;
}

export interface StepCondition {
  type: 'step';
  gate: Gate;
  kind: string;
  /** May end in *. */
  name: string;
  by: string;
  /** Must occur in the event's description. */
  words: string;
}

export interface FileCondition {
  type: 'file';
  node: string;
  path: string;
  negated: boolean;
  is: Comparison | undefined;
}

export interface HomeFileCondition extends Omit<FileCondition, 'type' | 'node'> {
  type: 'home file';
}

interface AnswerCondition {
  type: 'answer';
  is: Comparison;
}

interface ExcludedAnswers {
  type: 'excluded answers';
  /** In lowercase. The answer must contain none of them. */
  values: string[];
}

export type Condition = (
  | ObjectCondition
  | UrlCondition
  | StepCondition
  | FileCondition
  | HomeFileCondition
  | AnswerCondition
  | ExcludedAnswers
) & {
  /** The source text. */
  text: string;
  /** The author's failure message. */
  otherwise: string;
};

/** The types of trace event. */
const gates = [
  'request',
  'committed',
  'raft',
  'watch event',
  'dequeue',
  'reconcile',
  'schedule',
  'bind',
  'sync pod',
  'runtime',
  'container',
  'probe',
  'sync proxy',
  'leader',
  'process',
] as const;
type Gate = (typeof gates)[number];

/** LEFT [OPERATOR VALUE] */
const comparisonSyntax = /^(?<left>(?:\[[^\]]*\]|[^[\s=!<>~])*)\s*(?:(?<operator>!=|<=|>=|=|<|>|~)\s*(?<value>.*))?$/s;
/** http://SERVICE[.NAMESPACE[.svc[.cluster.local]]][:PORT][/PATH] */
const urlSyntax =
  /^http:\/\/(?<service>[a-z0-9-]+)(?:\.(?<namespace>[a-z0-9-]+)(?:\.svc(?:\.cluster\.local)?)?)?(?::(?<port>\d+))?(?:\/(?<path>\S*))?$/;
/** [KIND[/NAME]] [by COMPONENT] [~ WORDS] */
const stepSyntax =
  /^\s*(?:(?<kind>[A-Za-z][\w.-]*)(?:\/(?<name>[\w.*-]+))?)??(?:\s*\bby (?<by>[\w-]+))?(?:\s*~\s*(?<words>.+))?$/;
/** Such as "2+ Pod[app=web] in shop status.phase = Running". Only the kind is required. */
const objectParts = [
  /^(?:(?<amount>no|\d+)(?<plus>\+?)\s+)?/,
  /(?<kind>[A-Za-z][\w.-]*)/,
  /(?:\/(?<name>[a-z0-9][\w.:-]*|\$answer)|\[(?<selector>[^\]]*)\])?/,
  /(?:\s+in\s+(?<namespace>[a-z0-9-]+))?/,
  /(?:\s+(?<rest>.+))?$/,
];
const objectSyntax = new RegExp(objectParts.map(({ source }) => source).join(''), 's');
/** In "no Pod/Web", `objectSyntax` would read "no" as the short name of Node. */
const capitalizedName = /^(?:(?:no|\d+)\+?\s+)?[\w.-]+\/(?<name>[A-Z][\w.:-]*)/;
/** [no] NODE:/PATH [OPERATOR VALUE] */
const fileSyntax = /^(?<no>no\s+)?(?<node>[a-z0-9.-]+):(?<rest>\/[^/].*)$/s;
/** [no] ~/PATH [OPERATOR VALUE] */
const homeFileSyntax = /^(?<no>no\s+)?~\/(?<rest>.+)$/s;

const unquoted = (text: string) => {
  const [, double, single] = /^"(.*)"$|^'(.*)'$/.exec(text) ?? [];
  return double ?? single ?? text;
};

/** Splits "spec.replicas >= 3" at its first operator outside brackets. */
function compare(text: string): { left: string; is?: Comparison } {
  const match = comparisonSyntax.exec(text.trim())?.groups;
  if (!match)
    throw new Error(`"${text}" is not a comparison: write FIELD = VALUE; operators are ${operators.join(' ')}`);
  const { left = '', operator, value = '' } = match;
  if (!operator) return { left };
  if (value === '') throw new Error(`expected a value after ${operator}`);
  return { left, is: { operator: operator as Operator, value: unquoted(value.trim()) } };
}

function readUrl(text: string): UrlCondition {
  const [url = '', ...rest] = text.split(/\s+/);
  const match = urlSyntax.exec(url)?.groups;
  if (!match) throw new Error(`${url} is not a Service URL: write http://SERVICE/ or http://SERVICE.NAMESPACE:PORT/`);
  const { service = '', namespace = 'default', port = '80', path = '' } = match;
  if (!new URL(`http://service/in/${path}`).pathname.startsWith('/in/'))
    throw new Error(`${url} has a path outside its Service`);
  const { left, is } = compare(rest.join(' '));
  if (left) throw new Error(`expected "= STATUS" or "~ TEXT" after the URL, not "${left}"`);
  if (is && is.operator !== '=' && is.operator !== '~') throw new Error('a URL supports only = and ~');
  return { type: 'url', url, service, port, namespace, path, is: is ?? { operator: '=', value: '200' } };
}

function readStep(text: string): StepCondition {
  const longestFirst = gates.toSorted((a, b) => b.length - a.length);
  const gate = longestFirst.find((each) => text === each || text.startsWith(`${each} `));
  if (!gate) throw new Error(`"happened" must be followed by one of: ${gates.join(', ')}`);
  const match = stepSyntax.exec(text.slice(gate.length))?.groups;
  if (!match) throw new Error('expected: happened TYPE [KIND[/NAME]] [by COMPONENT] [~ TEXT]');
  const { kind = '', name = '', by = '', words = '' } = match;
  return { type: 'step', gate, kind, name, by, words: unquoted(words) };
}

function readObject(text: string): ObjectCondition {
  const capitalized = capitalizedName.exec(text)?.groups?.['name'];
  if (capitalized) throw new Error(`"${capitalized}" is not a valid name: names are in lowercase`);
  const match = objectSyntax.exec(text)?.groups;
  if (!match)
    throw new Error('a check begins with KIND/NAME, KIND[LABEL=VALUE], http://SERVICE/, $answer or "happened"');
  const { amount, plus, kind = '', name, selector = '', namespace = 'default', rest } = match;
  const labels: Record<string, string> = {};
  for (const pair of selector.split(',').filter((each) => each.trim())) {
    const [key = '', value] = pair.split('=').map((each) => each.trim());
    if (!key || value === undefined)
      throw new Error(`"${pair.trim()}" is not a label selector: write KIND[LABEL=VALUE]`);
    labels[key] = value;
  }
  const number = amount === 'no' ? 0 : Number(amount ?? 1);
  if (name && number > 1) throw new Error(`there can be only one ${kind}/${name}`);
  const condition: ObjectCondition = {
    type: 'object',
    kind,
    labels,
    namespace,
    count: { number, orMore: amount === undefined || plus === '+' },
  };
  if (name) condition.name = name;
  if (rest) {
    const { left, is } = compare(rest);
    const steps = pathSteps(left);
    if (steps.length === 0) throw new Error(`"${rest}" is not a field path`);
    condition.field = { path: left, steps };
    if (is) condition.field.is = is;
  }
  return condition;
}

function readAnswer(text: string): AnswerCondition | ExcludedAnswers {
  const excluded = /^\$answer\s*!~(.*)$/s.exec(text)?.[1];
  if (excluded !== undefined) {
    const values = excluded.split(',').map((value) => unquoted(value.trim()).toLowerCase());
    if (values.includes('')) throw new Error('expected values after !~, separated by commas');
    return { type: 'excluded answers', values };
  }
  const { left, is } = compare(text);
  if (left !== answerVariable || !is) throw new Error(`expected a comparison such as ${answerVariable} = VALUE`);
  return { type: 'answer', is };
}

function readFile(text: string): FileCondition | undefined {
  const { no, node, rest = '' } = fileSyntax.exec(text)?.groups ?? {};
  if (!node) return undefined;
  const { left, is } = compare(rest);
  return { type: 'file', node, path: left.replace(/\/$/, ''), negated: no !== undefined, is };
}

function readHomeFile(text: string): HomeFileCondition | undefined {
  const { no, rest } = homeFileSyntax.exec(text)?.groups ?? {};
  if (!rest) return undefined;
  const { left, is } = compare(rest);
  return { type: 'home file', path: left, negated: no !== undefined, is };
}

function read(text: string) {
  if (text.startsWith('happened ')) return readStep(text.slice('happened '.length).trim());
  if (text.startsWith(answerVariable)) return readAnswer(text);
  if (/^https?:/.test(text)) return readUrl(text);
  return readHomeFile(text) ?? readFile(text) ?? readObject(text);
}

/** Parses the text after "check:". Throws if it is invalid. */
export function parseCondition(line: string): Condition {
  const separator = line.lastIndexOf(' | ');
  const text = (separator < 0 ? line : line.slice(0, separator)).trim();
  const otherwise = separator < 0 ? '' : line.slice(separator + ' | '.length).trim();
  return { ...read(text), text, otherwise };
}
