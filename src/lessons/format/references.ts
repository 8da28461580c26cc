// Finds the links and images in Markdown.

import { type MarkedToken, marked } from 'marked';
import { plainLines } from '../../base/lib/encoding/text.ts';
import { lineAt } from '../../base/lib/line-at.ts';
import { sourceLines } from './source-lines.ts';

export interface Reference {
  type: 'link' | 'image';
  href: string;
  text: string;
  line: number;
}

/** The value of an HTML attribute, or '' if the tag has none. */
function attribute(tag: string, name: string): string {
  const pattern = new RegExp(`\\s${name}=(?:"([^"]*)"|'([^']*)'|([^\\s>]+))`, 'i');
  const [, doubleQuoted, singleQuoted, unquoted] = pattern.exec(tag) ?? [];
  return doubleQuoted ?? singleQuoted ?? unquoted ?? '';
}

const htmlComment = /<!--.*?-->/gs;
const imageTag = /<img\s[^>]*>/gi;

export function referencesOf(markdown: string): Reference[] {
  const source = sourceLines(plainLines(markdown), 1)
    .map(({ text, literal }) => (literal === 'code' ? '' : text))
    .join('\n');
  const references: Reference[] = [];
  let offset = 0;
  /** Tokens are visited in source order, so each search continues after the previous match. */
  const locate = (raw: string) => {
    const firstLine = raw.trim().split('\n')[0] ?? '';
    offset = Math.max(offset, source.indexOf(firstLine, offset) + 1);
    return lineAt(source, offset);
  };
  marked.walkTokens(marked.lexer(source), (each) => {
    const token = each as MarkedToken;
    if (token.type === 'link' || token.type === 'image')
      references.push({ type: token.type, href: token.href, text: token.text, line: locate(token.raw) });
    else if (token.type === 'html')
      for (const [tag] of token.raw.replace(htmlComment, '').matchAll(imageTag))
        references.push({ type: 'image', href: attribute(tag, 'src'), text: attribute(tag, 'alt'), line: locate(tag) });
  });
  return references;
}
