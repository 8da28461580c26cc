// The limits of the YAML parser. docs/reference/differences.md states them.

import { YAMLParseError } from 'yaml';

/** Upstream allows 10,000 levels, but the composer recurses and overflows the stack below 1,000. */
export const maxDepth = 256;
/** Per document. The syntax tree takes several hundred bytes per token. */
export const maxTokens = 1_000_000;
/** Opening brackets and commas in a text: each is one byte, yet makes a node or an error. */
export const maxFlowItems = 50_000;
/** Further errors are not reported. Parsing stops after this many invalid documents. */
export const maxErrors = 1000;
/** Nodes that aliases may add to a file. */
export const maxAliasedNodes = 1_000_000;
/** Characters of keys and values that aliases may add to a file, with one per level for the indentation of a line. */
export const maxAliasedCharacters = 10_000_000;

export const limitError = (offset: number, message: string) =>
  new YAMLParseError([offset, offset + 1], 'RESOURCE_EXHAUSTION', message);
export const tooDeep = (offset: number) => limitError(offset, `exceeded max depth of ${maxDepth}`);
