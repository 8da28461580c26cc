// Converts a scenario's Markdown dialect to CommonMark. The annotation that follows a fenced block moves into its info
// string (```bash+exec+interrupt), where code-actions.ts finds it. Katacoda's quizzes become questions and tasks.

import { Lexer, marked } from 'marked';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { parseCondition } from '../checks/condition.ts';
import type { Step } from '../format/step-text.ts';
import { loginNode, workerNode } from './scenario.ts';

const nodeOf = (host: string | undefined) => (host === '2' ? workerNode : loginNode);

const killercodaUrl = /\{\{TRAFFIC_HOST(?<host>\d)_(?<port>\d+)\}\}/g;
const katacodaUrl =
  /(?:https?:\/\/)?\[\[HOST(?<host>\d)?_SUBDOMAIN\]\]-(?<port>\d+)-\[\[KATACODA_HOST\]\](?:[\w.]|\[\[\w+\]\])*/g;
const hostIp = /\[\[HOST(?<host>\d)?_IP\]\]/g;
/** Inline code matches first, so that the URLs in it are left alone. */
const codeOrNodeLink = /`[^`]*`|(?:\[(?<label>[^[\]]*)\]\()?(?<url>http:\/\/(?:controlplane|node01):[\w/.-]+)\)?/g;

const toNodeUrl = (_: string, host: string | undefined, port: string) => `http://${nodeOf(host)}:${port}`;

function toCurlCommand(written: string, label: string | undefined, url: string | undefined): string {
  if (!url) return written;
  const command = `\`curl ${url}\`{{exec}}`;
  return label ? `${label}: ${command}` : command;
}

/** There are no public URLs here, so a link to a node's port becomes a command. */
function replaceHosts(line: string, inCode: boolean): string {
  let replaced = line.replace(killercodaUrl, toNodeUrl).replace(katacodaUrl, toNodeUrl);
  if (!inCode && replaced !== line) replaced = replaced.replace(codeOrNodeLink, toCurlCommand);
  return replaced.replace(hostIp, (_, host) => nodeOf(host));
}

const entities: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"' };

/** Katacoda's <pre class="file"> edits a file when it is clicked. */
function fileBlock(attributes: string, html: string): string {
  const attribute = (name: string) => new RegExp(`data-${name}="([^"]*)"`).exec(attributes)?.[1] ?? '';
  const text = html.replace(/&(lt|gt|amp|quot);/g, (_, name) => entities[name] ?? '').replace(/^\n|\n$/g, '');
  const file = attribute('filename');
  const target = attribute('target');
  const copyBlock = `\n~~~~text+copy\n${text}\n~~~~\n`;
  if (!file) return copyBlock;
  if (target === 'replace' || target === 'append') {
    const redirect = target === 'append' ? '>>' : '>';
    return `\n~~~~bash+exec\ncat ${redirect} ${shellQuote(file)} <<'END_OF_FILE'\n${text}\nEND_OF_FILE\n~~~~\n`;
  }
  if (target === 'insert') return `\nPut this in place of \`${attribute('marker')}\` in \`${file}\`:\n${copyBlock}`;
  if (target === 'prepend') return `\nPut this at the start of \`${file}\`:\n${copyBlock}`;
  return copyBlock;
}

/** "=== exact text" or "=~= contained text". */
const quizAnswer = /^=(?<operator>[=~])= (?<value>.+)/;
/** "(*) right" or "( ) wrong", with round or square brackets. */
const quizChoice = /^[[(](?<mark>[* ])[\])] (?<text>.+)/;

/** Adds the question that starts at `lines[at]` to the step. Returns its number of lines, or 0 if there is none. */
function readQuiz(lines: readonly string[], at: number, id: string, step: Pick<Step, 'blocks' | 'tasks'>): number {
  const ask = /^>>(.+)<<\s*$/.exec(lines[at] ?? '')?.[1]?.trim();
  if (!ask) return 0;
  const { operator, value } = quizAnswer.exec(lines[at + 1] ?? '')?.groups ?? {};
  if (value) {
    // The value is set after parsing, so that quotes or " | " in it are not read as syntax.
    const condition = parseCondition(`$answer ${operator} value`);
    if (condition.type === 'answer') condition.is.value = value.trim();
    step.tasks.push({ id, title: ask, line: at + 1, conditions: [condition], hints: [], answerLabel: 'Answer' });
    const questionAndAnswerLines = 2;
    return questionAndAnswerLines;
  }
  const choices: { text: string; right: boolean }[] = [];
  for (let next = at + 1; next < lines.length; next++) {
    const { mark, text } = quizChoice.exec(lines[next] ?? '')?.groups ?? {};
    if (!text) break;
    choices.push({ text, right: mark === '*' });
  }
  if (choices.length === 0) return 0;
  step.blocks.push({ question: { kind: 'quiz', ask, choices, answer: '' } });
  return choices.length + 1;
}

