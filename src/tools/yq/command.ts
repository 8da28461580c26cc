// Runs yq, with the syntax of github.com/mikefarah/yq v4. Expressions are compiled to jq.

import { requireUnicode } from '../../base/lib/encoding/unicode.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { manualUrl } from '../../base/lib/manual.ts';
import { compile } from './compile.ts';
import { evaluate, type Input, type State } from './evaluate.ts';
import type { Evaluation } from './evaluation.ts';
import type { Expression } from './expression.ts';
import type { YqIo } from './io.ts';
import { toJson } from './json.ts';
import { Notations } from './notation.ts';
import { formatOf, type Options, parseArguments, usage } from './options.ts';
import { unsupported } from './prelude.ts';
import { printYaml } from './print.ts';
import { parseFile } from './source.ts';
import { checkAliases, checkIndexes } from './uncertain.ts';

const maxWarnings = 3;
const version = 'yq (Drydock, with the syntax of https://github.com/mikefarah/yq/) version v4\n';
const acrossDocuments =
  'eval-all supports combining documents only with [...], ireduce, and * or + between selections. Try eval, or load("FILE")';
/** The operators that implement the output formats other than YAML and JSON. */
const encoders: Record<string, string> = { props: 'to_props', csv: '@csv', tsv: '@tsv' };

const evalAllCommands = ['ea', 'eval-all'];
const commands = ['e', 'eval', ...evalAllCommands];
const v3Commands = ['r', 'w', 'd', 'm', 'read', 'write', 'delete', 'merge'];
const loadCall = /\bload\w*\(\s*"([^"]+)"\s*\)/g;

async function readText(name: string, io: YqIo): Promise<string> {
  const bytes = await io.read(name);
  if (!bytes) throw new Error(`open ${name}: no such file or directory`);
  return requireUnicode(bytes, `bad file '${name}'`);
}

/** Parses [COMMAND] [EXPRESSION] [FILE...]. */
async function parseOperands(options: Options, operands: string[], io: YqIo) {
  const [command = ''] = operands;
  const isEvalAll = evalAllCommands.includes(command);
  const rest = commands.includes(command) ? operands.slice(1) : operands;

  const [first = '-'] = rest;
  const startsWithFile = first === '-' || (await io.read(first)) !== undefined;
  if (!startsWithFile && v3Commands.includes(first)) {
    throw new Error(`"yq ${first}" is v3 syntax. In v4: yq '.a.b' FILE, or yq -i '.a.b = 1' FILE`);
  }

  if (options['from-file']) return { isEvalAll, source: await readText(options['from-file'], io), files: rest };
  if (startsWithFile) return { isEvalAll, source: '.', files: rest };
  return { isEvalAll, source: first || '.', files: rest.slice(1) };
}

function outputStyle(options: Options, firstFile: string) {
  const detected = firstFile.endsWith('.json') ? 'json' : 'yaml';
  const inputFormat = formatOf(options['input-format'], ['yaml', 'json']);
  const requested = options.tojson ? 'json' : options['output-format'];
  const defaultFormat = inputFormat ? 'yaml' : detected;
  const format = formatOf(requested, ['yaml', 'json', ...Object.keys(encoders)]) ?? defaultFormat;

  const { indent = '2' } = options;
  if (!/^\d$/.test(indent)) throw new Error(`invalid argument "${indent}" for "-I, --indent" flag`);
  return {
    format,
    indent: Number(indent),
    unwrapScalars: Boolean(options.unwrapScalar ?? format !== 'json'),
    resetStyle: Boolean(options.prettyPrint) || (inputFormat ?? detected) === 'json',
    separates: !options['no-doc'],
  };
}

/** Compiles an expression, with the files and variables that it reads as constants. */
async function compileWithFiles(source: string, state: State, io: YqIo): Promise<Expression> {
  const loaded = new Map<string, string>();
  for (const [, name = ''] of source.matchAll(loadCall)) loaded.set(name, await readText(name, io));
  const variables = new Map(Object.entries(io.environment()));

  return compile(source, {
    ...state,
    resolve(operator, name) {
      const text = operator.endsWith('env') ? variables.get(name) : loaded.get(name);
      if (text === undefined && operator.startsWith('load')) throw new Error('load supports only a literal argument');
      if (operator.includes('str')) return JSON.stringify(text ?? '');
      if (text === undefined) throw new Error(`value for env variable '${name}' not provided in env()`);
      const first = parseFile(text, name, state.notations)[0]!;
      state.included.push(first);
      return toJson(first.value);
    },
  });
}

