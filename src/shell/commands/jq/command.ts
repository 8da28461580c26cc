// The jq command. jq (evaluate.ts) cannot access the shell's files, so they are passed as input and arguments.

import { flagList } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';
import type { Json } from '../../../base/env/env.ts';
import { interruptedExitCode } from '../../../base/lib/exit-codes.ts';
import { err, out, type ShellCommand } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { runJq } from './worker-client.ts';

const usageExitCode = 2;

/** Options that are not listed here are passed on to jq, which validates them. */
const specs = [
  ...flagList('arg= argjson= slurpfile= rawfile=').map((spec) => ({ ...spec, valueCount: 2 })),
  ...flagList(`indent= L|library-path= args jsonargs f|from-file n|null-input j|join-output r|raw-output raw-output0
    c|compact-output s|slurp R|raw-input S|sort-keys e|exit-status tab`),
];

interface CommandLine {
  flags: string[][];
  /** The filter, then the names of files. */
  words: string[];
  /** What follows --args and --jsonargs. */
  positional: { text: string; json: boolean }[];
  /** The filter is in a file. */
  fromFile: boolean;
}

function parseCommandLine(args: readonly string[]): CommandLine {
  const line: CommandLine = { flags: [], words: [], positional: [], fromFile: false };
  let positionalMode: string | undefined;
  for (const token of scan(args, specs, { style: 'getopt' })) {
    if (token.type === 'operand') {
      if (positionalMode && line.words.length > 0)
        line.positional.push({ text: token.value, json: positionalMode === 'jsonargs' });
      else line.words.push(token.value);
    } else if (token.type === 'error') line.flags.push(token.spec ? args.slice(token.at) : [token.error.flag]);
    else if (token.type === 'flag') {
      const { name, short, bare, valueCount } = token.spec;
      if (name.endsWith('args')) positionalMode = name;
      else if (name === 'from-file') line.fromFile = true;
      else if (valueCount) line.flags.push(args.slice(token.at, token.at + 1 + valueCount));
      else line.flags.push([short ? `-${short}` : `--${name}`, ...(bare ? [] : [token.value])]);
    }
  }
  return line;
}

const has = (flags: readonly string[][], ...names: string[]) => flags.some(([flag = '']) => names.includes(flag));

const rawFlags = ['-r', '-j', '--raw-output0'];
/** A newline between two top-level values. Within a value, the next line is indented or closes a bracket. */
const valueSeparator = /\n(?![\s\]}])/;
const environmentReference = /(?<![.\w$])env\b|\$ENV\b/;

/** Converts JSON output to raw output. The library trims what jq prints, which would change raw strings. */
const toRaw = (json: string, end: string) =>
  json
    .split(valueSeparator)
    .map((value) => (value.startsWith('"') ? JSON.parse(value) : value) + end)
    .join('');

export const jq: ShellCommand = async (args, run) => {
  const { flags, words, positional, fromFile } = parseCommandLine(args);
  const files = filesIn(run.state, run.io.files);
  const fail = (message: string) => {
    err(run, `jq: error: ${message}\n`);
    return usageExitCode;
  };
  const open = async (name: string): Promise<string | undefined> => {
    const content = await files.read(name);
    return content === undefined || typeof content === 'string' ? content : new TextDecoder().decode(content);
  };
  const missing = (name: string) => fail(`Could not open ${name}: No such file or directory`);

  let [filter = '.', ...names] = words;
  if (fromFile) {
    const text = await open(filter);
    if (text === undefined) return missing(filter);
    filter = text;
  }
  const fileVariables: string[] = [];
  for (const [flag = '', name = '', value = ''] of flags) {
    if (flag !== '--slurpfile' && flag !== '--rawfile') continue;
    const text = await open(value);
    if (text === undefined) return fail(`Bad JSON in --${flag.slice(2)} ${name} ${value}: Could not open ${value}`);
    if (flag === '--rawfile') {
      fileVariables.push('--arg', name, text);
      continue;
    }
    const slurped = await runJq({ input: text, filter: '.', flags: ['-s', '-c'] }, run.signal);
    if (!slurped) fileVariables.push('--arg', name, text);
    else if (slurped.exitCode === 0) fileVariables.push('--argjson', name, slurped.stdout);
    else return fail(`Bad JSON in --slurpfile ${name} ${value}: ${slurped.stderr}`);
  }
  if (positional.length > 0) {
    const list: Json[] = [];
    for (const { text, json } of positional)
      try {
        list.push(json ? (JSON.parse(text) as Json) : text);
      } catch {
        return fail(`Invalid JSON text passed to --jsonargs`);
      }
    filter = `{positional: ${JSON.stringify(list)}, named: $ARGS.named} as $ARGS | (${filter}\n)`;
  }
  const readsEnvironment = environmentReference.test(filter);
  if (readsEnvironment) filter = `${JSON.stringify(run.state.environment())} as $ENV | def env: $ENV;\n${filter}`;
  const texts: string[] = [];
  for (const name of names) {
    const text = await open(name);
    if (text === undefined) return missing(`file ${name}`);
    texts.push(text);
  }
  // With -n, stdin is read only if the filter uses `input` or `inputs`.
  const readsInput = !has(flags, '-n') || /\binputs?\b/.test(filter);
  if (names.length === 0 && readsInput) texts.push(new TextDecoder().decode(await run.input.bytes()));

  // With these options, strings stay quoted or values cannot be told apart.
  const preventsConversion = (flag: string[]) => /^(-a|--ascii-output|--seq|--indent,0)$/.test(flag.join());
  const convertsOutput = has(flags, ...rawFlags) && !flags.some(preventsConversion);
  const handledHere = ['--slurpfile', '--rawfile'];
  if (convertsOutput) handledHere.push(...rawFlags);
  const forwarded = flags.filter(([name = '']) => !handledHere.includes(name)).flat();
  const input = texts.join(has(flags, '-R') ? '' : '\n');
  const result = await runJq({ input, filter, flags: [...forwarded, ...fileVariables] }, run.signal);
  if (!result) return interruptedExitCode;

  if (result.stdout) {
    const end = has(flags, '-j', '--raw-output0') ? '' : '\n';
    const rawEnd = has(flags, '--raw-output0') ? '\0' : end;
    out(run, convertsOutput ? toRaw(result.stdout, rawEnd) : result.stdout + end);
  }
  if (result.stderr) {
    const inputName = names.length === 1 ? names[0]! : '<stdin>';
    const message = result.stderr.replaceAll('/dev/stdin', () => inputName);
    err(run, `${message.trimEnd()}\n`);
  }
  return result.exitCode;
};
jq.tree = { use: 'jq FILTER FILE...', style: 'getopt', flags: specs };
