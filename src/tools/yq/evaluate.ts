// Runs a compiled expression in jq, over all input documents at once.

import type { Environment } from './compile.ts';
import type { Evaluation } from './evaluation.ts';
import { completeOf, type Expression } from './expression.ts';
import type { YqIo } from './io.ts';
import { childOf, fromJson, toJson } from './json.ts';
import { prelude } from './prelude.ts';
import type { Path, Source } from './source.ts';

export interface Input extends Source {
  file: string;
  fileIndex: number;
  /** The position of the document in its file. */
  index: number;
}

/** What the steps of one yq command collect. */
export interface State extends Omit<Environment, 'resolve'> {
  /** The documents that `load` and `env` read. */
  included: Source[];
}

interface Query {
  expression: Expression;
  inputs: Input[];
  isEvalAll: boolean;
}

type OutputLine = [results: unknown[], origins: Path[], detached: boolean, effects: Path[]];

const eachDocument = `range($_docs | length) as $_n | $_docs[$_n] as $_doc
    | $_doc.value | . as $_root | [] as $_path | false as $_readOnly | $_doc.inherited as $_inherited`;

const numberWithLeadingZero = /\b0\d+/g;
const debugLine = /^\["DEBUG:",(.*)\]$/gm;
const jqErrorDecoration = /^jq: error( \(.*?\))?: _?| at <top-level>.*/gs;

/** The jq program, which prints one `OutputLine` for each document. */
function jqFilter({ expression, inputs, isEvalAll }: Query, { notations }: State): string {
  const { jq, origin = jq, crosses = 'empty', combined, detached = 'false', effects = 'empty' } = expression;
  const combines = isEvalAll && Boolean(combined);
  const complete = completeOf(expression);

  let start = '.';
  let results = complete;
  if (combines) {
    results = `select($_n == 0) | ${combined}`;
  } else if (isEvalAll && inputs.length > 1) {
    start = `if [${eachDocument} | first(${crosses})?] | length > 1 then _reporting(_uncertain("combining documents in eval-all")) end
      | isempty(${eachDocument} | ${jq}) as $_isEmpty`;
    results = `select(if $_isEmpty then $_n == 0 else isempty(${jq}) | not end) | ${complete}`;
  }

  // Origins are in jq's order, which differs from yq's after a ",".
  const origins = combines || complete === jq ? '$origins' : `try [path(${complete})] catch $origins`;
  return `. as [$_docs, $_aliased] | $_docs | [.[].merges[]] as $_merges | ${notations.spellsNull} as $_spellsNull
    | [.[] | .aliases[][1] as $_at | .value | getpath($_at)?] as $_anchored | ${prelude}
    ${start} | ${eachDocument} | _reporting([${results}]) as $results
    | (try [path(${origin})] catch []) as $origins
    | (${origins}) as $origins
    | [$results, if ($origins | length) == ($results | length) then $origins else [] end,
       $_n > 0 and any((${detached})?; .), [(${effects})?]]`;
}

/** The key and the value of each alias in a document. */
function aliasedEntries({ aliases, value }: Source) {
  return aliases.map(([path]) => [path.at(-1), path.reduce(childOf, value)]);
}

/**
 * Adds the warnings that the prelude printed with `debug` to `uncertain`, and returns the rest of the text. A boolean
 * message turns reporting on or off.
 */
function extractWarnings(stderr: string, uncertain: Set<string>): string {
  let isReporting = false;
  for (const [, json = ''] of stderr.matchAll(debugLine)) {
    const message: string | boolean = JSON.parse(json);
    if (typeof message === 'boolean') isReporting = message;
    else if (isReporting) uncertain.add(message);
  }
  return stderr.replace(debugLine, '');
}

export async function evaluate(query: Query, state: State, io: YqIo): Promise<Evaluation[]> {
  const { expression, inputs } = query;
  const { notations, uncertain, used, included } = state;
  const filter = jqFilter(query, state);
  const documents = toJson(inputs.map(({ document: _, ...fields }) => fields));
  const unexploded = used.has('explode') ? [] : [...inputs, ...included];
  // Expanded aliases can be large, and an argument of that size overflows jq's stack.
  const input = `[${documents},${toJson(unexploded.flatMap(aliasedEntries))}]`;

  const flags = ['-c', '--argjson', '_env', JSON.stringify(io.environment())];
  // to_number keeps leading zeros, which make a number octal for Kubernetes.
  if (expression.jq.includes('_to_number')) {
    for (const [text] of (documents + expression.jq).matchAll(numberWithLeadingZero)) notations.encode(text);
  }
  flags.push('--argjson', '_numbers', JSON.stringify(notations.numbers));

  const result = await io.runJq({ input, filter, flags });
  const errors = extractWarnings(result?.stderr ?? '', uncertain);
  if (result?.exitCode !== 0) throw new Error(errors.trim().replace(jqErrorDecoration, '').trim());

  const lines = result.stdout.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const [results, origins, detached, effects] = fromJson(line, notations) as OutputLine;
    return { results, origins, detached, effects };
  });
}
