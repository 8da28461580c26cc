// Where the terminal deliberately differs from the real programs: it protects the home directory, and accepts input
// that earlier releases accepted.

import { Flags, flagList } from '../../command/flags.ts';
import { absolute, home } from '../../files/path.ts';
import { toBytes } from '../../lib/encoding/bytes.ts';
import { type CommandContext, err } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { Input } from '../interpreter/streams.ts';

/** For an option that the real program refuses, its replacement. */
function replacementOf(name: string, args: string[], index: number): string[] | undefined {
  const arg = args[index] ?? '';
  const previous = args[index - 1] ?? '';
  const next = args[index + 1] ?? '-';
  if (name === 'base64' && arg === '-D') return ['-d'];
  // Without -e, the empty word is the script, and the first file must not take its place.
  if (name === 'sed' && args.includes('-e') && arg === '-i' && next === '') return ['-i'];
  if (name === 'sed' && args.includes('-e') && previous === '-i' && arg === '') return [];
  if (name === 'mktemp' && arg === '-h') return ['--help'];
  if (name === 'column' && arg === '-n' && !args.some((each) => /^(-\w*J|--json)/.test(each))) return [];
  if (name === 'strings' && [arg, arg + next, previous + arg].some((each) => /^-e[sS]$/.test(each))) return [];
  const isCount = /^(head|tail)$/.test(name) && /^-\d+$/.test(arg) && !/^(-\w*[nc]|--lines|--bytes)$/.test(previous);
  // The real programs accept -NUMBER only as the first argument, and tail only with at most one file.
  const isMisplaced = index > 0 || (name === 'tail' && args.length > 2);
  return isCount && isMisplaced ? [`-n${arg.slice(1)}`] : undefined;
}

export function withRealOptions(name: string, args: string[], run: CommandContext): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.flatMap((arg, index) => {
    const real = index < end ? replacementOf(name, args, index) : undefined;
    if (!real) return [arg];
    const [replacement] = real;
    const shown = replacement === arg ? `${arg} ''` : arg;
    if (replacement) err(run, `warning: on Linux, ${name} does not accept ${shown} here. Use ${replacement}.\n`);
    else if (arg.startsWith('-')) err(run, `warning: ${name} ignores ${arg}.\n`);
    return real;
  });
}

const ascii = { tab: 9, newline: 10, carriageReturn: 13, space: 32 };
const isBlank = (byte: number) => byte === ascii.tab || byte === ascii.carriageReturn || byte === ascii.space;

/** `base64 -d` refuses blanks and carriage returns, which `echo $UNQUOTED` and `kubectl exec -t` add. */
export function inputFor(name: string, args: string[], run: CommandContext): Input {
  const has = (option: RegExp) => args.some((arg) => option.test(arg));
  if (name !== 'base64' || run.input.terminal || !has(/^(-[dD]|--decode)$/) || has(/^--?i/)) return run.input;
  let hasWarned = false;
  return new Input(async () => {
    const chunk = await run.input.read();
    if (!chunk?.some(isBlank)) return chunk;
    if (!hasWarned) err(run, 'warning: on Linux, base64 -d refuses blanks and carriage returns. Add -i.\n');
    hasWarned = true;
    return chunk.map((byte) => (isBlank(byte) ? ascii.newline : byte));
  });
}

/** For `cut` with a delimiter of several bytes, which the real one refuses: a command that does the same. */
export function cutWithLongDelimiter(args: string[], run: CommandContext): string[] | undefined {
  const flags = new Flags(flagList('d|delimiter= f|fields= s|only-delimited'));
  let hasOnlyKnownFlags = true;
  const { args: files } = flags.parse(args, {
    style: 'getopt',
    onError: () => {
      hasOnlyKnownFlags = false;
    },
  });
  const delimiter = flags.string('delimiter');
  if (!hasOnlyKnownFlags || toBytes(delimiter).length < 2) return undefined;
  err(run, 'warning: on Linux, the delimiter of cut must be a single character. Use awk -F.\n');
  const pattern = delimiter.replace(/[$*./[\\^]/g, '\\$&');
  const fields = `-${flags.bool('only-delimited') ? 's' : ''}f${flags.string('fields')}`;
  // sed replaces the delimiter by a single byte, the ASCII unit separator, and cut restores it.
  const script = `set -o pipefail; p=$1 f=$2 d=$3; shift 3; sed -- "s/$p/\x1f/g" "$@" | cut -d '\x1f' --output-delimiter="$d" "$f"`;
  return ['bash', '-c', script, 'cut', pattern, fields, delimiter, ...files];
}

/** Whether missing parent directories are created, and an existing directory is accepted, with a warning. */
export function isLenient(name: string, args: string[], { io }: CommandContext): boolean {
  if (name !== 'mkdir') return /^(awk|cp|ln|mv|sed|sort|split|tee|touch)$/.test(name);
  const hasParentsOption = args.some((arg) => /^(-\w*p|--p)/.test(arg));
  return !io.node && !hasParentsOption;
}

/** The error for `cp` or `mv` to "", which coreutils 9.7 takes for ".": `cp -r dir "$UNSET"` would overwrite files. */
export function emptyTargetError(name: string, args: string[]): string | undefined {
  const isOperand = (arg: string, at: number) => {
    if (args.slice(0, at).includes('--')) return true;
    const isOption = /^-./.test(arg);
    const isOptionValue = /^(-\w*[St]|--suffix)$/.test(args[at - 1] ?? '');
    return !isOption && !isOptionValue;
  };
  if (!/^(cp|mv)$/.test(name) || !args.includes('')) return undefined;
  const [source, target, ...others] = args.filter(isOperand);
  if (!source || target !== '' || others.length > 0) return undefined;
  return `cannot ${name === 'mv' ? 'move' : 'copy'} '${source}' to '': No such file or directory`;
}

/** The operand of `rm` that is the home directory or contains it. */
export async function protectedOperand(args: string[], { state, io }: CommandContext): Promise<string | undefined> {
  const files = filesIn(state, io.files);
  // rm itself refuses "." and "..".
  const endsInDots = /(^|\/)\.\.?\/*$/;
  const operands = args.filter((each) => /^[^-]/.test(each) && !endsInDots.test(each));
  for (const arg of operands) {
    const isDirectory = (await files.lstat(arg))?.type === 'directory';
    const path = isDirectory ? await files.realpath(arg) : absolute(arg, state.folder);
    if (['/', '/home', home].includes(path)) return arg;
  }
  return undefined;
}