function parseInputs(text: string, file: string, fileIndex: number, format: string, state: State): Input[] {
  const explodes = state.used.has('explode');
  const documents = parseFile(text, file, state.notations, explodes || format !== 'yaml');
  return documents.map((document, index) => {
    const input = { ...document, file, fileIndex, index };
    return explodes ? { ...input, inherited: [], merges: [] } : input;
  });
}

async function readInputs(files: string[], format: string, state: State, io: YqIo): Promise<Input[]> {
  const inputs: Input[][] = [];
  for (const [fileIndex, file] of files.entries()) {
    inputs.push(parseInputs(await readText(file, io), file, fileIndex, format, state));
  }
  return inputs.flat();
}

function collectWarnings(evaluations: Evaluation[], inputs: Input[], format: string, state: State): void {
  for (const [index, evaluation] of evaluations.entries()) {
    const input = inputs[index]!;
    const aboutAliases = checkAliases(evaluation, input, format !== 'yaml');
    const aboutIndexes = state.used.has('del') ? [] : checkIndexes(evaluation);
    for (const what of [...input.uncertain, ...aboutAliases, ...aboutIndexes]) state.uncertain.add(what);
  }
}

function printWarnings(uncertain: Set<string>, io: YqIo): void {
  for (const what of [...uncertain].slice(0, maxWarnings)) {
    const advice = /alias|anchor|merge key/.test(what) ? ' To avoid this, start with explode(.)' : '';
    io.stderr(`warning: ${what} may give another result in the real yq.${advice}\n`);
  }
  if (uncertain.size > 0) io.hint(`See ${manualUrl('reference/yq.md#uncertain-results')}`);
}

function printJson(value: unknown, style: { indent: number; unwrapScalars: boolean }): string {
  const text = typeof value === 'string' && style.unwrapScalars ? value : toJson(value, style.indent);
  return `${text}\n`;
}

async function transform(options: Options, operands: string[], io: YqIo): Promise<void> {
  const { isEvalAll, source, files } = await parseOperands(options, operands, io);
  const [firstFile = '-', ...otherFiles] = files;
  if (options.inplace && firstFile === '-') {
    throw new Error('write in place flag only applicable when giving an expression and at least one file');
  }
  if (options['null-input'] && files.length > 0) throw new Error('cannot pass files in when using null-input flag');
  const { format, ...style } = outputStyle(options, firstFile);

  const state: State = { used: new Set(), notations: new Notations(), uncertain: new Set(), included: [] };
  const encoder = encoders[format];
  const expression = await compileWithFiles(encoder ? `(${source}\n) | ${encoder}` : source, state, io);

  const inputs = options['null-input']
    ? parseInputs('', '', 0, format, state)
    : await readInputs([firstFile, ...otherFiles], format, state, io);
  if (isEvalAll && inputs.length > 1 && state.used.has('acrossDocuments')) throw new Error(acrossDocuments);

  const evaluations = await evaluate({ expression, inputs, isEvalAll }, state, io);
  collectWarnings(evaluations, inputs, format, state);

  const results = evaluations.flatMap((evaluation) => evaluation.results);
  const combines = isEvalAll && Boolean(expression.combined);
  const parts =
    format === 'yaml'
      ? printYaml(evaluations, inputs, { ...style, ...state, combines })
      : results.map((value) => printJson(value, style));
  printWarnings(state.uncertain, io);

  if (!options.inplace) io.stdout(parts.join(''));
  const hasMatch = results.some((value) => value !== null && value !== false);
  if (options['exit-status'] && !hasMatch) throw new Error('no matches found');
  if (options.inplace) await io.write(firstFile, parts.join(''));
}

/** Resolves with the exit code. */
export async function runYq(args: string[], io: YqIo): Promise<number> {
  try {
    const { options, operands } = parseArguments(args);
    if (options.help || (args.length === 0 && io.stdinIsTty)) io.stdout(usage);
    else if (options.version) io.stdout(version);
    else await transform(options, operands, io);
    return 0;
  } catch (error) {
    if (io.signal?.aborted) return interruptedExitCode;
    io.stderr(`Error: ${messageOf(error)}\n`);
    if (messageOf(error).includes(unsupported)) io.hint(`See ${manualUrl('reference/yq.md#not-supported')}`);
    return 1;
  }
}
