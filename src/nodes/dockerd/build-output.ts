// Prints the output of a RUN step up to a limit, along with the package mirror's notes.

import { chunksOf } from '../../kubernetes/cri/wire/processes.ts';
import { hintFor } from '../image-builder/hints.ts';

const maxBytes = 200_000;
const maxLines = 2000;

export class StepOutput {
  /** Explanations of the known errors in the output, for use if the step fails. */
  readonly hints = new Set<string>();
  private readonly print: (line: string) => Promise<void>;
  private readonly takeNotes: () => string[];
  private readonly printedNotes = new Set<string>();
  private bytes = 0;
  private lines = 0;
  private linesAtLastCheck = 0;

  constructor(print: (line: string) => Promise<void>, takeNotes: () => string[]) {
    this.print = print;
    this.takeNotes = takeNotes;
  }

  /** Reads a stream to its end, even after the limit is reached. */
  async relay(stream: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    let partialLine = '';
    for await (const chunk of chunksOf(stream)) {
      if (this.isClipped()) continue;
      const text = partialLine + decoder.decode(chunk, { stream: true });
      const lines = text.split('\n');
      partialLine = lines.pop() ?? '';

      for (const hint of lines.map(hintFor)) {
        if (hint) this.hints.add(hint);
      }
      for (const line of lines.slice(0, maxLines - this.lines)) {
        if (!this.printedNotes.has(line)) await this.print(line);
      }
      await this.printNotes();

      this.lines += lines.length;
      this.bytes += chunk.length;
      if (this.isClipped()) await this.print('[output clipped, log limit reached]');
    }
    if (partialLine && !this.isClipped()) await this.print(partialLine);
  }

  async printNotes(): Promise<void> {
    for (const note of this.takeNotes()) {
      if (this.printedNotes.has(note)) continue;
      this.printedNotes.add(note);
      await this.print(note);
    }
  }

  /** Prints a progress message if there was no output since the last call. */
  reportIfSilent(): void {
    if (this.lines === this.linesAtLastCheck) {
      // Printing fails once the client has disconnected.
      this.print('drydock: still running on the emulated CPU').catch(() => {});
    }
    this.linesAtLastCheck = this.lines;
  }

  private isClipped(): boolean {
    return this.lines >= maxLines || this.bytes >= maxBytes;
  }
}
