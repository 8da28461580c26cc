// Queues requests for terminals, because the terminal panel is loaded on demand.

import type { Layout } from './layout.svelte.ts';

/** Opens a shell in a container or on a node, or types at a prompt. With `keys`, any open node shell is reused. */
export type TerminalRequest =
  | { kind: 'exec'; namespace: string; pod: string }
  | { kind: 'node'; node: string; keys?: string }
  | { kind: 'script'; line: string; hangup: AbortSignal; onEnd(): void }
  | { kind: 'handout'; keys: string }
  | { kind: 'keys'; keys: string; visible?: boolean };

export class TerminalRequests {
  /** Terminals requested but not yet opened. */
  pending = $state.raw<readonly TerminalRequest[]>([]);
  readonly #layout: Layout;

  constructor(layout: Layout) {
    this.#layout = layout;
  }

  /** Opens a terminal on a node or in a container. */
  open(request: TerminalRequest): void {
    this.pending = [...this.pending, request];
    this.#layout.showBottomPanel('terminal');
  }
}