const preElement = /^<pre (?<attributes>[^<>]*)>(?<html>(?:(?!<pre).)*?)<\/pre>/gms;
const openingFence = /^(?<prefix>[\s>]*(?:(?:[-*]|\d+\.) +)?)(?<marker>`{3,}|~{3,}(?!~))(?<info>[^`]*)$/;
const closingFence = /^[`~]+ ?(?:\{\{(?<action>[^{}]*)\}\})?\s*$/;
/** Markdown after these tags is rendered only if a blank line follows them. */
const endOfHtmlBlock = /(<\/summary>|^<\/details>|^<br ?\/?>)\s*$/;

interface Fence {
  marker: string;
  /** The indentation, quote markers and list marker before it. */
  prefix: string;
  language: string;
  /** The index of its opening line in the output. */
  at: number;
}

/** Ends the code block in `output` if `line` closes it. Returns whether it did. */
function closeFence({ marker, prefix, language, at }: Fence, line: string, output: string[]): boolean {
  const end = line.indexOf(marker);
  if (end < 0) return false;
  const closing = closingFence.exec(line.slice(end))?.groups;
  if (!closing) return false;
  const { action } = closing;
  const code = line.slice(0, end);
  const hasCode = /[^\s>]/.test(code);
  if (hasCode && action === undefined) return false;

  if (hasCode) output.push(code);
  if (action !== undefined) {
    const info = [language, ...action.trim().split(/\s+/)].join('+');
    output[at] = prefix + marker + info;
  }
  const indent = prefix.replace(/[^\s>]/g, ' ');
  output.push(indent + marker);
  return true;
}

/** `number` makes the IDs of the step's tasks unique. */
export function convertText(source: string, number: number): Pick<Step, 'blocks' | 'tasks'> {
  const lines = source
    .replace(preElement, (all, attributes: string, html: string) =>
      attributes.includes('data-target') ? fileBlock(attributes, html) : all,
    )
    .split('\n');
  const step: Pick<Step, 'blocks' | 'tasks'> = { blocks: [], tasks: [] };
  const output: string[] = [];
  let fence: Fence | undefined;
  let inPre = false;
  for (let at = 0; at < lines.length; at++) {
    const line = replaceHosts(lines[at] ?? '', fence !== undefined);
    if (fence) {
      const isClosed = closeFence(fence, line, output);
      if (isClosed) {
        fence = undefined;
      } else {
        // An invisible space after a line continuation would split the command.
        output.push(line.replace(/ \\\s+$/, ' \\'));
      }
      continue;
    }

    const { prefix = '', marker, info = '' } = openingFence.exec(line)?.groups ?? {};
    if (marker) {
      // Without a blank line, the fence would be part of the preceding HTML block.
      if (!prefix.trim()) output.push('');
      fence = { marker, prefix, language: info.trim().split(' ')[0] ?? '', at: output.length };
    }
    if (line.startsWith('<pre')) inPre = true;
    if (line.includes('</pre>')) inPre = false;

    const before = step.blocks.length;
    const length = inPre ? 0 : readQuiz(lines, at, `quiz-${number}-${step.tasks.length + 1}`, step);
    if (step.blocks.length > before) {
      // The text so far goes in front of the new question.
      step.blocks.splice(before, 0, { text: output.join('\n') });
      output.length = 0;
    }
    if (length > 0) {
      at += length - 1;
      continue;
    }
    output.push(line);
    if (endOfHtmlBlock.test(line)) output.push('');
  }
  step.blocks.push({ text: output.join('\n') });
  return step;
}

export interface Code {
  text: string;
  language: string;
  /** It has {{exec}}. */
  executes: boolean;
}

/** The code blocks of converted text, and its inline code with {{exec}}. */
export function codeOf(text: string): Code[] {
  const found: Code[] = [];
  /** The text of the previous token, if it was inline code. */
  let inline = '';
  marked.walkTokens(Lexer.lex(text), (token) => {
    if (token.type === 'code') {
      const [language = '', action = ''] = String(token.lang ?? '').split('+');
      found.push({ text: token.text, language, executes: action.startsWith('exec') });
    } else if (inline && /^\{\{ ?exec/.test(token.raw)) found.push({ text: inline, language: '', executes: true });
    inline = token.type === 'codespan' ? token.text : '';
  });
  return found;
}

export const isShell = ({ language, executes }: Code): boolean => executes || /^(sh|bash|shell)$/.test(language);

export const textOf = ({ blocks }: Step): string =>
  blocks.map((block) => ('text' in block ? block.text : '')).join('\n');
