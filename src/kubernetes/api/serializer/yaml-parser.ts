// The only YAML parser entry point: it accepts go-yaml's syntax, within limits. Biome refuses the parse functions of
// the `yaml` package elsewhere, which are stricter and build the whole syntax tree first, however deep it is.

import { Composer, type CST, Document, isMap, isPair, isScalar, isSeq, Lexer, Parser, YAMLParseError } from 'yaml';
import { checkAliases, type Expansion, noExpansion } from './yaml-aliases.ts';
import { applyDialect, isTolerated, lenientLexer } from './yaml-dialect.ts';
import { limitError, maxDepth, maxErrors, maxFlowItems, maxTokens, tooDeep } from './yaml-limits.ts';

type Options = ConstructorParameters<typeof Composer>[0] & { uniqueKeys?: boolean };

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

/** Private members of Composer. `errors` are those of the current document. */
interface ComposerInternals {
  errors: YAMLParseError[];
  onError(source: unknown, code: string, message: string, isWarning?: boolean): void;
}

/** Errors are slow to create, so beyond `maxErrors` it reports only the first of each document. */
function createComposer(options: Options): Composer {
  const composer = new Composer({ ...options, uniqueKeys: false });
  const internals = composer as unknown as ComposerInternals;
  const { onError } = internals;
  let count = 0;
  internals.onError = (source, code, message, isWarning) => {
    if (isTolerated(message)) return;
    const isFirstError = !isWarning && internals.errors.length === 0;
    if (++count <= maxErrors || isFirstError) onError(source, code, message, isWarning);
  };
  return composer;
}

/** The library's own check compares each key with all before it, which takes quadratic time. */
function reportDuplicateKeys({ contents, errors }: Document): void {
  const offsets: number[] = [];
  const search = (node: unknown): void => {
    if (isPair(node)) [node.key, node.value].forEach(search);
    if (isSeq(node)) node.items.forEach(search);
    if (!isMap(node)) return;
    const seen = new Set<unknown>();
    for (const pair of node.items) {
      const { key } = pair;
      if (isScalar(key) && seen.has(key.value)) offsets.push(key.range?.[0] ?? 0);
      if (isScalar(key)) seen.add(key.value);
      search(pair);
    }
  };
  search(contents);

  for (const offset of offsets.slice(0, maxErrors)) {
    const next = errors.findIndex(({ pos }) => pos[0] >= offset);
    const error = new YAMLParseError([offset, offset + 1], 'DUPLICATE_KEY', 'Map keys must be unique');
    errors.splice(next === -1 ? errors.length : next, 0, error);
  }
}

function compose(source: string, lexer: Pick<Lexer, 'lex'>, options: Options, expansion: Expansion): Document[] {
  const documents: Document[] = [];
  const composer = createComposer(options);
  let invalidDocuments = 0;
  try {
    for (const document of composer.compose(parseTokens(lexer.lex(source)))) {
      if (options.uniqueKeys !== false) reportDuplicateKeys(document);
      applyDialect(document, source);
      checkAliases(document, expansion);
      documents.push(document);
      if (document.errors.length > 0 && ++invalidDocuments === maxErrors) break;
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
 * error. A caller that parses a file in parts passes the same `expansion` for each, and this adds to it.
 */
export function parseAllDocuments(text: string, options: Options = {}, expansion = noExpansion()): Document[] {
  // A lone CR is a line break in YAML, but not for the library. Offsets stay the same.
  const source = text.replace(/\r(?!\n)/g, '\n');
  // The strict lexer goes first, because it reports an unclosed quote or bracket nearer to its start.
  const lenientExpansion = { ...expansion };
  const strict = compose(source, new Lexer(), options, expansion);
  if (errorCount(strict) === 0 || exceededLimit(strict)) return strict;
  const lenient = compose(source, lenientLexer(), options, lenientExpansion);
  if (errorCount(lenient) >= errorCount(strict) && !exceededLimit(lenient)) return strict;
  Object.assign(expansion, lenientExpansion);
  return lenient;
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
