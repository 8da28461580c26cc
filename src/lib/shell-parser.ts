// Wraps unbash, the shell parser of the terminal and of hollow nodes. For the terminal, it also detects incomplete
// commands and normalizes pasted text.

import { parse, type Statement } from 'unbash';

/** A prompt copied along with a command: "$ ", "user@host:~$ ", "controlplane $ ", "root@node:~# ", "PS C:\\> ". */
const prompt =
  /^[ \t]*(?:\$|%|➜|❯|PS [A-Za-z]:[^>\n]*>|[\w.-]+@[\w.-]+[: ]?[\w~./-]*[ ]?[$#%]|[\w.-]+ ~?[ ]?[$➜]|(?:controlplane|node\d+):[\w~./-]*[$#])[ \t]+(?=\S)/;

/** Strips a pasted prompt. Undefined if the line has none. */
export function withoutPrompt(line: string): string | undefined {
  const found = prompt.exec(line);
  return found ? line.slice(found[0].length) : undefined;
}

/** Normalizes line endings and spaces. */
export const plainText = (text: string): string =>
  text
    .replace(/^\uFEFF/, '')
    .replace(/\r\n?/g, '\n')
    .replace(/[\u00a0\u2007\u202f]/g, ' ')
    .replace(/[\u200b\u2060]/g, '');

/** Matches errors about incomplete input. */
const early = /^(unterminated|expected ('do'|'done'|'then'|'fi'|'esac'|'\}'|'\)'|'\]\]'|command))/;

/** Whether a here-document is unterminated. */
function openHereDocument(text: string): boolean {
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
    for (const [key, child] of Object.entries(node)) if (key !== 'text') visit(child);
  };
  if (!text.includes('<<')) return false;
  visit(parse(`${text}\n${mark}`));
  return open;
}

/** Whether more lines must follow before this can run. */
export function isIncomplete(text: string): boolean {
  if (/(^|[^\\])(\\\\)*\\$/.test(text) && !/#[^\n]*$/.test(text.split('\n').at(-1) ?? '')) return true;
  if (openHereDocument(text)) return true;
  const errors = parse(text).errors ?? [];
  const last = errors.at(-1);
  if (!last) return false;
  // An error in the middle is final. One at the end, or an unterminated construct, may be resolved by more input.
  const atEnd = last.pos >= text.trimEnd().length || errors.some((error) => error.message.startsWith('unterminated'));
  return atEnd && errors.every((error) => early.test(error.message));
}

/**
 * With a syntax error, `commands` are those of the complete lines before it, which bash runs before it reports `error`.
 */
export function parseScript(text: string): { commands: Statement[]; error?: string } {
  const { commands, errors: [first] = [] } = parse(text);
  if (!first) return { commands: [...commands] };
  const last = commands.findLastIndex(({ end }, i) => {
    const next = Math.min(commands[i + 1]?.pos ?? text.length, first.pos);
    return /(?<!\\)\n|#/.test(text.slice(end, next)) && !parse(text.slice(0, next)).errors?.length;
  });
  return { commands: commands.slice(0, last + 1), error: inBashsWords(first.message, text, first.pos) };
}

function inBashsWords(message: string, text: string, position: number): string {
  const quote = /^unterminated (single quote|double quote|backtick)/.exec(message)?.[1];
  if (quote) {
    const mark = { 'single quote': "'", 'double quote': '"', backtick: '`' }[quote];
    return `unexpected EOF while looking for matching \`${mark}'`;
  }
  if (early.test(message) && position >= text.trimEnd().length) return 'syntax error: unexpected end of file';
  const token = /'([^']+)'/.exec(message)?.[1];
  const nextWord = /^\s*(\S+)/.exec(text.slice(position))?.[1];
  return `syntax error near unexpected token \`${/^unexpected/.test(message) ? token : (nextWord ?? 'newline')}'`;
}
