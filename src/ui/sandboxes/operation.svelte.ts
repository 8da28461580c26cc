// The state of a dialog's storage operation. One runs at a time.

import { Serial } from '../../base/lib/async/serial.ts';
import type { TransferOptions } from '../../cluster/cluster.ts';

/** A cancelled transfer holds its locks until its current step ends, so the next one waits. */
const transfers = new Serial();
const cancelled = new Error('Cancelled.');

export class Operation {
  busy = $state(false);
  /** What is running, or its result. */
  status = $state('');
  error = $state.raw<unknown>();
  progress = $state.raw<{ done: number; total: number }>();
  warnings = $state<string[]>([]);
  /** Set while a transfer runs. */
  cancel = $state.raw<() => void>();

  /** `action` resolves with a message, or with nothing if the page is now navigating and must stay busy. */
  async run(label: string, action: () => Promise<string | undefined>): Promise<void> {
    if (this.busy) return;
    this.busy = true;
    this.status = label;
    this.error = undefined;
    this.warnings = [];
    try {
      const result = await action();
      if (result === undefined) return;
      this.status = result;
    } catch (error) {
      this.status = error === cancelled ? cancelled.message : '';
      if (error !== cancelled) this.error = error;
    }
    this.busy = false;
  }

  /** The part of an action that shows progress and can be cancelled, even while it waits for `ready`. */
  transfer<T>(work: (options: TransferOptions) => Promise<T>, ready?: Promise<unknown>): Promise<T> {
    const controller = new AbortController();
    const { signal } = controller;
    const options: TransferOptions = {
      signal,
      onProgress: (done, total) => {
        if (!signal.aborted) this.progress = { done, total };
      },
      onWarning: (warning) => {
        if (!signal.aborted) this.warnings.push(warning);
      },
    };
    return new Promise<T>((resolve, reject) => {
      this.cancel = () => {
        controller.abort();
        reject(cancelled);
      };
      Promise.resolve(ready)
        .then(() => transfers.run(() => (signal.aborted ? Promise.reject<T>(cancelled) : work(options))))
        .then(resolve, reject);
    }).finally(() => {
      this.cancel = undefined;
      this.progress = undefined;
    });
  }

  /** A dialog's `oncancel`: while busy, Escape cancels the transfer instead of closing the dialog. */
  readonly onEscape = (event: Event): void => {
    if (this.busy) event.preventDefault();
    this.cancel?.();
  };
}
