// Detects a frozen member, whose connections stay open, as gRPC's keepalive does. While requests are pending, it pings
// the member with a version request, and aborts them all if a ping times out.

import { type Clock, sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { grpc } from '../errors.ts';
import { EtcdError } from './types.ts';

/** ms between pings. */
const period = 5000;
/** ms to wait for a response; longer than an election takes. */
const timeout = 5000;

export class KeepAlive {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #ping: (signal: AbortSignal) => Promise<unknown>;
  readonly #inFlight = new Set<(reason: EtcdError) => void>();
  #responses = 0;
  #pinging = false;

  /** `ping` sends a ping, and settles on any response or error. */
  constructor(name: string, clock: Clock, ping: (signal: AbortSignal) => Promise<unknown>) {
    this.#name = name;
    this.#clock = clock;
    this.#ping = ping;
  }

  /** Settles like `response`, or rejects with UNAVAILABLE if a ping times out first. */
  async during<T>(response: Promise<T>): Promise<T> {
    if (!this.#pinging) void this.#pingLoop();
    let giveUp = (_: EtcdError) => {};
    const silence = new Promise<never>((_, reject) => {
      giveUp = reject;
    });
    this.#inFlight.add(giveUp);
    try {
      const result = await Promise.race([response, silence]);
      this.#responses++;
      return result;
    } finally {
      this.#inFlight.delete(giveUp);
    }
  }

  async #pingLoop(): Promise<void> {
    this.#pinging = true;
    for (;;) {
      await sleep(heartbeatClock(this.#clock), period);
      if (this.#inFlight.size === 0) break;
      const { signal, cancel } = timeoutSignal(this.#clock, timeout);
      const before = this.#responses;
      await abortable(this.#ping(signal), signal).catch(() => {});
      cancel();
      if (!signal.aborted || this.#responses > before) continue;
      const silent = new EtcdError(grpc.unavailable, `${this.#name} has not responded for ${timeout / 1000} s`);
      for (const giveUp of this.#inFlight) giveUp(silent);
    }
    this.#pinging = false;
  }
}
