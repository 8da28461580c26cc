// Hands a terminal over to the editor while a command waits for a buffer.

import { flushSync } from 'svelte';
import { CliError } from '../../base/command/errors.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import type { EditOptions } from '../../tools/kubectl/io.ts';
import { supportsVim, vimKeys } from '../editor/vim/setting.svelte.ts';
import { EditSession } from '../state/editor/edit-session.svelte.ts';
import type { Features } from '../state/features.ts';
import { maxEditableBytes } from '../state/files/editor-file.ts';
import type { Command } from './command.ts';

interface Terminal {
  command: Command;
  note(text: string): void;
  /** Removes the keys typed between Enter and the start of the command. */
  takeTypeahead(): string;
}

export async function editFromTerminal(
  page: Pick<Features, 'editorState' | 'files' | 'layout'>,
  { command, note, takeTypeahead }: Terminal,
  text: string,
  name: string,
  options: EditOptions = {},
): Promise<string | undefined> {
  const { editorState, files, layout } = page;
  const signal = options.signal ?? command.signal;
  if (signal.aborted) return undefined;
  if (toBytes(text).length > maxEditableBytes) throw new CliError(`${name}: too large to edit`);
  const session = new EditSession(files, text, name, options);
  const usesVim = () => supportsVim(session, page) && vimKeys.enabled;
  // The terminal keeps the focus until Vim is ready, so that keys arrive in order.
  session.loading = usesVim();
  const receive = (keys: string) => {
    if (usesVim()) session.typeahead += keys;
    files.show(session.name);
    if (session.loading) layout.show('editor');
    else layout.editorFocus++;
  };
  editorState.sessions = [...editorState.sessions, session];
  receive(takeTypeahead());
  const release = command.divert(receive);
  const how = usesVim() ? 'Leave it with :wq to save, or :q! to discard.' : 'Save it there, or press Ctrl-C to cancel.';
  note(`${session.title} is open in the editor. ${how}`);
  const interrupt = () => {
    const swap = session.interrupt();
    if (swap) note(`Your unsaved changes are in ${swap}. Run the command again to recover them.`);
  };
  const stopListening = onAbort(signal, interrupt);
  // A command or a script can remove the buffer's file.
  const interruptIfRemoved = () => {
    if (!files.get(session.name) && !session.ended) interrupt();
  };
  const unsubscribe = files.tree.subscribe(() => queueMicrotask(interruptIfRemoved));
  try {
    return await session.result;
  } finally {
    stopListening();
    unsubscribe();
    release(session.typeahead);
    editorState.sessions = editorState.sessions.filter((each) => each !== session);
    layout.show('terminal');
    layout.terminalFocus++;
    flushSync();
  }
}
