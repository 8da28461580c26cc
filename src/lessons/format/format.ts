// Parses lesson.md, as described in docs/teaching/lesson-format.md.
// A parsed lesson has at least one step, and unique task IDs.

import { Lexer, type Links } from 'marked';
import { plainLines } from '../../base/lib/encoding/text.ts';
import type { TextLanguage } from '../courses/language.ts';
import type { KillercodaScenario } from '../killercoda/scenario.ts';
import { type FrontMatter, parseFrontMatter } from './front-matter.ts';
import { LessonError } from './lesson-error.ts';
import { type SourceLine, sourceLines } from './source-lines.ts';
import { addedIn, parseStep, type Section, type Step } from './step-text.ts';

export type { PathName } from './front-matter.ts';
export type { Question, Step } from './step-text.ts';

export interface LessonFile {
  name: string;
  text: string;
}

export interface LessonText extends FrontMatter {
  /** The Markdown before the first step. It is not a block, because stored answers are keyed by block index. */
  intro: string;
  steps: Step[];
  /** Link reference definitions, which apply to the whole lesson. */
  links: Links;
  /** Only the own lessons of a course that declares a language have one. */
  language?: TextLanguage | undefined;
}

export interface Lesson extends LessonText {
  /** The folder's name. */
  id: string;
  start: LessonFile[];
  files: LessonFile[];
  solution: LessonFile[];
  ways: LessonFile[];
  wrong: LessonFile[];
  /** SVG files, named by their path in the folder. */
  diagrams: LessonFile[];
  killercoda?: KillercodaScenario;
}

/** Captures the whitespace before the first "---" line, and the YAML up to the second. */
const frontMatterBlock = /^(\s*)---[^\S\n]*(\n.*?)\n---[^\S\n]*(?:\n|$)/s;

/** Splits lesson.md into its front matter, the lines before the first step, and a section per step. */
export function outline(source: string): { yaml: string; intro: SourceLine[]; sections: Section[] } {
  const text = plainLines(source);
  const [header, before = '', yaml] = frontMatterBlock.exec(text) ?? [];
  if (!header)
    throw new LessonError('lesson.md', 1, 'expected front matter: title, summary and minutes between two "---" lines');
  const lines = sourceLines(text.slice(header.length), header.split('\n').length);
  // Progress is stored by step index. In a lesson with "## " steps, underlined and indented headings have never been
  // steps.
  const hasHashes = ({ heading, text }: SourceLine) => heading?.depth === 2 && text.startsWith('##');
  const usesHashes = lines.some(hasHashes);
  const intro: SourceLine[] = [];
  const sections: Section[] = [];
  let skipUntil = 0;
  for (const line of lines) {
    const { heading, number } = line;
    const isStep = heading?.depth === 2 && (hasHashes(line) || !usesHashes);
    const isTitle = heading?.depth === 1 && sections.length === 0;
    if (isStep)
      sections.push({
        title: heading.text,
        name: heading.name,
        line: number,
        first: line,
        lines: [],
        ...addedIn(line),
      });
    if (isStep || isTitle) skipUntil = number + heading.lines;
    if (number >= skipUntil) (sections.at(-1)?.lines ?? intro).push(line);
  }
  return { yaml: before + yaml, intro, sections };
}

/** Throws a LessonError. */
export function parseLesson(source: string): LessonText {
  const { yaml, intro, sections } = outline(source);
  const front = parseFrontMatter(yaml);
  if (sections.length === 0)
    throw new LessonError('lesson.md', intro[0]?.number ?? 1, 'a lesson needs at least one step: add a "## " heading');
  const steps = sections.map(parseStep);
  const seen = new Set<string>();
  for (const { id, line } of steps.flatMap(({ tasks }) => tasks)) {
    if (seen.has(id)) throw new LessonError('lesson.md', line, `duplicate task ID ${id}`);
    seen.add(id);
  }
  const links = source.includes(']:') ? Lexer.lex(source).links : {};
  return {
    ...front,
    intro: intro
      .map(({ text }) => text)
      .join('\n')
      .trim(),
    steps,
    links,
  };
}
