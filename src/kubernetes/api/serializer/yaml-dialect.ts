// Where go-yaml's syntax differs from that of the `yaml` package, which follows the YAML 1.2 specification.

import { type Document, Lexer, visit, YAMLParseError } from 'yaml';

type Step = () => Generator<string, unknown>;

/** The package has no options for this, so we override private members. yaml-dialect.test.ts covers each. */
interface LexerInternals extends Pick<Lexer, 'lex'> {
  pos: number;
  indentValue: number;
  indentNext: number;
  flowLevel: number;
  peek(length: number): string;
  parseDocument: Step;
  parseQuotedScalar: Step;
  parseFlowCollection: Step;
  pushIndicators: Step;
}

const bareDash = /^-[,\]}]/;
/** A key's colon, followed on the next line by the header of a block scalar. */
const headerOnNextLine = /^:(?<gap> *\r?\n *)[|>]/;
const maxLookahead = 256;

function unescapeSingleQuotes(text: string): string {
  return text.replace(/\\./g, (sequence) => (sequence === "\\'" ? "'" : sequence));
}

/**
 * Also accepts any indentation inside quotes and brackets, a bare `-` in brackets, the escape `\'`, and a block
 * scalar's header directly under its key.
 */
export function lenientLexer(): Pick<Lexer, 'lex'> {
  const lexer = new Lexer() as unknown as LexerInternals;
  const { parseDocument, parseQuotedScalar, parseFlowCollection, pushIndicators } = lexer;
  function* unindented(step: Step) {
    const { indentNext } = lexer;
    lexer.indentNext = 0;
    const state = yield* step.call(lexer);
    lexer.indentNext = indentNext;
    return state;
  }
  lexer.parseFlowCollection = () => unindented(parseFlowCollection);
  lexer.parseQuotedScalar = function* () {
    for (const text of unindented(parseQuotedScalar)) {
      const standard = text.startsWith('"') ? unescapeSingleQuotes(text) : text;
      yield standard;
      // Padding keeps later offsets right.
      if (standard !== text) yield ' '.repeat(text.length - standard.length);
    }
    return lexer.flowLevel > 0 ? 'flow' : 'doc';
  };
  lexer.pushIndicators = function* () {
    if (lexer.flowLevel > 0 && bareDash.test(lexer.peek(2))) return 0;
    return yield* pushIndicators.call(lexer);
  };
  lexer.parseDocument = function* () {
    const gap = headerOnNextLine.exec(lexer.peek(maxLookahead))?.groups?.['gap'];
    if (!gap) return yield* parseDocument.call(lexer);
    yield* [':', ' '.repeat(gap.length)];
    lexer.pos += 1 + gap.length;
    lexer.indentNext = lexer.indentValue + 1;
    return 'doc';
  };
  return lexer;
}

const unicodeSpaceInIndent = /^ *[\u00a0\u2000-\u200a\u202f\u205f\u3000]/m;
export const falseIndentMessage = 'found a no-break space in the indentation; replace it with a plain space';

/** Whether the line has more than spaces and dashes before `offset`. Stops early, because a line can be very long. */
function followsContent(text: string, offset: number): boolean {
  let at = offset - 1;
  while (text[at] === ' ' || text[at] === '-') at--;
  return at >= 0 && text[at] !== '\n';
}

/** go-yaml makes these characters part of the key, which then ends up in the wrong mapping. We refuse that. */
function checkIndentation(document: Document, text: string): void {
  visit(document, {
    Scalar(role, { type, range }) {
      if (type !== 'PLAIN' || !range) return;
      if (role !== 'key' && document.errors.length === 0) return;
      const [start, end] = range;
      const offset = text.slice(start, end).search(unicodeSpaceInIndent);
      if (offset < 0) return;
      const at = start + offset;
      if (followsContent(text, at)) return;
      document.errors.unshift(new YAMLParseError([at, at + 1], 'BAD_INDENT', falseIndentMessage));
      return visit.BREAK;
    },
  });
}

/** Whether go-yaml accepts what the library reports with this message. */
export const isTolerated = (message: string): boolean => message.startsWith('Comments must be separated');

/** Adjusts the values and errors of a document that was parsed from `text`. */
export function applyDialect(document: Document, text: string): void {
  const [start, , end] = document.range ?? [];
  if (unicodeSpaceInIndent.test(text.slice(start, end))) checkIndentation(document, text);

  if (end !== text.length) return;
  const lastLine = text.slice(text.lastIndexOf('\n') + 1);
  if (lastLine.trim() === '') return;
  // A block scalar at the end of a text without a final newline does not gain one.
  visit(document, {
    Scalar(_, node) {
      const isFinalBlock = node.type?.startsWith('BLOCK') && node.range?.[1] === end;
      if (!isFinalBlock || typeof node.value !== 'string') return;
      node.source = node.value.replace(/\n$/, '');
      node.value = node.source;
    },
  });
}
