// Lays out a report as Markdown.
// Invariants: users' text is only inside code fences that it cannot close, and has no control characters; the result is
// at most `maxReportLength` characters long.

import { pluralize } from '../../base/lib/pluralize.ts';
import { type Part, sections, summaryOf } from './part.ts';

/** A post in a Discourse forum holds 32,000 characters. */
export const maxReportLength = 30_000;

/** A part whose secrets have been removed. */
export interface Block extends Omit<Part, 'content'> {
  language: 'text' | 'yaml';
  text: string;
}

const maxLineLength = 1000;
const maxHeaderLength = 400;
/** Each block gets up to this much before any gets more. */
const fairLength = { log: 3000, other: 4500 };
/** A block that would be shortened to less is left out. */
const minUsefulLength = 700;
/** Reserved for the list of what was shortened or left out. */
const omissionsLength = 1800;

const introduction = `# Troubleshooting report

Written by \`why --report\` in Drydock, a Kubernetes cluster in a browser tab. The headline and each *observed* finding follow from the evidence. An *inferred* finding is unconfirmed. A \`$\` command is followed by its output, without repeated log lines and most default values. Other commands are the sources of summaries.

Secrets and tokens are replaced by \`[redacted N]\`, where equal numbers mean equal values. A value that is also a name or a common word is masked only where it is used as a credential.
`;

const omissionsHeading = `\n## Shortened or left out\n\nA report has at most ${maxReportLength.toLocaleString('en')} characters.\n`;

/** Controls, invisible characters, unusual spaces and lone surrogates, but not a tab, a line feed or a space. */
const unprintable = /[^\P{C}\t\n]|[^\P{Z} ]/gu;

function escaped(character: string): string {
  return character === '\r' ? '\\r' : `\\u{${character.codePointAt(0)?.toString(16)}}`;
}

function printableLine(line: string, maxLength: number): string {
  const text = line.slice(0, maxLength + 1).replace(unprintable, escaped);
  return text.length > maxLength ? `${text.slice(0, maxLength).replace(/\p{Cs}$/u, '')}…` : text;
}

const headerLine = (text: string) => printableLine(text.replaceAll('\n', '\\n'), maxHeaderLength);

/** Some parsers accept a closing fence at any indentation or with text after it, so no run of backticks may match. */
function fenced(lines: readonly string[], language: Block['language']): string {
  const text = lines.join('\n');
  const longestRun = (text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 2);
  const fence = '`'.repeat(longestRun + 1);
  return `\n${fence}${language}\n${text}\n${fence}\n`;
}

/** The first and last lines that fit. The end of a log matters most. */
function excerpt(lines: readonly string[], length: number, isLog: boolean): string[] {
  const fitting = (candidates: readonly string[], room: number) => {
    let used = 0;
    return candidates.filter((line) => {
      used += line.length + 1;
      return used <= room;
    });
  };
  const head = fitting(lines, length * (isLog ? 0.3 : 0.7));
  const tail = fitting(lines.slice(head.length).reverse(), length - head.join('\n').length).reverse();
  return [...head, `… ${pluralize(lines.length - head.length - tail.length, 'line')} left out …`, ...tail];
}

interface Layout {
  block: Block;
  header: string[];
  lines: string[];
  /** Empty while the block is left out. */
  markdown: string;
  isComplete: boolean;
}

function layoutOf(block: Block): Layout {
  const { title, command, isSummary, text } = block;
  const source = command && (isSummary ? summaryOf(command) : `$ ${command}`);
  const header = [title && `# ${title}`, source].flatMap((line) => (line ? headerLine(line) : []));
  const lines = text.split('\n').map((line) => printableLine(line, maxLineLength));
  if (lines.at(-1) === '') lines.pop();
  return { block, header, lines, markdown: '', isComplete: false };
}

/** Shows as much of a block as fits into `room`. */
function showWithin(layout: Layout, room: number): void {
  const { block, header, lines } = layout;
  const whole = fenced([...header, ...lines], block.language);
  if (whole.length <= room) {
    Object.assign(layout, { markdown: whole, isComplete: true });
  } else if (room >= minUsefulLength) {
    const markerLength = 40;
    const overhead = whole.length - lines.join('\n').length + markerLength;
    const shown = excerpt(lines, room - overhead, block.section === 'Logs');
    const markdown = fenced([...header, ...shown], block.language);
    if (markdown.length <= room) layout.markdown = markdown;
  }
}

function omissions(layouts: readonly Layout[]): string {
  const entries = layouts
    .filter(({ isComplete }) => !isComplete)
    .map(({ block: { title, section, command }, markdown }) => {
      const what = `${title ?? section} (${markdown ? 'shortened' : 'left out'})`;
      return headerLine(command ? `${command}  # ${what}` : `# ${what}`);
    });
  if (entries.length === 0) return '';
  const maxEntries = 30;
  for (let count = Math.min(entries.length, maxEntries); ; count--) {
    const rest = count < entries.length ? [`# and ${entries.length - count} more`] : [];
    const markdown = omissionsHeading + fenced([...entries.slice(0, count), ...rest], 'text');
    if (markdown.length <= omissionsLength) return markdown;
  }
}

const headingOf = (section: string) => `\n## ${section}\n`;

export function toMarkdown(blocks: readonly Block[]): string {
  const layouts = blocks.toSorted((a, b) => a.rank - b.rank).map(layoutOf);
  let room = maxReportLength - introduction.length - sections.map(headingOf).join('').length - omissionsLength;
  const grow = (layout: Layout, maxLength: number) => {
    room += layout.markdown.length;
    showWithin(layout, Math.min(room, maxLength));
    room -= layout.markdown.length;
  };
  for (const layout of layouts) grow(layout, layout.block.section === 'Logs' ? fairLength.log : fairLength.other);
  for (const layout of layouts) if (!layout.isComplete) grow(layout, Infinity);

  let markdown = introduction;
  for (const section of sections) {
    const content = layouts.map((layout) => (layout.block.section === section ? layout.markdown : '')).join('');
    if (content) markdown += headingOf(section) + content;
  }
  return markdown + omissions(layouts);
}
