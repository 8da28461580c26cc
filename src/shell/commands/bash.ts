// Runs a script in a new shell: `bash FILE` or `sh -c TEXT`.

import { isExecutable } from '../../base/files/mode.ts';
import { parseScript } from '../../base/lib/shell-parser.ts';
import { readBashrc } from '../bashrc.ts';
import { set } from '../builtins/set.ts';
import { type CommandContext, err, hintAfterError, out } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { runUntilExit } from '../interpreter/exit.ts';
import { reportSyntaxError } from '../interpreter/syntax-error.ts';
import { isProgramFile } from '../program-files.ts';
import { hasWindowsLineEndings, lineEndingHint } from './unsupported.ts';

const notFoundExitCode = 127;

export async function script(args: string[], run: CommandContext): Promise<number> {
  const settings: string[] = [];
  let letters = '';
  while (/^(-|\+.)/.test(args[0] ?? '')) {
    const flag = args.shift()!;
    if (flag === '-' || flag === '--') break;
    if (flag === '--version') {
      out(run, `Drydock's shell, compatible with GNU bash, version ${run.state.get('BASH_VERSION')}\n`);
      return 0;
    }
    if (/^--(login|noediting|noprofile|norc)$/.test(flag)) continue;
    if (/^--(posix|verbose)$/.test(flag)) {
      settings.push('-o', flag.slice(2));
      continue;
    }
    if (flag.startsWith('--')) throw new Error(`${flag}: not supported`);
    letters += flag;
    // The letters c, i, l, n and s are for bash itself. The others are passed to `set`.
    settings.push(flag.replace(/[cilns]/g, ''));
    if (flag.includes('o') && args.length > 0) settings.push(args.shift()!);
  }

  const state = run.state.ofScript();
  if (settings.length > 0) await set(settings, { ...run, state });
  let text: string;
  if (letters.includes('c')) {
    text = args[0] ?? '';
    state.name = args[1] ?? 'bash';
    state.setArguments(args.slice(2));
  } else if (args.length === 0 || letters.includes('s')) {
    if (run.input.terminal) {
      // `bash` and `exec bash` are the usual way to reload ~/.bashrc.
      if (run.state.interactive) await readBashrc(run);
      return 0;
    }
    text = await run.input.text();
    state.name = 'bash';
    state.setArguments(args);
  } else {
    const content = await filesIn(run.state, run.io.files).read(args[0]!);
    if (content === undefined) {
      err(run, `bash: ${args[0]}: No such file or directory\n`);
      return notFoundExitCode;
    }
    text = new TextDecoder().decode(content);
    if (hasWindowsLineEndings(text)) hintAfterError(run, lineEndingHint(args[0]!));
    state.name = args[0]!;
    state.file = state.name;
    state.setArguments(args.slice(1));
  }

  if (letters.includes('n')) {
    const { error } = parseScript(text);
    return error ? reportSyntaxError(error, text, { ...run, state, isInline: false }) : 0;
  }

  // `set -e` applies inside the script even if the caller uses it as a condition.
  const scriptContext: CommandContext = {
    ...run,
    state,
    inCondition: false,
    inTrap: false,
    isInline: false,
    loops: 0,
    outputs: new Map(run.outputs),
    inputs: new Map(run.inputs),
  };
  return await runUntilExit(scriptContext, () => run.script(text, scriptContext));
}

/** Finds the user's scripts of this name in PATH. */
export async function findAllInPath(
  name: string,
  { state, io }: CommandContext,
  { executable = true } = {},
): Promise<string[]> {
  const files = filesIn(state, io.files);
  const directories = state.get('PATH')?.split(':') ?? [];
  const found: string[] = [];
  const candidates = name.includes('/') ? [name] : directories.map((each) => `${each || '.'}/${name}`);
  for (const path of candidates) {
    const entry = await files.lstat(path);
    if (!entry || (isProgramFile(entry) && path !== name)) continue;
    const stats = entry.type === 'symlink' ? await files.stat(path) : entry;
    if (stats?.type === 'file' && isExecutable(stats.mode) === executable) found.push(path);
  }
  return found;
}

export const findInPath = async (name: string, run: CommandContext): Promise<string | undefined> =>
  (await findAllInPath(name, run))[0];
