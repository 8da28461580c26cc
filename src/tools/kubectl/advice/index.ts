// Explains the errors in a manifest at their lines, and offers verified fixes.
// Invariants: valid text may have findings (a tab in a comment), so call this only for rejected text; a fix never adds
// an error.

import { isMap, isScalar, isSeq, type YAMLMap, type YAMLParseError } from 'yaml';
import { runToEnd } from '../../../base/lib/run-to-end.ts';
import { typeSchema } from '../../../kubernetes/api/schema/schema.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import { goYamlOptions } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { characterFindings, plainQuotesLabel } from './characters.ts';
import { FieldCheck } from './fields.ts';
import { edited, type Finding } from './finding.ts';
import { type Move, movedLines } from './layout.ts';
import { type Place, placeOf } from './locate.ts';
import { type Entry, fieldOf, insertion, keyOf, pairsOf, rangeOf } from './nodes.ts';
import { ruleFindings } from './rules.ts';
import { meantBy } from './versions.ts';

const upToFirstColon = /^(?:- )*[^:]+/;

export interface Mistake extends Place {
  message: string;
  fix?: {
    label: string;
    /** The whole text after the fix. */
    text: string;
  };
}

/** kubectl accepts a duplicate key, but in a refused manifest it is a likely cause. */
const documentsOf = (text: string) => parseAllDocuments(text, { ...goYamlOptions, uniqueKeys: true });

/** No fixes are tried above this many characters, because each attempt parses the whole text. */
const maxFixLength = 60_000;
const syntaxErrorWeight = 1000;
const maxFixRounds = 40;
/** The cause of a syntax error is looked for this many lines above and below it. */
const syntaxErrorRadius = 2;

/** The errors in a rejected text, in line order. Empty if only the server can detect them. */
export function findMistakes(text: string): Mistake[] {
  const characters = characterFindings(text);
  const clean = edited(
    text,
    characters.flatMap((each) => each.edits ?? []),
  );
  const cleanWeight = weight(clean);
  const originalWeight = characters.length === 0 ? cleanWeight : weight(text);
  // Character fixes are offered only if they add no errors.
  const accepted = cleanWeight <= originalWeight ? characters : [];
  const mistakes = accepted.map((finding) => mistakeOf(text, finding, edited(text, finding.edits ?? [])));

  const current = accepted.length > 0 ? clean : text;
  for (const finding of structureFindings(current)) {
    const fixed = fix(current, finding, Math.min(cleanWeight, originalWeight));
    mistakes.push(mistakeOf(current, fixed?.finding ?? finding, fixed?.text));
  }
  return mistakes.sort((a, b) => a.line - b.line || a.column - b.column);
}

/** Likely mistakes in an accepted text: typographic quotes that became part of a value. */
export function findLikelyMistakes(text: string): Mistake[] {
  return characterFindings(text)
    .filter((finding) => finding.label === plainQuotesLabel)
    .map((finding) => mistakeOf(text, finding, edited(text, finding.edits ?? [])));
}

/** Applies all available fixes in turn. */
export function fixAll(text: string): string {
  let current = text;
  for (let round = 0; round < maxFixRounds; round++) {
    const next = findMistakes(current).find((mistake) => mistake.fix)?.fix?.text;
    if (next === undefined || next === current) break;
    current = next;
  }
  return current;
}

function mistakeOf(text: string, finding: Finding, fixed: string | undefined): Mistake {
  return {
    ...placeOf(text, finding.start, finding.end),
    message: finding.message,
    ...(fixed !== undefined && finding.label ? { fix: { label: finding.label, text: fixed } } : {}),
  };
}

/** Scores a text's errors. A syntax error outweighs field errors. */
function weight(text: string): number {
  const unreadable = documentsOf(text).reduce((sum, document) => sum + document.errors.length, 0);
  return unreadable * syntaxErrorWeight + structureFindings(text).length;
}

/** Tries a finding's fix, and then reindenting its line. Undefined if neither clearly helps. */
function fix(text: string, finding: Finding, before: number): { finding: Finding; text: string } | undefined {
  if (text.length > maxFixLength) return undefined;
  if (finding.edits) {
    const fixed = edited(text, finding.edits);
    if (weight(fixed) < before) return { finding, text: fixed };
    // A newer API version may require more fields, so fix those too.
    if (finding.follows) {
      const all = fixAll(fixed);
      if (weight(all) < before) return { finding, text: all };
    }
  }
  if (finding.sure) return undefined;
  return runToEnd(indentation(text, finding, before));
}

