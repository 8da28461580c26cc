// Runs the command in KUBE_EDITOR or EDITOR on a file for kubectl, and waits for it to exit.

import { CliError } from '../../base/command/errors.ts';
import { ignoreMissing } from '../../base/files/shell-files.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import type { CommandContext } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { editOptions, pageEditors } from './editors.ts';

/** `edit` for a kubectl started here. Undefined if it needs the page's editor and there is none. */
export function externalEditor(run: CommandContext): KubectlIo['edit'] {
  const { KUBE_EDITOR, EDITOR } = run.state.environment();
  const editor = KUBE_EDITOR || EDITOR || '';
  const files = filesIn(run.state, run.io.files);
  const program = editor.trim().split(/\s/)[0] || 'vi';
  const { edit } = run.io;
  if (pageEditors.includes(program))
    return edit && (async (text, name) => edit(text, name, await editOptions(program, run)));
  return async (text, name) => {
    // No extension, or the page would open the file as a new manifest.
    const path = `/tmp/${name.replace(/\.\w+$/, '')}`;
    await files.write(path, text);
    try {
      const code = await run.script(`${editor} ${path}`, { ...run, state: run.state.fork(), source: undefined });
      if (code !== 0) throw new CliError(`there was a problem with the editor ${JSON.stringify(editor)}`);
      const saved = await files.read(path);
      return saved && new TextDecoder().decode(saved);
    } finally {
      await files.remove(path).catch(ignoreMissing);
    }
  };
}
