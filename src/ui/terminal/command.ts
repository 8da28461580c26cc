// The TTY of a running command: forwards keys to stdin, and interrupts on Ctrl-C unless in raw mode.
//
// Invariant: what was typed and never read by the command stays with the terminal (`unread`), as it stays in a tty's
// buffer; Ctrl-C empties that buffer.

import type { ShellIo } from '../../shell/command.ts';
import type { KubectlTty } from '../../tools/kubectl/io.ts';
import { examMode } from '../state/exam-mode.svelte.ts';
import { ConnectionHints, type ExplainCall, formatHint } from './connection-hints.ts';
import { endsWithinLine } from './line-end.ts';

export interface Screen {
  write(data: string | Uint8Array): void;
  columns(): number;
  rows(): number;
}

const ctrlC = '\x03';
const ctrlD = '\x04';
const ctrlZ = '\x1a';
const backspace = '\x7f';
const escapeKey = '\x1b';

export class Command {
  readonly #screen: Screen;
  readonly #hints: ConnectionHints;
  readonly #abort = new AbortController();
  readonly #resizes = new Set<(columns: number, rows: number) => void>();
  #stdin: ReadableStreamDefaultController<Uint8Array> | undefined;
  /** Input that the command has not read yet. */
  #typed = '';
  #inputRequested = false;
  #ended = false;
  #closed = false;
  #raw = false;
  #line = '';
  #diverted: ((keys: string) => void) | undefined;
  #outputCount = 0;
  #isWithinLine = false;
  /** It has printed something since it started, or since the last key in raw mode. */
  #hasResponded = false;
  /** Called when the command puts the terminal in raw mode. */
  onRaw: (() => void) | undefined;

  constructor(screen: Screen, explain: ExplainCall) {
    this.#screen = screen;
    this.#hints = new ConnectionHints((data) => this.#print(data), explain);
  }

  #print(data: string | Uint8Array): void {
    this.#outputCount++;
    this.#hasResponded = true;
    this.#isWithinLine = endsWithinLine(data) ?? this.#isWithinLine;
    this.#screen.write(data);
  }

  /** Runs to the end; resolves with the exit code. */
  run<Line>(
    execute: (line: Line, io: ShellIo) => Promise<number>,
    line: Line,
    io: Omit<ShellIo, 'stdout' | 'stderr'>,
  ): Promise<number> {
    const screen = this.#screen;
    const hints = this.#hints;
    const tty: KubectlTty = {
      get columns() {
        return screen.columns();
      },
      get rows() {
        return screen.rows();
      },
      onResize: (callback) => {
        this.#resizes.add(callback);
        return () => this.#resizes.delete(callback);
      },
      setRaw: (raw) => {
        this.#raw = raw;
        if (raw) this.onRaw?.();
      },
    };
    const stdin = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#stdin = controller;
        },
        pull: () => {
          this.#inputRequested = true;
          this.#deliver();
        },
      },
      { highWaterMark: 0 },
    );
    let lastHint: string | undefined;
    return execute(line, {
      ...io,
      stdin,
      tty,
      signal: this.#abort.signal,
      stdout: (data) => hints.write(data),
      stderr: (data) => hints.write(data),
      hint: (sentence) => {
        // A loop that waits for a server would repeat its hint.
        if (!examMode.on && sentence !== lastHint) hints.write(formatHint(sentence));
        lastHint = sentence;
      },
      quoting: (source) => {
        hints.speaker = source;
      },
    }).finally(() => hints.shown);
  }

  /** Keys typed while it runs. */
  input(data: string): void {
    if (this.#diverted && !data.includes(ctrlC)) {
      this.#diverted(data);
      return;
    }
    if (this.#raw) {
      this.#hasResponded = false;
      this.#send(data);
      return;
    }
    for (const key of data) {
      if (key === ctrlC) {
        this.#screen.write('^C\r\n');
        this.stop();
      } else if (key === ctrlZ) {
        this.#screen.write(
          '^Z\r\n\x1b[33m→ Suspending is not supported. Press Ctrl-C, then rerun the command with a trailing & to run it in the background.\x1b[0m\r\n',
        );
      } else if (key === ctrlD) {
        if (this.#line) this.#flush();
        else this.#end();
      } else if (key === '\r' || key === '\n') {
        this.#screen.write('\r\n');
        this.#line += '\n';
        this.#flush();
      } else if (key === backspace) {
        if (!this.#line) continue;
        this.#line = this.#line.slice(0, -1);
        this.#screen.write('\b \b');
      } else {
        this.#line += key;
        this.#screen.write(key === escapeKey ? '^[' : key);
      }
    }
  }

  /** An interactive session, such as `docker run -it`, puts the terminal in raw mode. */
  get isRaw(): boolean {
    return this.#raw;
  }

  /** How often it has printed. */
  get outputCount(): number {
    return this.#outputCount;
  }

  /** Whether it is the user's turn: to type, or to close the editor. A session reads keys even while it is busy. */
  get awaitsUser(): boolean {
    return this.#diverted !== undefined || (this.#raw ? this.#hasResponded : this.#inputRequested && !this.#closed);
  }

  /** Shows a sentence of the page on a line of its own. */
  notify(sentence: string): void {
    this.#hints.write(`${this.#isWithinLine ? '\r\n' : ''}${formatHint(sentence)}`);
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /**
   * Sends unread and future keys, except Ctrl-C, to `receive`. Returns a function that ends the diversion and passes
   * the unused keys to the command.
   */
  divert(receive: (keys: string) => void): (unused: string) => void {
    receive(this.unread());
    this.#typed = '';
    this.#line = '';
    this.#diverted = receive;
    return (unused) => {
      this.#diverted = undefined;
      this.#send(unused.replaceAll('\r', '\n'));
    };
  }

  resize(columns: number, rows: number): void {
    for (const callback of this.#resizes) callback(columns, rows);
  }

  /** Unread input, including an unfinished line. */
  unread(): string {
    return (this.#typed + this.#line).replaceAll('\n', '\r');
  }

  stop(): void {
    this.#typed = '';
    this.#line = '';
    this.#abort.abort(new DOMException('interrupted', 'AbortError'));
    this.#end();
  }

  #flush(): void {
    this.#send(this.#line);
    this.#line = '';
  }

  #send(text: string): void {
    this.#typed += text;
    this.#deliver();
  }

  #deliver(): void {
    if (this.#inputRequested && this.#typed) {
      // In canonical mode, a read returns one line.
      const end = this.#raw ? 0 : this.#typed.indexOf('\n') + 1;
      const text = end > 0 ? this.#typed.slice(0, end) : this.#typed;
      this.#typed = this.#typed.slice(text.length);
      this.#inputRequested = false;
      this.#stdin?.enqueue(new TextEncoder().encode(text));
    }
    if (this.#ended && !this.#typed) this.#close();
  }

  /** Sends EOF after the buffered input. */
  #end(): void {
    this.#ended = true;
    this.#deliver();
  }

  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#stdin?.close();
  }
}
