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
    if (!this.isOpen) return;
    this.#outbox.push(message);
    const isFirstOfBatch = this.#outbox.length === 1;
    if (isFirstOfBatch) queueMicrotask(() => this.flush());
  }

  protected flush(): void {
    if (this.isOpen && this.#outbox.length > 0) this.transmit(this.#outbox.splice(0));
  }
}
