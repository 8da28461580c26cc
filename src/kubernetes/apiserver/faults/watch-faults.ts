// The faults that can be injected into a watch, and how each is applied.
//
// Invariants: events keep their order, and none is skipped unless the watch then fails or expires.

import { connectionLostError } from '../../../base/lib/http/fetch-errors.ts';
import { valuesOf } from '../../../base/lib/http/json-lines.ts';
import { newExpired } from '../../api/status.ts';
import { eventLine, pieceOf } from '../endpoints/audience.ts';
import type { PushSource } from '../request/push.ts';

export interface WatchFault {
  /** A stalled watch only waits. The others send the event twice, lose the connection, or end with 410 Gone. */
  fault: 'stalledWatch' | 'repeatedEvent' | 'brokenWatch' | 'expiredWatch';
  /** The chunk, and all after it, are held until this resolves. */
  until?: Promise<void>;
  /** Called if the client leaves. It should resolve `until`, so that the held chunks are dropped. */
  abandon?(): void;
}

/** Beyond this, the source is paused, and ends the watch as it does that of any slow client. */
const maxHeldChunks = 10_000;

/** Asks `next` for the fault of each chunk. Without one, a chunk passes synchronously. */
export function withWatchFaults(source: PushSource, next: (piece: Uint8Array) => WatchFault | undefined): PushSource {
  /** Resolves when the held chunks have been written. */
  let tail: Promise<unknown> | undefined;
  let held = 0;
  let isCancelled = false;
  let hasFailed = false;
  let abandon: WatchFault['abandon'];

  function hold(until: Promise<void> | undefined, write: () => unknown): boolean {
    held++;
    tail = Promise.all([tail, until]).then(() => {
      const hasRoom = !isCancelled && write();
      if (--held === 0 && hasRoom) source.resume();
    });
    return held < maxHeldChunks;
  }

  return {
    start(sink) {
      const fail = (until: Promise<void> | undefined, write: () => unknown) => {
        hasFailed = true;
        source.cancel();
        return hold(until, write);
      };
      source.start({
        write(piece) {
          if (hasFailed) return false;
          const injected = next(piece);
          if (!injected && held === 0) return sink.write(piece);
          const { fault, until } = injected ?? {};
          abandon = injected?.abandon ?? abandon;
          if (fault === 'brokenWatch') return fail(until, () => sink.end(connectionLostError()));
          if (fault === 'expiredWatch')
            return fail(until, () => {
              sink.write(pieceOf([eventLine('ERROR', JSON.stringify(newExpired('injected fault').status))]));
              sink.end();
            });
          // Repeating several events would reorder them.
          if (fault === 'repeatedEvent' && valuesOf(piece)?.length === 1) hold(until, () => sink.write(piece));
          return hold(until, () => sink.write(piece));
        },
        end(error) {
          if (hasFailed) return;
          if (held === 0) sink.end(error);
          else hold(undefined, () => sink.end(error));
        },
      });
    },
    resume: () => source.resume(),
    spareBytes: () => source.spareBytes?.(),
    cancel() {
      isCancelled = true;
      abandon?.();
      source.cancel();
    },
  };
}
