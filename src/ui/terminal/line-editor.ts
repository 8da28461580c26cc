// A readline-style line editor with history and completion. Takes keys and produces terminal output.
//
// Invariants: the cursor is within the line; what was typed after Enter is kept until the next prompt. A command of
// several lines is one entry of the history.

import { messageOf } from '../../base/lib/errors.ts';

export interface Prompt {
  /** May hold colour codes. */
  text: string;
  /** Width in columns. */
  width: number;
}

export interface LineEditorHost {
  write(text: string): void;
  columns(): number;
  /**
   * Runs a line; the prompt returns when it resolves. 'more': the line belongs together with those that follow.
   * `paste` numbers the paste it came in, 0 for what was typed.
   */
  run(line: string, paste: number): Promise<'more' | undefined>;
  /** Discards an incomplete multiline command (Ctrl-C). */
  giveUp?(): void;
  /** Ctrl-D on an empty line. */
  endOfInput?(): void;
  /** Completes the word at `start`. `space`: append a space to a unique match. */
  complete?(line: string): Promise<{ start: number; candidates: readonly string[]; space: boolean }>;
  /** Ctrl-L. */
  clear(): void;
}

export const maxHistory = 500;
/** Listing more completions than this takes a second Tab. */
const maxListedAtOnce = 30;

