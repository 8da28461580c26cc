// Parses a scenario's index.json, and finds the files that it refers to.

import { messageOf } from '../../base/lib/errors.ts';
import { compileGlob } from '../../base/lib/glob.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { lineAt } from '../../base/lib/line-at.ts';
import { resolvePath } from '../../cluster/learner/imported-lesson.ts';
import { LessonError } from '../format/lesson-error.ts';

const limits = { steps: 200, assets: 200, pattern: 200 };

/** File names are relative to the scenario's folder, or empty. */
export interface Page {
  title: string;
  files: Record<'text' | 'background' | 'foreground' | 'verify' | 'hint' | 'answer', string>;
}

export interface IndexFile {
  title: string;
  description: string;
  minutes: number;
  imageId: string;
  /** The introduction, the steps and the final page. */
  pages: Page[];
  assets: { host: string; file: string; target: string; chmod: string }[];
  /** It asks for an IDE, dashboards or named terminals. */
  hasLayout: boolean;
}

type Fields = Record<string, unknown>;

const invalid = (problem: string, line = 1) => new LessonError('index.json', line, problem);

function object(value: unknown, path: string): Fields {
  const fields = value ?? {};
  if (!isObject(fields)) throw invalid(`${path} must be an object`);
  return fields;
}

function list(value: unknown, path: string, limit: number): unknown[] {
  const items = value ?? [];
  if (!Array.isArray(items)) throw invalid(`${path} must be a list`);
  if (items.length > limit) throw invalid(`${path} has more than ${limit} entries`);
  return items;
}

function string(value: unknown, path: string): string {
  if (typeof (value ?? '') === 'object') throw invalid(`${path} must be a string`);
  return String(value ?? '').trim();
}

function readPage(value: unknown, path: string, title: string): Page {
  const fields = object(value, path);
  const field = (name: string) => string(fields[name], `${path}.${name}`);
  return {
    title: field('title') || title,
    files: {
      text: field('text'),
      // courseData and code are Katacoda's earlier names
      background: field('background') || field('courseData'),
      foreground: field('foreground') || field('code'),
      verify: field('verify'),
      hint: field('hint'),
      answer: field('answer'),
    },
  };
}

function readAssets(value: unknown): IndexFile['assets'] {
  const hosts = Array.isArray(value) ? { host01: value } : object(value, 'details.assets');
  const assets = Object.entries(hosts).flatMap(([host, entries]) =>
    list(entries, `details.assets.${host}`, limits.assets).map((entry, i) => {
      const path = `details.assets.${host}[${i}]`;
      const field = (name: string) => string(object(entry, path)[name], `${path}.${name}`);
      if (field('file').length > limits.pattern) throw invalid(`${path}.file is too long`);
      return { host, file: field('file'), target: field('target'), chmod: field('chmod') };
    }),
  );
  // The limit also applies to all hosts together.
  list(assets, 'details.assets', limits.assets);
  return assets;
}

function parseJson(source: string): unknown {
  try {
    return JSON.parse(source);
  } catch (error) {
    const position = Number(/position (\d+)/.exec(messageOf(error))?.[1] ?? 0);
    const line = lineAt(source, position);
    const problem = messageOf(error).replace(/\s+/g, ' ');
    throw invalid(`invalid JSON: ${problem}`, line);
  }
}

/** Such as "20 minutes", "10-15 min" or "1.5h". A range counts as its lower bound. */
const durationSyntax = /(?<amount>\d{1,3}(?:\.\d)?)(?:-\d+)? ?(?<hours>h)?/i;
const scenarioKey = /\b(details|backend)\b/;
const layoutSetting = /ide"|editor|iframe|dashboards|terminals/;

function parseMinutes(time: string): number {
  const { amount = '0', hours } = durationSyntax.exec(time)?.groups ?? {};
  return Math.round(hours ? Number(amount) * 60 : Number(amount));
}

const hasFiles = ({ files }: Page) => Object.values(files).some((name) => name !== '');

/** Undefined for an index.json that is not a scenario's. Throws a LessonError. */
export function parseIndex(source: string): IndexFile | undefined {
  if (source.trim() && !scenarioKey.test(source)) return undefined;
  const index = object(parseJson(source), 'the file');
  const details = object(index['details'], 'details');
  const steps = list(details['steps'], 'details.steps', limits.steps);
  const intro = readPage(details['intro'], 'details.intro', 'Introduction');
  const pages = steps.map((step, i) => readPage(step, `details.steps[${i}]`, `Step ${i + 1}`));
  const finish = readPage(details['finish'], 'details.finish', 'Finish');
  if (hasFiles(intro)) pages.unshift(intro);
  if (hasFiles(finish)) pages.push(finish);

  const minutes = parseMinutes(string(index['time'], 'time'));
  return {
    title: string(index['title'], 'title'),
    description: string(index['description'], 'description'),
    minutes,
    imageId: string(object(index['backend'], 'backend')['imageid'], 'backend.imageid'),
    pages: pages.length > 0 ? pages : [readPage({}, '', 'Playground')],
    assets: readAssets(details['assets']),
    hasLayout: layoutSetting.test(JSON.stringify([index['interface'], index['environment']])),
  };
}

/** The files in assets/ that match a pattern or are in a folder that does, relative to assets/. */
export function matchAssets(root: string, pattern: string, paths: readonly string[]): string[] {
  const folder = `${root}assets/`;
  const escaped = resolvePath('', pattern).replace(/[[\\]/g, '\\$&');
  const includesFolderContents = true;
  const matches = compileGlob(escaped, 'docker', includesFolderContents);
  const names = paths.filter((path) => path.startsWith(folder)).map((path) => path.slice(folder.length));
  return names.filter(matches);
}

export const indexFiles = (paths: readonly string[]): string[] =>
  paths.filter((path) => /(^|\/)index\.json$/.test(path) && !/(^|\/)(assets|node_modules)\//.test(path)).sort();

export const rootOf = (indexPath: string): string => indexPath.slice(0, -'index.json'.length);

/** Those of `paths` that a scenario uses, with its index. An invalid index is reported when the scenario is read. */
export function scenarioFiles(indexPath: string, source: string, paths: readonly string[]): string[] {
  const root = rootOf(indexPath);
  try {
    const index = parseIndex(source);
    if (!index) return [];
    const used = new Set([
      indexPath,
      ...index.pages.flatMap(({ files }) => Object.values(files).map((name) => resolvePath(root, name))),
      ...index.assets.flatMap(({ file }) => matchAssets(root, file, paths).map((name) => `${root}assets/${name}`)),
    ]);
    return paths.filter((path) => used.has(path));
  } catch {
    return [indexPath];
  }
}