/** The line whose indentation causes all of a document's syntax errors, if there is one. Yields before each trial. */
export function* findIndentationMistake(text: string): Generator<void, Finding | undefined> {
  const error = structureFindings(text).find((finding) => finding.unreadable);
  if (!error) return undefined;
  const fixed = yield* indentation(text, error, syntaxErrorWeight);
  if (!fixed) return undefined;
  const { finding } = fixed;
  // Indenting a half-typed key would make it part of the value above.
  const isItemOrField = /^- |:( |$)/.test(text.slice(finding.start, finding.end));
  return isItemOrField ? finding : undefined;
}

/** Finds the unique reindentation near the finding that fixes the text. Equivalent results count as one. */
function* indentation(
  text: string,
  finding: Finding,
  before: number,
): Generator<void, { finding: Finding; text: string } | undefined> {
  const tries = [];
  for (const move of movedLines(text, finding.start, finding.unreadable ? syntaxErrorRadius : 0)) {
    yield;
    const fixed = edited(text, move.edits);
    tries.push({ ...move, fixed, weight: weight(fixed) });
  }
  const best = Math.min(...tries.map((each) => each.weight));
  const good = tries.filter((each) => each.weight === best);
  if (best >= before || new Set(good.map((each) => meaning(each.fixed))).size > 1) return undefined;
  // Prefers an even indentation, and then fewer edits.
  good.sort((a, b) => (a.to % 2) - (b.to % 2) || a.edits.length - b.edits.length);
  const chosen = good[0]!;
  const { line, start, from, to, fixed, edits } = chosen;
  if (isMisplacedIn(fixed, chosen)) return undefined;
  const word = upToFirstColon.exec(line)?.[0] ?? line;
  const spaces = to === 1 ? '1 space' : `${to} spaces`;
  const requirement = to === 0 ? 'must not be indented' : `must be indented by ${spaces}, not ${from}`;
  const message = `\`${word}\` ${requirement}.`;
  const label = to === 0 ? 'Remove the indentation' : `Indent with ${spaces}`;
  return { finding: { start, end: start + line.length, message, label, edits }, text: fixed };
}

/** Moving a line out of its parent can hide a syntax error elsewhere, but then the line itself is an unknown field. */
function isMisplacedIn(fixed: string, { start, from, to, leavesParent }: Move): boolean {
  return leavesParent && structureFindings(fixed).some((finding) => finding.start === start - from + to);
}

const meaning = (text: string): string =>
  JSON.stringify(documentsOf(text).map((document) => document.toJS() as unknown));

const yamlMessages: Record<string, string> = {
  BLOCK_AS_IMPLICIT_KEY: 'Two fields are on one line, or this line is indented further than the one above allows.',
  TAB_AS_INDENT: 'This line has a tab. YAML is indented with spaces only.',
  BAD_INDENT: "This line's indentation does not match the rest of its block.",
  MISSING_CHAR: 'Something is not closed here: a quote, a bracket or a brace.',
  MULTILINE_IMPLICIT_KEY: 'A colon and a space are missing: a field is `name: value`.',
  BAD_ALIAS: 'A value that begins with `*` or `&` must be quoted.',
  BAD_SCALAR_START: 'A value that begins with this character must be quoted.',
};

/** Syntax and schema errors, after character damage has been fixed. */
function structureFindings(text: string): Finding[] {
  return documentsOf(text).flatMap((document): Finding[] => {
    const error = document.errors[0];
    if (error) return [unreadable(text, error)];
    const { contents } = document;
    if (contents === null || (isScalar(contents) && contents.value === null)) return [];
    if (isMap(contents)) return objectFindings(text, contents);
    const [start, end] = rangeOf(contents);
    return [{ start, end, message: 'This is not a Kubernetes object: it needs `apiVersion`, `kind` and `metadata`.' }];
  });
}

