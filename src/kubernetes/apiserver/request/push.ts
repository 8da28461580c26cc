// Push-based response bodies. A thousand watchers receive thousands of chunks a second, too many for a ReadableStream's
// promise per chunk. Hosts without push support read the same body as a stream.
//
// Invariants: chunks are delivered once and in order. A full sink receives nothing until it calls `resume`. Chunks may
// be shared between sinks and are never mutated.

import { offerValues } from '../../../base/lib/http/json-lines.ts';
import { streamResponse } from './respond.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** The transport that consumes the chunks. */
export interface ByteSink {
  /** Always accepts the chunk. Returns false to pause the source until `resume` is called. */
  write(piece: Bytes): boolean;
  /** With an error, the body is truncated. */
  end(error?: Error): void;
}

export interface PushSource {
  /** Starts writing to `sink`. Called once. */
  start(sink: ByteSink): void;
  /** The sink has drained. */
  resume(): void;
  /** The reader accepts parsed values, so encoding can be skipped (lib/http/json-lines.ts). */
  spareBytes?(): void;
  /** The reader has disconnected. */
  cancel(): void;
}

/** Bytes buffered for a slow reader. */
const streamBuffer = 64 * 1024;

/** Adapts a source to a ReadableStream. The source starts on the first read. */
export function streamOf(source: PushSource): ReadableStream<Bytes> {
  let started = false;
  return new ReadableStream<Bytes>(
    {
      pull(controller) {
        if (started) return source.resume();
        started = true;
        source.start({
          write(piece) {
            controller.enqueue(piece);
            return (controller.desiredSize ?? 0) > -streamBuffer;
          },
          end: (error) => (error ? controller.error(error) : controller.close()),
        });
      },
      cancel: () => source.cancel(),
    },
    { highWaterMark: 0, size: (piece) => piece.byteLength },
  );
}

const sources = new WeakMap<Response, PushSource>();

export function pushResponse(source: PushSource, mediaType: string): Response {
  const response = streamResponse(streamOf(source), mediaType);
  sources.set(response, source);
  offerValues(response, () => source.spareBytes?.());
  return response;
}

/** A response's push source, if any, which a host can consume instead of the body. */
export const pushSourceOf = (response: Response): PushSource | undefined => sources.get(response);