/** A CSI or SS3 escape sequence, an Alt key, a control character, or a run of text. */
const inputToken = /^(?:\x1b\[[0-9;]*[A-Za-z~]|\x1bO[A-Z]|\x1b[bfd.\x7f]|[\x00-\x1f\x7f]|[^\x00-\x1f\x7f]+)/;
const controlKey = /^[\x00-\x1f\x7f]/;
/** In a paste, Tab and DEL are text. */
const controlKeyInPaste = /^[\x00-\x08\x0a-\x1f]/;
const pasteStart = '\x1b[200~';
const pasteEnd = '\x1b[201~';
const escapeKey = '\x1b';

/** The character that a terminal sends for Ctrl and a capital letter. */
const ctrl = (letter: string) => String.fromCharCode(letter.charCodeAt(0) - 64);

export class LineEditor {
  readonly #host: LineEditorHost;
  readonly #prompt: () => Prompt;
  readonly history: string[];
  #line = '';
  #cursor = 0;
  #row = 0;
  #historyOffset = 0;
  #draft = '';
  #busy = true;
  #typeahead = '';
  /** The last line left its command incomplete. */
  #awaitsContinuation = false;
  #pasting = false;
  #pasteCount = 0;
  /** The number of the paste that the line's text came from, or 0 if it was typed. */
  #pasted = 0;
  #tabPresses = 0;
  /** The Ctrl-R query and the history position of its match. Undefined unless searching. */
  #search: { text: string; at: number; before: string } | undefined;

  constructor(host: LineEditorHost, prompt: Prompt | (() => Prompt), history: string[] = []) {
    this.#host = host;
    this.#prompt = typeof prompt === 'function' ? prompt : () => prompt;
    this.history = history;
  }

  get line(): string {
    return this.#line;
  }

  get busy(): boolean {
    return this.#busy;
  }

  /** Shows the prompt and takes keys from now on. */
  start(): void {
    this.#busy = false;
    this.#reset();
    this.#draw();
    const ahead = this.#typeahead;
    this.#typeahead = '';
    if (ahead) this.input(ahead);
  }

  /** Removes and returns the input that is waiting for the next prompt. */
  takeTypeahead(): string {
    const ahead = this.#typeahead;
    this.#typeahead = '';
    return ahead;
  }

  /** What the terminal sends: keys, escape sequences, pasted text. */
  input(data: string): void {
    let rest = data;
    while (rest) {
      if (this.#busy) {
        this.#typeahead += rest;
        return;
      }
      const match = inputToken.exec(rest);
      const token = match?.[0] ?? rest.slice(0, 1);
      rest = rest.slice(token.length);
      // a pasted "\r\n" is one Enter
      if (token === '\r' && rest.startsWith('\n')) rest = rest.slice(1);
      this.#key(token);
    }
  }

  /** Draws the prompt and the line again, as after the screen was cleared or resized. */
  redraw(): void {
    this.#row = 0;
    if (!this.#busy) this.#draw();
  }

  #key(token: string): void {
    if (token === pasteStart) {
      this.#pasting = true;
      this.#pasteCount++;
      return;
    }
    if (token === pasteEnd) {
      this.#pasting = false;
      return;
    }
    if (this.#pasting && !controlKeyInPaste.test(token)) {
      this.#pasted = this.#pasteCount;
      this.#insert(token);
      return;
    }
    if (token !== '\t') this.#tabPresses = 0;
    if (this.#search && this.#searchKey(token)) return;
    const action = this.#actions[token];
    if (action) {
      action();
      return;
    }
    if (controlKey.test(token)) return;
    this.#insert(token);
  }

  #insert(text: string): void {
    this.#line = this.#line.slice(0, this.#cursor) + text + this.#line.slice(this.#cursor);
    this.#cursor += text.length;
    this.#draw();
  }

  /** Key bindings, by terminal input sequence. */
  readonly #actions: Readonly<Record<string, () => void>> = (() => {
    const enter = () => this.#enter();
    const eraseBefore = () => this.#erase(this.#cursor - 1, this.#cursor);
    const eraseAt = () => this.#erase(this.#cursor, this.#cursor + 1);
    const left = () => this.#move(this.#cursor - 1);
    const right = () => this.#move(this.#cursor + 1);
    const begin = () => this.#move(0);
    const end = () => this.#move(this.#line.length);
    const wordLeft = () => this.#move(this.#wordBefore());
    const wordRight = () => this.#move(this.#wordAfter());
    const eraseWord = () => this.#erase(this.#wordBefore(), this.#cursor);
    const older = () => this.#recall(this.#historyOffset + 1);
    const newer = () => this.#recall(this.#historyOffset - 1);
    return {
      '\r': enter,
      '\n': enter,
      '\x7f': eraseBefore,
      '\b': eraseBefore,
      '\x1b[3~': eraseAt,
      [ctrl('D')]: () => {
        if (this.#line !== '') eraseAt();
        else if (!this.#awaitsContinuation) this.#host.endOfInput?.();
      },
      '\x1b[D': left,
      [ctrl('B')]: left,
      '\x1b[C': right,
      [ctrl('F')]: right,
      '\x1b[H': begin,
      '\x1bOH': begin,
      '\x1b[1~': begin,
      [ctrl('A')]: begin,
      '\x1b[F': end,
      '\x1bOF': end,
      '\x1b[4~': end,
      [ctrl('E')]: end,
      '\x1b[1;5D': wordLeft,
      '\x1b[1;3D': wordLeft,
      '\x1bb': wordLeft,
      '\x1b[1;5C': wordRight,
      '\x1b[1;3C': wordRight,
      '\x1bf': wordRight,
      [ctrl('W')]: eraseWord,
      '\x1b\x7f': eraseWord,
      '\x1bd': () => this.#erase(this.#cursor, this.#wordAfter()),
      [ctrl('U')]: () => this.#erase(0, this.#cursor),
      [ctrl('K')]: () => this.#erase(this.#cursor, this.#line.length),
      '\x1b[A': older,
      [ctrl('P')]: older,
      '\x1b[B': newer,
      [ctrl('N')]: newer,
      [ctrl('L')]: () => {
        this.#host.clear();
        this.redraw();
      },
      [ctrl('C')]: () => {
        end();
        this.#host.write('^C\r\n');
        if (this.#awaitsContinuation) this.#host.giveUp?.();
        this.#awaitsContinuation = false;
        this.#pasting = false;
        this.#reset();
        this.#draw();
      },
      '\t': () => void this.#complete(),
      [ctrl('R')]: () => {
        this.#search = { text: '', at: this.history.length, before: this.#line };
        this.#draw();
      },
    };
  })();

  /** Handles a key during a history search. Returns false if it ended the search and still has its usual effect. */
  #searchKey(token: string): boolean {
    const search = this.#search;
    if (!search) return false;
    if (token === ctrl('R')) this.#find(search.text, search.at - 1);
    else if (token === '\x7f' || token === '\b') this.#find(search.text.slice(0, -1), this.history.length - 1);
    else if (!controlKey.test(token)) this.#find(search.text + token, Math.min(search.at, this.history.length - 1));
    else {
      this.#search = undefined;
      if (token === ctrl('G') || token === ctrl('C')) this.#line = search.before;
      this.#cursor = this.#line.length;
      this.#draw();
      return token === ctrl('G') || token === escapeKey;
    }
    return true;
  }

  /** Searches the history backwards from `from` and shows the match. Keeps the line if there is none. */
  #find(text: string, from: number): void {
    let at = from;
    while (at >= 0 && !this.history[at]?.includes(text)) at--;
    const found = text ? this.history[at] : undefined;
    if (found !== undefined) this.#line = found;
    this.#search = {
      text,
      at: found === undefined ? (this.#search?.at ?? this.history.length) : at,
      before: this.#search?.before ?? '',
    };
    this.#cursor = Math.max(0, this.#line.indexOf(text));
    this.#draw();
  }

  #enter(): void {
    this.#move(this.#line.length);
    this.#host.write('\r\n');
    const line = this.#line;
    const paste = this.#pasted;
    this.#addToHistory(line);
    this.#reset();
    this.#busy = true;
    void this.#host
      .run(line, paste)
      .then((more) => {
        this.#awaitsContinuation = more === 'more';
      })
      .catch((error: unknown) => {
        this.#awaitsContinuation = false;
        this.#host.write(`${messageOf(error)}\r\n`);
      })
      .finally(() => this.start());
  }

  #addToHistory(line: string): void {
    const { history } = this;
    if (this.#awaitsContinuation && history.length > 0) history.push(`${history.pop()}\n${line}`);
    else if (line.trim() !== '' && history.at(-1) !== line.trim()) history.push(line.trim());
    if (history.length > maxHistory) history.splice(0, history.length - maxHistory);
  }

  async #complete(): Promise<void> {
    const before = this.#line.slice(0, this.#cursor);
    const completions = await this.#host.complete?.(before).catch(() => undefined);
    // The user kept typing during the lookup.
    if (!completions || this.#busy || this.#line.slice(0, this.#cursor) !== before) return;
    const word = before.slice(completions.start);
    const found = completions.candidates;
    if (found.length === 0) return;
    const common = found.reduce(commonPrefix);
    const endsWord = found.length === 1 && completions.space;
    if (common.length > word.length || endsWord) {
      let added = common.slice(word.length);
      if (endsWord && this.#line[this.#cursor] !== ' ') added += ' ';
      this.#line = before + added + this.#line.slice(this.#cursor);
      this.#cursor += added.length;
      this.#draw();
      return;
    }

    this.#tabPresses++;
    if (this.#tabPresses < 2 && found.length > maxListedAtOnce) return;
    const cursor = this.#cursor;
    this.#move(this.#line.length);
    this.#host.write(`\r\n${inColumns(found, this.#host.columns())}`);
    this.#cursor = cursor;
    this.redraw();
  }

  #recall(back: number): void {
    if (back < 0 || back > this.history.length) return;
    if (this.#historyOffset === 0) this.#draft = this.#line;
    this.#historyOffset = back;
    this.#line = back === 0 ? this.#draft : (this.history[this.history.length - back] ?? '');
    this.#cursor = this.#line.length;
    this.#draw();
  }

  #move(to: number): void {
    this.#cursor = Math.min(this.#line.length, Math.max(0, to));
    this.#draw();
  }

  #erase(from: number, to: number): void {
    const start = Math.max(0, from);
    const end = Math.min(this.#line.length, to);
    if (start >= end) return;
    this.#line = this.#line.slice(0, start) + this.#line.slice(end);
    this.#cursor = start;
    this.#draw();
  }

  #wordBefore(): number {
    return /\S*\s*$/.exec(this.#line.slice(0, this.#cursor))?.index ?? 0;
  }

  #wordAfter(): number {
    return this.#cursor + (/^\s*\S*/.exec(this.#line.slice(this.#cursor))?.[0].length ?? 0);
  }

  #reset(): void {
    this.#line = '';
    this.#cursor = 0;
    this.#row = 0;
    this.#historyOffset = 0;
    this.#draft = '';
    this.#pasted = 0;
  }

  #currentPrompt(): Prompt {
    if (this.#search) {
      const text = `(reverse-i-search)\`${this.#search.text}': `;
      return { text, width: text.length };
    }
    return this.#awaitsContinuation ? { text: '> ', width: 2 } : this.#prompt();
  }

  #draw(): void {
    const columns = Math.max(8, this.#host.columns());
    const prompt = this.#currentPrompt();
    const end = placeOf(this.#line, this.#line.length, prompt.width, columns);
    const at = placeOf(this.#line, this.#cursor, prompt.width, columns);
    const line = this.#line.replaceAll('\t', ' ').replaceAll('\n', '\r\n');
    let out = `${cursorUp(this.#row)}\r${eraseBelow}${prompt.text}${line}`;
    // A line that fills the last column leaves the cursor there, so force it to wrap.
    if (end.column === 0 && !this.#line.endsWith('\n')) out += ' \r';
    out += `${cursorUp(end.row - at.row)}\r${cursorRight(at.column)}`;
    this.#row = at.row;
    this.#host.write(out);
  }
}

const eraseBelow = '\x1b[J';
const cursorUp = (rows: number) => (rows > 0 ? `\x1b[${rows}A` : '');
const cursorRight = (columns: number) => (columns > 0 ? `\x1b[${columns}C` : '');

function commonPrefix(a: string, b: string): string {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return a.slice(0, length);
}

/** The screen position of the character at `index`, after a prompt that is `width` columns wide. */
function placeOf(text: string, index: number, width: number, columns: number): { row: number; column: number } {
  let row = Math.floor(width / columns);
  let column = width % columns;
  for (let i = 0; i < index; i++) {
    column = text[i] === '\n' ? columns : column + 1;
    if (column < columns) continue;
    row++;
    column = 0;
  }
  return { row, column };
}

/** Names in columns, as ls prints them. */
export function inColumns(names: readonly string[], width: number): string {
  const cell = Math.max(...names.map((name) => name.length)) + 2;
  const perRow = Math.max(1, Math.floor(width / cell));
  const rows = Math.ceil(names.length / perRow);
  let out = '';
  for (let row = 0; row < rows; row++) {
    for (let i = row; i < names.length; i += rows) out += (names[i] ?? '').padEnd(cell);
    out = `${out.trimEnd()}\r\n`;
  }
  return out;
}
