// Commands that the terminal refuses although the real programs run them, because they would destroy files.

import { absolute, home } from '../../base/files/path.ts';
import type { CommandContext } from '../command.ts';
import { filesIn } from '../filesystem.ts';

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

/** Whether `rm` is given -r, -R, -d or one of their long forms, without which it refuses every directory. */
export const removesDirectories = (args: string[]): boolean => args.some((arg) => /^-(\w*[rRd]|-[rd])/.test(arg));

/** The operand of `rm` that would remove the home directory. */
export async function protectedOperand(args: string[], { state, io }: CommandContext): Promise<string | undefined> {
  if (!removesDirectories(args)) return undefined;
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
