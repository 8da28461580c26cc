// Parses course.yaml, as described in docs/teaching/course-reference.md.
// references.ts then checks its IDs against the lessons and tasks.

import { isMap } from 'yaml';
import { parseReportUrl, reportUrlProblem } from '../../base/lib/report-url.ts';
import { ownIdPrefix } from '../../cluster/browser/site.ts';
import { type ExamName, examNames } from '../exams/curricula.ts';
import type { LessonError } from '../format/lesson-error.ts';
import type { LessonWarning } from '../format/lesson-warning.ts';
import { currentId } from '../progress/former-ids.ts';
import { lessonClusters } from '../runner/own-cluster.ts';
import { type ImageEntry, type ImageMapEntry, readImageMap, readImages } from './images.ts';
import { assignmentsTitle, parseLanguage, type TextLanguage } from './language.ts';
import { isOwnId, type KeptIds, ownId } from './own-id.ts';
import { type PathEntry, readPath } from './paths.ts';
import { type Field, YamlReader } from './yaml-reader.ts';

export const courseFormat = 1;

interface NameEntry<Name = string> {
  name: Name;
  line: number;
}

/** A lesson or an exam task. Only the course's own have a `path`. */
export interface CourseEntry extends Partial<PathEntry> {
  id: string;
  line: number;
}

type ClusterName = keyof typeof lessonClusters;

export interface Course {
  id: string;
  title: string;
  description: string;
  /** Of the titles, the description, and the course's own lessons and exam tasks. */
  language?: TextLanguage | undefined;
  reportUrl: string | undefined;
  /** Includes the section that `assignments` stands for. */
  sections: { title: string; line: number; lessons: CourseEntry[] }[];
  exams: NameEntry<ExamName>[];
  /** Undefined for all bundled tasks. */
  examTasks: CourseEntry[] | undefined;
  /** The original IDs that renamed lessons keep, by the ID that their new folder names would give them. */
  keptIds: KeptIds;
  files: PathEntry | undefined;
  charts: PathEntry[];
  cluster: ClusterName | undefined;
  /** Files and folders with the objects that a sandbox starts with. */
  manifests: PathEntry[];
  images: ImageEntry[];
  imageMap: ImageMapEntry[];
  /** A name includes any version: "humanize==4.9.0". */
  packages: Record<'python' | 'npm' | 'apt', NameEntry[]>;
}

const keys = [
  'format',
  'id',
  'title',
  'description',
  'language',
  'reportUrl',
  'sections',
  'assignments',
  'exams',
  'examTasks',
  'renamed',
  'files',
  'charts',
  'cluster',
  'manifests',
  'images',
  'imageMap',
  'packages',
] as const;

/** `drydock init` of 0.7 wrote it into every course. */
const ignoredKeys = ['strictAsOf'];

const leadingDotOrAnySlash = /^\.|[/\\]/;
const optionalAssignmentPrefix = /^(assignment-)?/;
const validCourseId = /^[a-z0-9-]{1,63}$/;
const positiveInteger = /^[1-9]\d*$/;

/** The renamed folders, with the IDs of their former names. */
type Renamed = readonly (PathEntry & { id: string })[];

function readEntry(
  yaml: YamlReader,
  field: Field,
  idOf: (name: string) => string,
  renamed: Renamed,
): CourseEntry | undefined {
  const name = yaml.required(field);
  if (!name) return undefined;
  if (isOwnId(name)) return yaml.fail(field, `name the folder of ${name} instead of its ID: write ./FOLDER`);
  const isPath = leadingDotOrAnySlash.test(name);
  if (!isPath) return { id: idOf(name), line: field.line };
  const folder = readPath(yaml, field);
  return folder && { ...folder, id: renamed.find(({ path }) => path === folder.path)?.id ?? ownId(folder.path) };
}

function readRenamed(yaml: YamlReader, field: Field): Renamed {
  const folders = yaml.pairs(field, '{old-name: ./new-name}').flatMap((pair) => {
    const folder = readPath(yaml, { ...pair, name: `the new name of ${pair.name}` });
    if (!folder) return [];
    const id = ownId(isOwnId(pair.name) ? pair.name.slice(ownIdPrefix.length) : pair.name);
    if (id === ownIdPrefix) yaml.fail(pair, `the former name of ./${folder.path} is missing`);
    return { ...folder, id };
  });
  return yaml.unique(folders, ({ path }) => `former name of ./${path} (keep the one that was published first)`);
}

