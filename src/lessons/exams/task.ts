// One variation of an exam task: its template with the values filled in, parsed as a lesson.

import { pick, type Random, seededRandom } from '../../base/env/random.ts';
import { crc32 } from '../../base/lib/encoding/checksum.ts';
import { plainLines } from '../../base/lib/encoding/text.ts';
import type { Check } from '../check.ts';
import { checksOf } from '../checks/evaluate.ts';
import { parseActions } from '../format/actions.ts';
import { readFolder } from '../format/folder.ts';
import type { Lesson } from '../format/format.ts';
import { LessonError } from '../format/lesson-error.ts';
import { curricula, type ExamName } from './curricula.ts';
import type { TaskTemplate, Values } from './template.ts';

export interface ExamTask {
  template: TaskTemplate;
  namespace: string;
  values: Values;
  /** Contents by path in the folder. */
  files: ReadonlyMap<string, string>;
  lesson: Lesson;
  /** What the candidate sees, in Markdown. */
  text: string;
  /** The text below "### Solution". */
  explanation: string;
  criteria: { id: string; title: string; points: number; check: Check }[];
}

/** Each choice has its own sequence, so that changing one task or variable leaves the others as they were. */
export const randomFor = (...topic: string[]): Random =>
  seededRandom(crc32(new TextEncoder().encode(topic.join('\n'))));

export function chooseValues({ id, vary }: TaskTemplate, seed: string): Values {
  const values: Values = {};
  for (const [name, alternatives] of Object.entries(vary)) {
    Object.assign(values, pick(randomFor(seed, id, name), alternatives));
  }
  return values;
}

const variable = /@\{([\w.-]+)\}/g;
const maxNesting = 3;
const maxAlternatives = 20;
const frontMatter = /^\s*---.*?\n---/s;

/** A value may refer to other values. */
function substitute(file: string, text: string, values: Values): string {
  // Within a value, `offset` is the position in `text` of the outermost reference, where an error is reported.
  const replace = (source: string, offset?: number, depth = 0): string =>
    source.replace(variable, (written, name: string, at: number) => {
      const value = Object.hasOwn(values, name) ? values[name] : undefined;
      if (value !== undefined && depth < maxNesting) return replace(value, offset ?? at, depth + 1);
      const problem = value === undefined ? 'is not defined: add it to vary' : 'is nested too deeply';
      const line = text.slice(0, offset ?? at).split('\n').length;
      throw new LessonError(file, line, `${written} ${problem}`);
    });
  return replace(text);
}

/** Leaves the front matter as it is, because it holds the alternatives. */
function substituteBody(source: string, values: Values): string {
  const text = plainLines(source);
  const [header = ''] = frontMatter.exec(text) ?? [];
  // Blank lines stand in for the header, so that errors have the right line number.
  const padding = header.replace(/[^\n]/g, '');
  const body = substitute('lesson.md', padding + text.slice(header.length), values);
  return header + body.slice(padding.length);
}

export const solutionHeading = /^###\s+Solution[\s#]*$/im;

/** Throws a LessonError. */
export function createTask(template: TaskTemplate, exam: ExamName, namespace: string, chosen: Values): ExamTask {
  const [node1, node2] = curricula[exam].workers;
  const raw = { ns: namespace, node1, node2, ...chosen };
  const files = new Map<string, string>();
  for (const [path, text] of template.files) {
    if (path === 'lesson.md') files.set(path, substituteBody(text, raw));
    else if (path !== 'checks.ts') files.set(substitute(path, path, raw), substitute(path, text, raw));
  }
  const values = Object.fromEntries(
    Object.entries(raw).map(([name, text]) => [name, substitute('lesson.md', text, raw)]),
  );
  const lesson = readFolder(template.id, files);
  const [step, extra] = lesson.steps;
  if (!step || extra) throw new LessonError('lesson.md', extra?.line ?? 1, 'an exam task has exactly one "## " step');
  if (step.tasks.length === 0)
    throw new LessonError('lesson.md', step.line, 'an exam task needs a criterion: "- [ ] `id` Text"');
  for (const folder of ['start', 'solution'] as const) {
    for (const { name, text } of lesson[folder])
      if (name === 'steps.txt') parseActions({ name: `${folder}/${name}`, text });
  }

  const checks = checksOf(lesson, template.checks);
  const criteria = step.tasks.map(({ id, title, line, points = 1, answerLabel }) => {
    const check = Object.hasOwn(checks, id) ? checks[id] : undefined;
    if (!check) throw new LessonError('lesson.md', line, `${id} has no check: write "- check: ..." below it`);
    if (answerLabel) throw new LessonError('lesson.md', line, 'an exam task has no answer fields: ask for a file');
    return { id, title, points, check };
  });
  const markdown = [lesson.intro, ...step.blocks.map((block) => ('text' in block ? block.text : ''))].join('\n\n');
  const [text = '', explanation = ''] = markdown.split(solutionHeading).map((part) => part.trim());
  return { template, namespace, values, files, lesson, text, explanation, criteria };
}

/** The task with each alternative of each variable, or the first and last of many. Throws a LessonError. */
export function variationsOf(
  template: TaskTemplate,
  exam: ExamName = template.domains.ckad ? 'ckad' : 'cka',
): ExamTask[] {
  const variation = (vary: TaskTemplate['vary']) =>
    createTask(template, exam, 'amber', chooseValues({ ...template, vary }, ''));
  const tasks = [variation(template.vary)];
  for (const [name, items] of Object.entries(template.vary)) {
    const sample = items.length > maxAlternatives ? [...items.slice(0, 1), ...items.slice(-1)] : items;
    for (const item of sample) tasks.push(variation({ ...template.vary, [name]: [item] }));
  }
  return tasks;
}
