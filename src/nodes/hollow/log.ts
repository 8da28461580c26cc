// A container's log: the last lines it wrote, kept in memory, with readers that follow it.
//
// Invariant: a follower sees every line that is kept, once, in order, and ends when the log is closed (the container
// ended) or its signal aborts.

import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import type { LogLine, LogOptions } from '../../kubernetes/cri/runtime.ts';

const maxLines = 2000;
const maxLineBytes = 16 * 1024;
const empty = new Uint8Array();
const newline = 0x0a;

/** The length of the first line, or of the first part of a long line. Undefined if neither is complete. */
function firstRecordLength(bytes: Uint8Array): number | undefined {
  const newlineAt = bytes.subarray(0, maxLineBytes + 1).indexOf(newline);
  if (newlineAt !== -1) return newlineAt + 1;
  return bytes.length > maxLineBytes ? maxLineBytes : undefined;
}

export class ContainerLog {
  private lines: { at: number; line: LogLine }[] = [];
  /** Number of lines dropped from the front. */
  private dropped = 0;
  private unfinished = { stdout: empty, stderr: empty };
  private closed = false;
  private wake: (() => void)[] = [];

  /** As in containerd, text is logged at a newline, in parts of `maxLineBytes`, and when the container ends. */
  append(at: number, stream: LogLine['stream'], text: string): void {
    let rest = concat([this.unfinished[stream], toBytes(text)]);
    for (;;) {
      const end = firstRecordLength(rest);
      if (end === undefined) break;
      this.add(at, stream, rest.slice(0, end));
      rest = rest.subarray(end);
    }
    this.unfinished[stream] = rest.length > 0 ? rest : empty;
    this.notify();
  }

  close(at: number): void {
    if (this.closed) return;
    for (const stream of ['stdout', 'stderr'] as const)
      if (this.unfinished[stream].length > 0) this.add(at, stream, this.unfinished[stream].slice());
    this.closed = true;
    this.notify();
  }

  private add(at: number, stream: LogLine['stream'], content: Uint8Array): void {
    // Pads the milliseconds to nanoseconds.
    const timestamp = `${new Date(at).toISOString().slice(0, 23)}000000Z`;
    this.lines.push({ at, line: { timestamp, stream, content } });
    if (this.lines.length <= maxLines) return;
    this.lines.shift();
    this.dropped++;
  }

  async *read(options: LogOptions): AsyncGenerator<LogLine> {
    const { tailLines, sinceTime, follow, signal } = options;
    let next = this.dropped;
    if (tailLines !== undefined) next = Math.max(next, this.dropped + this.lines.length - tailLines);
    for (;;) {
      if (signal?.aborted) return;
      next = Math.max(next, this.dropped);
      const entry = this.lines[next - this.dropped];
      if (entry) {
        next++;
        if (sinceTime === undefined || entry.at >= sinceTime) yield entry.line;
      } else if (!follow || this.closed) return;
      else await this.changed(signal);
    }
  }

  private changed(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        signal?.removeEventListener('abort', done);
        resolve();
      };
      signal?.addEventListener('abort', done, { once: true });
      this.wake.push(done);
    });
  }

  private notify(): void {
    for (const wake of this.wake.splice(0)) wake();
  }
}
