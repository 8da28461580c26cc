// Client-side group commit: once enough HTTP requests to an endpoint are in flight, further calls form the next batch.
// This amortizes the request overhead, and lets the member append the calls to its log together.
//
// Invariant: a call is delayed by at most `maxWait`, so a slow request blocks no others.

import type { Cancel, Clock } from '../../env/clock.ts';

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
/** ms */
const maxWait = 5;
const maxCalls = 512;
/** The maximum batch size, in characters. */
const maxText = 1 << 20;

export class Batcher {
  private readonly clock: Clock;
  private readonly exchange: (body: string) => Promise<BatchResponse[]>;
  private queue: Waiting[] = [];
  private inFlight = 0;
  private scheduled = false;
  private timer: Cancel | undefined;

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
      this.timer ??= this.clock.after(maxWait, () => {
        this.timer = undefined;
        this.send();
        this.flush();
      });
  }

  private send(): void {
    let count = 0;
    for (let size = 0; count < this.queue.length && count < maxCalls; count++) {
      size += (this.queue[count] as Waiting).text.length;
      if (size > maxText && count > 0) break;
    }
    if (count === 0) return;
    const batch = this.queue.splice(0, count);
    if (this.queue.length === 0) {
      this.timer?.();
      this.timer = undefined;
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
