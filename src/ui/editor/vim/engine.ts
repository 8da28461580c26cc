// The Vim engine of CodeMirror, set up for the Monaco adapter. Registers, mappings and history last until a reload.

import { type CodeMirrorV, initVim, type Pos, type vimActions } from '@replit/codemirror-vim-core';
import type { Adapter } from './adapter.ts';
import { exCommands, invocationOf } from './ex-commands.ts';
import { StringStream } from './string-stream.ts';

/** The engine's types describe CodeMirror, including members that it never uses. */
export const asCodeMirror = (cm: Adapter) => cm as unknown as CodeMirrorV;
const asAdapter = (cm: CodeMirrorV) => cm as unknown as Adapter;

const moveBy = (lines: number, columns: number) => (cm: Adapter) => {
  const { line, ch } = cm.getCursor();
  cm.setCursor(line + lines, ch + columns);
};

/** What keys other than characters do in insert mode. */
export const insertKeys: Record<string, (cm: Adapter) => void> = {
  Enter: (cm) => cm.newlineAndIndent(),
  Backspace: (cm) => cm.deleteCharacter(-1),
  Delete: (cm) => cm.deleteCharacter(1),
  Tab(cm) {
    const { insertSpaces, tabSize } = cm.model.getOptions();
    const size = cm.softTabStop || tabSize;
    cm.replaceSelection(insertSpaces ? ' '.repeat(size - (cm.getCursor().ch % size)) : '\t');
  },
  ArrowUp: moveBy(-1, 0),
  ArrowDown: moveBy(1, 0),
  ArrowLeft: moveBy(0, -1),
  ArrowRight: moveBy(0, 1),
  Home: moveBy(0, -Infinity),
  End: moveBy(0, Infinity),
};

export const Vim = initVim({
  Pos: class implements Pos {
    line: number;
    ch: number;
    constructor(line: number, ch: number) {
      this.line = line;
      this.ch = ch;
    }
  },
  StringStream,
  isMac: /Mac/.test(navigator.platform),
  isWordChar: (ch: string) => /[\p{L}\p{N}_]/u.test(ch),
  commands: {
    undo: (cm: Adapter) => cm.history('undo'),
    redo: (cm: Adapter) => cm.history('redo'),
    newlineAndIndent: insertKeys['Enter'],
  },
  lookupKey: (key: string, _map: string, run: (binding: unknown) => void) => key in insertKeys && run(insertKeys[key]),
  signal: (cm: Adapter, type: string, event: unknown) => cm.signal(type, event),
  on: (target: EventTarget, type: string, listener: EventListener) => target.addEventListener(type, listener),
  off: (target: EventTarget, type: string, listener: EventListener) => target.removeEventListener(type, listener),
  e_stop: (event: Partial<Event>) => event.preventDefault?.(),
} as never);

Vim.setOption('pcre', false);
Vim.map('ZZ', ':x<CR>', 'normal');
Vim.map('ZQ', ':q!<CR>', 'normal');

for (const [name, run] of Object.entries(exCommands)) {
  const fullName = name.replace(/[[\]]/g, '');
  const [abbreviation] = name.split('[');
  Vim.defineEx(fullName, abbreviation, (cm, params) => void run(asAdapter(cm), invocationOf(params)));
}

// The engine's own deletion leaves an empty line, or puts one in the register, when it includes the last line.
function deleteLines(cm: Adapter, start: number, end: number, register?: string | null): Pos {
  const linewise = true;
  const blockwise = false;
  Vim.getRegisterController().pushText(register, 'delete', cm.spliceLines(start, end, ''), linewise, blockwise);
  cm.goToLine(start);
  return cm.getCursor();
}

Vim.defineEx('delete', 'd', (cm, params) => {
  const { first, last } = invocationOf(params);
  deleteLines(asAdapter(cm), first, last + 1);
});

Vim.defineOperator('delete', (cm, { linewise, registerName }, ranges) => {
  const { visualBlock } = cm.state.vim;
  const { anchor, head } = ranges[0]!;
  if (linewise && !visualBlock)
    return deleteLines(asAdapter(cm), anchor.line, head.line + (head.ch > 0 ? 1 : 0), registerName);
  const start = asAdapter(cm).rangeOf(anchor, head);
  const text = visualBlock ? cm.getSelection() : cm.getRange(anchor, head);
  Vim.getRegisterController().pushText(registerName, 'delete', text, false, visualBlock);
  if (visualBlock) cm.replaceSelection('');
  else cm.replaceRange('', anchor, head);
  const line = start.startLineNumber - 1;
  const { insertMode, insertModeReturn } = cm.state.vim;
  const mayPassLastCharacter = insertMode || insertModeReturn;
  const maxCh = cm.getLine(line).length - (mayPassLastCharacter ? 0 : 1);
  return { line, ch: Math.min(start.startColumn - 1, maxCh) };
});

// The engine's own O takes the indentation of the line above.
Vim.defineAction('newLineAndEnterInsertMode', function (this: vimActions, cm, { after, repeat }, vim) {
  const { line } = cm.getCursor();
  vim.insertMode = true;
  if (!after) cm.replaceRange(`${asAdapter(cm).autoIndent(cm.getLine(line))}\n`, { line, ch: 0 });
  cm.setCursor(line, Infinity);
  if (after) asAdapter(cm).newlineAndIndent();
  this.enterInsertMode(cm, { repeat }, vim);
});

/** The engine always uses 'smartcase', with which `:%s/port/x/` would also change `targetPort`. */
export function overrideCase(ignoresCase: (query: RegExp) => boolean): void {
  const state = Vim.getVimGlobalState_();
  let { query } = state;
  Object.defineProperty(state, 'query', {
    configurable: true,
    get: () => query,
    set(value: RegExp | undefined) {
      query = value && new RegExp(value.source, ignoresCase(value) ? 'im' : 'm');
    },
  });
}
