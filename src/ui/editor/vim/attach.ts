// Turns on Vim keys for the buffer that Monaco shows.

import type * as monaco from 'monaco-editor/editor';
import type { EditSession } from '../../state/editor/edit-session.svelte.ts';
import { Adapter } from './adapter.ts';
import { CommandLine } from './command-line.ts';
import { asCodeMirror, insertKeys, overrideCase, Vim } from './engine.ts';
import { decodeKey, encodeKey } from './typeahead.ts';

export interface VimMode {
  /** Handles the session's typeahead. */
  drain(): void;
  dispose(): void;
}

/** Whatever Vim mode or :set may change, with its value outside Vim mode. */
const defaultOptions: monaco.editor.IEditorOptions = {
  readOnly: false,
  lineNumbers: 'on',
  renderWhitespace: 'selection',
  wordWrapOverride1: 'off',
  renderFinalNewline: 'dimmed',
};

/** Such as `s/old/new/gi`, with any delimiter. */
const substitutionWithFlagI = /s(?<delimiter>\W).*\k<delimiter>.*\k<delimiter>[gc]*i[gc]*$/;

function modeOf({ state: { vim, overwrite } }: Adapter): string {
  if (vim?.insertMode) return overwrite ? 'REPLACE' : 'INSERT';
  if (!vim?.visualMode) return 'NORMAL';
  if (vim.visualLine) return 'VISUAL LINE';
  return vim.visualBlock ? 'VISUAL BLOCK' : 'VISUAL';
}

/** Types a key in insert mode. Monaco would close brackets and accept suggestions, which a Vim user does not expect. */
function insert(cm: Adapter, { key, shiftKey }: KeyboardEvent): boolean {
  if ([...key].length === 1) {
    const { line, ch } = cm.getCursor();
    if (cm.state.overwrite) cm.setSelection({ line, ch }, { line, ch: ch + 1 });
    cm.replaceSelection(key);
    return true;
  }
  const action = shiftKey && /^(Arrow|Home|End|Tab)/.test(key) ? undefined : insertKeys[key];
  if (!action) return false;
  cm.input.dispatchEvent(new KeyboardEvent('keydown', { key }));
  action(cm);
  return true;
}

export function attachVim(
  editor: monaco.editor.IStandaloneCodeEditor,
  session: EditSession,
  promptHost: HTMLElement,
  onMode: (mode: string) => void,
): VimMode {
  const commandLine = new CommandLine(promptHost, () => editor.focus());
  const adapter = new Adapter(editor, session, commandLine);
  const cm = asCodeMirror(adapter);
  const container = editor.getContainerDomNode();

  /** Returns false to leave the key to Monaco and the browser. */
  function press(event: KeyboardEvent): boolean {
    if (commandLine.isOpen) return commandLine.press(event);
    const { vim } = cm.state;
    // AltGr, and Option on a Mac, produce ordinary characters.
    const isComposed =
      event.key.length === 1 && (event.getModifierState('AltGraph') || (event.altKey && !/\w/.test(event.key)));
    const key = isComposed ? event.key : Vim.vimKeyFromEvent(event, vim.insertMode ? undefined : vim);
    if (!key || (key === '<C-c>' && adapter.somethingSelected())) return false;
    if (!vim.insertMode) {
      session.message =
        key === '<C-c>' ? { text: 'Type :q! and press Enter to abandon all changes and exit' } : undefined;
      adapter.model.pushStackElement();
    }
    if (key !== 'u' && key !== '<C-r>') adapter.ensureFinalNewline();
    if (Vim.handleKey(cm, key, 'user')) return true;
    const isShortcut = !isComposed && (event.ctrlKey || event.metaKey || event.altKey);
    if (!vim.insertMode || isShortcut) return false;
    return adapter.operation(() => insert(adapter, event));
  }

  /**
   * Dead keys and input methods cannot be cancelled, so only a read-only editor keeps them out of the text in normal
   * mode. That lasts for one key, because a read-only editor has no quick fixes.
   */
  function protectText({ type, isComposing, ctrlKey, metaKey, key }: Partial<KeyboardEvent>): void {
    const isQuickFix = (ctrlKey || metaKey) && key === '.';
    const mayType = isComposing || (type === 'keydown' && !isQuickFix);
    editor.updateOptions({ readOnly: mayType && !cm.state.vim?.insertMode });
  }

  function onKeyDown(event: KeyboardEvent): void {
    if (event.isComposing || !(editor.hasTextFocus() || commandLine.isOpen)) return;
    if (container.querySelector('.suggest-widget.visible') && /^(Enter|Tab|Arrow)/.test(event.key)) return;
    editor.updateOptions({ readOnly: false });
    if (session.busy || session.typeahead) session.typeahead += encodeKey(event);
    else if (!press(event)) {
      protectText(event);
      return;
    }
    if (event.key === 'Escape') editor.trigger('vim', 'hideSuggestWidget', undefined);
    event.preventDefault();
    event.stopPropagation();
  }

  /** As with a terminal's bracketed paste, the text is inserted unchanged in any mode. */
  function onPaste(event: ClipboardEvent): void {
    if (!editor.hasTextFocus()) return;
    event.preventDefault();
    event.stopPropagation();
    if (!cm.state.vim.insertMode) adapter.model.pushStackElement();
    adapter.operation(() => adapter.replaceSelection(event.clipboardData?.getData('text/plain') ?? ''));
  }

  const listeners = new AbortController();
  const listening = { capture: true, signal: listeners.signal };
  for (const element of [container, promptHost]) element.addEventListener('keydown', onKeyDown, listening);
  for (const type of ['keyup', 'focusout']) container.addEventListener(type, protectText, listening);
  container.addEventListener('paste', onPaste, listening);
  // Lines wrap, as in Vim. A search often matches far to the right, in the last-applied-configuration annotation.
  editor.updateOptions({
    wordWrapOverride1: 'on',
    renderFinalNewline: 'off',
    readOnlyMessage: { value: 'Press i to insert text' },
  });
  adapter.model.updateOptions({ tabSize: 2, indentSize: 2, insertSpaces: true, trimAutoWhitespace: false });
  adapter.ensureFinalNewline();
  adapter.on('vim-mode-change', () =>
    queueMicrotask(() => {
      container.toggleAttribute('data-vim-uses-escape', modeOf(adapter) !== 'NORMAL');
      onMode(modeOf(adapter));
    }),
  );
  overrideCase(({ ignoreCase }) => {
    const { ignorecase, smartcase } = adapter.flags;
    const substitutesWithFlagI = substitutionWithFlagI.test(commandLine.running);
    return substitutesWithFlagI || (ignorecase && (ignoreCase || !smartcase));
  });
  Vim.enterVimMode(cm);
  for (const command of [...session.settings.splice(0), ...session.startup.splice(0)]) Vim.handleEx(cm, command);

  return {
    drain() {
      while (session.typeahead && !session.busy && !session.ended) {
        const { length, ...key } = decodeKey(session.typeahead);
        session.typeahead = session.typeahead.slice(length);
        press(new KeyboardEvent('keydown', { ...key, cancelable: true }));
      }
    },
    dispose() {
      listeners.abort();
      container.removeAttribute('data-vim-uses-escape');
      Vim.leaveVimMode(cm);
      adapter.dispose();
      promptHost.replaceChildren();
      editor.updateOptions(defaultOptions);
    },
  };
}
