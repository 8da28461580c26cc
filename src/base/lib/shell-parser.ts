// Wraps unbash, the shell parser of the terminal and of hollow nodes. For the terminal, it also detects incomplete
// commands and normalizes pasted text.

import { parse, type Statement } from 'unbash';

/** Prompts that get copied along with a command. */
const promptForms = [
  /\$|%|➜|❯/,
  /PS [A-Za-z]:[^>\n]*>/, // PS C:\>
  /[\w.-]+@[\w.-]+[: ]?[\w~./-]*[ ]?[$#%]/, // user@host:~$
  /[\w.-]+ ~?[ ]?[$➜]/, // controlplane $
  /(?:controlplane|node\d+):[\w~./-]*[$#]/, // node01:~#
];
const anyPrompt = promptForms.map(({ source }) => source).join('|');
const prompt = new RegExp(`^[ \\t]*(?:${anyPrompt})[ \\t]+(?=\\S)`);

/** Strips a pasted prompt. Undefined if the line has none. */
export function withoutPrompt(line: string): string | undefined {
  const found = prompt.exec(line);
  return found ? line.slice(found[0].length) : undefined;
}

const byteOrderMark = /^\uFEFF/;
const noBreakSpace = /[\u00a0\u2007\u202f]/g;
const zeroWidthCharacter = /[\u200b\u2060]/g;

/** A space that `plainText` replaces or removes. */
export const invisibleSpace = new RegExp(`${noBreakSpace.source}|${zeroWidthCharacter.source}`);

/** Normalizes line endings and spaces. */
export const plainText = (text: string): string =>
  text.replace(byteOrderMark, '').replace(/\r\n?/g, '\n').replace(noBreakSpace, ' ').replace(zeroWidthCharacter, '');

/** Matches errors about incomplete input. */
const incompleteInputError = /^(unterminated|expected ('do'|'done'|'then'|'fi'|'esac'|'\}'|'\)'|'\]\]'|command))/;
const trailingUnescapedBackslash = /(^|[^\\])(\\\\)*\\$/;
const lineEndOrComment = /(?<!\\)\n|#/;

/** Whether a here-document is unterminated. */
function hasOpenHereDocument(text: string): boolean {
  // A placeholder for further lines. If it lands in a here-document, that is unterminated.
  const mark = '\u0001';
  let open = false;
  const visit = (value: unknown): void => {
    if (open || typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) {
      value.forEach(visit);
      return;
    }
    const node = value as { type?: string; body?: { text?: string }; delimiter?: { value?: string } };
    if (node.type === 'HereDoc' && node.body?.text?.includes(mark)) open = true;
    for (const [key, child] of Object.entries(node)) {
      if (key !== 'text') visit(child);
    }
  };
  if (!text.includes('<<')) return false;
  visit(parse(`${text}\n${mark}`));
  return open;
}

/** Whether more lines must follow before this can run. */
export function isIncomplete(text: string): boolean {
  const lastLine = text.slice(text.lastIndexOf('\n') + 1);
  if (trailingUnescapedBackslash.test(text) && !lastLine.includes('#')) return true;
  if (hasOpenHereDocument(text)) return true;
  const errors = parse(text).errors ?? [];
  const last = errors.at(-1);
  if (!last) return false;
  // An error in the middle is final. One at the end, or an unterminated construct, may be resolved by more input.
  const atEnd = last.pos >= text.trimEnd().length || errors.some((error) => error.message.startsWith('unterminated'));
  return atEnd && errors.every((error) => incompleteInputError.test(error.message));
}

export interface ScriptError {
  /** In bash's words. */
  message: string;
  pos: number;
  hint: string | undefined;
}

/** After `]]` and `))`, bash needs no semicolon. */
const keywordWithoutSemicolon =
  /^[ \t]*(if|elif|while|until|for) ([^;#\n]|(?<! )#)*(?<!\]\]|\)\)| ) +(?<keyword>then|do)$/m;

/**
 * With a syntax error, `commands` are those of the complete lines before it, which bash runs before it reports `error`.
 */
export function parseScript(text: string): { commands: Statement[]; error?: ScriptError } {
  const { commands, errors } = parse(text);
  const firstError = errors?.[0];
  if (!firstError) return { commands: [...commands] };

  const lastComplete = commands.findLastIndex(({ end }, i) => {
    const next = Math.min(commands[i + 1]?.pos ?? text.length, firstError.pos);
    const endsLine = lineEndOrComment.test(text.slice(end, next));
    return endsLine && !parse(text.slice(0, next)).errors?.length;
  });
  const unparsed = text.slice(commands[lastComplete]?.end ?? 0, firstError.pos);
  const keyword = keywordWithoutSemicolon.exec(unparsed)?.groups?.['keyword'];
  return {
    commands: commands.slice(0, lastComplete + 1),
    error: {
      message: bashErrorMessage(firstError.message, text, firstError.pos),
      pos: firstError.pos,
      hint: keyword && `Put a semicolon before "${keyword}".`,
    },
  };
}

function bashErrorMessage(message: string, text: string, position: number): string {
  const quote = /^unterminated (single quote|double quote|backtick)/.exec(message)?.[1];
  if (quote) {
    const mark = { 'single quote': "'", 'double quote': '"', backtick: '`' }[quote];
    return `unexpected EOF while looking for matching \`${mark}'`;
  }
  if (incompleteInputError.test(message) && position >= text.trimEnd().length) {
    return 'syntax error: unexpected end of file';
  }
  const token = /'([^']+)'/.exec(message)?.[1];
  const nextWord = /\S+/.exec(text.slice(position))?.[0] ?? 'newline';
  const unexpected = message.startsWith('unexpected') ? token : nextWord;
  return `syntax error near unexpected token \`${unexpected}'`;
}
