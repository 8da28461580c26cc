// Starts a command by name on Windows, where spawn() finds only executables, and `npm` is the batch file npm.cmd.

import { statSync } from 'node:fs';
import { win32 } from 'node:path';

/** The arguments of spawn(). `verbatim` is its option windowsVerbatimArguments. */
export interface WindowsCall {
  file: string;
  args: string[];
  verbatim: boolean;
}

const batchFile = /\.(cmd|bat)$/i;
const plainArgument = /^[\w./:@+-]+$/;
const cmdSyntax = /[ "%!^&|<>(),;=]/g;
const backslashesBeforeQuote = /(\\*)("|$)/g;

const isFileOnDisk = (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;

/** Searches the current directory and PATH, as cmd.exe does. Throws for an argument that cannot be passed. */
export function windowsCall(name: string, args: string[], env: NodeJS.ProcessEnv, isFile = isFileOnDisk): WindowsCall {
  const file = candidates(name, env).find(isFile) ?? name;
  if (!batchFile.test(file)) return { file, args, verbatim: false };
  if (args.some((arg) => /[\r\n]/.test(arg))) throw new Error(`an argument of ${name} cannot contain a line break`);
  // cmd.exe parses the arguments twice: on this line, and where the batch file passes them on.
  const line = [escapeForCmd(file), ...args.map((arg) => escapeForCmd(escapeForCmd(quote(arg))))].join(' ');
  return { file: env['ComSpec'] ?? 'cmd.exe', args: ['/d', '/s', '/c', `"${line}"`], verbatim: true };
}

function candidates(name: string, env: NodeJS.ProcessEnv): string[] {
  const extensions = (env['PATHEXT'] ?? '.COM;.EXE;.BAT;.CMD').split(';').filter(Boolean);
  // The file without an extension, such as `npm`, is a script for other shells.
  const hasExtension = extensions.some((extension) => name.toLowerCase().endsWith(extension.toLowerCase()));
  const names = hasExtension ? [name] : extensions.map((extension) => name + extension);
  const searched = /[/\\]/.test(name) ? [] : (env['PATH'] ?? '').replaceAll('"', '').split(';').filter(Boolean);
  return ['.', ...searched].flatMap((folder) => names.map((each) => win32.resolve(folder, each)));
}

/** Quotes for the C runtime, which splits a program's command line. */
function quote(arg: string): string {
  if (plainArgument.test(arg)) return arg;
  const escaped = arg.replace(backslashesBeforeQuote, (_, slashes, mark) => slashes + slashes + (mark && '\\"'));
  return `"${escaped}"`;
}

const escapeForCmd = (text: string) => text.replace(cmdSyntax, '^$&');