function describeEntry(kind: string, renamed: Renamed) {
  const origin = ` (the ID comes from the folder's name${renamed.length > 0 ? ', or from renamed' : ''})`;
  return ({ id, path }: CourseEntry) => `${kind} "${id}"${path ? origin : ''}`;
}

function readSections(yaml: YamlReader, field: Field, assignmentsField: Field, renamed: Renamed): Course['sections'] {
  const example = '{title: Week 1, lessons: [first-deployment]}';
  const sections = yaml.list(field, `[${example}]`, (section) => {
    if (!isMap(section.node)) return yaml.fail(section, `a section must be a map, such as ${example}`);
    const { title, lessons } = yaml.fields(section, ['title', 'lessons'], example);
    return {
      title: yaml.required(title) ?? '',
      line: section.line,
      lessons: yaml.list(lessons, '[first-deployment, ./my-lesson]', (item) =>
        readEntry(yaml, item, currentId, renamed),
      ),
    };
  });
  yaml.unique(
    sections.filter(({ title }) => title),
    ({ title }) => `section "${title}"`,
  );
  const assignments = yaml.list(assignmentsField, '[replicaset]', (item) =>
    readEntry(yaml, item, (name) => name.replace(optionalAssignmentPrefix, 'assignment-'), renamed),
  );
  const existing = sections.find(({ title }) => title === assignmentsTitle);
  if (existing) existing.lessons.push(...assignments);
  else if (assignments.length > 0)
    sections.push({ title: assignmentsTitle, line: assignmentsField.line, lessons: assignments });
  const entries = sections.flatMap(({ lessons }) => lessons);
  const unique = new Set(yaml.unique(entries, describeEntry('lesson', renamed)));
  return sections.map((section) => ({ ...section, lessons: section.lessons.filter((each) => unique.has(each)) }));
}

function readReportUrl(yaml: YamlReader, field: Field): string | undefined {
  // A key without a value has no node.
  if (!isMap(yaml.root.node) || !yaml.root.node.has(field.name)) return undefined;
  const text = field.node ? yaml.string(field) : '';
  if (text === undefined) return undefined;
  return parseReportUrl(text)?.href ?? yaml.fail(field, reportUrlProblem(field.name, text));
}

function readLanguage(yaml: YamlReader, field: Field): TextLanguage | undefined {
  const tag = yaml.string(field);
  if (tag === undefined) return undefined;
  const problem = `language must be the BCP 47 tag of a language, such as de, pt-BR or zh-Hant, not "${tag}"`;
  return parseLanguage(tag) ?? yaml.fail(field, problem);
}

function readNames<Name extends string>(
  yaml: YamlReader,
  field: Field,
  example: string,
  read: (item: Field) => Name | undefined,
): NameEntry<Name>[] {
  const entries = yaml.list(field, example, (item) => {
    const name = read(item);
    return name === undefined ? undefined : { name, line: item.line };
  });
  return yaml.unique(entries, ({ name }) => `"${name}" in ${field.name}`);
}

function checkRenamedAreListed(yaml: YamlReader, renamed: Renamed, entries: readonly CourseEntry[]): void {
  for (const folder of renamed) {
    if (entries.some(({ path }) => path === folder.path)) continue;
    yaml.fail(folder, `./${folder.path} is not among the lessons or exam tasks: write "FORMER-NAME: ./PRESENT-PATH"`);
  }
}

function originalLessonIds(renamed: Renamed, lessons: readonly CourseEntry[]): KeptIds {
  const originalIds: KeptIds = {};
  for (const folder of renamed) {
    const idOfNewName = ownId(folder.path);
    const lessonsWithName = lessons.filter(({ path }) => path !== undefined && ownId(path) === idOfNewName);
    const isLesson = lessonsWithName.some(({ path }) => path === folder.path);
    // A name that two folders share belongs to the one that was not renamed.
    if (isLesson && lessonsWithName.length === 1) originalIds[idOfNewName] = folder.id;
  }
  return originalIds;
}

