import type { Link, LinkMessage } from './link.ts';

/** A Link that transmits the messages of one event loop turn together. */
export abstract class BatchingLink implements Link {
  onmessage: ((message: LinkMessage) => void) | undefined;
  onclose: (() => void) | undefined;
  protected isOpen = true;
  readonly #outbox: LinkMessage[] = [];

  protected abstract transmit(messages: LinkMessage[]): void;
  abstract close(): void;

  send(message: LinkMessage): void {
    if (this.isOpen && this.#outbox.push(message) === 1) queueMicrotask(() => this.flush());
  }

  protected flush(): void {
    if (this.isOpen && this.#outbox.length > 0) this.transmit(this.#outbox.splice(0));
  }
}
