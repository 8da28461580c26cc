// Finds likely mistakes in a lesson that still opens, such as a malformed task or a link to a missing file.

import { attempt } from '../../base/lib/errors.ts';
import { lineAt } from '../../base/lib/line-at.ts';
import { parseAllDocuments } from '../../kubernetes/api/serializer/yaml-parser.ts';
import { answerVariable } from '../checks/condition.ts';
import { isExamTask, variableNames } from '../exams/template.ts';
import { outline, parseLesson } from './format.ts';
import { imagePath, isSvg, svgError } from './images.ts';
import { LessonWarning, textWarning } from './lesson-warning.ts';
import { fenceNearMisses } from './near-misses/fences.ts';
import { headingNearMisses } from './near-misses/headings.ts';
import { questionNearMisses } from './near-misses/questions.ts';
import { taskNearMisses } from './near-misses/tasks.ts';
import { variableNearMisses } from './near-misses/variables.ts';
import { frontMatterNearMisses } from './near-misses/yaml.ts';
import { type Reference, referencesOf } from './references.ts';
import type { SourceLine } from './source-lines.ts';

type Files = ReadonlyMap<string, string>;

const linkedImage = /<(?:image|use|img)\s[^>]*?(?:href|src)=["'](?!#|data:)/;
const maxShownHrefLength = 100;
const manifestPath = /^(start|solution)\/.+\.ya?ml$/;

export function yamlErrors(name: string, text: string): LessonWarning[] {
  const [error] = parseAllDocuments(text).flatMap(({ errors }) => errors);
  if (!error) return [];
  const line = text.slice(0, error.pos[0]).split('\n').length;
  return [new LessonWarning(name, line, `invalid YAML: ${error.message.split('\n')[0]}`)];
}

/** `title` is the heading of the step, if the lines are in one. */
function* checkLines(lines: readonly SourceLine[], isExam: boolean, title?: SourceLine): Generator<LessonWarning> {
  for (const { number, heading, isUnclosed } of lines) {
    if (isUnclosed) {
      yield textWarning(
        number,
        'unclosed code block: end it with a matching fence, and indent every line of it equally',
      );
    }
    if (heading?.depth === 2) {
      yield textWarning(
        number,
        'this heading is not a step: start the line with "## " like the others. For a rule, put a blank line before "---"',
      );
    }
  }
  yield* headingNearMisses(lines, title, isExam);
  yield* questionNearMisses(lines, title);
  yield* taskNearMisses(lines, title !== undefined);
  yield* fenceNearMisses(lines);
}

function checkImage({ href, text, line }: Reference, files: Files): LessonWarning | undefined {
  const path = imagePath(href);
  if (!path || !isSvg(path)) {
    return textWarning(
      line,
      `unsupported image ${href.slice(0, maxShownHrefLength)}: use an SVG file in the lesson's folder`,
    );
  }
  const source = files.get(path);
  if (source === undefined) return textWarning(line, `the image ${path} is missing, or too large to import`);
  const error = svgError(path, source);
  if (error) return new LessonWarning(error.file, error.line, error.problem);
  const external = linkedImage.exec(source);
  if (external) {
    const at = lineAt(source, external.index);
    return new LessonWarning(path, at, 'linked images are not loaded: embed them in the SVG');
  }
  if (text || source.includes('<title')) return undefined;
  return textWarning(line, `the image has no description: write ![Description](${href})`);
}

/** A link that opens a file in the editor. Captures the file's path. */
export const editorLink = /^([\p{L}\p{M}\w ./-]+\.(?:ya?ml|json|conf|sh|py|js|ts|txt)|(?:[\w-]+\/)*Dockerfile)(?:#|$)/u;

function checkLink({ href, line }: Reference, files: Files): LessonWarning | undefined {
  const [, name] = editorLink.exec(attempt(() => decodeURI(href)) ?? href) ?? [];
  if (!name || files.has(`files/${name}`)) return undefined;
  return textWarning(line, `the linked file ${name} is not in files/`);
}

/** The warnings about lesson.md and the files that it refers to. */
function* checkText(files: Files): Generator<LessonWarning> {
  const source = files.get('lesson.md') ?? '';
  const { yaml, intro, sections } = outline(source);
  const isExam = isExamTask(files);
  const tasks = parseLesson(source).steps.flatMap((step) => step.tasks);

  yield* frontMatterNearMisses(yaml);
  yield* checkLines(intro, isExam);
  for (const { lines, first } of sections) yield* checkLines(lines, isExam, first);
  if (isExam) {
    const allLines = [...intro, ...sections.flatMap(({ lines }) => lines)];
    yield* variableNearMisses(allLines, variableNames(yaml));
  }
  for (const reference of referencesOf(source)) {
    const warning = reference.type === 'image' ? checkImage(reference, files) : checkLink(reference, files);
    if (warning) yield warning;
  }
  for (const { id, line, answerLabel, conditions } of tasks) {
    const usesAnswer = conditions.some(({ text }) => text.includes(answerVariable));
    if (!usesAnswer || answerLabel) continue;
    const problem = `${id} uses ${answerVariable} but has no answer field: add "- answer: LABEL" below it`;
    yield textWarning(line, problem);
  }
}

/** `files` maps paths in the lesson's folder to contents. Its lesson.md must be valid. */
export function warningsOf(files: Files): LessonWarning[] {
  const inText = [...checkText(files)].sort((a, b) => a.line - b.line);
  const manifests = [...files].filter(([name]) => manifestPath.test(name));
  const inManifests = manifests.flatMap(([name, text]) => yamlErrors(name, text));
  return [...inManifests, ...inText];
}
