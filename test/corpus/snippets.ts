// Parses test/corpus/snippets: text that learners paste, and its expected output. Each file is one terminal session, so
// snippets depend on earlier ones.
//
//   %% title       starts a snippet; a trailing "(crlf)" pastes it with Windows line endings
//   ...            the pasted text
//   %%%            starts the expected lines, in order; other lines may come between them
//   some… line     … matches anything, and spaces match any whitespace; "! line" must not appear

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
