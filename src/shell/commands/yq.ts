// yq, with the syntax of github.com/mikefarah/yq v4. Expressions are compiled to jq and run in its worker.

import { decodeText } from '../../lib/encoding/text.ts';
import { messageOf } from '../../lib/errors.ts';
import { manualUrl } from '../../lib/manual.ts';
import { compile, type Environment } from '../../yq/compile.ts';
import { childOf, fromJson, toJson } from '../../yq/documents.ts';
import { completeOf, type Expression } from '../../yq/expression.ts';
import { Notations } from '../../yq/notation.ts';
import { formatOf, type Options, parseArguments, usage, yqFlags } from '../../yq/options.ts';
import { prelude, unsupported } from '../../yq/prelude.ts';
import { checkAliases, checkIndexes, type Evaluation, printYaml } from '../../yq/print.ts';
import { parseFile, type Source } from '../../yq/source.ts';
import { type CommandContext, err, out, type ShellCommand } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { runJq } from './jq/worker-client.ts';
import { readOperand } from './operands.ts';

interface Input extends Source {
  file: string;
  fileIndex: number;
  index: number;
}

type State = Omit<Environment, 'resolve'>;

const maxWarnings = 3;
const acrossDocuments =
  'eval-all supports combining documents only with [...], ireduce, and * or + between selections. Try eval, or load("FILE")';
const encoders: Record<string, string> = { props: 'to_props', csv: '@csv', tsv: '@tsv' };

async function readText(name: string, run: CommandContext): Promise<string> {
  const bytes = await readOperand(name, run);
  if (!bytes) throw new Error(`open ${name}: no such file or directory`);
  const { text, encoding } = decodeText(bytes);
  if (encoding === 'windows-1252') err(run, `warning: ${name} is not UTF-8, and was read as ${encoding}.\n`);
  // load_str keeps carriage returns.
  return encoding === 'utf-8' ? new TextDecoder().decode(bytes) : text;
}

