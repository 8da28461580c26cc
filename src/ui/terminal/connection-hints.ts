// Adds a diagnosis below DNS and connection errors in a container's output.
//
// Invariants: output is never changed or reordered; it waits only briefly for a hint; each hint appears once.

import { parseClientError } from '../../explain/diagnose/network/client-errors.ts';
import type { FailedConnection } from '../../explain/diagnose/network/connection.ts';
import type { OutputSource } from '../../tools/kubectl/io.ts';
import { pause } from '../state/page-time.ts';

type Output = string | Uint8Array;
export type ExplainCall = (call: FailedConnection) => Promise<string | undefined>;

/** How long output waits for a hint. */
const timeoutMs = 3000;
/** Maximum errors to diagnose, since a loop may print them forever. */
const maxDiagnoses = 50;
/** Characters of recent output kept as context. */
const contextLength = 2000;
/** The number of preceding lines that a diagnosis receives. */
const contextLines = 20;
const maxLineLength = 300;
const lineFeed = 0x0a;
const escapeSequence = /\x1b\[[\d;?]*[A-Za-z]/g;

/** Colours a hint to distinguish it from program output. */
export const formatHint = (sentence: string): string => `\x1b[33m→ ${sentence.replace(/\p{Cc}/gu, ' ')}\x1b[0m\n`;

/** The start of a line as displayed: after its last carriage return, without escape sequences. */
function visibleText(line: string): string {
  const shown = line.trimEnd();
  const start = shown.lastIndexOf('\r') + 1;
  return shown.slice(start, start + maxLineLength).replace(escapeSequence, '');
}

export class ConnectionHints {
  /** The container whose output is being written, if any. */
  speaker: OutputSource | undefined;
  readonly #show: (data: Output) => void;
  readonly #explain: ExplainCall;
  readonly #decoder = new TextDecoder();
  readonly #shownHints = new Set<string>();
  #diagnosisCount = 0;
  #printed = '';
  #waiting: Promise<void> | undefined;

  constructor(show: (data: Output) => void, explain: ExplainCall) {
    this.#show = show;
    this.#explain = explain;
  }

  /** Resolves when all output has been displayed. */
  get shown(): Promise<void> {
    return this.#waiting ?? Promise.resolve();
  }

  write(data: Output): void {
    const calls = this.#callsIn(data);
    if (calls.length === 0) {
      this.#enqueue(data);
      return;
    }
    // Hints go after the last complete line, because a prompt may follow in the same chunk.
    const end = (typeof data === 'string' ? data.lastIndexOf('\n') : data.lastIndexOf(lineFeed)) + 1;
    this.#enqueue(data.slice(0, end));
    for (const call of calls) this.#enqueue(this.#hintFor(call));
    this.#enqueue(data.slice(end));
  }

  #callsIn(data: Output): FailedConnection[] {
    const { speaker } = this;
    if (!speaker || this.#diagnosisCount >= maxDiagnoses) {
      this.#printed = '';
      return [];
    }
    const scannedLines = this.#printed.split('\n').length - 1;
    const text = this.#printed + (typeof data === 'string' ? data : this.#decoder.decode(data, { stream: true }));
    this.#printed = text.slice(-contextLength);
    const lines = text.split('\n').slice(0, -1).map(visibleText);
    return lines.slice(scannedLines).flatMap((line, i) => {
      const clientError = parseClientError(line);
      if (!clientError || this.#diagnosisCount++ >= maxDiagnoses) return [];
      const before = [speaker.command.join(' '), ...lines.slice(0, scannedLines + i).slice(-contextLines)];
      return { namespace: speaker.namespace, pod: speaker.pod, clientError, before };
    });
  }

  async #hintFor(call: FailedConnection): Promise<string> {
    const sentence = await Promise.race([this.#explain(call).catch(() => undefined), pause(timeoutMs)]);
    if (!sentence || this.#shownHints.has(sentence)) return '';
    this.#shownHints.add(sentence);
    return formatHint(sentence);
  }

  #enqueue(output: Output | Promise<string>): void {
    const show = (data: Output) => {
      if (data.length > 0) this.#show(data);
    };
    if (!this.#waiting && !(output instanceof Promise)) {
      show(output);
      return;
    }
    const waiting = this.shown.then(async () => {
      show(await output);
      if (this.#waiting === waiting) this.#waiting = undefined;
    });
    this.#waiting = waiting;
  }
}
