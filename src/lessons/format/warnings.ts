// Finds likely mistakes in a lesson that still opens, such as a malformed task or a link to a missing file.

import { parseAllDocuments } from '../../api/serializer/yaml-parser.ts';
import { isExamTask, variableNames } from '../exams/template.ts';
import { answerVariable } from './condition.ts';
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

export function yamlErrors(name: string, text: string): LessonWarning[] {
  const [error] = parseAllDocuments(text).flatMap(({ errors }) => errors);
  if (!error) return [];
  const line = text.slice(0, error.pos[0]).split('\n').length;
  return [new LessonWarning('invalid-yaml', name, line, `invalid YAML: ${error.message.split('\n')[0]}`)];
}

/** `title` is the heading of the step, if the lines are in one. */
function* checkLines(lines: readonly SourceLine[], isExam: boolean, title?: SourceLine): Generator<LessonWarning> {
  for (const { number, heading, isUnclosed } of lines) {
    if (isUnclosed)
      yield textWarning(
        'unclosed-fence',
        number,
        'unclosed code block: end it with a matching fence, and indent every line of it equally',
      );
    if (heading?.depth === 2)
      yield textWarning(
        'heading-is-no-step',
        number,
        'this heading is not a step: start the line with "## " like the others. For a rule, put a blank line before "---"',
      );
  }
  yield* headingNearMisses(lines, title, isExam);
  yield* questionNearMisses(lines, title);
  yield* taskNearMisses(lines, title !== undefined);
  yield* fenceNearMisses(lines);
}

function checkImage({ href, text, line }: Reference, files: Files): LessonWarning | undefined {
  const path = imagePath(href);
  if (!path || !isSvg(path))
    return textWarning(
      'unsupported-image-file',
      line,
      `unsupported image ${href.slice(0, 100)}: use an SVG file in the lesson's folder`,
    );
  const source = files.get(path);
  if (source === undefined)
    return textWarning('missing-image-file', line, `the image ${path} is missing, or too large to import`);
  const error = svgError(path, source);
  if (error) return new LessonWarning('invalid-svg', error.file, error.line, error.problem);
  const external = /<(?:image|use|img)\s[^>]*?(?:href|src)=["'](?!#|data:)/.exec(source);
  if (external) {
    const at = source.slice(0, external.index).split('\n').length;
    return new LessonWarning('linked-image-in-svg', path, at, 'linked images are not loaded: embed them in the SVG');
  }
  if (text || source.includes('<title')) return undefined;
  return textWarning('image-without-description', line, `the image has no description: write ![Description](${href})`);
}

export const editorLink = /^([\w./-]+\.(?:ya?ml|json|conf|sh|py|js|ts|txt)|(?:[\w-]+\/)*Dockerfile)(?:#|$)/;

function checkLink({ href, line }: Reference, files: Files): LessonWarning | undefined {
  const [, name] = editorLink.exec(href) ?? [];
  return name && !files.has(`files/${name}`)
    ? textWarning('missing-linked-file', line, `the linked file ${name} is not in files/`)
    : undefined;
}

/** `files` maps paths in the lesson's folder to contents. Its lesson.md must be valid. */
export function warningsOf(files: Files): LessonWarning[] {
  const source = files.get('lesson.md') ?? '';
  const { yaml, intro, sections } = outline(source);
  const isExam = isExamTask(files);
  const withoutField = parseLesson(source)
    .steps.flatMap(({ tasks }) => tasks)
    .filter(
      ({ answerLabel, conditions }) => !answerLabel && conditions.some(({ text }) => text.includes(answerVariable)),
    );
  const inText = [
    ...frontMatterNearMisses(yaml),
    ...checkLines(intro, isExam),
    ...sections.flatMap(({ lines, first }) => [...checkLines(lines, isExam, first)]),
    ...(isExam ? variableNearMisses([...intro, ...sections.flatMap(({ lines }) => lines)], variableNames(yaml)) : []),
    ...referencesOf(source).flatMap((each) => (each.type === 'image' ? checkImage : checkLink)(each, files) ?? []),
    ...withoutField.map(({ id, line }) =>
      textWarning(
        'missing-answer-field',
        line,
        `${id} uses ${answerVariable} but has no answer field: add "- answer: LABEL" below it`,
      ),
    ),
  ];
  return [
    ...[...files].flatMap(([name, text]) => (/^(start|solution)\/.+\.ya?ml$/.test(name) ? yamlErrors(name, text) : [])),
    ...inText.sort((a, b) => a.line - b.line),
  ];
}
