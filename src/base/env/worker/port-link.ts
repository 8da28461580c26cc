// A Link over a MessagePort. Messages from one task share a postMessage, which measured 5 to 10 times faster. During a
// partition, messages are buffered. One that outlasts `resetAfter` closes the link, like a TCP timeout.

import type { Link, LinkMessage } from '../../lib/http/link.ts';
import type { Cancel } from '../clock.ts';
import { dilatedClock } from '../dilation/clock.ts';
import type { MessageDelays } from './port-network.ts';

/** Dilated ms; the network does not speed up with the cluster's clock. */
const resetAfter = 15_000;

export class PortLink implements Link {
  onmessage: ((message: LinkMessage) => void) | undefined;
  onclose: (() => void) | undefined;
  readonly peer: string;
  readonly #port: MessagePort;
  readonly #delays: MessageDelays;
  #outbox: LinkMessage[] = [];
  #scheduled = false;
  #open = true;
  #cut = false;
  #cancelReset: Cancel | undefined;
  /** Called once when the link closes. */
  onDone: () => void = () => {};

  constructor(port: MessagePort, peer: string, delays: MessageDelays) {
    this.#port = port;
    this.peer = peer;
    this.#delays = delays;
    port.onmessage = (event: MessageEvent<LinkMessage[] | 'close'>) => {
      delays.in.through(() => {
        if (event.data === 'close') this.abort();
        else for (const message of event.data) if (this.#open) this.onmessage?.(message);
      });
    };
  }

  send(message: LinkMessage): void {
    if (!this.#open) return;
    this.#outbox.push(message);
    if (this.#scheduled || this.#cut) return;
    this.#scheduled = true;
    queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    this.#scheduled = false;
    if (!this.#open || this.#cut || this.#outbox.length === 0) return;
    const batch = this.#outbox;
    this.#outbox = [];
    this.#delays.out.through(() => this.#port.postMessage(batch));
  }

  setCut(cut: boolean): void {
    this.#cut = cut;
    this.#cancelReset?.();
    if (cut) this.#cancelReset = dilatedClock.after(resetAfter, () => this.#resetConnection());
    else this.#flush();
  }

  /** Notifies the other end, whose partition may heal just before its own timeout. */
  #resetConnection(): void {
    if (this.#open) this.#port.postMessage('close');
    this.abort();
  }

  close(): void {
    if (!this.#open) return;
    this.#flush();
    this.#finish();
    this.#delays.out.through(() => {
      this.#port.postMessage('close');
      this.#port.close();
    });
  }

  /** The other end is gone. */
  abort(): void {
    if (!this.#open) return;
    this.#finish();
    this.#port.close();
    this.onclose?.();
  }

  #finish(): void {
    this.#open = false;
    this.#cancelReset?.();
    this.onDone();
  }
}
