// The namespaces whose objects the views show.

import { isSystemNamespace } from '../../addons/system-namespaces.ts';
import { readStored, writeStored } from '../../cluster/storage/index.ts';
import type { Layout } from './layout.svelte.ts';

export class NamespaceFilter {
  /** A namespace, '*' for all, or '' for all except system namespaces. */
  value = $state('');
  readonly #layout: Layout;

  constructor(layout: Layout) {
    this.#layout = layout;
    if (!layout.window) this.value = readStored('namespace', '');
  }

  includes(namespace: string | undefined): boolean {
    if (this.value === '*') return true;
    return this.value ? namespace === this.value : !isSystemNamespace(namespace);
  }

  choose(namespace: string): void {
    this.value = namespace;
    if (!this.#layout.window) writeStored('namespace', namespace);
  }
}
