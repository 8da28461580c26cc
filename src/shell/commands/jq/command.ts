// The jq command. jq (evaluate.ts) cannot access the shell's files, so they are passed as input and arguments.

import { flagList } from '../../../command/flags.ts';
import { scan } from '../../../command/scan.ts';
import type { Json } from '../../../env/env.ts';
import { err, out, type ShellCommand } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { runJq } from './worker-client.ts';

/** Other options are passed on for jq to judge. */
const specs = [
  ...flagList('arg= argjson= slurpfile= rawfile=').map((spec) => ({ ...spec, valueCount: 2 })),
  ...flagList(`indent= L|library-path= args jsonargs f|from-file n|null-input j|join-output r|raw-output raw-output0
    c|compact-output s|slurp R|raw-input S|sort-keys e|exit-status tab`),
];

interface Line {
  flags: string[][];
  /** The filter, then the names of files. */
  words: string[];
  /** What follows --args and --jsonargs. */
  positional: { text: string; json: boolean }[];
  /** The filter is in a file. */
  fromFile: boolean;
}

function read(args: readonly string[]): Line {
  const line: Line = { flags: [], words: [], positional: [], fromFile: false };
  let mode = '';
  for (const token of scan(args, specs, { style: 'getopt' })) {
    if (token.type === 'operand') {
      if (mode && line.words.length > 0) line.positional.push({ text: token.value, json: mode === 'jsonargs' });
      else line.words.push(token.value);
    } else if (token.type === 'error') line.flags.push(token.spec ? args.slice(token.at) : [token.error.flag]);
    else if (token.type === 'flag') {
      const { name, short, bare, valueCount } = token.spec;
      if (name.endsWith('args')) mode = name;
      else if (name === 'from-file') line.fromFile = true;
      else if (valueCount) line.flags.push(args.slice(token.at, token.at + 1 + valueCount));
      else line.flags.push([short ? `-${short}` : `--${name}`, ...(bare ? [] : [token.value])]);
    }
  }
  return line;
}

const has = (flags: readonly string[][], ...names: string[]) => flags.some(([flag = '']) => names.includes(flag));

const rawFlags = ['-r', '-j', '--raw-output0'];

/** Converts JSON output to raw output. The library trims what jq prints, which would change raw strings. */
const toRaw = (json: string, end: string) =>
  json
    .split(/\n(?![\s\]}])/)
    .map((value) => (value.startsWith('"') ? JSON.parse(value) : value) + end)
    .join('');

export const jq: ShellCommand = async (args, run) => {
  const { flags, words, positional, fromFile } = read(args);
  const files = filesIn(run.state, run.io.files);
  const fail = (message: string) => {
    err(run, `jq: error: ${message}\n`);
    return 2;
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
  const given: string[] = [];
  for (const [flag = '', name = '', value = ''] of flags) {
    if (flag !== '--slurpfile' && flag !== '--rawfile') continue;
    const text = await open(value);
    if (text === undefined) return fail(`Bad JSON in --${flag.slice(2)} ${name} ${value}: Could not open ${value}`);
    const all =
      flag === '--rawfile' ? undefined : await runJq({ input: text, filter: '.', flags: ['-s', '-c'] }, run.signal);
    if (all && all.exitCode !== 0) return fail(`Bad JSON in --slurpfile ${name} ${value}: ${all.stderr}`);
    given.push(...(all ? ['--argjson', name, all.stdout] : ['--arg', name, text]));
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
  if (/(?<![.\w$])env\b|\$ENV\b/.test(filter))
    filter = `${JSON.stringify(run.state.environment())} as $ENV | def env: $ENV;\n${filter}`;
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
  const convertsOutput =
    has(flags, ...rawFlags) && !flags.some((flag) => /^(-a|--ascii-output|--seq|--indent,0)$/.test(flag.join()));
  const own = flags
    .filter((flag) => !has([flag], '--slurpfile', '--rawfile', ...(convertsOutput ? rawFlags : [])))
    .flat();
  const result = await runJq(
    { input: texts.join(has(flags, '-R') ? '' : '\n'), filter, flags: [...own, ...given] },
    run.signal,
  );
  if (!result) return 130;
  const end = has(flags, '-j', '--raw-output0') ? '' : '\n';
  if (result.stdout)
    out(run, convertsOutput ? toRaw(result.stdout, has(flags, '--raw-output0') ? '\0' : end) : result.stdout + end);
  if (result.stderr)
    err(
      run,
      `${result.stderr.replaceAll('/dev/stdin', () => (names.length === 1 ? names[0]! : '<stdin>')).trimEnd()}\n`,
    );
  return result.exitCode;
};
jq.tree = { use: 'jq FILTER FILE...', style: 'getopt', flags: specs };
