// The sizes of sandboxes as reactive state. Each is measured once.

import { SvelteMap } from 'svelte/reactivity';
import { Serial } from '../../base/lib/async/serial.ts';
import { formatSize } from '../../base/lib/encoding/bytes.ts';
import type { Sandbox } from '../../cluster/sandbox/kinds.ts';
import { sizeOfSandbox } from '../../cluster/storage/operations.ts';

export class SandboxSizes {
  /** Bytes by ID. Undefined if the sandbox could not be measured. */
  readonly #sizes = new SvelteMap<string, number | undefined>();
  readonly #serial = new Serial();

  async measure(ids: readonly string[]): Promise<void> {
    for (const id of ids)
      await this.#serial.run(async () => {
        if (!this.#sizes.has(id)) this.#sizes.set(id, await sizeOfSandbox(id).catch(() => undefined));
      });
  }

  /** Undefined until it has been measured. */
  text(id: string): string | undefined {
    if (!this.#sizes.has(id)) return undefined;
    const size = this.#sizes.get(id);
    return size === undefined ? 'size unknown' : formatSize(size);
  }

  /** The sum of their sizes, which grows until all have been measured. */
  totalText(sandboxes: readonly Sandbox[]): string {
    const total = formatSize(sandboxes.reduce((sum, { id }) => sum + (this.#sizes.get(id) ?? 0), 0));
    return sandboxes.every(({ id }) => this.#sizes.has(id)) ? total : `${total} so far`;
  }
}