async function compileWithFiles(
  source: string,
  included: Source[],
  state: State,
  run: CommandContext,
): Promise<Expression> {
  const loaded = new Map<string, string>();
  for (const [, name = ''] of source.matchAll(/\bload\w*\(\s*"([^"]+)"\s*\)/g))
    loaded.set(name, await readText(name, run));
  const variables = new Map(Object.entries(run.state.environment()));
  return compile(source, {
    ...state,
    resolve(operator, name) {
      const text = (operator.endsWith('env') ? variables : loaded).get(name);
      if (text === undefined && operator.startsWith('load')) throw new Error('load supports only a literal argument');
      if (operator.includes('str')) return JSON.stringify(text ?? '');
      if (text === undefined) throw new Error(`value for env variable '${name}' not provided in env()`);
      const first = parseFile(text, name, state.notations)[0]!;
      included.push(first);
      return toJson(first.value);
    },
  });
}

async function evaluate(
  expression: Expression,
  all: boolean,
  inputs: Input[],
  unexploded: Source[],
  { notations, uncertain }: State,
  run: CommandContext,
): Promise<Evaluation[]> {
  const { jq, origin = jq, crosses = 'empty', combined, detached = 'false', effects = 'empty' } = expression;
  const combines = all && combined;
  const complete = completeOf(expression);
  const eachDocument = `range($_docs | length) as $_n | $_docs[$_n] as $_doc
    | $_doc.value | . as $_root | [] as $_path | false as $_readOnly | $_doc.inherited as $_inherited`;
  let [start, results] = ['.', combines ? `select($_n == 0) | ${combined}` : complete];
  if (all && !combines && inputs.length > 1) {
    start = `if [${eachDocument} | first(${crosses})?] | length > 1 then _reporting(_uncertain("combining documents in eval-all")) end
      | isempty(${eachDocument} | ${jq}) as $_isEmpty`;
    results = `select(if $_isEmpty then $_n == 0 else isempty(${jq}) | not end) | ${complete}`;
  }
  // Origins are in jq's order, which differs from yq's after a ",".
  const filter = `. as $_docs | [.[].merges[]] as $_merges | ${notations.spellsNull} as $_spellsNull
    | [.[] | .aliases[][1] as $_at | .value | getpath($_at)?] as $_anchored | ${prelude}
    ${start} | ${eachDocument} | _reporting([${results}]) as $results
    | (try [path(${origin})] catch []) as $origins
    | (${combines || complete === jq ? '$origins' : `try [path(${complete})] catch $origins`}) as $origins
    | [$results, if ($origins | length) == ($results | length) then $origins else [] end,
       $_n > 0 and any((${detached})?; .), [(${effects})?]]`;
  const input = toJson(inputs.map(({ document: _, ...fields }) => fields));
  const flags = ['-c', '--argjson', '_env', JSON.stringify(run.state.environment())];
  const aliased = unexploded.flatMap(({ aliases, value }) =>
    aliases.map(([path]) => [path.at(-1), path.reduce(childOf, value)]),
  );
  flags.push('--argjson', '_aliased', toJson(aliased));
  // to_number keeps leading zeros, which make a number octal for Kubernetes.
  if (jq.includes('_to_number')) for (const [text] of (input + jq).matchAll(/\b0\d+/g)) notations.encode(text);
  flags.push('--argjson', '_numbers', JSON.stringify(notations.numbers));
  const result = await runJq({ input, filter, flags }, run.signal);
  let isReporting = false;
  const stderr = result?.stderr.replace(/^\["DEBUG:",(.*)\]$/gm, (_, json) => {
    const message: string | boolean = JSON.parse(json);
    if (typeof message === 'boolean') isReporting = message;
    else if (isReporting) uncertain.add(message);
    return '';
  });
  if (result?.exitCode !== 0)
    throw new Error(
      stderr
        ?.trim()
        .replace(/^jq: error( \(.*?\))?: _?| at <top-level>.*/gs, '')
        .trim(),
    );
  return result.stdout.split('\n').flatMap((line) => (line ? [fromJson(line, notations) as Evaluation] : []));
}

function warnOf(uncertain: Set<string>, run: CommandContext): void {
  for (const what of [...uncertain].slice(0, maxWarnings)) {
    const advice = /alias|anchor|merge key/.test(what) ? ' To avoid this, start with explode(.)' : '';
    err(run, `warning: ${what} may give another result in the real yq.${advice}\n`);
  }
  if (uncertain.size > 0) run.io.hint?.(`See ${manualUrl('reference/yq.md#uncertain-results')}`);
}

async function transform(options: Options, operands: string[], run: CommandContext): Promise<void> {
  const files = filesIn(run.state, run.io.files);
  const command = /^(e|ea|eval|eval-all)$/.test(operands[0] ?? '') ? operands.shift() : 'eval';
  const [first = '-'] = operands;
  const startsWithFile = first === '-' || (await files.read(first)) !== undefined;
  if (!startsWithFile && /^(r|w|d|m|read|write|delete|merge)$/.test(first))
    throw new Error(`"yq ${first}" is v3 syntax. In v4: yq '.a.b' FILE, or yq -i '.a.b = 1' FILE`);
  const source = options['from-file']
    ? await readText(options['from-file'], run)
    : (!startsWithFile && operands.shift()) || '.';
  const [target = '-'] = operands;
  if (options.inplace && target === '-')
    throw new Error('write in place flag only applicable when giving an expression and at least one file');
  if (options['null-input'] && operands.length > 0) throw new Error('cannot pass files in when using null-input flag');
  const detected = target.endsWith('.json') ? 'json' : 'yaml';
  const inputFormat = formatOf(options['input-format'], ['yaml', 'json']);
  const format =
    formatOf(options.tojson ? 'json' : options['output-format'], ['yaml', 'json', ...Object.keys(encoders)]) ??
    (inputFormat ? 'yaml' : detected);
  if (!/^\d$/.test(options.indent ?? '2'))
    throw new Error(`invalid argument "${options.indent}" for "-I, --indent" flag`);

  const used = new Set<string>();
  const included: Source[] = [];
  const notations = new Notations();
  const uncertain = new Set<string>();
  const state = { used, notations, uncertain };
  const expression = await compileWithFiles(
    encoders[format] ? `(${source}\n) | ${encoders[format]}` : source,
    included,
    state,
    run,
  );
  const inputs: Input[] = [];
  for (const [fileIndex, file] of (options['null-input'] ? [''] : [target, ...operands.slice(1)]).entries()) {
    const text = options['null-input'] ? '' : await readText(file, run);
    for (const [index, each] of parseFile(text, file, notations, used.has('explode') || format !== 'yaml').entries())
      inputs.push({ ...each, ...(used.has('explode') && { inherited: [], merges: [] }), file, fileIndex, index });
  }
  const all = /^(ea|eval-all)$/.test(command ?? '');
  if (all && inputs.length > 1 && used.has('acrossDocuments')) throw new Error(acrossDocuments);
  const evaluations = await evaluate(
    expression,
    all,
    inputs,
    used.has('explode') ? [] : [...inputs, ...included],
    state,
    run,
  );
  for (const [i, each] of evaluations.entries()) {
    for (const what of [...inputs[i]!.uncertain, ...checkAliases(each, inputs[i]!, format !== 'yaml')])
      uncertain.add(what);
    if (!used.has('del')) for (const what of checkIndexes(each)) uncertain.add(what);
  }
  const results = evaluations.flatMap(([values]) => values);

  const indent = Number(options.indent ?? 2);
  const unwrapScalars = Boolean(options.unwrapScalar ?? format !== 'json');
  const resetStyle = Boolean(options.prettyPrint) || (inputFormat ?? detected) === 'json';
  const parts =
    format === 'yaml'
      ? printYaml(evaluations, inputs, {
          indent,
          unwrapScalars,
          resetStyle,
          ...state,
          included,
          combines: all && Boolean(expression.combined),
          separates: !options['no-doc'],
        })
      : results.map((value) => `${typeof value === 'string' && unwrapScalars ? value : toJson(value, indent)}\n`);
  warnOf(uncertain, run);
  if (!options.inplace) out(run, parts.join(''));
  if (options['exit-status'] && results.every((value) => value === null || value === false))
    throw new Error('no matches found');
  if (!options.inplace) return;
  await files.write(target, parts.join(''));
}

export const yq: ShellCommand = async (args, run) => {
  try {
    const { options, operands } = parseArguments(args);
    if (options.help || (args.length === 0 && run.input.terminal)) out(run, usage);
    else if (options.version)
      out(run, 'yq (Drydock, with the syntax of https://github.com/mikefarah/yq/) version v4\n');
    else await transform(options, operands, run);
    return 0;
  } catch (error) {
    if (run.signal?.aborted) return 130;
    err(run, `Error: ${messageOf(error)}\n`);
    if (messageOf(error).includes(unsupported)) run.io.hint?.(`See ${manualUrl('reference/yq.md#not-supported')}`);
    return 1;
  }
};
yq.tree = { use: 'yq EXPRESSION FILE...', flags: yqFlags };
