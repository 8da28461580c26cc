// An exam task before its values are chosen: a lesson folder whose front matter has `domains` (docs/teaching/exams.md).

import { isMap, visit } from 'yaml';
import { isObject } from '../../base/lib/is-object.ts';
import type { ClusterConfig } from '../../cluster/config/config.ts';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import type { Check, Look } from '../check.ts';
import type { TextLanguage } from '../courses/language.ts';
import { outline } from '../format/format.ts';
import { parseFrontMatter, repair } from '../format/front-matter.ts';
import { LessonError } from '../format/lesson-error.ts';
import { curricula, type ExamName, examNames, isExamName } from './curricula.ts';

/** Values by name: `app`, or `fault.image` for an item that is a map. */
export type Values = Record<string, string>;

export interface TaskTemplate {
  id: string;
  title: string;
  summary: string;
  /** That of the course, if the task is the course's own. */
  language?: TextLanguage | undefined;
  minutes: number;
  domains: Partial<Record<ExamName, string>>;
  /** A lesson ID, or ''. */
  revisit: string;
  reserves: string[];
  /** Instead of the exam's. Such a task reserves the cluster, so it is only practised alone. */
  cluster?: ClusterConfig;
  /** Needs real processes. */
  linux: boolean;
  /** The alternatives of each variable. */
  vary: Record<string, Values[]>;
  /** Contents by path in the folder. */
  files: ReadonlyMap<string, string>;
  checks: Record<string, Check>;
}

const builtIn = ['ns', 'node1', 'node2'];
const maxRange = 65_536;

/** The front matter with scalars as they are written, so that `1.10` and `0644` keep their digits. */
function readFields(yaml: string) {
  let [document] = parseAllDocuments(yaml);
  if (document?.errors.length) document = parseAllDocuments(repair(yaml))[0];
  if (!document || !isMap(document.contents)) return {};
  visit(document, {
    Scalar(_, node) {
      node.value = node.source ?? String(node.value);
    },
  });
  return document.toJS() as Record<string, unknown>;
}

/** Expands a range such as "2..5". Undefined if it is malformed, empty or too long. */
function expandRange(text: string): string[] | undefined {
  const range = /^(?<from>\d+)\.\.(?<to>\d+)$/.exec(text)?.groups;
  if (!range) return undefined;
  const from = Number(range['from']);
  const length = Number(range['to']) - from + 1;
  const isValid = length > 0 && length <= maxRange;
  return isValid ? Array.from({ length }, (_, i) => String(from + i)) : undefined;
}

/** The values that one list item sets. Undefined unless it is a string or a map of strings. */
function valuesOfItem(name: string, item: unknown): Values | undefined {
  if (typeof item === 'string') return { [name]: item };
  if (!isObject(item)) return undefined;
  const values: Values = {};
  for (const [key, text] of Object.entries(item)) {
    if (typeof text !== 'string') return undefined;
    values[`${name}.${key}`] = text;
  }
  return values;
}

/** Undefined if `value` is invalid. */
function alternativesOf(name: string, value: unknown): Values[] | undefined {
  const items = typeof value === 'string' ? expandRange(value) : value;
  if (!Array.isArray(items) || items.length === 0) return undefined;
  const alternatives = items.map((item) => valuesOfItem(name, item));
  return alternatives.every((values) => values !== undefined) ? alternatives : undefined;
}

/** The names that `@{NAME}` can have in a task with this front matter. */
export function variableNames(yaml: string): Set<string> {
  const { vary } = readFields(yaml);
  const values = Object.entries(isObject(vary) ? vary : {}).flatMap(
    ([name, value]) => alternativesOf(name, value) ?? [],
  );
  return new Set([...builtIn, ...values.flatMap(Object.keys)]);
}

export const isExamTask = (files: ReadonlyMap<string, string>): boolean =>
  /^domains:/m.test(outline(files.get('lesson.md') ?? '').yaml);

/** Throws a LessonError. */
export function readTemplate(
  id: string,
  files: ReadonlyMap<string, string>,
  checks: Record<string, Check> = {},
): TaskTemplate {
  const { yaml } = outline(files.get('lesson.md') ?? '');
  const { title, summary, minutes, cluster } = parseFrontMatter(yaml);
  const { domains, revisit = '', reserves = [], linux = 'false', vary = {} } = readFields(yaml);
  const fail = (key: string, problem: string) => {
    const index = yaml.split('\n').findIndex((line) => line.startsWith(`${key}:`));
    return new LessonError('lesson.md', index < 0 ? 1 : index + 1, problem);
  };

  if (cluster && (!cluster.kubeadm || cluster.imageMap))
    throw fail('cluster', "a task runs in its exam's cluster, or in a kubeadm-style one: remove cluster and images");
  if (!isObject(domains) || Object.keys(domains).length === 0)
    throw fail('domains', 'domains must map exams to domains, such as {ckad: deployment, cka: workloads}');
  for (const [exam, domain] of Object.entries(domains)) {
    if (!isExamName(exam)) throw fail('domains', `unknown exam "${exam}": choose from ${examNames.join(', ')}`);
    const known = Object.keys(curricula[exam].domains);
    if (!known.some((each) => each === domain))
      throw fail('domains', `unknown ${exam} domain "${domain}": choose from ${known.join(', ')}`);
  }
  if (cluster && domains['ckad']) throw fail('cluster', 'only a CKA task can choose its cluster');
  if (typeof revisit !== 'string') throw fail('revisit', 'revisit must be the ID of a lesson');
  if (!Array.isArray(reserves) || reserves.some((each) => typeof each !== 'string'))
    throw fail('reserves', 'reserves must be a list of names, such as [node2]');
  if (linux !== 'true' && linux !== 'false') throw fail('linux', 'linux must be true or false');
  if (!isObject(vary)) throw fail('vary', 'vary must map names to lists or ranges');
  const variables = Object.entries(vary).map(([name, value]) => {
    if (builtIn.includes(name)) throw fail('vary', `@{${name}} is built in: choose another name`);
    const alternatives = alternativesOf(name, value);
    if (!alternatives)
      throw fail('vary', `${name} must be a range such as 2..5, a list of values, or a list of maps of values`);
    return [name, alternatives];
  });

  const reserved = reserves.map((name: string) => (curricula.cka.workers[1] === name ? 'node2' : name));
  return {
    id,
    title,
    summary,
    minutes,
    domains,
    revisit,
    reserves: cluster ? ['cluster'] : reserved,
    ...(cluster && { cluster }),
    linux: linux === 'true',
    vary: Object.fromEntries(variables),
    files,
    checks: Object.fromEntries(
      Object.entries(checks).map(([name, check]) => [name, (look: Look) => check({ ...look, templateFiles: files })]),
    ),
  };
}
