// Reads test/corpus/snippets: what learners paste, and what must be seen then. One file is one sitting at a terminal: snippets build on those before.
//
//   %% what it shows            begins a snippet; "(crlf)" at the end: it is pasted with Windows line ends
//   ...                         the text, as it is pasted
//   %%%                         then the lines that must be seen, in this order, with others between them
//   some… line                  … stands for anything, blanks for any blanks; "! line" must not be seen

import { readdirSync, readFileSync } from 'node:fs';

const folder = new URL('./snippets/', import.meta.url);

export interface Snippet {
  title: string;
  /** With line endings as pasted. */
  text: string;
  seen: string[];
}

export const snippetFiles = (): string[] => readdirSync(folder).sort();

export const readSnippets = (file: string): Snippet[] => parseSnippets(readFileSync(new URL(file, folder), 'utf8'));

export function parseSnippets(text: string): Snippet[] {
  return text
    .split(/^%% /m)
    .slice(1)
    .map((part) => {
      const [body = '', seen = ''] = part.split(/^%%%\n/m);
      const end = body.indexOf('\n');
      const title = body.slice(0, end);
      const text = body.slice(end + 1);
      return {
        title,
        text: title.endsWith('(crlf)') ? text.replaceAll('\n', '\r\n') : text,
        seen: seen.split('\n').filter((line) => line !== ''),
      };
    });
}

const plain = (line: string): string => line.trim().replace(/\s+/g, ' ');

/** The first missing or forbidden line, if any. */
export function unseen(snippet: Snippet, screen: string): string | undefined {
  const lines = screen.split('\n').map(plain);
  let from = 0;
  for (const wanted of snippet.seen) {
    const not = wanted.startsWith('! ');
    const parts = plain(not ? wanted.slice(2) : wanted).split('…');
    const pattern = new RegExp(`^${parts.map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('.*')}$`);
    const at = lines.findIndex((line, i) => i >= (not ? 0 : from) && pattern.test(line));
    if (not ? at >= 0 : at < 0) return wanted;
    if (!not) from = at + 1;
  }
  return undefined;
}
