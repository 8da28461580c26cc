// A container's log, read back through the engine.

import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import type { LogLine, LogOptions } from '../../../kubernetes/cri/runtime.ts';
import { outputFrames } from '../client/streams.ts';

const decoder = new TextDecoder();
const space = 0x20;
const newline = 0x0a;

/** The query for /containers/{id}/logs. */
export function logQuery({ follow, tailLines, sinceTime }: LogOptions) {
  return {
    stdout: true,
    stderr: true,
    timestamps: true,
    follow: follow ?? false,
    tail: tailLines === undefined ? 'all' : String(tailLines),
    since: sinceTime === undefined ? undefined : (sinceTime / 1000).toFixed(3),
  };
}

/** Follows a log, then reads its end again: the engine can close the stream ahead of the last lines. */
export async function* followToEnd(
  read: (options: LogOptions) => AsyncIterable<LogLine>,
  options: LogOptions,
): AsyncGenerator<LogLine> {
  let last: LogLine | undefined;
  /** How many times the last record was read. The parts of a long line share a timestamp, and can be identical. */
  let repeats = 0;
  /** The newest line of each stream, with a count for the hash of each part. */
  const newest: Record<string, { timestamp: string; parts: Map<string, number> }> = {};
  for await (const line of read(options)) {
    const { stream, timestamp, content } = line;
    if (newest[stream]?.timestamp !== timestamp) newest[stream] = { timestamp, parts: new Map() };
    const { parts } = newest[stream];
    const hash = createHash('sha256').update(content).digest('base64');
    repeats = (parts.get(hash) ?? 0) + 1;
    parts.set(hash, repeats);
    last = line;
    yield line;
  }
  try {
    // Skips what was already yielded: everything up to the last record and its repeats.
    for await (const line of read(last ? { sinceTime: Date.parse(last.timestamp) } : { ...options, follow: false }))
      if (repeats === 0) yield line;
      else if (isDeepStrictEqual(line, last)) repeats--;
  } catch {
    // the container has been removed, or the engine has stopped
  }
}

/** Streams "<time> <text>" lines. The engine splits long lines; only the last part ends in a newline. */
export async function* logLines(response: IncomingMessage, tty: boolean): AsyncGenerator<LogLine> {
  if (!tty) {
    for await (const { stream, bytes } of outputFrames(response)) {
      const line = parseLine(bytes, stream);
      if (line) yield line;
    }
    return;
  }
  let rest = Buffer.alloc(0);
  for await (const chunk of response as AsyncIterable<Buffer>) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf(newline); end >= 0; end = rest.indexOf(newline)) {
      yield* partsOf(rest.subarray(0, end + 1));
      rest = rest.subarray(end + 1);
    }
    // A line may never end, so only its last part is kept.
    const lastPart = rest.lastIndexOf(stampOf(rest));
    if (lastPart <= 0 || !rest.includes(space)) continue;
    yield* partsOf(rest.subarray(0, lastPart));
    rest = rest.subarray(lastPart);
  }
  yield* partsOf(rest);
}

/** With the space after it. Empty if it is incomplete. */
const stampOf = (bytes: Buffer) => bytes.subarray(0, bytes.indexOf(space) + 1);

/** A terminal's log has no frames, but the parts of a long line all begin with the same timestamp. */
function* partsOf(bytes: Buffer): Generator<LogLine> {
  const stamp = stampOf(bytes);
  for (let at = 0; stamp.length > 0 && at < bytes.length;) {
    const next = bytes.indexOf(stamp, at + stamp.length);
    const end = next < 0 ? bytes.length : next;
    const line = parseLine(bytes.subarray(at, end), 'stdout');
    if (line) yield line;
    at = end;
  }
}

function parseLine(bytes: Uint8Array, stream: LogLine['stream']): LogLine | undefined {
  const at = bytes.indexOf(space);
  if (at < 0) return undefined;
  return { timestamp: decoder.decode(bytes.subarray(0, at)), stream, content: bytes.slice(at + 1) };
}
