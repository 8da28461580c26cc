// The record of an imported lesson, exam task or scenario, and the rules by which one joins the learner's list.
//
// Invariant: IDs are unique in a list, and so is each pair of source and base ID.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { attempt } from '../../base/lib/errors.ts';
import { fieldsOf } from './fields.ts';
import { baseId, qualifiedId } from './imported-id.ts';

/** File contents by path ("probes/start/web.yaml"). */
export type Texts = Readonly<Record<string, string>>;

export interface ImportedLesson {
  format: 1;
  id: string;
  /** The folder name, file name or shortened URL. A second version of a lesson has "NAME (version 2)". */
  source: string;
  /** The source's URL, or '' for local files. */
  address: string;
  /** Its folder in `texts`: "course/probes/", or "". */
  root: string;
  texts: Texts;
  /** Rises with each lesson that is added. */
  position: number;
}

type List = readonly ImportedLesson[];

const importedId = /^~[\w.-]+(~\w+)?$/;
const titleLine = /^title:(?<title>.*)/m;
const quoted = /^(?<quote>["'])(?<text>.*)\k<quote>$/;
const jsonString = /"(?:[^"\\]|\\.)*"/g;
const percentEscapes = /(%[\da-f]{2})+/gi;
const pictureExtension = /\.(png|jpe?g|gif|webp|svg)$/i;
const ignoredFolder = /(^|\/)(assets|node_modules)\//;
/** An index.json that has one of a scenario's keys, or is blank. */
const scenarioIndex = /\b(details|backend)\b|^\s*$/;

export const isTexts = (value: unknown): value is Texts =>
  fieldsOf(value) === value && Object.values(fieldsOf(value)).every((text) => typeof text === 'string');

/** The well-formed records in a list from a file. */
export function readRecords(offered: unknown): ImportedLesson[] {
  const records: ImportedLesson[] = [];
  const candidates = [offered].flat();
  for (const [position, each] of candidates.entries()) {
    const { id, source, address, root, texts } = fieldsOf(each);
    if (typeof id !== 'string' || !importedId.test(id)) continue;
    if (typeof source !== 'string' || typeof root !== 'string' || !isTexts(texts)) continue;
    records.push({ format: 1, id, source, address: typeof address === 'string' ? address : '', root, texts, position });
  }
  return records;
}

const parseIndex = (root: string, texts: Texts): unknown => attempt(() => JSON.parse(texts[`${root}index.json`] ?? ''));

/** Also works for a lesson that has errors. Empty if the lesson has no title. */
export function titleOf({ root, texts }: ImportedLesson): string {
  const markdown = texts[`${root}lesson.md`] ?? '';
  const lessonTitle = titleLine.exec(markdown)?.groups?.['title'];
  const title = lessonTitle ?? fieldsOf(parseIndex(root, texts))['title'];
  return typeof title === 'string' ? title.trim().replace(quoted, '$<text>') : '';
}

/** Resolves a name against a folder of the import. Empty if it leaves the import. */
export function resolvePath(root: string, name: string): string {
  const segments: string[] = [];
  for (const segment of `${root}${name}`.split(/[/\\]/)) {
    if (segment === '..') {
      if (segments.length === 0) return '';
      segments.pop();
    } else if (segment !== '' && segment !== '.') {
      segments.push(segment);
    }
  }
  return segments.join('/');
}

/**
 * The files in a folder. A scenario also gets those outside it that its index names, and the pictures that these name.
 */
function textsOf(root: string, texts: Texts): Texts {
  const strings = texts[`${root}index.json`]?.match(jsonString) ?? [];
  const named = new Set(strings.map((each) => resolvePath(root, attempt(() => JSON.parse(each).trim()) ?? '')));
  const content = [...named].map((path) => texts[path] ?? '').join('\n');
  const decoded = content.replace(percentEscapes, (escaped) => attempt(() => decodeURIComponent(escaped)) ?? escaped);
  const isShown = (path: string) =>
    pictureExtension.test(path) && decoded.includes(path.slice(path.lastIndexOf('/') + 1));
  return Object.fromEntries(
    Object.entries(texts).filter(([path]) => path.startsWith(root) || named.has(path) || isShown(path)),
  );
}

