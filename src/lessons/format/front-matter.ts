// Parses the YAML front matter of lesson.md.

import { Document, isAlias, isMap } from 'yaml';
import { listedAddons } from '../../addons/registry.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { lineAt } from '../../base/lib/line-at.ts';
import { type ClusterConfig, limits } from '../../cluster/config/config.ts';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { lessonClusters } from '../runner/own-cluster.ts';
import { LessonError } from './lesson-error.ts';

/** The learning paths that a lesson can belong to. */
const pathNames = ['core', 'lab', 'docker', 'systems', 'ckad', 'cka', 'exam'] as const;
export type PathName = (typeof pathNames)[number];

export interface FrontMatter {
  title: string;
  summary: string;
  minutes: number;
  /** The part of the course, or ''. */
  part: string;
  /** The IDs of prerequisite lessons. */
  after: string[];
  /** What the learner can do afterwards. */
  goals: string[];
  paths: PathName[];
  /** The add-ons that are enabled before it starts. */
  addons?: string[];
  /** Whether the editor shows dry runs, references and live status. The default depends on the part. */
  editorAssistance?: boolean;
  /** Whether kubelets delay SIGTERM until the proxies have synced. Default: true. */
  waitForProxies?: boolean;
  /** The ID of a programming assignment. Its tasks are that assignment's stages, and have no checks. */
  assignment?: string;
  /** The configuration of its cluster. Without one, it gets the course's. */
  cluster?: ClusterConfig;
}

/** A key or a list marker, with the whitespace after it. */
const valuePrefix = /^(?:\w+:|[^\S\n]*-)[^\S\n]+/gm;
/** An unquoted title, summary, part or list item that contains a colon before any comment. */
const proseWithColon = /^(?<key>(?:title|summary|part): +| *- +)(?<value>[^\s"'[{|>&!#](?:(?! #).)*:(?: .*)?)$/gm;

/** Fixes what YAML rejects but has only one meaning: no-break spaces or tabs before a value, and a colon in prose. */
export const repair = (source: string) =>
  source
    .replace(valuePrefix, (prefix) => prefix.replace(/\s/g, ' '))
    .replace(proseWithColon, (_, key: string, value: string) => key + JSON.stringify(value.trim()));

const isImageName = (value: unknown) => typeof value === 'string' && /^\S+$/.test(value);

function isImageMap(value: unknown): boolean {
  if (!isObject(value)) return false;
  const targets = Object.values(value);
  return targets.length <= limits.mappedImages && targets.every(isImageName);
}

const quoteAdvice = 'Put quotes around a value that contains ": " or starts with punctuation';

function parse(source: string): FrontMatter {
  const [document = new Document()] = parseAllDocuments(source);
  const pairs = isMap(document.contents) ? document.contents.items : [];
  const fail = (key: string, problem: string) => {
    const node = pairs.find((pair) => String(pair.key) === key)?.key as { range?: [number] } | undefined;
    return new LessonError('lesson.md', lineAt(source, node?.range?.[0] ?? 0), problem);
  };
  // to YAML, Markdown emphasis is an alias
  const alias = pairs.find(({ value }) => isAlias(value) && !value.resolve(document));
  if (alias) throw fail(String(alias.key), `${alias.key} starts with "*": put it in quotes`);
  const [error] = document.errors;
  if (error) {
    const advice = error.code === 'RESOURCE_EXHAUSTION' ? '' : `. ${quoteAdvice}`;
    const problem = `invalid YAML in the front matter: ${error.message.split('\n')[0]}${advice}`;
    throw new LessonError('lesson.md', lineAt(source, error.pos[0]), problem);
  }

  const values = (document.toJS() ?? {}) as Record<string, unknown>;
  const missing = ['title', 'summary', 'minutes'].filter((key) => values[key] === undefined || values[key] === null);
  if (missing.length > 0) throw new LessonError('lesson.md', 1, `the front matter is missing ${missing.join(', ')}`);
  const string = (key: string): string => {
    const value = values[key] ?? '';
    if (typeof value !== 'string') throw fail(key, `${key} must be a string: put it in quotes`);
    return value;
  };
  const strings = (key: string): string[] => {
    const value = values[key] ?? [];
    if (!Array.isArray(value) || value.some((each) => typeof each !== 'string'))
      throw fail(key, `${key} must be a list of strings, such as ["one", "two"]`);
    return value;
  };
  const { minutes } = values;
  if (typeof minutes !== 'number') throw fail('minutes', 'minutes must be a number');
  const boolean = (key: string): boolean | undefined => {
    const value = values[key] ?? undefined;
    if (value !== undefined && typeof value !== 'boolean') throw fail(key, `${key} must be true or false`);
    return value;
  };
  const editorAssistance = boolean('editorAssistance');
  const waitForProxies = boolean('waitForProxies');
  const paths = strings('paths') as PathName[];
  const unknown = paths.find((path) => !pathNames.includes(path));
  if (unknown !== undefined) throw fail('paths', `unknown path "${unknown}": choose from ${pathNames.join(', ')}`);
  const addons = strings('addons');
  const known = listedAddons.map(({ name }) => name);
  for (const name of addons)
    if (!known.includes(name)) throw fail('addons', `unknown add-on "${name}": choose from ${known.join(', ')}`);
  const images = values['images'] ?? undefined;
  if (images !== undefined && !isImageMap(images))
    throw fail(
      'images',
      `images must map at most ${limits.mappedImages} image names to others, such as {acme/shop: nginx}`,
    );
  const preset = string('cluster') || (images ? 'default' : '');
  const config = new Map(Object.entries(lessonClusters)).get(preset)?.();
  if (preset && !config)
    throw fail('cluster', `unknown cluster "${preset}": choose from ${Object.keys(lessonClusters).join(', ')}`);
  return {
    title: string('title'),
    summary: string('summary'),
    minutes,
    part: string('part'),
    after: strings('after'),
    goals: strings('goals'),
    paths,
    ...(addons.length > 0 && { addons }),
    ...(string('assignment') && { assignment: string('assignment') }),
    ...(editorAssistance !== undefined && { editorAssistance }),
    ...(waitForProxies !== undefined && { waitForProxies }),
    ...(config && { cluster: images ? { ...config, imageMap: images as Record<string, string> } : config }),
  };
}

/** `source` starts at line 1 of the file. Throws a LessonError. */
export function parseFrontMatter(source: string): FrontMatter {
  try {
    return parse(source);
  } catch {
    return parse(repair(source));
  }
}