const leadingKey = /^["']?(?<key>[^:"'\n]+)/;
/** The header of a block scalar, on the line above the end of the text. */
const emptyBlockScalar = /(?:^|\n)[ -]{0,200}(?<key>[\w./][\w./-]*): (?<style>[|>][+-]?) *\n *$/;

function unreadable(text: string, error: YAMLParseError): Finding {
  const [start, end] = error.pos;
  if (error.code === 'DUPLICATE_KEY') {
    const key = leadingKey.exec(text.slice(start))?.groups?.key?.trim() ?? '';
    return { start, end, message: `\`${key}\` is a duplicate key. Remove one of the two.` };
  }
  const block = emptyBlockScalar.exec(text.slice(0, start))?.groups;
  if (block && error.code === 'MULTILINE_IMPLICIT_KEY') {
    const message = `The lines of text after \`${block.key}: ${block.style}\` must be indented further than \`${block.key}\`.`;
    return { start, end, unreadable: true, message };
  }
  return {
    start,
    end,
    unreadable: true,
    message: yamlMessages[error.code] ?? `Invalid YAML: ${error.message.replace(/ at line.*/s, '')}.`,
  };
}

function missingKindFindings(object: YAMLMap, first: Entry, apiVersion: string): Finding[] {
  // The field may be present with the wrong capitalization.
  const miscapitalized = pairsOf(object).filter(
    (pair) => /^(kind|apiversion)$/i.test(keyOf(pair)) && !/^(kind|apiVersion)$/.test(keyOf(pair)),
  );
  const corrections = miscapitalized.map((pair) => {
    const [start, end] = rangeOf(pair.key);
    const right = keyOf(pair).toLowerCase() === 'kind' ? 'kind' : 'apiVersion';
    return {
      start,
      end,
      message: `There is no field \`${keyOf(pair)}\`. Did you mean \`${right}\`?`,
      label: `Write ${right}`,
      edits: [{ start, end, text: right }],
    };
  });
  if (corrections.length > 0) return corrections;
  const [start, end] = rangeOf(first.key);
  const patch = apiVersion ? '' : ' If this file is a patch, use `kubectl patch --patch-file`.';
  return [
    { start, end, message: `\`kind\` is missing: it names the type of object, for example \`Deployment\`.${patch}` },
  ];
}

function objectFindings(text: string, object: YAMLMap): Finding[] {
  const kindNode = fieldOf(object, 'kind');
  const versionNode = fieldOf(object, 'apiVersion');
  const kind = String((kindNode as { value?: unknown } | null)?.value ?? '');
  const apiVersion = String((versionNode as { value?: unknown } | null)?.value ?? '');
  const items = fieldOf(object, 'items');
  if (kind.endsWith('List') && isSeq(items))
    return items.items.flatMap((item) => (isMap(item) ? objectFindings(text, item) : []));
  const first = pairsOf(object)[0];
  if (!first) return [];
  if (kind === '') return missingKindFindings(object, first, apiVersion);
  const suggestion = meantBy(apiVersion, kind);
  if (!suggestion) return [];
  const findings: Finding[] = [];
  if (suggestion.kind) {
    const [start, end] = rangeOf(kindNode);
    const { right, message } = suggestion.kind;
    findings.push({
      start,
      end,
      message,
      sure: true,
      follows: true,
      ...(right ? { label: `Write ${right}`, edits: [{ start, end, text: right }] } : {}),
    });
  }
  if (suggestion.apiVersion) {
    const { right, message } = suggestion.apiVersion;
    const line = `apiVersion: ${right}`;
    const misspelled = pairsOf(object).find(
      (pair) => keyOf(pair).toLowerCase() === 'apiversion' && keyOf(pair) !== 'apiVersion',
    );
    const [start, end] = misspelled ? rangeOf(misspelled.key) : rangeOf(versionNode ?? first.key);
    let edits: Finding['edits'];
    if (misspelled) edits = [{ start, end, text: 'apiVersion' }];
    else if (versionNode) edits = [{ start, end, text: right! }];
    else edits = insertion(text, object, [line], line);
    findings.push({
      start,
      end,
      message,
      sure: true,
      follows: true,
      label: versionNode ? `Write ${right}` : `Add ${line}`,
      edits,
    });
    if (misspelled) return findings;
  }
  if (suggestion.resource) {
    const check = new FieldCheck(text);
    check.object(object, typeSchema(suggestion.resource.type), ['apiVersion', 'kind', 'status']);
    findings.push(...check.findings, ...ruleFindings(text, object, suggestion.resource.kind));
  }
  const unique = new Map<string, Finding>();
  for (const finding of findings) {
    const key = `${finding.start} ${finding.message}`;
    if (!unique.has(key)) unique.set(key, finding);
  }
  return [...unique.values()];
}
