// The builtins for the working directory and the directory stack.

import { absolute } from '../../base/files/path.ts';
import { BuiltinError, type CommandContext, out, type ShellCommand } from '../command.ts';
import { parseOptions } from './arguments.ts';

async function enter(directory: string, { state, io }: CommandContext, isPhysical = false): Promise<void> {
  const path = absolute(directory, state.folder);
  const file = await io.files.stat(path);
  if (!file) throw new BuiltinError(`${directory}: No such file or directory`);
  if (file.type !== 'directory') throw new BuiltinError(`${directory}: Not a directory`);
  state.set('OLDPWD', state.folder);
  state.variables.delete('PWD');
  state.folder = isPhysical ? await io.files.realpath(path) : path;
}

const dirs: ShellCommand = async (args, run) => {
  const { state } = run;
  const { flags, operands } = parseOptions(args, 'clpv', '0123456789');
  if (operands[0]) throw new Error(`${operands[0]}: not supported`);
  if (flags.has('c')) {
    state.directoryStack = [];
    return 0;
  }

  let paths = [state.folder, ...state.directoryStack];
  if (!flags.has('l')) paths = paths.map((path) => state.abbreviate(path));
  if (flags.has('v')) paths = paths.map((path, i) => `${String(i).padStart(2)}  ${path}`);
  const separator = flags.has('p') || flags.has('v') ? '\n' : ' ';
  out(run, `${paths.join(separator)}\n`);
  return 0;
};

export const directoryBuiltins: Record<string, ShellCommand> = {
  dirs,
  async cd(args, run) {
    const { flags, operands } = parseOptions(args, 'LPe');
    if (operands.length > 1) throw new BuiltinError('too many arguments');
    const directory = operands[0] === '-' ? run.state.get('OLDPWD') : (operands[0] ?? run.state.get('HOME'));
    if (directory === undefined) throw new BuiltinError('OLDPWD not set');
    await enter(directory, run, flags.has('P'));
    if (operands[0] === '-') out(run, `${directory}\n`);
    return 0;
  },
  async pushd(args, run) {
    const { folder, directoryStack } = run.state;
    const { operands } = parseOptions(args, '', 'n0123456789');
    const directory = operands[0] ?? directoryStack[0];
    if (directory === undefined) throw new BuiltinError('no other directory');
    if (/^\+\d+$/.test(directory)) throw new Error(`${directory}: not supported`);
    await enter(directory, run);
    // Without arguments, the top two directories are swapped.
    const below = args.length > 0 ? directoryStack : directoryStack.slice(1);
    run.state.directoryStack = [folder, ...below];
    return dirs([], run);
  },
  async popd(args, run) {
    if (args[0]) throw new Error(`${args[0]}: not supported`);
    const directory = run.state.directoryStack.shift();
    if (directory === undefined) throw new BuiltinError('directory stack empty');
    await enter(directory, run);
    return dirs([], run);
  },
  async pwd(args, run) {
    const { folder } = run.state;
    const { flags } = parseOptions(args, 'LP');
    const path = flags.has('P') ? await run.io.files.realpath(folder) : folder;
    out(run, `${path}\n`);
    return 0;
  },
};
