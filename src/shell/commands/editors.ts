// vi, nano and the other names of the page's editor.

import { absolute, basename, dirname, home } from '../../base/files/path.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { EditOptions } from '../../tools/kubectl/io.ts';
import { textOf } from '../../tools/kubectl/resource/data-sources.ts';
import { type CommandContext, err, out, type ShellCommand, warnIgnored } from '../command.ts';
import { filesIn, fileWriter, missingDirectoryHint } from '../filesystem.ts';

const vimNames = ['vi', 'vim', 'nvim'];
export const pageEditors = [...vimNames, 'nano', 'edit', 'emacs', 'code', 'micro'];
/** These create the directory of a new file. */
const creatingEditors = ['edit', 'emacs', 'code', 'micro'];

const resolve = (name: string, { state }: CommandContext) =>
  absolute(name.replace(/^~(?=\/)/, state.get('HOME') ?? home), state.folder);

async function readText(name: string, run: CommandContext): Promise<string | undefined> {
  const files = filesIn(run.state, run.io.files);
  const path = resolve(name, run);
  const stats = await files.stat(path);
  if (stats?.type === 'directory') throw new Error(`${name}: Is a directory`);
  const content = await files.read(path);
  if (!content) return undefined;
  const text = textOf(content);
  if (text === undefined || text.includes('\0')) throw new Error(`${name}: not a text file`);
  return text;
}

async function writeText(name: string, text: string, run: CommandContext): Promise<void> {
  try {
    await filesIn(run.state, run.io.files).write(resolve(name, run), text);
  } catch (error) {
    const hint = await missingDirectoryHint(resolve(name, run), run);
    throw new Error(`E212: Can't open file for writing: ${messageOf(error)}${hint ? `. ${hint}` : ''}`);
  }
}

const isVimCommand = (line: string) => line !== '' && !line.startsWith('"');

/** The editor options that come from the shell: the abort signal, ~/.vimrc and access to files. */
export async function editOptions(program: string, run: CommandContext) {
  // An unreadable ~/.vimrc must not keep the editor from opening.
  const vimrc = run.io.ignoresDotfiles ? '' : ((await readText('~/.vimrc', run).catch(() => '')) ?? '');
  return {
    signal: run.signal,
    vim: vimNames.includes(program),
    vimrc: vimrc
      .split('\n')
      .map((line) => line.trim())
      .filter(isVimCommand),
    read: (name) => readText(name, run),
    async writeCopy(name, text, force) {
      if (!force && (await run.io.files.stat(resolve(name, run))))
        throw new Error('E13: File exists (add ! to override)');
      await writeText(name, text, run);
    },
  } satisfies EditOptions;
}

/** Vim's `+COMMAND` is not a flag that the shared parser knows. */
function parseArguments(program: string, [...args]: string[], run: CommandContext) {
  const parsed = { names: [] as string[], commands: [] as string[], readOnly: false };
  const isVim = vimNames.includes(program);
  for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
    if (arg === '--') parsed.names.push(...args.splice(0));
    else if (arg.startsWith('+')) parsed.commands.push(arg.slice(1) || '$');
    else if (!arg.startsWith('-')) parsed.names.push(arg);
    else if (isVim && arg === '-c') parsed.commands.push(args.shift() ?? '');
    else if (isVim && arg === '-R') parsed.readOnly = true;
    else if (isVim && arg !== '-r') warnIgnored(program, arg === '-u' ? `-u ${args.shift()}` : arg, run);
  }
  return parsed;
}

/** Edits a file in a buffer. Without a name, the first `:w NAME` gives it one. Resolves with false if cancelled. */
async function editFile(
  program: string,
  given: string,
  parsed: ReturnType<typeof parseArguments>,
  run: CommandContext,
) {
  const options = await editOptions(program, run);
  const host = run.io.node ? `${run.io.node.name}:` : '';
  let name = given;
  let onDisk: string | undefined;
  let written = false;
  async function read() {
    onDisk = name ? await readText(name, run) : undefined;
    return onDisk;
  }
  const result = await run.io.edit?.((await read()) ?? '', host + (name ? basename(name) : 'untitled'), {
    ...options,
    commands: parsed.commands,
    file: {
      id: host + resolve(name, run).slice(1),
      isNew: onDisk === undefined,
      isNamed: (other) => !name || resolve(other, run) === resolve(name, run),
      read,
      async write(text, force, newName) {
        if (!name && !newName) throw new Error('E32: No file name');
        if (parsed.readOnly && !force) throw new Error("E45: 'readonly' option is set (add ! to override)");
        const expected = onDisk;
        if (!force) {
          const current = await read();
          if (current !== undefined && current !== expected)
            throw new Error('WARNING: The file has been changed since reading it. Save again to overwrite it');
        }
        await (name ? writeText(name, text, run) : options.writeCopy(newName, text, force));
        name ||= newName;
        onDisk = text;
        written = true;
      },
    },
  });
  if (written) {
    out(run, `"${name}" written\n`);
    if (!run.io.node && (await run.io.files.stat(resolve(name, run)))) run.io.files.show?.(resolve(name, run));
  }
  return result !== undefined;
}

/** Opens files as ordinary tabs, without waiting. */
async function showFiles(program: string, names: string[], run: CommandContext): Promise<number> {
  const files = filesIn(run.state, run.io.files);
  if (names.length === 0 || !files.show) {
    err(run, names.length === 0 ? 'Name the file to edit: vi web.yaml\n' : 'There is no editor in this terminal.\n');
    return 1;
  }
  const write = fileWriter(run, (name) => new Error(`Directory '${dirname(name)}' does not exist`));
  for (const name of names) {
    if ((await files.read(name)) === undefined) await write(name, '', { parents: creatingEditors.includes(program) });
    files.show(name);
  }
  out(run, `${names.join(', ')} is open in the editor, which saves as you type.\n`);
  return 0;
}

export const editor =
  (program: string): ShellCommand =>
  async (args, run) => {
    const parsed = parseArguments(program, args, run);
    const isVim = vimNames.includes(program);
    const unnamedBuffer = '';
    const names = isVim && args.length === 0 ? [unnamedBuffer] : parsed.names;
    const isAtPrompt = run.io.edit && run.input.terminal && (run.state.interactive || run.state.typedRemotely);
    if (run.io.edit && run.io.node && !isAtPrompt)
      throw new Error("a script or pipeline cannot open a node's file in the editor. Use sed -i or yq -i");
    // A node's files always need a buffer, because the kubelet would act on every keystroke in a manifest.
    const waits = isAtPrompt && (run.io.node || isVim);
    if (!waits || names.length === 0) return showFiles(program, parsed.names, run);
    for (const name of names) if (!(await editFile(program, name, parsed, run))) return 1;
    return 0;
  };