/** Splits the files of an import into lessons. Folders of the same name are numbered. */
export function splitLessons(texts: Texts, source = '', address = ''): ImportedLesson[] {
  const paths = Object.keys(texts).sort();
  const rootsWith = (name: string) =>
    paths.filter((path) => path === name || path.endsWith(`/${name}`)).map((path) => path.slice(0, -name.length));
  const lessons = rootsWith('lesson.md').sort();
  const scenarios = rootsWith('index.json').filter(
    (root) => !ignoredFolder.test(root) && scenarioIndex.test(texts[`${root}index.json`] ?? ''),
  );
  const ids = new Set<string>();
  // invalid scenarios come last, so that they do not change the numbers of the others
  const roots = new Set([...lessons, ...scenarios.filter((root) => parseIndex(root, texts)), ...scenarios]);
  return [...roots].map((root, position) => {
    const folder = root.split('/').at(-2) || 'lesson';
    const safeName = folder.replace(/[^\w.-]+/g, '-');
    const base = `~${safeName}`;
    let id = base;
    for (let number = 2; ids.has(id); number++) id = `${base}-${number}`;
    ids.add(id);
    return { format: 1, id, source, address, root, texts: textsOf(root, texts), position };
  });
}

const versionSuffix = / \(version \d+\)$/;
const withoutNumber = (source: string) => source.replace(versionSuffix, '');

/** The lessons with this base ID from the source, then from its numbered copies. */
export function versionsOf(list: List, { id, source }: Pick<ImportedLesson, 'id' | 'source'>): ImportedLesson[] {
  const versions = list.filter(
    (each) => baseId(each.id) === baseId(id) && withoutNumber(each.source) === withoutNumber(source),
  );
  const fromSource = versions.filter((each) => each.source === source);
  const fromCopies = versions.filter((each) => each.source !== source);
  return [...fromSource, ...fromCopies];
}

/** Adds a lesson beside any others of its ID and source. */
export function addLesson(list: List, lesson: ImportedLesson): List {
  const taken = versionsOf(list, lesson).map((each) => each.source);
  let { source } = lesson;
  for (let number = 2; taken.includes(source); number++) source = `${withoutNumber(lesson.source)} (version ${number})`;
  let { id } = lesson;
  for (let number = 0; list.some((each) => each.id === id); number++) {
    id = qualifiedId(id, source);
    if (number > 0) id += number;
  }
  const lastPosition = list.at(-1)?.position ?? -1;
  return [...list, { ...lesson, id, source, position: lastPosition + 1 }];
}

/** Adds the versions that the list lacks, and replaces nothing. */
export const mergeLessons = (own: List, offered: List): List =>
  offered.reduce((list, lesson) => {
    const isKnown = versionsOf(list, lesson).some(({ texts }) => deepEqual(texts, lesson.texts));
    return isKnown ? list : addLesson(list, lesson);
  }, own);

/** The lesson that importing `lesson` would update. */
export function previousVersion(list: List, lesson: ImportedLesson): ImportedLesson | undefined {
  const versions = versionsOf(list, lesson);
  return (
    versions.find((each) => titleOf(each) === titleOf(lesson)) ??
    versions.find(({ source }) => source === lesson.source)
  );
}

/** Replaces the files of the previous version, or else adds the lesson. */
export function updateLesson(list: List, lesson: ImportedLesson): List {
  const previous = previousVersion(list, lesson);
  const { address, root, texts } = lesson;
  return previous
    ? list.map((each) => (each === previous ? { ...each, address, root, texts } : each))
    : addLesson(list, lesson);
}
