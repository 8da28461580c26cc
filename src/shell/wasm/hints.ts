// The corrections for common mistakes with the utilities, most of which are habits from macOS.

import { flagList } from '../../base/command/flags.ts';
import { scan } from '../../base/command/scan.ts';
import { mkdirHint } from '../../base/files/mkdir-hint.ts';
import type { CommandContext } from '../command.ts';
import { filesIn } from '../filesystem.ts';

type Hint = (args: string[], run: CommandContext) => string | undefined | Promise<string | undefined>;

const cutFlags = flagList('d|delimiter= f|fields=');
const countOption = /^-\d+$/;
const optionWithCount = /^(-\w*[nc]|--lines|--bytes)$/;

const base64: Hint = (args) => {
  if (args.includes('-D')) return 'On Linux, the option that decodes is -d.';
  const decodes = args.some((arg) => /^(-d|--decode)$/.test(arg));
  const ignoresGarbage = args.some((arg) => /^--?i/.test(arg));
  if (!decodes || ignoresGarbage) return undefined;
  return 'If the input has blanks or carriage returns, as from echo $UNQUOTED or kubectl exec -t, add -i.';
};

const cut: Hint = (args) => {
  const tokens = [...scan(args, cutFlags, { style: 'getopt' })];
  const delimiter = tokens.filter((token) => token.type === 'flag').findLast(({ spec }) => spec.short === 'd');
  const isLong = delimiter !== undefined && delimiter.value.length > 1;
  return isLong ? `For a longer delimiter, use awk -F '${delimiter.value}' '{print $2}'.` : undefined;
};

/** -NUMBER is accepted only as the first argument, and by tail only with at most one file. */
const misplacedCount =
  (isAcceptedFirst: (args: string[]) => boolean): Hint =>
  (args) => {
    const at = args.findIndex((arg, index) => countOption.test(arg) && !optionWithCount.test(args[index - 1] ?? ''));
    if (at === -1 || (at === 0 && isAcceptedFirst(args))) return undefined;
    return `Write -n ${args[at]!.slice(1)} instead of ${args[at]}.`;
  };

const mkdir: Hint = async (args, { state, io }) => {
  if (args.some((arg) => /^(-\w*p|--p)/.test(arg))) return undefined;
  for (const arg of args)
    if ((await filesIn(state, io.files).stat(arg))?.type === 'directory')
      return 'To accept a directory that already exists, use mkdir -p.';
  return undefined;
};

const missingTarget: Hint = async (args, { state, io, command }) => {
  const target = args.at(-1) ?? '';
  if (!target.endsWith('/') || !command?.errors.includes(`'${target}'`)) return undefined;
  const directory = target.replace(/(?<=.)\/+$/, '');
  return (await filesIn(state, io.files).lstat(directory)) ? undefined : mkdirHint(directory);
};

const sed: Hint = (args) => {
  const hasEmptySuffix = args.some((arg, index) => arg === '-i' && args[index + 1] === '');
  return hasEmptySuffix ? "On Linux, -i takes no separate suffix. Remove the '' after it." : undefined;
};

/** For a program that has failed, by its name. */
export const failureHints: Record<string, Hint> = {
  base64,
  cp: missingTarget,
  cut,
  head: misplacedCount(() => true),
  tail: misplacedCount((args) => args.length <= 2),
  mkdir,
  mv: missingTarget,
  sed,
};
