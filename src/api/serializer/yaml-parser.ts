// The only YAML parser entry point: it accepts go-yaml's syntax, within limits. Biome refuses the parse functions of
// the `yaml` package elsewhere, which are stricter and build the whole syntax tree first, however deep it is.

import {
  Composer,
  type CST,
  Document,
  isAlias,
  isCollection,
  isNode,
  isPair,
  Lexer,
  Parser,
  YAMLParseError,
} from 'yaml';
import { applyDialect, lenientLexer } from './yaml-dialect.ts';

type Options = ConstructorParameters<typeof Composer>[0];

/** Upstream allows 10,000 levels, but the composer recurses and overflows the stack below 1,000. */
export const maxDepth = 256;
/** Per document. The syntax tree takes several hundred bytes per token. */
const maxTokens = 1_000_000;
/** Opening brackets and commas in a text: each is one byte, yet makes a node or an error. */
const maxFlowItems = 50_000;
const maxErrors = 1000;
/** Nodes that aliases may add to a text. */
const maxAliasedNodes = 1_000_000;

const limitError = (offset: number, message: string) =>
  new YAMLParseError([offset, offset + 1], 'RESOURCE_EXHAUSTION', message);
const tooDeep = (offset: number) => limitError(offset, `exceeded max depth of ${maxDepth}`);

/** Throws at the first token beyond a limit, without reading the rest. */
function* parseTokens(lexemes: Iterable<string>): Generator<CST.Token> {
  const parser = new Parser();
  let count = 0;
  let flowItems = 0;
  let errors = 0;
  for (const lexeme of lexemes) {
    for (const token of parser.next(lexeme)) {
      if (token.type === 'document') count = 0;
      if (token.type === 'error' && ++errors > maxErrors) return;
      yield token;
    }
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > maxDepth + 2) throw tooDeep(parser.offset - 1);
    if (lexeme === '[' || lexeme === '{' || lexeme === ',') flowItems++;
    if (flowItems > maxFlowItems)
      throw limitError(parser.offset - 1, `exceeded max size of ${maxFlowItems} items in brackets`);
    if (++count > maxTokens)
      throw limitError(parser.offset - 1, `exceeded max size of ${maxTokens} tokens per document`);
  }
  yield* parser.end();
}

interface Extent {
  depth: number;
  nodes: number;
}

/** Throws if the document is cyclic, too deep or too large once its aliases are expanded. */
function checkExpansion(document: Document, budget: { nodes: number }): void {
  // An anchor is 'open' while its own node is being measured, so an alias to it is a cycle.
  const anchors = new Map<string, Extent | 'open'>();
  const measure = (node: unknown): Extent => {
    const extent = { depth: 0, nodes: 1 };
    if (!isNode(node)) return extent;
    const offset = node.range?.[0] ?? 0;
    if (isAlias(node)) {
      if (!anchors.has(node.source) && document.errors.length === 0)
        document.errors.push(
          new YAMLParseError([offset, offset + 1], 'BAD_ALIAS', `unknown anchor '${node.source}' referenced`),
        );
      const target = anchors.get(node.source) ?? extent;
      if (target === 'open') throw limitError(offset, `anchor '${node.source}' value contains itself`);
      budget.nodes -= target.nodes;
      if (budget.nodes < 0) throw limitError(offset, 'document contains excessive aliasing');
      return target;
    }
    if (node.anchor) anchors.set(node.anchor, 'open');
    if (isCollection(node)) {
      for (const child of node.items.flatMap((item) => (isPair(item) ? [item.key, item.value] : item))) {
        const { depth, nodes } = measure(child);
        extent.depth = Math.max(extent.depth, depth);
        extent.nodes += nodes;
      }
      if (++extent.depth > maxDepth) throw tooDeep(offset);
    }
    // A descendant may have redefined the anchor.
    if (node.anchor && anchors.get(node.anchor) === 'open') anchors.set(node.anchor, extent);
    return extent;
  };
  measure(document.contents);
}

function compose(source: string, lexer: Pick<Lexer, 'lex'>, options: Options): Document[] {
  const documents: Document[] = [];
  const budget = { nodes: maxAliasedNodes };
  try {
    for (const document of new Composer(options).compose(parseTokens(lexer.lex(source)))) {
      applyDialect(document, source);
      checkExpansion(document, budget);
      documents.push(document);
    }
    return documents;
  } catch (error) {
    if (!(error instanceof YAMLParseError)) throw error;
    return [Object.assign(new Document(), { contents: null, errors: [error] })];
  }
}

const errorCount = (documents: Document[]) => documents.reduce((sum, { errors }) => sum + errors.length, 0);

/**
 * Errors are reported in the documents. A text beyond a limit yields one empty document with a RESOURCE_EXHAUSTION
 * error.
 */
export function parseAllDocuments(text: string, options?: Options): Document[] {
  // A lone CR is a line break in YAML, but not for the library. Offsets stay the same.
  const source = text.replace(/\r(?!\n)/g, '\n');
  // The strict lexer goes first, because it reports an unclosed quote or bracket nearer to its start.
  const strict = compose(source, new Lexer(), options);
  if (errorCount(strict) === 0 || exceededLimit(strict)) return strict;
  const lenient = compose(source, lenientLexer(), options);
  return errorCount(lenient) < errorCount(strict) ? lenient : strict;
}

/** The limit that a text exceeds, if any. */
export const exceededLimit = (documents: readonly Document[]): string | undefined =>
  documents[0]?.errors.find(({ code }) => code === 'RESOURCE_EXHAUSTION')?.message;

/** The value of a text with one document. Throws an Error that names line and column. */
export function parseYamlValue(text: string, options?: Options): unknown {
  const [document, second] = parseAllDocuments(text, options);
  const [error] = document?.errors ?? [];
  if (error) {
    const lines = text.slice(0, error.pos[0]).split('\n');
    throw new Error(`${error.message} at line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`);
  }
  if (second) throw new Error('expected one YAML document, found several');
  return document?.toJS({ maxAliasCount: -1 }) ?? null;
}
