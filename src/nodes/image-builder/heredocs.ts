// Finds the here-documents that RUN, COPY and ADD open.

import { splitWords, unquote } from './words.ts';

export interface Heredoc {
  name: string;
  /** As written. `contentOf` applies `stripsTabs`. */
  body: string;
  /** The operator is `<<-`. */
  stripsTabs: boolean;
  /** False if the delimiter is quoted. */
  expand: boolean;
}

const heredocMarker = /^\d*<<(?<dash>-?)(?<delimiter>[^<]+)$/;
const spaceAfterOperator = /<<[ \t]+/g;
const leadingTabs = /(?<=^|\n)\t+/g;

/** Like `splitWords`, but `<< EOF` is one word. */
export const heredocWords = (text: string): string[] => splitWords(text.replace(spaceAfterOperator, '<<'));

/** The here-document that a word opens, still without its body. */
export function parseHeredocMarker(word: string): Heredoc | undefined {
  const { dash, delimiter } = heredocMarker.exec(word)?.groups ?? {};
  const name = unquote(delimiter ?? '');
  if (!delimiter || !name || word.endsWith('<<-')) return undefined;
  return { name, body: '', stripsTabs: dash === '-', expand: !/["']/.test(delimiter) };
}

export const withoutLeadingTabs = (text: string): string => text.replace(leadingTabs, '');

export const contentOf = ({ body, stripsTabs }: Heredoc): string => (stripsTabs ? withoutLeadingTabs(body) : body);
