// Client-side group commit: once enough HTTP requests to an endpoint are in flight, further calls form the next batch.
// This amortizes the request overhead, and lets the member append the calls to its log together.
//
// Invariant: a call is delayed by at most `maxWaitMs`, so a slow request blocks no others.

import type { Cancel, Clock } from '../../../base/env/clock.ts';

export interface BatchResponse {
  ok?: Record<string, unknown>;
  code?: number;
  message?: string;
}

interface Waiting {
  text: string;
  resolve(response: BatchResponse): void;
  reject(error: unknown): void;
}

const maxInFlight = 2;
const maxWaitMs = 5;
const maxCalls = 512;
/** The maximum batch size, in characters. */
const maxText = 1 << 20;

export class Batcher {
  private readonly clock: Clock;
  private readonly exchange: (body: string) => Promise<BatchResponse[]>;
  private queue: Waiting[] = [];
  private inFlight = 0;
  private scheduled = false;
  private cancelTimer: Cancel | undefined;

  constructor(clock: Clock, exchange: (body: string) => Promise<BatchResponse[]>) {
    this.clock = clock;
    this.exchange = exchange;
  }

  /** `text` is one [path, request] as JSON. Rejects if the batch request fails. */
  call(text: string): Promise<BatchResponse> {
    return new Promise((resolve, reject) => {
      this.queue.push({ text, resolve, reject });
      if (this.scheduled) return;
      this.scheduled = true;
      queueMicrotask(() => {
        this.scheduled = false;
        this.flush();
      });
    });
  }

  private flush(): void {
    if (this.queue.length === 0) return;
    if (this.inFlight < maxInFlight) this.send();
    else
      this.cancelTimer ??= this.clock.after(maxWaitMs, () => {
        this.cancelTimer = undefined;
        this.send();
        this.flush();
      });
  }

  /** How many queued calls fit in one batch. The first is taken whatever its length. */
  private nextBatchSize(): number {
    const limit = Math.min(this.queue.length, maxCalls);
    let characters = 0;
    for (let count = 0; count < limit; count++) {
      characters += (this.queue[count] as Waiting).text.length;
      if (characters > maxText && count > 0) return count;
    }
    return limit;
  }

  private send(): void {
    const count = this.nextBatchSize();
    if (count === 0) return;
    const batch = this.queue.splice(0, count);
    if (this.queue.length === 0) {
      this.cancelTimer?.();
      this.cancelTimer = undefined;
    }
    this.inFlight++;
    this.exchange(`[${batch.map(({ text }) => text).join(',')}]`)
      .then(
        (responses) => {
          for (let i = 0; i < batch.length; i++) {
            const response = responses[i];
            if (response) batch[i]?.resolve(response);
            else batch[i]?.reject(new TypeError('a response is missing'));
          }
        },
        (error: unknown) => {
          for (const { reject } of batch) reject(error);
        },
      )
      .finally(() => {
        this.inFlight--;
        this.flush();
      });
  }
}