function readCourse(yaml: YamlReader, fields: Record<(typeof keys)[number], Field>): Course {
  const id = yaml.string(fields.id) ?? 'course';
  if (!validCourseId.test(id)) yaml.fail(fields.id, 'id must be 1 to 63 lowercase letters, digits and "-"');
  const renamed = readRenamed(yaml, fields.renamed);
  const tasks = yaml.list(fields.examTasks, '[add-probes, ./my-task]', (item) =>
    readEntry(yaml, item, (name) => name, renamed),
  );
  const sections = readSections(yaml, fields.sections, fields.assignments, renamed);
  const lessons = sections.flatMap((section) => section.lessons);
  checkRenamedAreListed(yaml, renamed, [...lessons, ...tasks]);
  const charts = yaml.list(fields.charts, '[./charts/shop]', (item) => readPath(yaml, item));
  const { python, npm, apt } = yaml.fields(fields.packages, ['python', 'npm', 'apt'], '{python: [humanize==4.9.0]}');
  const clusters = Object.keys(lessonClusters) as ClusterName[];
  const cluster = fields.cluster.node ? yaml.choice(fields.cluster, 'cluster', clusters) : undefined;
  const manifests = yaml.list(fields.manifests, '[./cluster/storage.yaml]', (item) => readPath(yaml, item));
  if (manifests.length > 0 && cluster && lessonClusters[cluster]().kubeadm?.bare)
    yaml.fail(fields.manifests, `manifests cannot be applied to the cluster ${cluster}, which has no API server`);
  return {
    id,
    title: yaml.required(fields.title) ?? '',
    description: yaml.string(fields.description) ?? '',
    language: readLanguage(yaml, fields.language),
    reportUrl: readReportUrl(yaml, fields.reportUrl),
    sections,
    exams: readNames(yaml, fields.exams, '[ckad]', (item) => yaml.choice(item, 'exam', examNames)),
    examTasks: fields.examTasks.node ? yaml.unique(tasks, describeEntry('exam task', renamed)) : undefined,
    keptIds: originalLessonIds(renamed, lessons),
    files: fields.files.node ? readPath(yaml, fields.files) : undefined,
    charts: yaml.unique(charts, ({ path }) => `chart ./${path}`),
    cluster,
    manifests: yaml.unique(manifests, ({ path }) => `./${path} in manifests`),
    images: readImages(yaml, fields.images),
    imageMap: readImageMap(yaml, fields.imageMap),
    packages: {
      python: readNames(yaml, python, '[humanize==4.9.0]', (item) => yaml.required(item)),
      npm: readNames(yaml, npm, '[dayjs@1.11.10]', (item) => yaml.required(item)),
      apt: readNames(yaml, apt, '[git]', (item) => yaml.required(item)),
    },
  };
}

/**
 * Errors are in the order of their lines. Despite them, `course` has the valid entries, so that those can be checked
 * too. It is missing if the text is not a YAML map, or has a newer format.
 */
export function parseCourse(text: string): { course?: Course; errors: LessonError[]; warnings?: LessonWarning[] } {
  const yaml = new YamlReader(text);
  const { errors, warnings, root } = yaml;
  if (errors.length > 0) return { errors };
  const fields = yaml.fields(root, keys, '"title: Cloud Computing"', ignoredKeys);
  if (root.node && !isMap(root.node)) return { errors };
  const format = yaml.string(fields.format) ?? String(courseFormat);
  if (!positiveInteger.test(format)) yaml.fail(fields.format, `format must be ${courseFormat}`);
  else if (Number(format) > courseFormat) {
    yaml.fail(
      fields.format,
      `format ${format} needs a newer release of Drydock: this one reads format ${courseFormat}`,
    );
    // Report only this error: a newer format may have keys that this release does not know.
    return { errors: errors.slice(-1) };
  }
  return { course: readCourse(yaml, fields), errors: errors.sort((a, b) => a.line - b.line), warnings };
}

/** The lessons of all sections, in order. */
export const lessonsOf = ({ sections }: Course): CourseEntry[] => sections.flatMap(({ lessons }) => lessons);
