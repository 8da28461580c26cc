// Reads one container's log into the buffer, across restarts and broken connections.
//
// Invariant: no line is added twice. A container's instances run one after another, so a single cursor (the last
// timestamp, and the number of lines that have it) covers them all, whichever instance the kubelet serves.

import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { chunksOf } from '../../base/lib/async/chunks.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ContainerState, ContainerStatus } from '../../kubernetes/api/generated/types.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import { pause } from '../state/page-time.ts';
import { type LogBuffer, maxLineLength, type Source } from './buffer.ts';

export type Fetch = (path: string, init: RequestInit) => Promise<Response>;

const tailLines = 500;
/** Relaying a line is costly, so a log with `tailLines` in a second is polled at this interval instead of followed. */
const retryMs = 2000;
/** A frozen or partitioned node never responds. */
const timeoutMs = 8000;
/** The timestamp that starts a line, such as "2025-01-31T12:00:00.123Z ". */
const timestampPrefix = /^(?<seconds>\d{4}-[\d-]+T[\d:]+)(?:\.(?<fraction>\d+))?Z ?/;
/** The offset of the last microsecond within a second. */
const endOfSecondMs = 999.999;
const escapes = /\x1b\[[0-9;?]*[A-Za-z]|\r$/g;

export class ContainerReader {
  readonly source: Source;
  /** Why the last read failed. */
  problem = '';
  readonly #fetch: Fetch;
  readonly #buffer: LogBuffer;
  readonly #onChange: () => void;
  readonly #cursor = { timestamp: '', time: 0, lines: 0 };
  /** The IDs of the latest instances that have been read to their end. */
  #finished: (string | undefined)[] = [];

  constructor(source: Source, fetch: Fetch, buffer: LogBuffer, onChange: () => void) {
    this.source = source;
    this.#fetch = fetch;
    this.#buffer = buffer;
    this.#onChange = onChange;
  }

  hasUnread({ state, lastState }: ContainerStatus): boolean {
    return state?.running !== undefined || this.#isUnread(state) || this.#isUnread(lastState);
  }

  /** Reads what `status` describes. Resolves when the stream ends, fails, or is too fast to follow. */
  async read({ state, lastState }: ContainerStatus, signal: AbortSignal): Promise<void> {
    try {
      if (this.#isUnread(lastState)) {
        await this.#request('previous', signal);
        // During a backoff, the current log is that of the last terminated instance.
        if (state?.waiting) await this.#request('current', signal);
        this.#finish(lastState);
      }
      if (this.#isUnread(state)) {
        await this.#request('current', signal);
        this.#finish(state);
      }
      if (!state?.running) return;
      // Only a request that ends can tell a quiet container from a node that does not respond.
      const outcome = await this.#request('current', signal);
      if (outcome !== 'flood') await this.#request('follow', signal, outcome === 'lines');
    } catch (error) {
      if (!signal.aborted) this.#setProblem(messageOf(error));
    }
    if (!signal.aborted) await pause(retryMs);
  }

  #isUnread(state: ContainerState | undefined): boolean {
    return state?.terminated !== undefined && !this.#finished.includes(state.terminated.containerID);
  }

  #finish(state: ContainerState | undefined): void {
    const { containerID, exitCode, reason, finishedAt = '' } = state!.terminated!;
    this.#finished = [...this.#finished.slice(-2), containerID];
    // finishedAt is truncated to seconds, and the cursor may already be in the next instance.
    const second = Date.parse(finishedAt) || this.#cursor.time;
    const time = Math.max(second, Math.min(this.#cursor.time, second + endOfSecondMs));
    this.#buffer.add(this.source, time, 'note', `Exited with code ${exitCode}${reason ? ` (${reason})` : ''}`);
  }

  #setProblem(problem: string): void {
    if (problem === this.problem) return;
    this.problem = problem;
    this.#onChange();
  }

  /** With `continues`, the response must reach back to the cursor, or there is a gap. */
  async #request(
    mode: 'previous' | 'current' | 'follow',
    signal: AbortSignal,
    continues = false,
  ): Promise<'empty' | 'lines' | 'flood'> {
    const { object, container = '', node } = this.source;
    const cursor = this.#cursor;
    const query = new URLSearchParams({ container, timestamps: 'true', tailLines: String(tailLines) });
    if (mode !== 'current') query.set(mode, 'true');
    // Upstream's sinceTime has a precision of seconds.
    if (cursor.lines > 0) query.set('sinceTime', `${new Date(cursor.time - 1000).toISOString().slice(0, 19)}Z`);
    const path = apiPath`/api/v1/namespaces/${object.namespace}/pods/${object.name}/log`;
    const cancelTimeout =
      mode === 'follow'
        ? undefined
        : dilatedClock.after(timeoutMs, () => this.#setProblem(`node ${node} does not respond`));
    try {
      const response = await this.#fetch(`${path}?${query}`, { signal });
      if (!response.ok || !response.body) {
        const { message } = (await response.json().catch(() => ({}))) as { message?: string };
        // The kubelet has removed the instance, or the pod is gone.
        if (response.status === 400 || response.status === 404) return 'empty';
        throw new Error(message ?? `the server responded with ${response.status}`);
      }
      // The response repeats the lines that were already read at the cursor's timestamp.
      let repeatsLeft = cursor.lines;
      let added = 0;
      let first = 0;
      let overlaps = false;
      let burst = { start: 0, lines: 0 };
      for await (const line of boundedLines(response.body)) {
        const match = timestampPrefix.exec(line);
        const prefix = match?.[0] ?? '';
        const { seconds, fraction = '' } = match?.groups ?? {};
        // Runtimes may omit trailing zeros.
        const timestamp = seconds ? `${seconds}.${fraction.padEnd(9, '0')}` : cursor.timestamp;
        const isRepeat = timestamp === cursor.timestamp && repeatsLeft > 0;
        if (added === 0 && (timestamp < cursor.timestamp || isRepeat)) {
          if (isRepeat) repeatsLeft--;
          overlaps = true;
          continue;
        }
        if (timestamp > cursor.timestamp) {
          const time = Date.parse(`${seconds}Z`) + Number(`0.${fraction}`) * 1000;
          Object.assign(cursor, { timestamp, time, lines: 0 });
        }
        if (timestamp === cursor.timestamp) cursor.lines++;
        added++;
        if (added === 1) {
          first = cursor.time;
          if (continues && !overlaps) this.#noteGap(first);
        }
        this.#buffer.add(this.source, cursor.time, 'line', line.slice(prefix.length).replace(escapes, ''));
        if (cursor.time - burst.start > 1000) burst = { start: cursor.time, lines: 0 };
        burst.lines++;
        if (burst.lines >= tailLines && mode === 'follow') break;
      }
      this.#setProblem('');
      if (mode !== 'follow' && added >= tailLines) this.#noteGap(first);
      if (burst.lines >= tailLines) return 'flood';
      return overlaps || added > 0 ? 'lines' : 'empty';
    } finally {
      cancelTimeout?.();
    }
  }

  #noteGap(before: number): void {
    this.#buffer.add(this.source, before - 0.001, 'note', 'Earlier lines were skipped here; kubectl logs prints them');
  }
}

/** Yields lines without buffering the rest of a long one. */
async function* boundedLines(body: ReadableStream<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  const limit = 2 * maxLineLength;
  let rest = '';
  for await (const chunk of chunksOf(body)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop()!.slice(0, limit);
    // A slice would retain the whole chunk.
    for (const line of lines) yield line.length > limit ? [...line.slice(0, limit)].join('') : line;
  }
  if (rest) yield rest;
}
